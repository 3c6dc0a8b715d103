#include "engine/connectors/sink/store.h"

#include "engine/common/base/error_reason.h"

#include <charconv>
#include <sstream>

namespace foreshard {
namespace {

constexpr std::string_view kShard = "shard.";

}  // namespace

std::string progressText(const StoreProgress& progress)
{
    std::string text = "foreshard 1\n";
    const auto line = [&text](const std::string& name, std::uint64_t value) {
        text += name + ' ' + std::to_string(value) + '\n';
    };
    line("stream", progress.stream);
    line("writer", progress.writer);
    line("commits", progress.commits);
    for (const auto& [shard, n] : progress.frames)
        line(std::string(kShard) + std::to_string(shard.value), n);
    for (const auto& [name, value] : progress.marks)
        line(name, value);
    return text;
}

Result<StoreProgress> parseProgress(const std::string& text)
{
    std::istringstream words(text);
    StoreProgress progress;
    std::string name;
    std::uint64_t value = 0;
    words >> name >> value >> name >> progress.stream >> name >> progress.writer >> name
        >> progress.commits;
    while (words >> name >> value) {
        if (!name.starts_with(kShard)) {
            progress.marks[name] = value;
            continue;
        }
        ShardId shard;
        std::from_chars(name.data() + kShard.size(), name.data() + name.size(), shard.value);
        progress.frames[shard] = value;
    }
    if (progressText(progress) == text) return progress;
    return Error{
        Errc::kCorrupt,
        std::string("its progress cannot be read: it was edited, or is from a newer version: ")
            + kForcedResinkAdvice,
        ErrorReason::kNeedsResink};
}

}  // namespace foreshard

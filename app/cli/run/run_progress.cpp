#include "app/cli/run/run_progress.h"

#include "engine/connectors/format/source_uri.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <system_error>
#include <utility>

namespace foreshard {

RunProgress::Goal RunProgress::goalOf(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    if (!uri.ok() || uri->isColumnar()) return {};
    std::error_code unknown;
    if (uri->kind == SourceKind::kFile && std::filesystem::is_regular_file(uri->path, unknown)) {
        const std::uintmax_t bytes = std::filesystem::file_size(uri->path, unknown);
        return {true, unknown ? 0 : bytes};
    }
    const auto count = uri->parameters.find("count");
    if (uri->kind != SourceKind::kSynth || count == uri->parameters.end()) return {};
    Goal goal;
    const std::string& text = count->second;
    std::from_chars(text.data(), text.data() + text.size(), goal.total);
    return goal;
}

RunProgress::RunProgress(const std::string& source, ProgressLine::Screen screen)
    : goal_(goalOf(source)), line_("run", goal_.bytes ? "bytes" : "records", std::move(screen))
{
}

void RunProgress::look(const ClusterSnapshot& now)
{
    if (!appliedBefore_) appliedBefore_ = now.recordsApplied;
    const SourceSnapshot& source = now.source;
    if (source.recordsIn == 0 || source.nextOffset == 0) return;
    const auto applied = static_cast<double>(now.recordsApplied)
                         - static_cast<double>(std::min(now.recordsApplied, *appliedBefore_));
    const double share = std::min(1.0, applied / static_cast<double>(source.recordsIn));
    const auto begin = static_cast<double>(source.startOffset);
    const auto end = static_cast<double>(source.nextOffset);
    const double records = begin + share * (end - begin);
    // A compressed file has fewer bytes than its text.
    const std::vector<SourcePart>& parts = source.sight.parts;
    const std::uint64_t read =
        parts.size() == 1 ? std::min(parts[0].position, source.bytesIn) : source.bytesIn;
    const double done = goal_.bytes ? static_cast<double>(read) * records / end : records;
    line_.at(static_cast<std::uint64_t>(done), goal_.total);
}

}  // namespace foreshard

#include "app/bench/json_limit.h"

#include "engine/common/env/real/posix_io.h"

#include <fcntl.h>
#include <simdjson.h>

namespace foreshard {
namespace {

constexpr std::size_t kBlockBytes = 1U << 20U;

// Lines of `block`, which ends with one; adds up what it reads, so that nothing is left out.
bool readLines(simdjson::ondemand::parser& parser, const Bytes& block, std::uint64_t& lines,
               double& sum)
{
    simdjson::ondemand::document_stream stream;
    const std::size_t length = block.size() - simdjson::SIMDJSON_PADDING;
    if (parser.iterate_many(block.data(), length, block.size()).get(stream)) return false;
    for (auto line : stream) {
        std::string_view key;
        double value = 0;
        if (line["key"].get_string().get(key) || line["value"].get_double().get(value))
            return false;
        sum += value + static_cast<double>(key.size());
        ++lines;
    }
    return true;
}

}  // namespace

Result<Round> parseJsonLines(const std::string& path)
{
    FS_TRY(const UniqueFd file, openFile(path, O_RDONLY, "read the benchmark's stream"));
    const Meter meter;
    simdjson::ondemand::parser parser;
    std::uint64_t position = 0;
    std::uint64_t lines = 0;
    double sum = 0;
    for (;;) {
        FS_TRY(Bytes block, readAt(file.get(), position, kBlockBytes, path));
        if (block.empty()) break;
        block.resize(block.rfind('\n') + 1);
        position += block.size();
        const bool whole = !block.empty();
        block.append(simdjson::SIMDJSON_PADDING, ' ');
        if (whole && readLines(parser, block, lines, sum)) continue;
        return Error{Errc::kCorrupt, "read " + path + ": no JSON line before byte "
                                         + std::to_string(position) + ": create the file again"};
    }
    return sum > 0 ? meter.lap(lines, position) : Round{};
}

}  // namespace foreshard

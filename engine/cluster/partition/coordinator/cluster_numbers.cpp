#include "engine/cluster/partition/coordinator/cluster_numbers.h"

#include <algorithm>
#include <charconv>

namespace foreshard {

std::string textInCluster(std::uint32_t partition, std::string_view text)
{
    std::string out;
    while (!text.empty()) {
        const bool opensQuote = text.front() == '\'' && (out.empty() || out.back() == ' ');
        // "this shard" is followed by its load.
        const bool isNamed = (out.ends_with("shard ") && !out.ends_with("this shard "))
                             || out.ends_with("plan ") || out.ends_with("proposal ");
        std::uint32_t number = 0;
        const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
        if (isNamed && read.ec == std::errc{} && number < kNumbersPerPartition) {
            out += std::to_string(std::uint64_t{partition} * kNumbersPerPartition + number);
            text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
            continue;
        }
        const std::size_t taken =
            opensQuote ? std::min(text.find('\'', 1), text.size() - 1) + 1 : 1;
        out += text.substr(0, taken);
        text.remove_prefix(taken);
    }
    return out;
}

}  // namespace foreshard

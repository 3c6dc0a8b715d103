#include "engine/cluster/partition/coordinator/cluster_numbers.h"

#include "engine/common/base/error_catalog.h"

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

Error errorInCluster(std::uint32_t partition, const Error& error)
{
    Error renumbered = error.withoutAdvice();
    renumbered.message = textInCluster(partition, renumbered.message);
    const ErrorDefinition* const wording = wordingOf(error);
    const auto names = wording != nullptr ? wording->valueNames() : std::vector<std::string>();
    for (std::size_t i = 0; i < names.size(); ++i) {
        const bool isShard = names[i] == "shard" || names[i] == "other";
        const std::string noun = isShard                                    ? "shard "
                                 : names[i] == "plan" || names[i] == "undo" ? "plan "
                                                                            : "";
        renumbered.values[i] = textInCluster(partition, noun + error.values[i]).substr(noun.size());
    }
    return renumbered.withAdvice(textInCluster(partition, error.advice()));
}

}  // namespace foreshard

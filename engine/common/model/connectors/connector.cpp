#include "engine/common/model/connectors/connector.h"

#include <algorithm>

namespace foreshard {

std::string_view ConnectorSide::prefixOf(std::string_view uri) const
{
    // An address without parameters omits the ? of a prefix such as "-?".
    const std::string withQuery = std::string(uri) + '?';
    for (const std::string_view prefix : prefixes)
        if (withQuery.starts_with(prefix)) return prefix;
    return {};
}

std::vector<std::string> ConnectorSide::optionNames(std::string_view uri) const
{
    std::vector<std::string> names;
    for (const ConnectorOption& option : options)
        if (uri.starts_with(option.onlyPrefix)) names.emplace_back(option.name);
    return names;
}

bool ConnectorSide::hasOption(std::string_view name) const
{
    return std::ranges::any_of(options, [name](const auto& option) { return name == option.name; });
}

bool Connector::isSecret(std::string_view parameter) const
{
    return std::ranges::any_of(
        secrets, [parameter](std::string_view secret) { return parameter.ends_with(secret); });
}

}  // namespace foreshard

#include "engine/connectors/drivers/parameters.h"

namespace foreshard {

Error invalidSinkOption(const std::string& what, const std::string& wanted)
{
    return {Errc::kInvalid, "the sink's " + what + " is invalid: use " + wanted};
}

bool isSinkName(const std::string& name, const std::string& more)
{
    return !name.empty()
           && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_" + more)
                  == std::string::npos;
}

std::string joinedParameters(const std::map<std::string, std::string>& parameters)
{
    std::string query;
    for (const auto& [name, value] : parameters)
        query.append(query.empty() ? "" : "&").append(name).append("=").append(value);
    return query;
}

void appendParameter(std::string& uri, const std::string& name, const std::string& value)
{
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    constexpr std::string_view kPlain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/:,";
    uri.append(uri.find('?') == std::string::npos ? "?" : "&").append(name).append("=");
    for (const char c : value) {
        const auto byte = static_cast<unsigned char>(c);
        if (kPlain.find(c) != std::string_view::npos)
            uri += c;
        else
            uri.append({'%', kDigits[byte / 16U], kDigits[byte % 16U]});
    }
}

}  // namespace foreshard

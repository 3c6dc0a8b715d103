#include "engine/connectors/drivers/parameters.h"

#include "engine/common/model/byte_size.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/sink/file_target.h"

namespace foreshard {

Error invalidSinkOption(const std::string& what, const std::string& wanted)
{
    return {Errc::kInvalid, "the sink's " + what + " is invalid: use " + wanted};
}

Result<Rotation> rotationOf(const SinkUri& uri)
{
    Rotation rotation;
    if (!uri.parameters.contains("rotate")) return rotation;
    for (const std::string_view limit : splitAt(uri.parameters.at("rotate"), ',')) {
        if (const auto bytes = parseByteSize(limit).value_or(0); bytes > 0 && rotation.bytes == 0)
            rotation.bytes = bytes;
        else if (const auto ms = parseSpanMs(limit).value_or(0); ms > 0 && rotation.ageMs == 0)
            rotation.ageMs = ms;
        else
            return invalidSinkOption("rotate=",
                                     "a size like 100MB, a time like 1h, or both: 100MB,1h");
    }
    return rotation;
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

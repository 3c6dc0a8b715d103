#include "engine/connectors/broker/stream_settings.h"

#include "engine/common/model/byte_size.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kPrefixBytesMax = 64;
constexpr std::uint64_t kStreamBytesMin = 1'000'000;
constexpr std::uint64_t kStreamBytesMax = std::uint64_t{1} << 46U;

Error wrongStreamOption(const std::string& name, const std::string& advice)
{
    return Error{Errc::kInvalid, "the option " + name + " is invalid"}.withAdvice(advice);
}

bool isDottedName(std::string_view text)
{
    return std::ranges::all_of(splitAt(text, '.'), [](std::string_view word) {
        constexpr std::string_view kAllowed =
            "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
        return !word.empty() && word.find_first_not_of(kAllowed) == std::string_view::npos;
    });
}

Result<BrokerSettings> parseTopicConfig(std::string_view text)
{
    BrokerSettings config;
    for (const std::string_view item : splitAt(text, ',')) {
        const std::string name(item.substr(0, item.find('=')));
        if (name.size() == item.size() || !isDottedName(name))
            return wrongStreamOption("topic-config", "write NAME=VALUE,NAME=VALUE");
        if (name == "cleanup.policy" || name.starts_with("retention."))
            return wrongStreamOption("topic-config",
                                     name + " could delete messages that recovery needs: omit it");
        config[name] = item.substr(name.size() + 1);
    }
    return config;
}

Result<StreamSettings> parseStreamSettings(const BrokerAddress& address, const Error& unknown)
{
    StreamSettings settings;
    for (const auto& [name, value] : address.options) {
        if (name == "prefix") {
            if (!isDottedName(value) || value.size() > kPrefixBytesMax)
                return wrongStreamOption(name, "use up to 64 letters, digits, _, - and inner dots");
            settings.prefix = value;
        } else if (name == "replicas") {
            if (value.size() != 1 || value[0] < '1' || value[0] > '5')
                return wrongStreamOption(name, "use a number from 1 to 5");
            settings.replicas = value[0] - '0';
        } else if (name == "max-bytes") {
            const std::uint64_t bytes = parseByteSize(value).value_or(0);
            if (bytes < kStreamBytesMin || bytes > kStreamBytesMax)
                return wrongStreamOption(name, "use a size from 1MB to 65536GiB, such as 512MB");
            settings.bytesMax = static_cast<std::int64_t>(bytes);
        } else if (name == "topic-config") {
            FS_TRY(settings.topicConfig, parseTopicConfig(value));
        } else {
            return unknown.withSuffix(
                "; the options are prefix, replicas, max-bytes and topic-config");
        }
    }
    return settings;
}

}  // namespace

std::string StreamSettings::streamPrefixOr(const std::string& usual) const
{
    std::string name = prefixOr(usual);
    std::ranges::replace(name, '.', '_');
    return name;
}

Result<BrokerAddress> parseInternalAddress(std::string_view uri, const Error& malformed)
{
    const bool kafka = uri.starts_with("kafka:");
    if (!kafka && !uri.starts_with("jetstream:")) return malformed;
    // A broker's address names something after its servers.
    std::string rest(uri.substr(uri.find(':')));
    rest.insert(std::min(rest.find('?'), rest.size()), "/-");
    Result<BrokerAddress> address = parseBrokerAddress((kafka ? "kafka" : "nats") + rest);
    if (!address.ok() || address->target != "-") return malformed;
    FS_TRY(const StreamSettings settings, parseStreamSettings(*address, malformed));
    if (!kafka && !settings.topicConfig.empty())
        return wrongStreamOption("topic-config", "only Kafka has topics: remove the option");
    return address;
}

StreamSettings streamSettingsOf(const BrokerAddress& address)
{
    return parseStreamSettings(address, {}).value();
}

}  // namespace foreshard

#include "engine/connectors/drivers/brokers.h"

#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/drivers/connection_tests.h"
#include "engine/connectors/drivers/parameters.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace foreshard {
namespace {

// Without a group or consumer, so that the server keeps no trace of the reader.
Result<BrokerAddress> previewAddress(const std::string& uri)
{
    FS_TRY(BrokerAddress address, parseBrokerAddress(uri));
    for (const char* option : {"group", "consumer", "start"})
        address.options.erase(option);
    for (const auto& [name, value] : address.traits().previewSettings)
        address.settings[name] = value;
    return address;
}

std::string uriWithSettings(const BrokerAddress& address)
{
    std::string uri = publicUri(address);
    if (!address.settingsFile.empty()) appendParameter(uri, "settings", address.settingsFile);
    for (const auto& [name, value] : address.settings)
        appendParameter(uri, name, value);
    return uri;
}

WallMillis sampleClock()
{
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return WallMillis{std::chrono::duration_cast<std::chrono::milliseconds>(now).count()};
}

Result<SourceSample> testBrokerSource(const std::string& text)
{
    FS_TRY(const SourceUri uri, parseSourceUri(text));
    FS_TRY(BrokerAddress address, previewAddress(text));
    address.options.emplace("format", "json");
    StreamSchema schema;
    schema.keyField = address.traits().keyField;
    if (uri.format == RecordFormatKind::kLines)
        schema.pattern = "(?P<" + schema.keyField + ">.)";
    else
        address.options.emplace("keep", "_timestamp");
    schema.source = publicUri(address);
    const SourceHelp help{.wallNow = sampleClock};
    const auto open = driverOf(*uri.connector).source.open;
    FS_TRY(const auto reader, open(uriWithSettings(address), {schema, {}, 0, true, help}));
    FS_TRY(Bytes rows, sampleOf(*reader));
    return SourceSample{{}, std::move(rows), uri.format};
}

Result<BrokerAddress> parseBrokerSink(const SinkUri& uri)
{
    constexpr std::size_t kNameBytesMax = 239;  // Kafka's 249, less what the progress topic adds
    const SinkDescriptor& sink = *uri.connector().sink;
    const std::string query = joinedParameters(uri.parameters);
    FS_TRY(BrokerAddress address, parseBrokerAddress(std::string(sink.prefixes.front()) + uri.target
                                                     + (query.empty() ? "" : "?") + query));
    const auto isDeclared = [&sink](const auto& option) { return sink.hasOption(option.first); };
    if (!std::ranges::all_of(address.options, isDeclared)
        || uri.parameter("on-doubt", "repeat") != "repeat")
        return invalidSinkOption(
            "list of parameters",
            "mode=, settings=FILE, on-refused=, on-doubt=repeat (for nats:), and client settings, "
            "whose names contain a dot");
    if (const std::string format = uri.parameter("timestamp-format", "iso");
        format != "iso" && format != "sql")
        return invalidSinkOption("timestamp-format", "iso or sql");
    if (const std::string refused = uri.parameter("on-refused", "stop");
        refused != "stop" && refused != "skip")
        return invalidSinkOption("on-refused=", "stop or skip");
    const std::string& name = address.target;
    if (!isSinkName(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-") || name.size() > kNameBytesMax
        || ('.' + name + '.').find("..") != std::string::npos)
        return invalidSinkOption(
            "topic or subject",
            "one name of up to 239 letters, digits, _ and -, with dots between its parts");
    return address;
}

// A newer client library may have secret settings that the connector does not declare.
bool looksSecret(const std::string& setting)
{
    const auto ends = [&setting](const char* end) { return setting.ends_with(end); };
    return std::ranges::any_of(
        std::array{"password", "passphrase", "secret", "token", "key.pem", ".config"}, ends);
}

bool fitsSettingsFile(const std::string& value)
{
    const auto isSpace = [](char c) { return std::isspace(static_cast<unsigned char>(c)) != 0; };
    return value.empty()
           || (value.find('\n') == std::string::npos && !isSpace(value.front())
               && !isSpace(value.back()));
}

Result<std::string> storeBrokerSecrets(const std::string& uri, const StoreSecret& store)
{
    FS_TRY(const BrokerAddress given, parseBrokerAddress(uri));
    const auto isSecretSetting = [&given](const BrokerSettings::value_type& setting) {
        return given.connector->isSecret(setting.first) || looksSecret(setting.first);
    };
    if (std::ranges::none_of(given.settings, isSecretSetting)) return uri;
    FS_TRY(const BrokerAddress all, withSettingsFile(given));
    std::string visible = publicUri(given);
    std::string hidden;
    for (const auto& setting : all.settings) {
        const auto& [name, value] = setting;
        if (given.settings.contains(name) && !isSecretSetting(setting)) {
            appendParameter(visible, name, value);
            continue;
        }
        if (!fitsSettingsFile(value))
            return Error{Errc::kInvalid,
                         "the password cannot be stored: it has a line break, or a space at one "
                         "end: check it"};
        hidden.append(name).append("=").append(value) += '\n';
    }
    FS_TRY(const std::string path, store(hidden));
    appendParameter(visible, "settings", path);
    return visible;
}

}  // namespace

ConnectorDriver commonBrokerDriver()
{
    ConnectorDriver driver;
    driver.source.test = testBrokerSource;
    driver.source.isSameInput = isSameFeed;
    driver.source.check = [](const std::string& uri) -> Status {
        FS_TRY_STATUS(parseFeedOptions(uri));
        return {};
    };
    driver.source.publicName = [](const std::string& uri) -> Result<std::string> {
        FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
        return publicUri(address);
    };
    driver.source.previewUri = [](const std::string& uri) -> Result<std::string> {
        FS_TRY(const BrokerAddress address, previewAddress(uri));
        return uriWithSettings(address);
    };
    driver.sink.test = testStore;
    driver.sink.resolve = [](const SinkUri& uri) -> Result<std::string> {
        FS_TRY(BrokerAddress address, parseBrokerSink(uri));
        address.options.clear();
        return publicUri(address);
    };
    driver.storeSecrets = storeBrokerSecrets;
    return driver;
}

Result<BrokerAddress> brokerOfSink(const SinkUri& uri)
{
    FS_TRY(BrokerAddress address, parseBrokerSink(uri));
    return withSettingsFile(std::move(address));
}

}  // namespace foreshard

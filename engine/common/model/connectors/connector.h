#pragma once
// Connector describes one kind of source or sink: its addresses, options, secrets and console form.
// Pure, so that the console, the SQL compiler and the simulator can use it. The functions that need
// a client library are in the connector's driver (engine/connectors/drivers/driver.h).
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace foreshard {

class TableOptionReader;

// How the engine reads a source. Several connectors may share a kind.
enum class SourceKind : std::uint8_t {
    kFile,
    kStandardInput,
    kSynth,
    kPushed,  // by producers, at an endpoint
    kServer   // through the connector's driver, one message per record
};

// How the engine writes a sink.
enum class SinkKind : std::uint8_t {
    kNull,  // no outputs are produced
    kFile,
    kZmq,       // to `foreshard sink`
    kDatabase,  // a Store whose rows can be replaced; the address ends in ?table=NAME
    kBroker,    // an append-only Store; the address ends in /NAME
    kFolder     // a Store that publishes whole files, and can delete them again
};

// What follows the scheme of an address.
enum class ConnectorLocation : std::uint8_t {
    kNone,
    kPath,
    kEndpoint,
    kServer  // may contain secrets and parameters of the client library
};

using ClientSettings = std::vector<std::pair<const char*, const char*>>;

// A parameter of an address. In SQL, its name has _ instead of -.
struct ConnectorOption {
    const char* name = "";
    const char* example = "";     // a valid value, then any &NAME=VALUE that the value requires
    const char* onlyPrefix = "";  // only addresses with this prefix accept the option
};

// Marks a text that the console translates.
constexpr const char* translatable(const char* text) { return text; }

// One entry in the console's list of sources or sinks.
struct ConnectorForm {
    const char* title = "";
    const char* scheme = "";  // "file" stands for every format of a file source; empty: no sink
    const char* placeHint = "";
    const char* targetTitle = "";  // empty: there is no table, topic or subject
    const char* optionsHint = "";  // empty: there are no options
    bool listedFirst = false;
};

// What the descriptions of a source and of a sink have in common.
struct ConnectorSide {
    std::vector<std::string_view> prefixes = {};  // of its addresses, such as "csv:"
    const char* usage = "";                       // for errors that list the valid addresses
    std::vector<ConnectorOption> options = {};
    // Translates the options of CREATE TABLE into an address. Null: SQL needs the option `uri`.
    std::string (*uriOfTable)(TableOptionReader& table) = nullptr;
    std::vector<ConnectorForm> forms = {};

    // Empty if `uri` is not an address of this source or sink.
    std::string_view prefixOf(std::string_view uri) const;
    // The names of the options that `uri` may have.
    std::vector<std::string> optionNames(std::string_view uri) const;
    bool hasOption(std::string_view name) const;
};

struct SourceDescriptor : ConnectorSide {
    SourceKind kind = SourceKind::kServer;
    // Of kFile: the files are not text, so the driver reads them. Rows are shown as JSON Lines.
    bool isColumnar = false;
    // Stored rows mix input partitions, each of which had its own watermark.
    bool mixesPartitions = false;
};

struct SinkDescriptor : ConnectorSide {
    SinkKind kind = SinkKind::kNull;
    // Partition P of a cluster writes to NAME.P instead of sharing NAME.
    bool targetPerPartition = false;
};

// The parameters that receive a login from SQL or from the console. Empty: there is none.
struct ConnectorLogin {
    const char* user = "";
    const char* password = "";
    const char* token = "";        // receives a password that has no user
    ClientSettings defaults = {};  // the console adds these to a password
};

// The differences between message brokers, for the code that they share.
struct BrokerTraits {
    bool serversAreUrls = false;  // a server may have a scheme and a login
    // The input is divided by ranges in names, such as orders.{0..7}, instead of partitions.
    bool dividedByRanges = false;
    bool consumerHoldsPosition = false;  // so a replay must not use the job's consumer
    std::uint8_t firstOffset = 0;
    const char* keyField = "";            // the field that holds a message's key
    const char* partitioner = "";         // the default of partitioner=
    const char* replicaScheme = "";       // of --replica
    ClientSettings sourceDefaults = {};   // these take precedence over a settings file
    ClientSettings previewSettings = {};  // these take precedence over the address
};

struct Connector {
    std::string_view name = {};       // connector = 'NAME' in SQL
    std::string_view flinkName = {};  // also accepted there
    int sqlOrder = INT16_MAX;         // the position in errors that list these names
    ConnectorLocation location = ConnectorLocation::kNone;
    std::vector<std::string_view> secrets = {};  // parameters that are never shown or stored
    ConnectorLogin login = {};
    std::optional<BrokerTraits> broker = {};
    std::optional<SourceDescriptor> source = {};
    std::optional<SinkDescriptor> sink = {};

    // Also true if `parameter` has a prefix, as in properties.sasl.password.
    bool isSecret(std::string_view parameter) const;
};

}  // namespace foreshard

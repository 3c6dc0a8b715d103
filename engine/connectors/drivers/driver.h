#pragma once
// ConnectorDriver is the part of a connector that needs client libraries, real files or a clock.
// Code outside this folder calls it through sources.h, sinks.h and secrets.h, which state the
// contract of each function. Pure code and the simulator use only the Connector descriptor.
#include "engine/connectors/drivers/catalogs.h"
#include "engine/connectors/drivers/secrets.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"

namespace foreshard {

struct SourceFunctions {
    Result<SourceSample> (*test)(const std::string& uri) = nullptr;
    // Null: the address must not change.
    bool (*isSameInput)(const std::string& stored, const std::string& wanted) = nullptr;

    // The rest is for SourceKind::kServer and columnar files. openSource() reads the other kinds
    // through Env, so that they can be simulated.
    Status (*check)(const std::string& uri) = nullptr;
    Result<std::string> (*publicName)(const std::string& uri) = nullptr;
    Result<std::uint64_t> (*measure)(const std::string& uri) = nullptr;
    // An address with the same rows whose reader leaves no state on the server.
    Result<std::string> (*previewUri)(const std::string& uri) = nullptr;
    Result<std::unique_ptr<Source>> (*open)(const std::string& uri,
                                            const SourceRequest& request) = nullptr;
    // Null if the source's batches have no InputTrace.
    Result<std::unique_ptr<SourceReplay>> (*replay)(const std::string& uri,
                                                    const SourceRequest& request,
                                                    std::vector<InputTrace> traces) = nullptr;
};

struct SinkFunctions {
    Result<std::uint64_t> (*test)(Disk& disk, const SinkUri& uri,
                                  const OutputLayout& layout) = nullptr;
    // Checks the options and returns SinkUri::uri. Null: parseSinkUri() has done both.
    Result<std::string> (*resolve)(const SinkUri& uri) = nullptr;
    // For a database or a broker. Connects to nothing yet. `writer` is a suffix that separates the
    // progress of a cluster's partitions.
    Result<std::unique_ptr<Store>> (*makeStore)(const SinkUri& uri, const OutputLayout& layout,
                                                const std::string& writer) = nullptr;
    // For a store whose connect() changes something. Returns null if the store does not exist.
    Result<std::unique_ptr<Store>> (*makeReadOnlyStore)(Disk& disk, const SinkUri& uri,
                                                        const OutputLayout& layout) = nullptr;
    // For SinkKind::kFile.
    Result<std::unique_ptr<SinkTarget>> (*open)(Env& env, const TargetOptions& options,
                                                SinkTarget::Events events) = nullptr;
    // For SinkKind::kFolder.
    Status (*publish)(const SinkUri& uri, const OutputLayout& layout) = nullptr;
    bool (*feeds)(const SinkUri& uri, const SourceUri& source) = nullptr;
};

struct ConnectorDriver {
    SourceFunctions source = {};
    SinkFunctions sink = {};
    // For a connector that declares secrets.
    Result<std::string> (*storeSecrets)(const std::string& uri, const StoreSecret& store) = nullptr;
    CatalogFunctions catalog = {};
};

const ConnectorDriver& driverOf(const Connector& connector);

}  // namespace foreshard

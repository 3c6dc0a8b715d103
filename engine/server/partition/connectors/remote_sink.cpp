#include "engine/server/partition/connectors/remote_sink.h"

#include "engine/common/env/real/files/private_file.h"
#include "engine/server/host/engine_sink_door.h"
#include "engine/server/host/partition_hooks.h"

namespace foreshard {
namespace {

class RemoteSinkService final : public WorkerService {
public:
    explicit RemoteSinkService(const WorkerPort& port) : port_(port) {}

    Status configure(EngineHostOptions& options) override
    {
        if (options.sink.kind != SinkUri::Kind::kZmq) return {};
        PartitionHooks& hooks = *options.partition;
        const DataDirectory data = options.control.dataDirectory;
        if (!port_.disk.readWhole(data.sinkSecret()).ok())
            FS_TRY_STATUS(writePrivate(data.sinkSecret(), port_.here.roster.sinkSecret));
        FS_TRY(const StreamDescription stream, describeForSink(port_.disk, sinkSettingsOf(options),
                                                               hooks.stream, options.sink.output));
        inner_ = hooks.makeNetwork();
        FS_TRY(door_, openSinkDoor(*inner_, data, stream));
        hooks.makeNetwork = [this] { return std::move(door_); };
        return {};
    }

private:
    WorkerPort port_;
    std::unique_ptr<Network> inner_;
    std::unique_ptr<Network> door_;  // until the engine takes it
};

}  // namespace

std::unique_ptr<WorkerService> makeRemoteSinkService(const WorkerPort& port)
{
    return std::make_unique<RemoteSinkService>(port);
}

}  // namespace foreshard

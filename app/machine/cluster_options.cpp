#include "app/machine/cluster_options.h"

#include "app/machine/machine_folder.h"
#include "app/provision/provisioner_spec.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/connectors/format/source_kinds.h"

#include <utility>

namespace foreshard {
namespace {

// A process that starts again in place is back by then, and has its checkpoints on its own disk.
constexpr Nanos kSpreadAfter = 300ms;
// Detecting a failure and waiting for a restart already exceed the 1 s target of one process.
constexpr char kPromise[] = "promise:3s";

}  // namespace

Result<EngineHostOptions> clusterEngineOptions(RunWords words, const Roster& roster,
                                               const std::string& dataDirectory)
{
    words.data = dataDirectory;
    if (words.policy == RunWords{}.policy) words.policy = kPromise;
    words.security.keys = MachineFolder{dataDirectory}.keys().path;
    FS_TRY(const ProvisionerSpec provisioner,
           parseProvisioner(std::exchange(words.provisioner, "local")));
    FS_TRY(EngineHostOptions options, engineOptions(words));
    if (sourceOfKind(options.edge.schema, SourceKind::kStandardInput))
        return Error{Errc::kInvalid,
                     "standard input cannot fail over to another machine: use a broker, zmq: or "
                     "files as the source"};
    ControlOptions& control = options.control;
    control.places = placesOf(roster);
    control.nodes = static_cast<std::uint32_t>(control.places.size());
    control.nodesMax = kMachinesMax;
    control.provisioner = nameOf(provisioner.kind);  // a command may contain a secret
    control.silence = kNodeSilence;
    control.spreadAfter = kSpreadAfter;
    options.nodesGiven = true;
    options.edge.boxes.boxes = control.nodes;
    options.edge.ack = roster.localAck ? AckMode::kLocal : AckMode::kReplicated;
    if (countOf(roster, MachineRole::kPredictor) > 0) {
        options.predictor = false;
        options.predictorEndpoint.clear();
    }
    return options;
}

}  // namespace foreshard

#pragma once
// EngineHost is a whole engine in this process: it owns the doors (threads, files, ZeroMQ) and the
// strands on which EngineParts puts the parts, and binds the data directory to its stream and sink.
// Built by the command line and by the console; nothing else constructs an engine.
#include "engine/server/host/engine_doors.h"
#include "engine/server/host/engine_history.h"
#include "engine/job/assembly/engine_parts.h"
#include "engine/storage/consensus/member_door.h"
#include "engine/job/directory/open_directory.h"
#include "engine/common/env/real/mapped_witness.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/side_thread.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/cluster.h"
#include "engine/forecast/predict/model_signature.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/server/host/engine_alerts.h"

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class SinkDriver;
struct PartitionHooks;

struct EngineHostOptions {
    ControlOptions control;  // `dataDirectory` here serves all parts
    EdgeOptions edge;
    OperatorSpec operatorSpec;
    Nanos operatorTimeout = 10s;  // for one record; beyond that it counts as hung
    // When the operator ends the process: why it is not to be started again; empty: it is.
    std::string noRestart = "restart it";
    SinkUri sink;
    std::vector<SinkUri> moreSinks;  // with the same mode
    std::string repository;         // of checkpoints; empty: none, or what the data directory has
    bool adoptSource = false;       // the source of the data directory has another name now
    std::uint32_t members = 0;      // of the control log; 0: 1, or as many as it has
    std::string membersEndpoint;    // where the others join, as processes of their own; empty: here
    bool nodesGiven = false;        // were asked for, not defaulted
    bool shardsGiven = false;       // likewise
    bool predictor = true;          // run the model in this process
    std::string predictorEndpoint;  // or ask a microservice there
    bool predictorWaits = false;    // for EngineHost::startPredictor()
    std::string modelPath;
    std::string capacityModelPath;  // empty: the bundled one
    std::vector<std::string> modulePaths;
    std::vector<SigningKey> modelKeys;  // TorchForecaster::Options::keys
    // With EdgeOptions::boxes.compress: after a good end every box segment is compressed, the
    // newest too, as long as this says so; it is asked again and again. Empty: what is not done
    // stays.
    std::function<bool()> compressOn;
    std::uint64_t historyBytes = 64U << 20U;  // of history.sqlite; 0: none is kept
    std::string listenEndpoint;               // for `ctl` and consoles; empty: none
    WireSecurity security;                    // of all its endpoints; the engine sets `refused`
    PartitionHooks* partition = nullptr;        // set: the engine runs one partition
    std::vector<std::string> tableNotes;  // SqlJob::notes, for a new data directory
    std::vector<std::string> sqlWarnings;  // SqlJob::warnings
    std::uint64_t stateMemory = 0;              // --state-memory; 0: no limit
    std::function<Network&(Network&)> wrapEdgeNetwork;  // see ViewFeed::tap(); may be empty
    AlertSettings alerts;
};

inline SinkSettings sinkSettingsOf(const EngineHostOptions& options)
{
    std::vector<SinkUri> sinks = options.moreSinks;
    if (options.sink.kind != SinkUri::Kind::kNull) sinks.insert(sinks.begin(), options.sink);
    return {options.control.dataDirectory, options.edge.schema, sinks, options.control.routing};
}

class EngineHost {
public:
    // Locks and checks the data directory, starts every part. Errors: kBusy (somebody has it),
    // kInvalid (made with other settings), kCorrupt, kNotFound, kReadOnly.
    static Result<std::unique_ptr<EngineHost>> start(EngineHostOptions options);
    ~EngineHost();

    // Ends all parts in order and leaves the data directory closed. False when the model is still
    // running, which nothing waits for: the process must end with _exit then. May be called again;
    // of the others only outcome() and state() may be called after it. A failed `verdict` of
    // the caller is notified as the engine's failure.
    bool close(const Status& verdict = {});

    // While LibTorch is loaded, no other thread can load a library: a window wants to be first.
    // REQUIRES: `predictorWaits`; once, on the thread that closes the engine.
    Status startPredictor();

    // Any thread.
    void stop();
    EngineState state() const;
    // kOk unless the engine has failed.
    Status outcome() const;
    // Waits until the engine is done or failed, at most `timeout`. True when it is.
    bool waitUntilOver(std::chrono::milliseconds timeout);
    ClusterSnapshot snapshot();
    // For benches: ends the node without a farewell or a word to control; and the latencies that it
    // has measured in this life, see LatencyHistogram.
    void killNode(NodeId node) { parts_->killNode(node); }
    std::vector<std::uint64_t> latencyOf(NodeId node);
    bool hasControl() const { return parts_->controlSeats()->hasControl(); }
    // Runs on the control strand: as if an operator had asked.
    void command(Command command);
    // An event for people.
    void note(EventSeverity severity, EventCode code, std::string text)
    {
        parts_->controlSeats()->post(
            [severity, code, text = std::move(text)](ControlDriver& control) {
                control.note(severity, code, text);
            });
    }
    Disk& disk() const { return *disk_; }
    ZmqNetwork& network() { return *network_; }

    // For the worker of a cluster.
    Network& partsNetwork() { return edgeEnv_->network; }
    const EngineHostOptions& settings() const { return options_; }
    NodeJob nodeJob() const;
    void withControl(std::function<void(ControlDriver&)> work)
    {
        parts_->controlSeats()->post(std::move(work));
    }
    void holdBack(const StandStill& still) { parts_->drill(DrillKind::kDelayBox, 0, still); }

    // Runs `work` on the strand of `env` and waits for its outcome.
    static Status runOn(Env& env, const std::function<Status()>& work);

private:
    struct Seat {
        std::unique_ptr<StrandThread> strand;
        std::unique_ptr<Env> env;
    };

    explicit EngineHost(EngineHostOptions options);
    // Opens the data directory, and adapts the options to what it holds.
    Status openDirectory();
    Status openDoors();
    Status startParts();
    Status listenForProducers();
    Status listenForMembers();
    EngineOptions engineOptions();
    EngineSeats seats();
    void prepareNodes();
    void watchHangs();
    NodePulse pulseOf(NodeId node) const;
    Status startWitness();
    Status startSink();
    void stopStrands();
    void stateChanged(EngineState state, const Error* error);
    std::unique_ptr<Env> envOn(Strand& strand);

    EngineHostOptions options_;
    std::shared_ptr<PosixDisk> disk_;
    std::shared_ptr<ZmqNetwork> network_;
    std::unique_ptr<Network> sinkDoor_;  // before network_, when the sink is a process of its own
    SystemRandom random_;
    OpenDirectory directory_;
    std::unique_ptr<MappedWitness> witness_;
    std::unique_ptr<StrandThread> controlStrand_, edgeStrand_, queryStrand_, predictorStrand_;
    std::unique_ptr<StrandThread> watchStrand_, sinkStrand_;
    std::unique_ptr<Env> controlEnv_, edgeEnv_, queryEnv_, predictorEnv_, watchEnv_, sinkEnv_;
    std::unique_ptr<EngineHistory> history_;  // empty: switched off
    SideThread model_{"fs-model", "the model"};
    struct {
        SideThread learner{"fs-learner", "the online model"};
        SideThread advisor{"fs-advisor", "the capacity forecast"};
        std::optional<EngineAlerts> alerts;  // a cluster's machines have their own
    } background_;
    std::unique_ptr<SinkDriver> sink_;
    std::vector<Seat> members_;  // of the control log, beside the first
    std::unique_ptr<MemberDoor> memberDoor_;
    std::vector<Seat> nodes_;
    std::unique_ptr<EngineParts> parts_;

    mutable std::mutex mutex_;  // guards state_ and error_
    std::condition_variable changed_;
    EngineState state_ = EngineState::kStarting;
    std::optional<Error> error_;
};

}  // namespace foreshard

#include "engine/simulation/cluster_watch.h"

#include "engine/job/archive/archive.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/addresses.h"
#include "engine/query/operator/operator_set.h"
#include "engine/dataflow/sharding/route_changes.h"
#include "engine/simulation/checkers/prefix_checker.h"
#include "engine/simulation/checkers/stage_checker.h"
#include "engine/simulation/message_text.h"
#include "engine/simulation/pipeline_stream.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <utility>
#include <variant>

namespace foreshard::sim {

ClusterWatch::ClusterWatch(World& world, Disk& disk, DataDirectory dataDirectory,
                           const ClusterShape& shape, const RandomStream& stream, Instant deadline)
    : world_(world),
      disk_(disk),
      dataDirectory_(std::move(dataDirectory)),
      shape_(shape),
      stream_(stream),
      job_(compileJob(stream.schema, shape.frameOutputBytes).value()),
      ledger_(*job_, stream.deadKeys),
      checkpoints_(violations_, job_->keyed(), ledger_, disk_, dataDirectory_),
      memory_(violations_, shape_, stream_),
      progress_(violations_, deadline)
{
    world_.network().setTap([this](const std::string& from, const std::string& to,
                                   BytesView sealed) { onSealed(from, to, sealed); });
}

void ClusterWatch::engineIs(SimEngine* engine)
{
    if (engine != nullptr) {
        ++life_.number;
        replacement_.beginLife();
    }
    life_.engine = engine;
}

void ClusterWatch::report(std::string checker, std::string text)
{
    violations_.report(std::move(checker), std::move(text));
}

void ClusterWatch::checkLeftBehind()
{
    checkDisk(false);
    if (stream_.pipeline) noteView(ledger_.stages(), *job_, disk_, dataDirectory_);
}

void ClusterWatch::noteCommit(const SinkTarget& target, bool opens)
{
    if (!stream_.pipeline) return;
    StageLedger& stages = ledger_.stages();
    std::map<ShardId, FrameNo> frames;
    for (const auto& [id, owner] : stages.shards)
        if (const FrameNo n = opens ? target.has(id) : target.durable(id); n > 0) frames[id] = n;
    (opens ? stages.tornFiles : stages.commits).insert(std::move(frames));
}

void ClusterWatch::checkDisk(bool end)
{
    const auto archive = Archive::open(disk_, dataDirectory_);
    if (!archive.ok()) {
        const bool early = !end && archive.error().code == Errc::kNotFound;
        if (!early) violations_.report("rebuild", "no archive: " + archive.error().message);
        return;
    }
    records_.checkBoxes(disk_, *archive);
    checkpoints_.checkDisk(*archive);
    rebuild_.check(disk_, dataDirectory_, *archive, stream_.input, {shape_.retainBytes == 0, end});
    // Whatever seam a crash has left half passed. Dead records may not have been given up yet.
    const bool known = shape_.retainBytes == 0 && (end || stream_.deadKeys.empty());
    if (known && !stream_.pipeline && !stream_.schema.operators.empty() && archive->end() > 1)
        records_.checkOperators(disk_, dataDirectory_, stream_,
                                end ? archive->end() / 2 : archive->end() - 1);
}

void ClusterWatch::checkProgress(bool finished)
{
    if (!violations_.any()) progress_.check(finished, standing(), laggard());
}

void ClusterWatch::checkEnd()
{
    replacement_.checkEnd();
    checkDisk(true);
    if (stream_.pipeline)
        return checkStages({ledger_.stages(), *job_, stream_, shape_.sink}, disk_,
                           dataDirectory_, violations_);
    records_.checkResults(disk_, dataDirectory_, stream_);
}

void ClusterWatch::fill(SimulationReport& report)
{
    if (violations_.any()) {
        const Violation& first = *violations_.first();
        report.ok = false;
        report.noProgress = first.checker == "progress";
        report.violation = first.checker + ": " + first.text;
        report.checker = first.checker;
        if (first.shard) {
            report.shard = nameOf(*first.shard);
            report.shardEvents = events_.of(*first.shard);
        }
        world_.note(report.violation);
    }
    report.traceHash = world_.traceHash();
    report.events = world_.events();
    report.virtualSeconds = toSeconds(world_.now() - World::kStart);
    report.messagesLost = world_.network().lost();
    report.records = stream_.records;
    report.lastTrace = world_.recent();
}

void ClusterWatch::onSealed(const std::string& from, const std::string& to, BytesView sealed)
{
    if (listeners_.say)
        listeners_.say(stamp(world_.localNow()) + from + " -> " + to + " "
                       + describeSealed(sealed));
    if (listeners_.away) return;
    if (listeners_.overhear) listeners_.overhear(from, to, sealed);
    const auto head = peekEnvelope(sealed);
    if (!head.ok()) return;
    switch (static_cast<WireType>(head->type)) {
        case WireType::kFrame:
        case WireType::kColumnFrame:
            if (from == "edge") onFrame(to, sealed, head->crc);
            return;
        case WireType::kSubscribe:
        case WireType::kSubscribed:
        case WireType::kApplied:
        case WireType::kRouteTable:
        case WireType::kTruncate:
        case WireType::kRetain:
        case WireType::kAssign:
        case WireType::kRevoke:
        case WireType::kCheckpointDone:
        case WireType::kCheckpointAnswer:
        case WireType::kNodeReport:
        case WireType::kOutputBatch:
        case WireType::kOutputTaken:
        case WireType::kScrubRequest:
            break;
        default:
            return;  // of no interest to any checker
    }
    const auto message = decode(sealed);
    if (!message.ok()) return;
    if (const auto shard = shardOf(*message))
        events_.message(*shard, world_.localNow(), from, to, sealed);
    const auto* assign = std::get_if<Assign>(&*message);
    for (std::uint32_t i = 0; assign != nullptr && assign->follows && i < shape_.nodes; ++i)
        if (to == nodeAddress(NodeId{i})) ownership_.onFollower(*assign, NodeId{i});
    onMessage(*message);
    // Nodes report all the time, so that is often enough.
    if (life_.engine != nullptr && std::holds_alternative<NodeReport>(*message))
        memory_.check(life_.engine->edgeMemory());
}

void ClusterWatch::onFrame(const std::string& to, BytesView sealed, std::uint32_t crc)
{
    const auto header = decodeFrameHeader(sealed);
    if (!header.ok()) return;
    events_.frame(header->shard, world_.localNow(), to, header->n);
    if (ledger_.find(header->shard, header->n) != nullptr) return records_.onRepeated(*header, crc);
    const auto frame = decodeFrame(sealed);
    if (!frame.ok() || !records_.onFrame(*frame)) return;
    source_.onFrame(frame->header);
    ledger_.add(*frame, crc);
    outputs_.onFrame(*frame);
}

void ClusterWatch::onMessage(const Message& message)
{
    std::visit(Overloaded{
                   [this](const Subscribed& m) { checkpoints_.onSubscribed(m); },
                   [this](const Applied& m) {
                       if (life_.engine != nullptr)
                           ownership_.onApplied(m, life_.number, life_.engine->incarnation(m.node));
                   },
                   [this](const Retain& m) { replacement_.onRetain(m); },
                   [this](const Subscribe& m) { replacement_.onSubscribe(m); },
                   [this](const RouteTable& update) {
                       if (update.base == 0) life_.routes = update;
                       applyRoutes(update, life_.routes);
                       const RouteTable& m = life_.routes;
                       replacement_.onRoutes(m);
                       ownership_.onRoutes(m);
                       records_.onRoutes(m);
                       ledger_.onRoutes(m);
                       checkpoints_.onRoutes(m);
                       outputs_.onRoutes(m);
                   },
                   [this](const Truncate& m) {
                       replacement_.onTruncate(m);
                       checkpoints_.onTruncate(m);
                       outputs_.onListed(m.shard, m.savedN);
                   },
                   [this](const Assign& m) {
                       ownership_.onAssign(m);
                       checkpoints_.onAssign(m);
                       if (!m.chain.empty()) outputs_.onListed(m.shard, m.chain.back().n);
                   },
                   [this](const Revoke& m) { ownership_.onLeft(m.shard, m.epoch); },
                   [this](const CheckpointDone& m) { checkpoints_.onDone(m); },
                   [this](const CheckpointAnswer& m) {
                       ownership_.onCommitted(m);
                       checkpoints_.onCommitted(m);
                   },
                   [this](const OutputBatch& m) {
                       if (stream_.pipeline) ledger_.stages().onOutput(m);
                       outputs_.onBatch(m);
                   },
                   [this](const OutputTaken& m) { outputs_.onTaken(m); },
                   [this](const ScrubRequest& m) { checkpoints_.onScrub(m); },
                   [this](const NodeReport& m) {
                       replacement_.onNodeReport(m);
                       records_.onNodeReport(m);
                   },
                   [](const auto&) {},  // of no interest to any checker
               },
               message);
}

std::optional<ShardId> ClusterWatch::laggard()
{
    if (life_.engine == nullptr) return std::nullopt;
    const ClusterSnapshot snapshot = life_.engine->snapshot();
    for (const ShardSnapshot& shard : snapshot.shards) {
        const bool saved = shard.lastCheckpoint.n == ledger_.newest(shard.id);
        if (shard.state != ShardState::kLive || !saved) return shard.id;
    }
    return std::nullopt;
}

std::string ClusterWatch::standing()
{
    if (life_.engine == nullptr) return "the engine is down";
    const ClusterSnapshot snapshot = life_.engine->snapshot();
    std::string text = std::string("engine ") + nameOf(snapshot.state) + ", source "
                       + (snapshot.source.end ? "ended" : "continues") + " at offset "
                       + std::to_string(snapshot.source.nextOffset);
    for (const ShardSnapshot& shard : snapshot.shards) {
        text += "; shard " + std::to_string(shard.id.value) + " node "
                + std::to_string(shard.node.value) + " epoch " + std::to_string(shard.epoch.value)
                + " " + nameOf(shard.state) + " applied " + std::to_string(shard.applied)
                + " checkpoint " + std::to_string(shard.lastCheckpoint.n);
    }
    for (const MoveSnapshot& move : snapshot.moves) {
        if (!isOver(move.phase))
            text +=
                "; move of shard " + std::to_string(move.shard.value) + " " + nameOf(move.phase);
    }
    return text;
}

}  // namespace foreshard::sim

#include "tests/support/history_week.h"

#include "engine/common/wire/codec.h"
#include "engine/storage/history/history_store.h"

#include <QTest>

#include <cmath>
#include <numbers>
#include <set>

namespace foreshard {
namespace {

constexpr std::uint32_t kWeekNodes = 8;

// Writing every second would take minutes. The gaps grow with age, as they do in a thinned file.
std::set<WallMillis> weekMoments(const HistoryWeek& week)
{
    const auto density = static_cast<WallMillis>(week.bytesMax / week.shards / 1000);
    std::set<WallMillis> moments{week.failureMs(), week.outage().fromMs, week.outage().toMs,
                                 week.endMs - HistoryWeek::kLengthMs};
    for (WallMillis age = 0; age < HistoryWeek::kLengthMs;
         age += std::max<WallMillis>(1000, age / density)) {
        const WallMillis at = week.endMs - age;
        if (at < week.outage().fromMs || at > week.outage().toMs) moments.insert(at);
    }
    return moments;
}

std::vector<HistoryEntry> weekEntries(const HistoryWeek& week, WallMillis at, std::uint64_t& lastId)
{
    std::vector<HistoryEntry> entries;
    HistoryEvent event{at,
                       EventSeverity::kInfo,
                       EventKind::kDecision,
                       "interval 1000 ms",
                       {},
                       {},
                       {},
                       R"({"reason":")" + std::string(150, 'x') + R"("})",
                       EventCode::kIntervalChosen};
    const bool recent = week.endMs - at < static_cast<WallMillis>(week.bytesMax / week.shards / 2);
    for (std::uint32_t shard = 0; recent && shard < week.shards; ++shard) {
        CheckpointInfo info;
        info.id = CheckpointId{++lastId};
        info.shard = ShardId{shard};
        info.node = NodeId{shard % kWeekNodes};
        info.wallMs = at;
        info.file = "checkpoints/0/00000001.seg";
        info.bytes = 80'000;
        info.storeMicros = 4000;
        info.intervalMs = 1000;
        entries.emplace_back(info);
        entries.emplace_back(event);
    }
    if (at != week.failureMs()) return entries;
    event = {at,
             EventSeverity::kError,
             EventKind::kRecovery,
             "node 3 has exited: restarting it",
             {},
             {},
             {},
             {},
             EventCode::kNodeExited};
    entries.emplace_back(event);
    entries.emplace_back(RecoverySnapshot{1, at + 400, ShardId{3}, RestoreCause::kNodeKilled, 100,
                                          100, 200, 400, 5000});
    return entries;
}

}  // namespace

ClusterSnapshot HistoryWeek::snapshotAt(WallMillis at) const
{
    ClusterSnapshot snapshot;
    snapshot.seq = 1;
    snapshot.wallMs = at;
    snapshot.state = EngineState::kRunning;
    snapshot.servesHistory = snapshot.flow.measured = true;
    snapshot.raft.leader = at > outage().fromMs ? 1 : 0;
    snapshot.raft.term = snapshot.raft.leader + 1;
    snapshot.latency = {2000, 4000, 6000 + at / 1000 % 900, 9000, 12'000};
    for (std::uint32_t id = 0; id < kWeekNodes; ++id)
        snapshot.nodes.push_back({.id = NodeId{id}, .state = NodeState::kUp});
    const double day = 2 * std::numbers::pi * static_cast<double>(at) / (24 * kHourMs);
    for (std::uint32_t id = 0; id < shards; ++id) {
        const double usual = (id == 3 ? 2.5 : 1) * (3 + 2 * std::sin(day + id % 7 / 7.0)) / shards;
        ShardSnapshot& shard = snapshot.shards.emplace_back();
        NodeSnapshot& node = snapshot.nodes[id % kWeekNodes];
        shard.id = ShardId{id};
        shard.node = node.id;
        shard.state = ShardState::kLive;
        shard.predicted = clampPpm(usual * kOneNode);
        shard.predictedP10 = shard.predicted / 10 * 9;
        shard.predictedP90 = shard.predicted / 10 * 11;
        shard.actual =
            clampPpm(shard.predicted * (1 + 0.1 * std::sin(static_cast<double>(at) + id * id)));
        shard.recordsPerSecond = shard.actual / 50.0;
        shard.bytesPerSecond = 90 * shard.recordsPerSecond;
        shard.bufferedBytes = static_cast<std::uint64_t>(shard.bytesPerSecond);
        node.load += shard.actual;
        node.predicted += shard.predicted;
        ++node.shards;
        snapshot.recordsPerSecond += shard.recordsPerSecond;
    }
    if (at == failureMs()) {
        snapshot.nodes[3].state = NodeState::kDead;
        snapshot.flow.lagMs = 90'000;
        snapshot.flow.unreadRecords = 5'000'000;
    }
    return snapshot;
}

Status writeHistoryWeek(const std::string& path, const HistoryWeek& week)
{
    FS_TRY(const auto store, HistoryStore::open(path, week.bytesMax));
    std::uint64_t lastId = 0;
    for (const WallMillis at : weekMoments(week))
        FS_TRY_STATUS(store->write(weekEntries(week, at, lastId), {week.snapshotAt(at)}));
    return store->addOutage(week.outage());
}

ServedWeek::ServedWeek(const std::string& path, const HistoryWeek& week)
    : snapshot_(encode(week.snapshotAt(week.endMs))), service_(network_, path)
{
    const auto handler = [this](const std::string&, const Bytes& message) { relay(message); };
    FS_CHECK(service_.start(reader_).ok() && network_.open("control", control_, handler).ok());
    link_ = NetworkLink::embedded(network_).value();
}

ServedWeek::~ServedWeek()
{
    link_.reset();
    control_.stop();
    reader_.stop();
    network_.close("control");
}

void ServedWeek::relay(const Bytes& message)
{
    Message decoded = decode(message).value();
    if (auto* found = std::get_if<LocateReply>(&decoded)) {
        found->reply.id = found->id;
        return network_.send("control", "console", encode(std::move(found->reply)));
    }
    if (std::holds_alternative<HistoryCommand>(std::get<Command>(decoded).body))
        return network_.send("control", "history", Bytes(message));
    network_.send("control", "console", Bytes(snapshot_));
}

bool waitForHistory(const ui::EngineBridge& bridge)
{
    return QTest::qWaitFor([&bridge] { return bridge.newest() && !bridge.time().loading(); },
                           60'000)
           && bridge.time().problem().isEmpty();
}

bool openHistoryWeek(ui::EngineBridge& bridge)
{
    bridge.time().showLast(HistoryWeek::kLengthMs);
    return waitForHistory(bridge);
}

}  // namespace foreshard

#include "engine/simulation/rehearsal.h"

#include "engine/common/base/latency_histogram.h"
#include "engine/common/model/plain_text.h"
#include "engine/dataflow/sharding/sharder.h"
#include "engine/simulation/recorded_stream.h"
#include "engine/simulation/sim_engine.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace foreshard {
namespace {

using sim::SimEngine;
using sim::World;

constexpr std::size_t kKeys = 8;  // of each shard
constexpr Nanos kCommandsAt = 2s;
constexpr Nanos kBetween = 10ms;
constexpr Nanos kAfterDrill = 2137ms;  // out of step with the checkpoints
constexpr int kPatience = 10;          // times as long as the loads, to work off what waits

struct Key {
    std::uint32_t slot = 0;
    ShardId shard;
    double share = 0;  // of the shard's load
};

// The shards as a new cluster would have them, but where they were.
class Layout {
public:
    explicit Layout(const RecordedLoads& recorded)
    {
        for (const auto& second : recorded.seconds)
            for (const auto& [id, load] : second)
                first_.emplace(id, load);
        std::uint32_t index = 0;
        const auto count = static_cast<std::uint64_t>(first_.size());
        const auto slotOfIndex = [count](std::uint64_t i) {
            return static_cast<std::uint32_t>(i * kSlotCount / count);
        };
        for (const auto& [id, load] : first_) {
            ShardAssignment shard;
            shard.shard = id;
            shard.slots = {{slotOfIndex(index), slotOfIndex(index + 1)}};
            shard.node = NodeId{load.node.value % recorded.nodes};
            shard.box = BoxId{shard.node.value};
            shard.epoch = Epoch{1};
            shard.stage = load.stage;
            shards_.push_back(std::move(shard));
            ++index;
        }
        findKeys();
    }

    const std::vector<ShardAssignment>& shards() const { return shards_; }
    const std::vector<std::string>& keysOf(ShardId shard) const { return keys_.at(shard); }
    double hottestShare(ShardId shard) const
    {
        return std::clamp(first_.at(shard).hottestShare, 1.0 / kKeys, 1.0);
    }
    // What stands for the real key here.
    std::string keyFor(const std::string& real) const
    {
        for (const auto& [id, load] : first_)
            if (load.hottestKey == real) return keys_.at(id).front();
        return real;
    }
    // By slot.
    std::vector<Key> parts() const
    {
        std::vector<Key> parts;
        for (const auto& [id, keys] : keys_) {
            const double hottest = hottestShare(id);
            for (const std::string& key : keys) {
                const bool isHottest = &key == &keys.front();
                parts.push_back(
                    {slotOf(key), id, isHottest ? hottest : (1 - hottest) / (kKeys - 1)});
            }
        }
        std::sort(parts.begin(), parts.end(),
                  [](const Key& a, const Key& b) { return a.slot < b.slot; });
        return parts;
    }

private:
    void findKeys()
    {
        std::size_t missing = shards_.size();
        for (std::uint64_t i = 0; missing > 0; ++i) {
            std::string key = "k" + std::to_string(i);
            const std::uint32_t slot = slotOf(key);
            const auto owner = std::partition_point(
                shards_.begin(), shards_.end(),
                [slot](const ShardAssignment& one) { return one.slots.front().last <= slot; });
            std::vector<std::string>& keys = keys_[owner->shard];
            if (keys.size() == kKeys) continue;
            keys.push_back(std::move(key));
            if (keys.size() == kKeys) --missing;
        }
    }

    std::map<ShardId, RecordedLoad> first_;
    std::vector<ShardAssignment> shards_;  // by slot
    std::map<ShardId, std::vector<std::string>> keys_;
};

sim::RecordedStream streamOf(const RecordedLoads& recorded, const Layout& layout)
{
    sim::RecordedStream::Loads loads;
    for (const auto& second : recorded.seconds) {
        auto& one = loads.emplace_back();
        for (const auto& [shard, was] : second)
            one[shard] = was.load;
    }
    return {loads, [&layout](ShardId shard, std::uint64_t n) -> const std::string& {
                const double hottest = layout.hottestShare(shard);
                const auto row = static_cast<double>(n);
                const bool isHottest = std::floor(hottest * (row + 1)) > std::floor(hottest * row);
                return layout.keysOf(shard)[isHottest ? 0 : 1 + n % (kKeys - 1)];
            }};
}

std::set<ShardId> namedBy(const std::vector<CommandBody>& commands)
{
    std::set<ShardId> named;
    for (const CommandBody& body : commands) {
        if (const auto* move = std::get_if<MoveCommand>(&body))
            named.insert(move->shards.begin(), move->shards.end());
        if (const auto* plan = std::get_if<PlanCommand>(&body))
            for (const PlanStep& step : plan->steps)
                named.insert({step.shard, step.ends});
    }
    return named;
}

class VirtualCluster {
public:
    VirtualCluster(const RecordedLoads& recorded, const std::vector<CommandBody>& commands,
                   const WorkWatch& watch)
        : recorded_(recorded),
          watch_(watch),
          layout_(recorded),
          stream_(streamOf(recorded, layout_)),
          parts_(layout_.parts())
    {
        world_.disk().putFile(kStream, stream_.text());
        const Status open = operator_.network.open(
            "operator", operator_.strand,
            [this](const std::string&, const SharedBytes& message) { answered(message); });
        FS_CHECK(open.ok());
        startEngine();
        plan(commands);
    }
    ~VirtualCluster() { engine_->crash(sim::Ending::kKilled); }
    VirtualCluster(const VirtualCluster&) = delete;
    VirtualCluster& operator=(const VirtualCluster&) = delete;

    Result<Rehearsed> run(const std::stop_token& stop)
    {
        const Nanos length = std::chrono::seconds(recorded_.seconds.size());
        world_.runUntil(world_.now() + kPatience * length,
                        [&] { return over_ || failed_ || stop.stop_requested(); });
        if (stop.stop_requested()) return Error{Errc::kUnavailable, "the rehearsal was cancelled"};
        if (failed_) return *failed_;
        const ClusterSnapshot last = engine_->snapshot();
        for (auto& [id, node] : result_.nodes)
            node.mean /= static_cast<double>(recorded_.seconds.size());
        constexpr double kMicros = 1e6;
        result_.waitP50 = static_cast<double>(last.latencyOfRun.p50) / kMicros;
        result_.waitP99 = static_cast<double>(last.latencyOfRun.p99) / kMicros;
        result_.waitMost = static_cast<double>(last.latencyOfRun.max) / kMicros;
        result_.waitMean = meanWait() / kMicros;
        result_.recoveries = last.recoveries;
        result_.moves = last.movesDone;
        for (const PlanSnapshot& one : last.plans)
            if (one.actor == kActor) result_.plans.push_back(withRealKeys(one));
        keepDrills(last);
        for (const auto& [id, drill] : drills_)
            result_.drills.push_back(drill);
        result_.modelShare /= static_cast<double>(recorded_.seconds.size());
        result_.checkpointOverhead = last.checkpointOverhead;
        return std::move(result_);
    }

private:
    static constexpr const char* kStream = "loads.csv";
    static constexpr const char* kActor = "rehearsal";
    static constexpr const char* kPast = "as it was";

    // A snapshot lists only the newest drills.
    void keepDrills(const ClusterSnapshot& snapshot)
    {
        for (const DrillSnapshot& drill : snapshot.drills)
            drills_[drill.id] = drill;
    }

    PlanSnapshot withRealKeys(PlanSnapshot plan) const
    {
        for (const auto& [here, real] : realKeys_) {
            const std::size_t at = plan.reason.find(here);
            if (at != std::string::npos) plan.reason.replace(at, here.size(), real);
        }
        return plan;
    }

    // Microseconds, within the width of the histogram's buckets.
    double meanWait() const
    {
        double sum = 0;
        double count = 0;
        for (NodeId node{0}; node.value < recorded_.nodes; ++node.value) {
            int bucket = 0;
            for (const std::uint64_t times : engine_->latencyOf(node)) {
                const auto records = static_cast<double>(times);
                sum += records * static_cast<double>(LatencyHistogram::upperBound(bucket++));
                count += records;
            }
        }
        return count > 0 ? sum / count : 0;
    }

    void startEngine()
    {
        SimEngine::Options options;
        options.dataDirectory = "data";
        options.schema.source = std::string("csv:") + kStream;
        options.schema.keyField = "key";
        options.schema.valueField = "cost";
        options.firstShards = layout_.shards();
        options.restartMax = 10ms;
        options.forecasts = recorded_.forecasts;
        sim::ClusterShape& shape = options.shape;
        options.model = recorded_.model;
        shape.predictor = recorded_.model != nullptr;
        shape.nodes = recorded_.nodes;
        shape.shards = static_cast<std::uint32_t>(layout_.shards().size());
        shape.policy = recorded_.policy;
        shape.operatorSpec.name = "work";
        shape.operatorSpec.work = true;
        shape.operatorSpec.workByValue = true;
        shape.operatorSpec.largeState = recorded_.hasLargeState;
        shape.ratePerSecond = stream_.ratePerSecond();
        options.wrapSource = [this](std::unique_ptr<Source> source) {
            return stream_.paced(std::move(source));
        };
        shape.segmentBytesMax = 64U << 20U;
        shape.cacheBytesMax = 64U << 20U;
        shape.backlogBytesMax = 1U << 30U;
        shape.batchBytes = 1U << 20U;
        shape.frameBytes = 64U << 10U;
        shape.windowBytes = 1U << 20U;
        options.onState = [this](EngineState state, const Error* error) {
            if (state == EngineState::kDone) over_ = true;
            if (state == EngineState::kFailed && !failed_)
                failed_ = error->during("rehearse on a virtual cluster");
        };
        engine_ = std::make_unique<SimEngine>(world_, std::move(options));
        if (const Status status = engine_->start(); !status.ok()) failed_ = status.error();
    }

    void plan(const std::vector<CommandBody>& commands)
    {
        const Instant start = world_.now();
        const Nanos length = std::chrono::seconds(recorded_.seconds.size());
        Nanos at = std::min(kCommandsAt, length / 4);
        for (CommandBody body : commands) {
            if (auto* isolate = std::get_if<IsolateCommand>(&body)) {
                const std::string real = std::exchange(isolate->key, layout_.keyFor(isolate->key));
                realKeys_["'" + isolate->key + "'"] = "'" + printable(real) + "'";
            }
            // Which slots they have here says nothing of there: half the load is cut off.
            if (auto* steps = std::get_if<PlanCommand>(&body))
                for (PlanStep& step : steps->steps)
                    step.slots.clear();
            world_.at(start + at, [this, body] { give(body, kActor); });
            at += std::holds_alternative<DrillCommand>(body) ? kAfterDrill : kBetween;
        }
        for (const auto& [after, drill] : recorded_.drills)
            world_.at(start + after, [this, body = drill] { give(body, kActor); });
        const std::set<ShardId> named = namedBy(commands);
        for (std::size_t second = 0; second < recorded_.seconds.size(); ++second) {
            const Instant when = start + std::chrono::seconds(second);
            if (second > 0) planPast(when, second, named);
            world_.at(when + 990ms, [this, second] {
                look(recorded_.seconds[second]);
                if (watch_) watch_(second + 1, recorded_.seconds.size());
            });
        }
    }

    // The moves of back then.
    void planPast(Instant when, std::size_t second, const std::set<ShardId>& named)
    {
        const auto& before = recorded_.seconds[second - 1];
        for (const auto& [id, now] : recorded_.seconds[second]) {
            const auto then = before.find(id);
            if (then == before.end() || then->second.node == now.node || named.contains(id))
                continue;
            const MoveCommand move{{id}, now.node};
            world_.at(when, [this, move] { give(move, kPast); });
        }
    }

    void give(const CommandBody& body, const char* actor)
    {
        Command command;
        command.id = ++commands_;
        command.actor = actor;
        command.body = body;
        if (actor == kActor) asked_.insert(command.id);
        operator_.network.send("operator", "control", encode(command));
    }

    void answered(const SharedBytes& message)
    {
        const Result<Message> heard = decode(message);
        if (!heard.ok()) return;
        const auto* reply = std::get_if<CommandReply>(&*heard);
        if (reply != nullptr && !reply->ok && asked_.contains(reply->id) && !failed_)
            failed_ = reply->error();
    }

    // What the nodes have to do in this second, with the shards where they are now.
    void look(const std::map<ShardId, RecordedLoad>& second)
    {
        std::map<NodeId, double> offered;
        std::vector<std::vector<NodeId>> owners(parts_.size());
        const ClusterSnapshot snapshot = engine_->snapshot();
        keepDrills(snapshot);
        result_.modelShare += snapshot.predictor.gateCode == GateCode::kModel ? 1 : 0;
        for (const ShardSnapshot& shard : snapshot.shards) {
            for (const SlotRange& range : shard.slots) {
                auto part = std::partition_point(
                    parts_.begin(), parts_.end(),
                    [&range](const Key& one) { return one.slot < range.first; });
                for (; part != parts_.end() && part->slot < range.last; ++part)
                    owners[static_cast<std::size_t>(part - parts_.begin())].push_back(shard.node);
            }
        }
        for (std::size_t i = 0; i < parts_.size(); ++i) {
            const auto found = second.find(parts_[i].shard);
            if (found == second.end()) continue;
            for (const NodeId node : owners[i])
                offered[node] +=
                    found->second.load * parts_[i].share / static_cast<double>(owners[i].size());
        }
        for (NodeId node{0}; node.value < recorded_.nodes; ++node.value) {
            RehearsedNode& one = result_.nodes[node];
            one.mean += offered[node];
            one.most = std::max(one.most, offered[node]);
            result_.fullSeconds += offered[node] > 1 ? 1 : 0;
        }
    }

    const RecordedLoads& recorded_;
    const WorkWatch& watch_;
    Layout layout_;
    sim::RecordedStream stream_;
    std::vector<Key> parts_;
    World world_{1};
    Env operator_{world_.env(world_.strand("operator"))};
    std::unique_ptr<SimEngine> engine_;
    std::uint64_t commands_ = 0;
    std::set<std::uint64_t> asked_;
    std::map<std::string, std::string> realKeys_;  // by what stands for them here, in quotes
    std::map<std::uint64_t, DrillSnapshot> drills_;
    std::optional<Error> failed_;
    bool over_ = false;
    Rehearsed result_;
};

}  // namespace

RecordedLoads recordedLoads(const std::vector<ClusterSnapshot>& samples)
{
    RecordedLoads loads;
    for (const ClusterSnapshot& sample : samples) {
        loads.policy = sample.policy;
        loads.nodes = std::max(loads.nodes, static_cast<std::uint32_t>(sample.nodes.size()));
        std::map<ShardId, RecordedLoad>& second = loads.seconds.emplace_back();
        for (const ShardSnapshot& shard : sample.shards)
            second[shard.id] = {shard.node, static_cast<double>(shard.actual) / kOneNode,
                                shard.hottestKey, static_cast<double>(shard.hottestShare) / 1e6,
                                shard.stage};
    }
    return loads;
}

Result<Rehearsed> rehearse(const RecordedLoads& recorded, const std::vector<CommandBody>& commands,
                           const WorkWatch& watch, const std::stop_token& stop)
{
    std::set<ShardId> shards;
    for (const auto& second : recorded.seconds)
        for (const auto& [id, load] : second)
            shards.insert(id);
    if (shards.empty() || recorded.nodes == 0)
        return Error{Errc::kInvalid, "rehearse: no loads were recorded: let the engine run first"};
    if (shards.size() > kRehearsedShardsMax)
        return Error{Errc::kInvalid,
                     "rehearse: " + std::to_string(shards.size())
                         + " shards are too many for a virtual cluster: it supports up to "
                         + std::to_string(kRehearsedShardsMax)};
    return VirtualCluster(recorded, commands, watch).run(stop);
}

}  // namespace foreshard

#include "engine/simulation/scale_run.h"

#include "engine/job/archive/results.h"
#include "engine/simulation/partitions/partition_scale.h"
#include "engine/simulation/sim_edges.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

namespace foreshard::sim {
namespace {

constexpr const char* kRackFails = "rack fails";
constexpr const char* kEdgeLost = "edge lost";
constexpr const char* kStream = "stream.csv";
constexpr std::uint32_t kNodesMax = 256;
constexpr std::uint32_t kScalePartitionsMax = 96;
constexpr std::uint32_t kEdgesMax = 9;  // as many as a real cluster may have
constexpr Nanos kStreamLasts = 600s;
constexpr Nanos kPatience = 120s;  // for anything to get further
constexpr Nanos kLookEvery = 100ms;
constexpr Nanos kSteadyFor = 5s;
constexpr std::uint32_t kRestartWaves = 25;
constexpr Nanos kSpreadAfter = 300ms;

// Those of the stream, in its order.
class Keys {
public:
    explicit Keys(const ScaleOptions& options)
        : random_(options.seed), count_(std::uint64_t{options.shards} * kKeysAShard)
    {
    }
    std::string next() { return 'k' + std::to_string(random_.below(count_)); }

private:
    SplitMix64 random_;
    std::uint64_t count_;
};

// What is counted while a phase lasts.
struct Tally {
    Instant began;
    LogIndex entries = 0;  // at its beginning
    std::uint64_t nodeBytes = 0;
    std::uint64_t edgeBytes = 0;
    std::map<const Strand*, Nanos> real = {};
};

class ScaleRun {
public:
    explicit ScaleRun(const ScaleOptions& options)
        : options_(options), random_(~options.seed), world_(options.seed, worldOptions())
    {
    }
    ScaleRun(const ScaleRun&) = delete;
    ScaleRun& operator=(const ScaleRun&) = delete;

    Result<ScaleReport> run()
    {
        using Phase = Status (ScaleRun::*)();
        static constexpr std::pair<const char*, Phase> kPhases[] = {
            {"start", &ScaleRun::start},        {"quiet", &ScaleRun::stayQuiet},
            {kRackFails, &ScaleRun::failRack},  {"slow tenth", &ScaleRun::slowDown},
            {kEdgeLost, &ScaleRun::loseLeader}, {"rolling restart", &ScaleRun::restartAll},
            {"plans", &ScaleRun::plan},         {"stop", &ScaleRun::stop}};
        for (const auto& [name, phase] : kPhases) {
            tally_ = {world_.now(), edges_ ? edges_->state().index : 0};
            FS_TRY_STATUS((this->*phase)().during(name));
            report_.phases.push_back(figures(name));
        }
        report_.traceHash = world_.traceHash();
        FS_TRY_STATUS(
            waitUntil([this] { return edges_->agree(); }).during("compare the control logs"));
        FS_TRY_STATUS(checkResults());
        return std::move(report_);
    }

private:
    WorldOptions worldOptions()
    {
        WorldOptions world;
        world.runTask = [this](const SimStrand& strand, const Strand::Task& task) {
            measure(strand, task);
        };
        return world;
    }

    void measure(const Strand& strand, const Strand::Task& task)
    {
        if (!options_.realNow) return task();
        const Instant before = options_.realNow();
        task();
        tally_.real[&strand] += options_.realNow() - before;
    }

    SimEngine::Options engineOptions()
    {
        SimEngine::Options engine;
        engine.schema.source = std::string("csv:") + kStream;
        engine.schema.aggregates = "count";
        engine.seed = 2 * options_.seed;  // an odd one would parse in tiny parts
        ClusterShape& shape = engine.shape = largeShape(options_.nodes, options_.shards);
        for (std::uint32_t node = 0; node < options_.nodes; ++node)
            shape.places.push_back({"machine " + std::to_string(node),
                                    "rack " + std::to_string(node % options_.racks)});
        shape.spreadAfter = kSpreadAfter;
        engine.restartMax = kSpreadAfter / 2;
        engine.isOff = [this](NodeId node) { return off_.contains(node); };
        shape.ratePerSecond = options_.nodes * kRecordsANode;
        engine.onState = [this](EngineState state, const Error* error) {
            done_ = state == EngineState::kDone;
            if (error != nullptr && failure_.ok()) failure_ = *error;
        };
        return engine;
    }

    Status start()
    {
        Keys keys(options_);
        Bytes stream = "key\n";
        for (auto left = kStreamLasts / 1s * options_.nodes * kRecordsANode; left > 0; --left)
            stream.append(keys.next()) += '\n';
        world_.disk().putFile(kStream, stream);
        world_.network().setTap([this](const auto& from, const auto& to, BytesView message) {
            if (from.starts_with("node/") || to.starts_with("node/"))
                tally_.nodeBytes += message.size();
            if (from.starts_with("raft/")) tally_.edgeBytes += message.size();
        });
        FS_TRY_STATUS(operator_.network.open(
            "operator", operator_.strand, [this](const std::string&, const SharedBytes& message) {
                const Result<Message> heard = decode(message);
                const auto* reply = heard.ok() ? std::get_if<CommandReply>(&*heard) : nullptr;
                if (reply != nullptr) ++(reply->ok ? commands_.taken : commands_.refused);
            }));
        edges_.emplace(world_, options_.edges, engineOptions(), [this](Env& env, const auto& work) {
            Status status;
            measure(env.strand, [&] { status = work(); });
            return status;
        });
        for (std::uint32_t edge = 0; edge < options_.edges; ++edge)
            FS_TRY_STATUS(edges_->start(edge));
        return waitUntil([this] { return allLive(); });
    }

    Status stayQuiet() { return pass(kSteadyFor); }

    // It stays away, unless it is the only one. It is that of an edge which stands by, if there is
    // one. The leading edge is spared, wherever it stands: its loss is measured by itself.
    Status failRack()
    {
        const std::uint32_t rack =
            (edges_->leader() + 1) % std::max(2U, options_.edges) % options_.racks;
        for (std::uint32_t edge = rack; edge < options_.edges; edge += options_.racks) {
            if (edge == edges_->leader()) continue;
            // A majority is to be left when the leader is lost as well.
            const bool staysAway = options_.racks > 1 && edges_->spare() > 1;
            edges_->kill(edge);
            if (!staysAway) FS_TRY_STATUS(edges_->start(edge));
        }
        for (NodeId node{rack % options_.nodes}; options_.racks > 1 && node.value < options_.nodes;
             node.value += options_.racks) {
            off_.insert(node);
            edges_->engine()->killNode(node);
        }
        return kill(rack % options_.nodes, options_.racks, false);
    }

    // They stand still for half of the time, never for so long that they count as dead.
    Status slowDown()
    {
        constexpr Nanos kStill = 250ms;
        for (Nanos left = kSteadyFor; left.count() > 0; left -= 2 * kStill) {
            for (std::uint32_t node = 0; node < options_.nodes; node += 10)
                edges_->engine()->freeze(NodeId{node}, kStill);
            FS_TRY_STATUS(pass(2 * kStill));
        }
        return {};
    }

    // It comes back when another has taken over; at once where the others are no majority.
    Status loseLeader()
    {
        const std::uint32_t lost = edges_->leader();
        const bool staysAway = edges_->spare() > 0;
        edges_->kill(lost);
        if (!staysAway) FS_TRY_STATUS(edges_->start(lost));
        FS_TRY_STATUS(waitUntil([this] { return allLive(); }));
        return staysAway ? edges_->start(lost) : Status{};
    }

    // Of the edges, those that stand by: a restart of the leader is its loss without the election.
    Status restartAll()
    {
        const std::uint32_t waves =
            std::max(std::min(kRestartWaves, options_.nodes), options_.edges);
        for (std::uint32_t wave = 0; wave < waves; ++wave) {
            if (wave < options_.edges && wave != edges_->leader() && edges_->runs(wave))
                FS_TRY_STATUS(edges_->restart(wave));
            FS_TRY_STATUS(kill(wave, kRestartWaves, true));
        }
        return {};
    }

    // Every `step`th node from `first` on. `told`: control knows of it at once.
    Status kill(std::uint32_t first, std::uint32_t step, bool told)
    {
        std::map<NodeId, std::uint32_t> lives;
        for (NodeId node{first}; node.value < options_.nodes; node.value += step) {
            if (off_.contains(node)) continue;
            lives[node] = edges_->engine()->incarnation(node);
            if (told)
                give(DrillCommand{DrillKind::kKillNode, node});
            else
                edges_->engine()->killNode(node);
        }
        return waitUntil([&] { return allLive(lives); });
    }

    // As many at a time as control takes. What is refused, as one of its shards is changing or its
    // node is gone, makes room for another.
    Status plan()
    {
        commands_ = {.sent = commands_.sent, .refused = commands_.sent};
        const auto open = [this] { return edges_->state().assignment.open.size(); };
        while (commands_.taken < options_.plans) {
            const std::uint64_t before = commands_.taken;
            FS_TRY_STATUS(waitUntil([&] {
                for (std::uint64_t asked = commands_.sent - commands_.taken - commands_.refused;
                     asked + open() < kOpenPlansMax && commands_.taken + asked < options_.plans;
                     ++asked)
                    give(drawPlan());
                return commands_.taken > before;
            }));
        }
        return waitUntil([&] { return open() == 0 && allLive(); });
    }

    CommandBody drawPlan()
    {
        const auto& shards = edges_->state().assignment.shards;
        const auto drawShard = [&] {
            const std::uint64_t id = random_.below(std::uint64_t{shards.rbegin()->first.value} + 1);
            return shards.lower_bound(ShardId{static_cast<std::uint32_t>(id)})->first;
        };
        const ShardId shard = drawShard();
        const ShardId other = drawShard();
        const NodeId to{static_cast<std::uint32_t>(random_.below(options_.nodes))};
        const std::uint64_t kind = random_.below(10);
        if (kind == 0) return SplitCommand{shard, to};
        if (kind == 1) return MergeCommand{shard, other};
        return MoveCommand{{shard}, to};
    }

    Status stop()
    {
        give(StopCommand{});
        return waitUntil([this] { return done_; });
    }

    Status checkResults()
    {
        report_.records = edges_->engine()->snapshot().source.nextOffset - 1;
        std::map<std::string, std::uint64_t, std::less<>> wanted;
        Keys keys(options_);
        for (std::uint64_t i = 0; i < report_.records; ++i)
            ++wanted[keys.next()];
        FS_TRY(const auto job, compileJob(engineOptions().schema));
        FS_TRY(const ResultTable table,
               readResults(operator_.disk, edges_->dataDirectory(), *job));
        std::vector<Cell> cells;
        for (std::size_t row = 0; row < table.size(); ++row) {
            table.cells(row, cells);
            const auto found = wanted.find(table.key(row));
            if (found == wanted.end() || found->second != std::get<std::uint64_t>(cells.front()))
                return Error{Errc::kCorrupt, "key " + Bytes(table.key(row)) + " has a wrong count"};
            wanted.erase(found);
        }
        if (wanted.empty()) return {};
        return Error{Errc::kCorrupt, "key " + wanted.begin()->first + " is missing"};
    }

    void give(CommandBody body)
    {
        Command command;
        command.id = ++commands_.sent;
        command.body = std::move(body);
        operator_.network.send("operator", "control", encode(command));
    }

    Status pass(Nanos span)
    {
        const bool led = edges_->engine() != nullptr;
        const std::uint32_t leader = edges_->leader();
        world_.runFor(span);
        // Nothing here is meant to cost an edge the lead but its own end.
        if (failure_.ok() && led && (!edges_->engine() || edges_->leader() != leader))
            return Error{Errc::kTimeout, "the leading edge lost leadership without any fault"};
        return failure_;
    }

    Status waitUntil(const std::function<bool()>& holds)
    {
        for (const Instant end = world_.now() + kPatience; world_.now() < end;) {
            FS_TRY_STATUS(pass(kLookEvery));
            if (holds()) return {};
        }
        return Error{Errc::kTimeout, "no progress in two virtual minutes"};
    }

    // `ended`: nodes with the incarnation that they must have left behind.
    bool allLive(const std::map<NodeId, std::uint32_t>& ended = {})
    {
        SimEngine* const engine = edges_->engine();
        // A snapshot of many shards is dear: first what can be seen without one.
        const auto begun = [engine](const auto& life) {
            return engine->incarnation(life.first) > life.second;
        };
        const auto stranded = [this](const auto& shard) {
            return off_.contains(shard.second.node);
        };
        if (engine == nullptr || !std::ranges::all_of(ended, begun)
            || std::ranges::any_of(edges_->state().assignment.shards, stranded))
            return false;
        const ClusterSnapshot seen = engine->snapshot();
        const auto live = [](const ShardSnapshot& one) { return one.state == ShardState::kLive; };
        const auto up = [&](const NodeSnapshot& one) {
            const bool old = ended.contains(one.id) && one.incarnation <= ended.at(one.id);
            return (one.state == NodeState::kUp && !old) || off_.contains(one.id);
        };
        return !seen.shards.empty() && std::ranges::all_of(seen.shards, live)
               && std::ranges::all_of(seen.nodes, up);
    }

    ScalePhase figures(const char* name)
    {
        const double seconds = toSeconds(world_.now() - tally_.began);
        const auto rate = [seconds](std::uint64_t count) {
            return static_cast<double>(count) / seconds;
        };
        ScalePhase phase{name, seconds, rate(edges_->state().index - tally_.entries),
                         rate(tally_.nodeBytes) / options_.nodes, rate(tally_.edgeBytes)};
        for (const auto& [strand, took] : tally_.real) {
            const auto note = [share = toSeconds(took) / seconds](double& most) {
                most = std::max(most, share);
            };
            const std::string& its = static_cast<const SimStrand*>(strand)->name();
            if (its.ends_with("control"))
                note(strand == &edges_->controlStrand() ? phase.control : phase.busiestStandby);
            if (its.ends_with("edge")) note(phase.edge);
            if (its.find("node/") != std::string::npos) note(phase.busiestNode);
        }
        return phase;
    }

    const ScaleOptions& options_;
    SplitMix64 random_;
    Tally tally_;
    World world_;
    Env operator_{world_.env(world_.strand("operator"))};
    std::set<NodeId> off_;  // for good
    struct Commands {
        std::uint64_t sent = 0;
        std::uint64_t taken = 0;
        std::uint64_t refused = 0;
    } commands_;
    Status failure_;
    bool done_ = false;
    ScaleReport report_;
    std::optional<SimEdges> edges_;  // ends first: its engine refers to the others
};

struct Limit {
    const char* part = "";
    std::string phase;
    double share = 0;
};

// Start and stop may take longer than they do here, and nobody waits with records.
Limit limitOf(const ScaleReport& report)
{
    Limit limit;
    for (const ScalePhase& phase : std::span(report.phases).subspan(1, report.phases.size() - 2)) {
        for (const auto& [part, share] : {std::pair{"control", phase.control},
                                          {"the edge", phase.edge},
                                          {"a partition log", phase.logWriter},
                                          {"the coordinator", phase.coordinator},
                                          {"a standby edge", phase.busiestStandby},
                                          {"a node", phase.busiestNode}})
            if (share > limit.share) limit = {part, phase.name, share};
    }
    return limit;
}

double secondsOf(const ScaleReport& report, const char* phase)
{
    return std::ranges::find(report.phases, phase, &ScalePhase::name)->seconds;
}

std::string limitText(const ScaleReport& report)
{
    const Limit limit = limitOf(report);
    if (limit.share == 0) return {};
    char line[160];
    std::snprintf(line, sizeof line, "saturates first: %s, with %.2f of a processor in \"%s\"\n",
                  limit.part, limit.share, limit.phase.c_str());
    return line;
}

std::string partitionedText(const ScaleOptions& options, const ScaleReport& report)
{
    std::string text = std::to_string(options.nodes) + " nodes, " + std::to_string(options.shards)
        + " shards, " + std::to_string(options.plans) + " plans, "
        + std::to_string(options.partitions)
        + " partitions with one reading edge each\n\n"
          "                    processors:             the busiest:\n"
          "phase       seconds all control coordinator control   edge    log   node\n";
    for (const ScalePhase& one : report.phases) {
        char line[160];
        std::snprintf(line, sizeof line, "%-11s %7.1f %11.3f %11.3f %7.3f %6.3f %6.3f %6.3f\n",
                      one.name.c_str(), one.seconds, one.allControl, one.coordinator, one.control,
                      one.edge, one.logWriter, one.busiestNode);
        text += line;
    }
    return text + "\nthe results of " + std::to_string(report.records)
           + " records are exact, and the loss of the leader restored no shard\n"
           + limitText(report);
}

}  // namespace

ClusterShape largeShape(std::uint32_t nodes, std::uint32_t shards)
{
    ClusterShape shape;
    shape.nodes = nodes;
    shape.shards = shards;
    shape.policy.kind = PolicyKind::kPromise;
    shape.segmentBytesMax = shape.cacheBytesMax = 64U << 20U;
    shape.backlogBytesMax = 128U << 20U;
    shape.batchBytes = shape.windowBytes = 1U << 20U;
    shape.frameBytes = 64U << 10U;
    return shape;
}

Result<ScaleReport> simulateAtScale(const ScaleOptions& options)
{
    if (options.nodes < 2 || options.nodes > kNodesMax || options.shards < 2
        || options.shards > kSlotCount || options.racks == 0)
        return Error{Errc::kInvalid,
                     "simulate a large cluster: its size is out of range: use 2 to 256 --nodes, 2 "
                     "to 131072 --shards, and at least one rack"};
    if (options.edges == 0 || options.edges > kEdgesMax)
        return Error{Errc::kInvalid, "simulate " + std::to_string(options.edges)
                                         + " edges: each is a member of the control log: use 1 to "
                                         + std::to_string(kEdgesMax) + " --edges"};
    if (options.partitions == 0) return ScaleRun(options).run();
    if (options.partitions < 2
        || options.partitions > std::min({kScalePartitionsMax, options.nodes, options.shards}))
        return Error{Errc::kInvalid,
                     "simulate " + std::to_string(options.partitions)
                         + " partitions: each needs its own machine, node and shard: use 2 to "
                         + std::to_string(kScalePartitionsMax)
                         + ", and no more than --nodes or --shards"};
    return simulatePartitionsAtScale(options);
}

std::string scaleText(const ScaleOptions& options, const ScaleReport& report)
{
    if (options.partitions > 0) return partitionedText(options, report);
    char line[160];
    std::string text = std::to_string(options.nodes) + " nodes in " + std::to_string(options.racks)
                       + " racks, " + std::to_string(options.shards) + " shards, "
                       + std::to_string(options.plans) + " plans, ";
    text += options.edges == 1 ? "one edge"
                               : std::to_string(options.edges)
                                     + " edges\none edge reads at a time: the others keep the "
                                       "control log and stand by";
    text +=
        "\n\n"
        "                                   bytes/s:          processors:\n"
        "phase           seconds entries/s  a node among edges control   edge standby a node\n";
    for (const ScalePhase& one : report.phases) {
        std::snprintf(line, sizeof line, "%-15s %7.1f %9.0f %7.0f %11.0f %7.3f %6.3f %7.3f %6.3f\n",
                      one.name.c_str(), one.seconds, one.entriesPerSecond, one.bytesPerNode,
                      one.bytesOfEdges, one.control, one.edge, one.busiestStandby, one.busiestNode);
        text += line;
    }
    text += "\nthe results of " + std::to_string(report.records) + " records are exact\n";
    std::snprintf(line, sizeof line,
                  "recovery time, excluding CPU time: %.1f s after the rack failure, %.1f s after "
                  "the leading edge's failure\n",
                  secondsOf(report, kRackFails), secondsOf(report, kEdgeLost));
    return text + line + limitText(report);
}

std::string scaleJson(const ScaleOptions& options, const ScaleReport& report)
{
    using Json = nlohmann::ordered_json;
    Json phases = Json::array();
    for (const ScalePhase& one : report.phases) {
        phases.push_back({{"name", one.name},
                          {"seconds", one.seconds},
                          {"entries_per_second", one.entriesPerSecond},
                          {"bytes_per_node_second", one.bytesPerNode},
                          {"bytes_between_edges_second", one.bytesOfEdges},
                          {"control", one.control},
                          {"edge", one.edge},
                          {"busiest_standby_edge", one.busiestStandby},
                          {"busiest_node", one.busiestNode}});
        if (options.partitions == 0) continue;
        for (const char* unmeasured : {"entries_per_second", "bytes_per_node_second",
                                       "bytes_between_edges_second", "busiest_standby_edge"})
            phases.back().erase(unmeasured);
        phases.back()["coordinator"] = one.coordinator;
        phases.back()["log_writer"] = one.logWriter;
        phases.back()["all_control"] = one.allControl;
    }
    Json json = {{"seed", options.seed},
                 {"nodes", options.nodes},
                 {"shards", options.shards},
                 {"edges", std::max(options.edges, options.partitions)},
                 {"edges_reading", std::max(1U, options.partitions)},
                 {"records", report.records},
                 {"hash", std::to_string(report.traceHash)},
                 {"phases", phases},
                 {"edge_recovery_seconds", secondsOf(report, kEdgeLost)},
                 {"saturates_first", limitOf(report).part}};
    if (options.partitions == 0) json["rack_recovery_seconds"] = secondsOf(report, kRackFails);
    return json.dump() + '\n';
}

}  // namespace foreshard::sim

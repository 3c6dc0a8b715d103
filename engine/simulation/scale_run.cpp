#include "engine/simulation/scale_run.h"

#include "engine/archive/results.h"
#include "engine/base/slow_pace.h"
#include "engine/control/log/single_control_log.h"
#include "engine/operator/operator_set.h"
#include "engine/simulation/sim_engine.h"
#include "engine/wire/codec.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

namespace foreshard::sim {
namespace {

constexpr const char* kData = "data";
constexpr const char* kStream = "stream.csv";
constexpr std::uint32_t kNodesMax = 256;
constexpr std::uint32_t kRecordsANode = 25;  // a second
constexpr std::uint32_t kKeysAShard = 4;
constexpr Nanos kStreamLasts = 600s;
constexpr Nanos kPatience = 120s;  // for anything to get further
constexpr Nanos kLookEvery = 100ms;
constexpr Nanos kSteadyFor = 5s;
constexpr std::uint32_t kRestartWaves = 25;
constexpr std::uint32_t kPlansAtOnce = 16;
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
    std::map<const SimStrand*, Nanos> real = {};
};

class ScaleRun {
public:
    explicit ScaleRun(const ScaleOptions& options)
        : options_(options), random_(~options.seed), world_(options.seed, worldOptions())
    {
    }
    ~ScaleRun()
    {
        if (engine_) engine_->crash(Ending::kKilled);
    }
    ScaleRun(const ScaleRun&) = delete;
    ScaleRun& operator=(const ScaleRun&) = delete;

    Result<ScaleReport> run()
    {
        using Phase = Status (ScaleRun::*)();
        static constexpr std::pair<const char*, Phase> kPhases[] = {
            {"start", &ScaleRun::start},
            {"quiet", &ScaleRun::stayQuiet},
            {"rack fails", &ScaleRun::failRack},
            {"slow tenth", &ScaleRun::slowDown},
            {"rolling restart", &ScaleRun::restartAll},
            {"plans", &ScaleRun::plan},
            {"stop", &ScaleRun::stop}};
        for (const auto& [name, phase] : kPhases) {
            tally_ = {world_.now(), entries()};
            FS_TRY_STATUS((this->*phase)().during(name));
            report_.phases.push_back(figures(name));
        }
        report_.traceHash = world_.traceHash();
        FS_TRY_STATUS(checkResults());
        return std::move(report_);
    }

private:
    WorldOptions worldOptions()
    {
        WorldOptions world;
        if (!options_.realNow) return world;
        world.runTask = [this](const SimStrand& strand, const Strand::Task& task) {
            const Instant before = options_.realNow();
            task();
            tally_.real[&strand] += options_.realNow() - before;
        };
        return world;
    }

    SimEngine::Options engineOptions()
    {
        SimEngine::Options engine;
        engine.dataDirectory = kData;
        engine.schema.source = std::string("csv:") + kStream;
        engine.schema.aggregates = "count";
        engine.seed = 2 * options_.seed;  // an odd one would parse in tiny parts
        ClusterShape& shape = engine.shape;
        shape.nodes = options_.nodes;
        shape.shards = options_.shards;
        for (std::uint32_t node = 0; node < options_.nodes; ++node)
            shape.places.push_back({"machine " + std::to_string(node),
                                    "rack " + std::to_string(node % options_.racks)});
        shape.spreadAfter = kSpreadAfter;
        engine.restartMax = kSpreadAfter / 2;
        engine.isOff = [this](NodeId node) { return off_.contains(node); };
        shape.policy.kind = PolicyKind::kPromise;
        shape.ratePerSecond = options_.nodes * kRecordsANode;
        shape.segmentBytesMax = shape.cacheBytesMax = 64U << 20U;
        shape.backlogBytesMax = 128U << 20U;
        shape.batchBytes = shape.windowBytes = 1U << 20U;
        shape.frameBytes = 64U << 10U;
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
        });
        FS_TRY_STATUS(operator_.network.open(
            "operator", operator_.strand, [this](const std::string&, const SharedBytes& message) {
                const Result<Message> heard = decode(message);
                const auto* reply = heard.ok() ? std::get_if<CommandReply>(&*heard) : nullptr;
                if (reply != nullptr) ++(reply->ok ? commands_.taken : commands_.refused);
            }));
        engine_ = std::make_unique<SimEngine>(world_, engineOptions());
        FS_TRY_STATUS(engine_->start());
        return waitUntil([this] { return allLive(); });
    }

    Status stayQuiet() { return pass(kSteadyFor); }

    // It stays away, unless it is the only one.
    Status failRack()
    {
        const auto rack = static_cast<std::uint32_t>(random_.below(options_.racks));
        for (NodeId node{rack % options_.nodes}; options_.racks > 1 && node.value < options_.nodes;
             node.value += options_.racks) {
            off_.insert(node);
            engine_->killNode(node);
        }
        return kill(rack % options_.nodes, options_.racks, false);
    }

    // They stand still for half of the time, never for so long that they count as dead.
    Status slowDown()
    {
        constexpr Nanos kStill = 250ms;
        for (Nanos left = kSteadyFor; left.count() > 0; left -= 2 * kStill) {
            for (std::uint32_t node = 0; node < options_.nodes; node += 10)
                engine_->freeze(NodeId{node}, kStill);
            FS_TRY_STATUS(pass(2 * kStill));
        }
        return {};
    }

    Status restartAll()
    {
        for (std::uint32_t wave = 0; wave < std::min(kRestartWaves, options_.nodes); ++wave)
            FS_TRY_STATUS(kill(wave, kRestartWaves, true));
        return {};
    }

    // Every `step`th node from `first` on. `told`: control knows of it at once.
    Status kill(std::uint32_t first, std::uint32_t step, bool told)
    {
        std::map<std::uint32_t, std::uint32_t> lives;
        for (std::uint32_t node = first; node < options_.nodes; node += step) {
            if (off_.contains(NodeId{node})) continue;
            lives[node] = engine_->incarnation(NodeId{node});
            if (told)
                give(DrillCommand{DrillKind::kKillNode, NodeId{node}});
            else
                engine_->killNode(NodeId{node});
        }
        return waitUntil([&] {
            return allLive() && std::ranges::all_of(lives, [this](const auto& life) {
                       return seen_.nodes[life.first].incarnation > life.second;
                   });
        });
    }

    // What is refused, as one of its shards is changing, makes room for another.
    Status plan()
    {
        commands_ = {.sent = commands_.sent, .refused = commands_.sent};
        while (commands_.taken < options_.plans) {
            const std::uint64_t before = commands_.taken;
            FS_TRY_STATUS(waitUntil([&] {
                const std::uint64_t open = commands_.sent - commands_.taken - commands_.refused;
                const std::uint64_t left = options_.plans - commands_.taken - open;
                for (std::uint64_t i = open;
                     i < kPlansAtOnce * slowPace(options_.shards) && i - open < left; ++i)
                    give(drawPlan());
                return commands_.taken > before;
            }));
        }
        return waitUntil([this] {
            return allLive() && std::ranges::all_of(seen_.plans, [](const auto& one) {
                       return one.left == 0;
                   });
        });
    }

    CommandBody drawPlan()
    {
        const ShardId shard = seen_.shards[random_.below(seen_.shards.size())].id;
        const ShardId other = seen_.shards[random_.below(seen_.shards.size())].id;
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
        report_.records = seen_.source.nextOffset - 1;
        std::map<std::string, std::uint64_t, std::less<>> wanted;
        Keys keys(options_);
        for (std::uint64_t i = 0; i < report_.records; ++i)
            ++wanted[keys.next()];
        FS_TRY(const auto keyed, makeOperator(engineOptions().schema));
        FS_TRY(const ResultTable table, readResults(operator_.disk, DataDirectory(kData), *keyed));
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
        world_.runFor(span);
        seen_ = engine_->snapshot();
        return failure_;
    }

    Status waitUntil(const std::function<bool()>& holds)
    {
        for (const Instant end = world_.now() + kPatience; world_.now() < end;) {
            FS_TRY_STATUS(pass(kLookEvery * slowPace(options_.shards)));
            if (holds()) return {};
        }
        return Error{Errc::kTimeout, "it got no further in two virtual minutes"};
    }

    bool allLive() const
    {
        const auto live = [this](const ShardSnapshot& one) {
            return one.state == ShardState::kLive && !off_.contains(one.node);
        };
        const auto up = [this](const NodeSnapshot& one) {
            return one.state == NodeState::kUp || off_.contains(one.id);
        };
        return !seen_.shards.empty() && std::ranges::all_of(seen_.shards, live)
               && std::ranges::all_of(seen_.nodes, up);
    }

    LogIndex entries()
    {
        const Result<ControlState> log = SingleControlLog::read(operator_.disk, kData);
        return log.ok() ? log->index : 0;
    }

    ScalePhase figures(const char* name)
    {
        const double seconds = toSeconds(world_.now() - tally_.began);
        ScalePhase phase{name, seconds, static_cast<double>(entries() - tally_.entries) / seconds,
                         static_cast<double>(tally_.nodeBytes) / seconds / options_.nodes};
        for (const auto& [strand, took] : tally_.real) {
            const double share = toSeconds(took) / seconds;
            if (strand->name().ends_with("control")) phase.control = share;
            if (strand->name().ends_with("edge")) phase.edge = share;
            if (strand->name().find("node/") != std::string::npos)
                phase.busiestNode = std::max(phase.busiestNode, share);
        }
        return phase;
    }

    const ScaleOptions& options_;
    SplitMix64 random_;
    Tally tally_;
    World world_;
    Env operator_{world_.env(world_.strand("operator"))};
    std::unique_ptr<SimEngine> engine_;
    ClusterSnapshot seen_;
    std::set<NodeId> off_;  // for good
    struct Commands {
        std::uint64_t sent = 0;
        std::uint64_t taken = 0;
        std::uint64_t refused = 0;
    } commands_;
    Status failure_;
    bool done_ = false;
    ScaleReport report_;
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
                                          {"a node", phase.busiestNode}})
            if (share > limit.share) limit = {part, phase.name, share};
    }
    return limit;
}

}  // namespace

Result<ScaleReport> simulateAtScale(const ScaleOptions& options)
{
    if (options.nodes < 2 || options.nodes > kNodesMax || options.shards < 2
        || options.shards > kSlotCount || options.racks == 0)
        return Error{Errc::kInvalid,
                     "simulate a large cluster: its size is out of range: give 2 to 256 --nodes, 2 "
                     "to 131072 --shards, and one rack or more"};
    return ScaleRun(options).run();
}

std::string scaleText(const ScaleOptions& options, const ScaleReport& report)
{
    char line[160];
    std::string text = std::to_string(options.nodes) + " nodes in " + std::to_string(options.racks)
                       + " racks, " + std::to_string(options.shards) + " shards, "
                       + std::to_string(options.plans) + " plans\n\n"
                       + "phase            seconds  entries/s  bytes/s a node  processors: control"
                         "   edge  a node\n";
    for (const ScalePhase& one : report.phases) {
        std::snprintf(line, sizeof line, "%-16s %7.1f %10.0f %15.0f %20.3f %6.3f %7.3f\n",
                      one.name.c_str(), one.seconds, one.entriesPerSecond, one.bytesPerNode,
                      one.control, one.edge, one.busiestNode);
        text += line;
    }
    text += "\nthe results of " + std::to_string(report.records) + " records are exact\n";
    const Limit limit = limitOf(report);
    if (limit.share == 0) return text;
    std::snprintf(line, sizeof line, "saturates first: %s, with %.2f of a processor in \"%s\"\n",
                  limit.part, limit.share, limit.phase.c_str());
    return text + line;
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
                          {"control", one.control},
                          {"edge", one.edge},
                          {"busiest_node", one.busiestNode}});
    }
    const Json json = {{"seed", options.seed},
                       {"nodes", options.nodes},
                       {"shards", options.shards},
                       {"records", report.records},
                       {"hash", std::to_string(report.traceHash)},
                       {"phases", phases},
                       {"saturates_first", limitOf(report).part}};
    return json.dump() + '\n';
}

}  // namespace foreshard::sim

#include "engine/simulation/sim_edges.h"

#include <algorithm>
#include <utility>

namespace foreshard::sim {
namespace {

constexpr Nanos kElectionTimeout = 600ms;  // that of real machines
constexpr Nanos kLookAgain = 10ms;

std::string nameOfEdge(std::uint32_t edge) { return "edge-" + std::to_string(edge); }

// All below `folder` but the control log, which is each edge's own.
void handOver(SimDisk& disk, const std::string& folder, const DataDirectory& from,
              const DataDirectory& to)
{
    for (const std::string& name : disk.list(folder)) {
        const std::string path = folder + '/' + name;
        if (path == from.controlLog() || path == from.replication()) continue;
        std::optional<Bytes> bytes = disk.fileBytes(path);
        if (!bytes) {
            handOver(disk, path, from, to);
            continue;
        }
        disk.putFile(to.path() + path.substr(from.path().size()), *std::move(bytes));
        disk.remove(path, World::kOwnProcess);
    }
    disk.syncFolder(folder);
}

}  // namespace

SimEdges::SimEdges(World& world, std::uint32_t count, SimEngine::Options engine,
                   ControlSeats::Run run)
    : world_(world), options_(std::move(engine)), run_(std::move(run)), edges_(count)
{
}

SimEdges::~SimEdges()
{
    for (std::uint32_t edge = 0; edge < edges_.size(); ++edge)
        kill(edge);
}

Status SimEdges::start(std::uint32_t number)
{
    FS_CHECK(!runs(number));
    Edge& edge = edges_[number];
    edge.process = world_.startProcess(nameOfEdge(number));
    edge.env = std::make_unique<Env>(world_.env(world_.strand(edge.process, "control")));
    ControlMember::Options options{nameOfEdge(number), {}};
    options.raft.core.id = MemberId{number};
    options.raft.core.electionTimeout = kElectionTimeout;
    options.raft.core.seed = edge.env->random.next();
    for (MemberId id{0}; id.value < edges_.size(); ++id.value)
        options.raft.first.members.voters.push_back(id);
    options.raft.onFailure = [this](const Error& error) { fail(error); };
    options.onLead = [this, number](bool leads) {
        edges_[number].leads = leads;
        world_.at(world_.now(), lifetime_.guard([this, number, leads] {
            if (leads) return followLead(number);
            // As a real one does: what its engine has proposed may be lost.
            const Status again = engine_ && leader_ == number ? restart(number) : Status{};
            if (!again.ok()) fail(again.error());
        }));
    };
    return run_(*edge.env, [&]() -> Status {
        FS_TRY(edge.member, ControlMember::open(*edge.env, std::move(options)));
        return {};
    });
}

void SimEdges::kill(std::uint32_t number)
{
    if (!runs(number)) return;
    Edge& edge = edges_[number];
    // All share one virtual disk: a power cut would take what the others have not synced, too.
    world_.crash(edge.process, Ending::kKilled);
    if (number == leader_) engine_.reset();
    edge.member.reset();
    edge.leads = false;
}

Status SimEdges::restart(std::uint32_t edge)
{
    kill(edge);
    return start(edge);
}

void SimEdges::followLead(std::uint32_t number)
{
    Edge& edge = edges_[number];
    if (!edge.leads || (engine_ && leader_ == number)) return;
    // What was committed before it led may still be on its way to the disk, and so into the state.
    if (!edge.member->journal().isSettled())
        return world_.at(world_.now() + kLookAgain,
                         lifetime_.guard([this, number] { followLead(number); }));
    if (const Status status = takeOver(number); !status.ok())
        fail(status.error().during("let " + nameOfEdge(number) + " lead"));
}

Status SimEdges::takeOver(std::uint32_t number)
{
    if (engine_) FS_TRY_STATUS(restart(leader_));  // it has not noticed yet
    if (number != leader_)
        handOver(world_.disk(), dataDirectory(), dataDirectory(), nameOfEdge(number));
    leader_ = number;
    Edge& edge = edges_[number];
    SimEngine::Options options = options_;
    options.dataDirectory = dataDirectory();
    options.host = {edge.process, edge.env.get(), edge.member.get(), run_};
    engine_ = std::make_unique<SimEngine>(world_, std::move(options));
    return engine_->start();
}

std::uint32_t SimEdges::spare() const
{
    const auto running = static_cast<std::size_t>(
        std::ranges::count_if(edges_, [](const Edge& edge) { return edge.member != nullptr; }));
    return static_cast<std::uint32_t>(running - std::min(running, edges_.size() / 2 + 1));
}

std::string SimEdges::dataDirectory() const { return nameOfEdge(leader_); }

bool SimEdges::agree() const
{
    const auto level = [this](const Edge& edge) {
        return !edge.member || edge.member->state().index == state().index;
    };
    if (!std::ranges::all_of(edges_, level)) return false;
    const Result<Bytes> wanted = edges_[leader_].member->journal().snapshot();
    return wanted.ok() && std::ranges::all_of(edges_, [&wanted](const Edge& edge) {
               if (!edge.member) return true;
               const Result<Bytes> copy = edge.member->journal().snapshot();
               return copy.ok() && *copy == *wanted;
           });
}

}  // namespace foreshard::sim

#include "engine/simulation/partitions/sim_switch.h"

#include "engine/cluster/partition/log/generation_fence.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/job/edit/control_snapshot.h"
#include "engine/server/seeding/log_seeding.h"

#include <algorithm>

namespace foreshard::sim {
namespace {

// Each shard writes to one sink.
bool sinksMatch(ClusterContext& context, const Roster& roster,
                const std::vector<std::map<ShardId, SavedShard>>& shards)
{
    for (std::uint32_t i = 0; i < shards.size(); ++i) {
        for (const auto& [id, shard] : shards[i]) {
            FrameNo has = 0;
            for (const std::size_t sink : sinksOf(roster))
                has = std::max(has, context.sinks[sink].has(i, id));
            if (has > shard.lastN || has < shard.outputN) return false;
        }
    }
    return true;
}

}  // namespace

SimSwitch::SimSwitch(ClusterContext& context, SimCluster& cluster, Instant end)
    : context_(context), cluster_(cluster), process_(context, cluster), end_(end)
{
    context.onReply = [this](const CommandReply& reply) {
        process_.env().strand.post([this, reply] { heard(reply); });
    };
    finish("the command has not run yet");
}

// A timer ends with the run that has set it.
void SimSwitch::after(Nanos delay, Step step)
{
    process_.env().strand.postAfter(delay, run_->lifetime.guard([this, step] { (this->*step)(); }));
}

// Between two steps, the command may be killed, or frozen for longer than its lease.
void SimSwitch::proceed(Step step)
{
    const bool isLast = step == &SimSwitch::commit;
    const std::uint32_t fate = context_.world.now() < end_ ? process_.below(100) : 100;
    if (fate < 1) {
        ++context_.counts["changes_killed"];
        return finish("the command is killed");
    }
    Nanos delay = 1ms * process_.below(100);
    if (fate < (isLast ? 10U : 2U)) {
        delay = 1ms * (7000 + process_.below(8000));
        context_.world.note("fault: the command is frozen");
        context_.world.pause(process_.id(), delay);
    }
    run_->deadline = context_.world.now() + delay + 15s;
    after(delay, step);
}

void SimSwitch::settle(const Status& status, Step step, Step next)
{
    if (status.ok()) return proceed(next);
    const Error& error = status.error();
    if (error.code == Errc::kUnavailable && context_.world.now() < run_->deadline)
        return after(200ms, step);
    // The savepoint of an abandoned change is released.
    const GenerationChange& change = context_.roster.change;
    const bool isHeld =
        change.step == GenerationStep::kPreparing && change.generation == run_->next.generation;
    const auto refusals = {Errc::kUnavailable, Errc::kUnsupported, Errc::kBusy};
    if (isHeld && std::ranges::count(refusals, error.code) == 0)
        context_.violations.report("generation", "the change fails: " + error.message);
    abandon(error.message);
}

void SimSwitch::finish(const std::string& why)
{
    context_.world.note("settings: " + why);
    run_ = std::make_unique<Run>();
    after(1ms * process_.below(800), &SimSwitch::begin);
}

void SimSwitch::ask(GenerationStep step, SettingsProcess::Answer answer)
{
    const Roster& next = run_->next;
    const GenerationChange change{step, next.generation, next.partitions, next.runStream};
    const Bytes& settings = step == GenerationStep::kSwitched ? next.settings : run_->old.settings;
    process_.ask(GenerationAsked{run_->old.generation, change, settings}, std::move(answer));
}

std::uint64_t SimSwitch::sendSavepoint(bool renews)
{
    Command command =
        jobSavepointCommand(SavepointAction::kCreate, switchSavepoint(run_->next.generation));
    command.dryRun = renews;
    return cluster_.send(process_.machine(), std::move(command));
}

void SimSwitch::begin()
{
    isDone_ = context_.world.now() >= end_ && !isUnfinished();
    if (isDone_) return;
    run_->next = run_->old = process_.begin();
    // A failing job cannot end an earlier change by itself.
    if (GenerationChange stuck = run_->old.change;
        isUnfinished() && stuck.step != GenerationStep::kNone) {
        stuck.step = GenerationStep::kNone;
        return process_.ask(
            GenerationAsked{run_->old.generation, stuck},
            [this](const Result<Roster>& /*roster*/) { finish("the earlier change is ended"); });
    }
    run_->next.generation = ++lastGeneration_;
    if (const Status planned = plan(*run_); !planned.ok()) return finish(planned.error().message);
    ask(GenerationStep::kPreparing, [this](const Result<Roster>& roster) {
        if (!roster.ok()) return finish(roster.error().message);
        renew();
        proceed(run_->stopsJob ? &SimSwitch::stopSources : &SimSwitch::buildState);
    });
}

void SimSwitch::renew()
{
    sendSavepoint(true);
    after(1s, &SimSwitch::renew);
}

void SimSwitch::stopSources()
{
    if (context_.world.now() > run_->deadline) return abandon("no savepoint was taken");
    const std::uint64_t id = run_->awaitedReply = sendSavepoint(false);
    process_.env().strand.postAfter(5s, run_->lifetime.guard([this, id] {
        if (run_->awaitedReply == id) stopSources();
    }));
}

void SimSwitch::heard(const CommandReply& reply)
{
    if (reply.id != run_->awaitedReply) return;
    run_->awaitedReply = 0;
    if (!reply.ok && reply.code == Errc::kStale) return abandon(reply.message);
    if (!reply.ok) return after(300ms, &SimSwitch::stopSources);
    run_->cut = decodeSavepointCut(reply.history).value_or(SavepointCut{});
    if (run_->cut.size() != run_->old.partitions)
        return context_.violations.report("generation", "the savepoint has other partitions");
    proceed(&SimSwitch::copySavepoint);
}

Status SimSwitch::copy(const Roster& roster, const SavepointCut& cut, RestoreDepth depth,
                       GenerationCopy& into)
{
    Env& env = process_.env();
    const auto logs = context_.logsOf(storageOf(roster), process_.id(), process_.machine());
    for (auto i = static_cast<std::uint32_t>(into.partitions.size()); i < roster.partitions; ++i) {
        PartitionLogOptions log = context_.copyOptions(roster, i);
        if (!cut.empty()) log.lastBatch = cut[i];
        into.repositories.push_back(
            context_.broker.repository(partitionKey(roster, i), process_.id(), process_.machine()));
        Disk& disk = into.disks.emplace_back(env.disk, *into.repositories.back());
        FS_TRY_STATUS(copyPartition(disk, env.random, *logs, log, depth));
        FS_TRY_STATUS(unlistOlderCheckpoints(disk, env.random, log.dataDirectory));
        FS_TRY(SavedPartition saved, SavedPartition::open(disk, log.dataDirectory));
        into.partitions.push_back(std::move(saved));
    }
    return {};
}

Status SimSwitch::readSavepoint()
{
    FS_TRY_STATUS(copy(run_->old, run_->cut, run_->depth, run_->stopped));
    if (!run_->awaitsSinks) return {};
    FS_TRY(const auto job, compileJob(context_.schemaOf(run_->old)));
    run_->outputShards.resize(run_->cut.size());
    for (std::uint32_t i = 0; i < run_->cut.size(); ++i) {
        const SavedPartition& saved = run_->stopped.partitions[i];
        FS_TRY_STATUS(saved.checkComplete());
        for (const auto& [id, shard] : saved.control().assignment.shards) {
            if (job->routeOf(shard.stage).to != OutputRoute::To::kSink) continue;
            KeyedState state(job->keyed());
            FS_TRY(run_->outputShards[i][id], saved.load(*job, id, state));
            cluster_.send(process_.machine(), CheckpointCommand{id}, i);
        }
    }
    return {};
}

void SimSwitch::awaitSinks()
{
    if (sinksMatch(context_, run_->old, run_->outputShards)) return buildState();
    if (context_.world.now() > run_->deadline) return abandon("a sink differs");
    after(200ms, &SimSwitch::awaitSinks);
}

Status SimSwitch::divide(Change& change, const StreamSchema& whole, std::vector<SlotRange> slots)
{
    const ClusterShape& shape = context_.shapeOf(0);
    GenerationOptions options{whole, change.next.partitions, shape.shards, shape.policy};
    options.wallMs = process_.env().strand.wallNow();
    options.savedSlots = std::move(slots);
    options.threads = 1 + process_.below(3);
    options.runThreads = [](std::size_t count, const auto& task) -> Status {
        for (std::size_t i = 0; i < count; ++i)
            FS_TRY_STATUS(task(i));
        return {};
    };
    FS_TRY(Generation made, divideJob(change.stopped.partitions, options));
    change.divided = std::move(made.partitions);
    for (std::uint32_t i = 0; i < change.divided.size(); ++i)
        change.objects[i] = change.divided[i].checkpoints;
    return {};
}

void SimSwitch::storeObjects()
{
    Strand& strand = process_.env().strand;
    const auto stored = run_->lifetime.guard([this](const Status& /*status*/) {
        if (--run_->unstored == 0) proceed(&SimSwitch::seedLogs);
    });
    for (std::uint32_t i = 0; i < run_->next.partitions; ++i) {
        Repository& repository = *run_->repositories.emplace_back(context_.broker.repository(
            partitionKey(run_->next, i), process_.id(), process_.machine()));
        run_->unstored += run_->objects[i].size() + (run_->record ? 1 : 0);
        for (const auto& [name, content] : run_->objects[i])
            repository.put(name, content, strand, stored);
        if (run_->record) putJobRecord(repository, strand, *run_->record, 1, stored);
    }
    if (run_->unstored == 0) proceed(&SimSwitch::seedLogs);
}

void SimSwitch::seedLogs()
{
    Env& env = process_.env();
    const auto logs = context_.logsOf(storageOf(run_->next), process_.id(), process_.machine());
    for (std::uint32_t i = 0; i < run_->divided.size() + run_->seeds.size(); ++i) {
        const SeededLog log{*logs, env.random, {i, run_->next.partitions}, env.strand.wallNow()};
        const Status status =
            run_->seeds.empty() ? seedLog(log, run_->divided[i]) : seedLog(log, run_->seeds[i]);
        if (!status.ok()) return abandon(status.error().message);
    }
    proceed(&SimSwitch::fenceLogs);
}

void SimSwitch::fenceLogs()
{
    const auto logs = context_.logsOf(storageOf(run_->old), process_.id(), process_.machine());
    for (std::size_t& i = run_->fenced; i < run_->cut.size(); ++i) {
        const Status fenced = partition_log::fenceLogAt(*logs->open("p-" + std::to_string(i)),
                                                        process_.env().random, run_->cut[i]);
        if (fenced.ok()) continue;
        if (fenced.error().code == Errc::kUnavailable && context_.world.now() < run_->deadline)
            return after(200ms, &SimSwitch::fenceLogs);
        if (fenced.error().code == Errc::kStale) ++context_.counts["batches_after_savepoint"];
        return abandon(fenced.error().message);
    }
    proceed(&SimSwitch::commit);
}

void SimSwitch::commit()
{
    ask(GenerationStep::kSwitched, [this](const Result<Roster>& roster) {
        if (!roster.ok()) return abandon(roster.error().message);
        ++context_.counts["generations_switched"];
        finish("the cluster has switched");
    });
}

void SimSwitch::abandon(const std::string& why)
{
    ++context_.counts["changes_abandoned"];
    run_->awaitedReply = 0;
    ask(GenerationStep::kAbandoned, [this, why](const Result<Roster>& /*roster*/) { finish(why); });
}

}  // namespace foreshard::sim

#include "engine/cluster/partition/coordinator/agent.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/common/wire/partition_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kReportEvery = 250ms;
constexpr Nanos kFirstRetry = 100ms;
constexpr std::uint32_t kRetryDoublingsMax = 6;
constexpr Nanos kStableAfter = 30s;  // a worker that runs this long clears its failures
constexpr Nanos kDrainNeedsAnswerWithin = 3s;
constexpr Nanos kTimesExpireAfter = 1s;

bool servesPartition(const ClusterSnapshot& summary)
{
    return std::ranges::any_of(summary.partitions, [](const PartitionSnapshot& row) {
        return row.state == PartitionState::kRunning || row.state == PartitionState::kDone;
    });
}

}  // namespace

Agent::Agent(Env env, std::string machine, PartitionWorkers& workers, LogSink log)
    : env_(env), machine_(std::move(machine)), processes_(workers), log_(std::move(log))
{
    header_.process = env_.random.next() | 1U;
}

Agent::~Agent() { env_.network.close(kAgent); }

Status Agent::start(std::uint64_t generation)
{
    header_.generation = generation;
    FS_TRY_STATUS(env_.network.open(kAgent, env_.strand,
                                    [this](const std::string&, const SharedBytes& m) { take(m); }));
    lastTick_ = env_.strand.now();
    tick();
    return {};
}

void Agent::tick()
{
    if (header_.ended) return;
    env_.strand.postAfter(kReportEvery, lifetime_.guard([this] { tick(); }));
    const Instant now = env_.strand.now();
    // A pause of the whole machine is not a worker's silence.
    if (now - std::exchange(lastTick_, now) > kWorkerSilence / 4) {
        for (auto& [id, worker] : workers_)
            worker.heard = now;
    }
    if (drained_ && now - coordinatorHeard_ > slowdown_.stretch(kDrainNeedsAnswerWithin))
        std::exchange(drained_, {})(false);
    if (now - coordinatorHeard_ > slowdown_.stretch(kTimesExpireAfter)) takeTimes({});
    reconcile();
}

void Agent::take(const SharedBytes& bytes)
{
    const Result<PartitionMessage> message = decodePartitionMessage(bytes);
    if (!message.ok()) return;
    if (const auto* update = std::get_if<TableUpdate>(&message->body)) return adopt(*update);
    const auto* relayed = std::get_if<Relayed>(&message->body);
    if (relayed == nullptr) return;
    const auto worker = workers_.find(relayed->partition);
    if (worker != workers_.end() && worker->second.report.alive)
        processes_.relay(relayed->partition, relayed->client, relayed->message);
}

void Agent::adopt(const TableUpdate& update)
{
    if (update.process != header_.process || update.term < header_.term) return;
    coordinatorHeard_ = env_.strand.now();
    takeTimes(update.times);
    losses_.take(update.losses);
    const bool newTerm = update.term > header_.term;
    const LogIndex has = newTerm ? 0 : header_.version;
    if (update.base <= has && (newTerm || update.version > has)) {
        if (!firstTable_) firstTable_ = coordinatorHeard_;
        header_.term = update.term;
        header_.version = update.version;
        for (const PartitionAssignment& row : update.rows) {
            rows_[row.partition] = row;
            const bool own = row.owner == machine_ && (row.target.empty() || row.live);
            const bool guest = row.guest(machine_) != nullptr;
            if (!own && !guest && !workers_.contains(row.partition)) continue;
            Worker& worker = workers_[row.partition];
            worker.report.partition = row.partition;
            worker.wanted = own ? row.epoch : Epoch{};
            worker.guest = guest;
            worker.unsent = true;
        }
        reconcile();
    }
    if (update.dismissed && drained_) std::exchange(drained_, {})(true);
}

// A new stream time is passed on at once, and the rest in reply to each summary.
void Agent::takeTimes(const std::vector<TableTime>& times)
{
    const auto stream = &TableTime::streamMs;
    if (std::ranges::equal(std::exchange(times_, times), times, {}, stream, stream)) return;
    for (const auto& [id, worker] : workers_)
        if (worker.report.alive) processes_.sendTimes(id, times_);
}

void Agent::reconcile()
{
    for (auto& [id, worker] : workers_)
        reconcile(worker, env_.strand.now());
    std::erase_if(workers_, [](const auto& one) {
        return !one.second.report.alive && one.second.wanted == Epoch{} && !one.second.guest;
    });
    header_.ended = stopping_ && workers_.empty();
    report();
    if (header_.ended && stopped_) std::exchange(stopped_, {})();
}

void Agent::reconcile(Worker& worker, Instant now)
{
    WorkerReport& state = worker.report;
    if (stopping_) worker.wanted = {};
    worker.guest = worker.guest && !stopping_;
    const bool isWanted = worker.wanted != Epoch{} || worker.guest;
    if (state.alive) {
        if (state.epoch == Epoch{} && worker.wanted != Epoch{} && !worker.killAt)
            state = {state.partition, worker.wanted, true};
        if (worker.assigned != rows_.at(state.partition).version) assign(worker);
        if (state.epoch != worker.wanted || !isWanted) stop(worker);
        if (now - worker.started > kStableAfter) {
            state.failures = 0;
            hasRun_ = hasRun_ || worker.guest;
        }
        const bool overdue = worker.killAt ? now >= *worker.killAt
                                           : now - worker.heard > slowdown_.stretch(kWorkerSilence);
        if (overdue && !std::exchange(worker.killed, true)) processes_.kill(state.partition);
        return;
    }
    const bool restart = state.epoch == worker.wanted && worker.started != Instant{};
    if (!isWanted || header_.leaving || (restart && now < worker.retryAt)) return;
    if (restart)
        ++state.restarts;
    else
        state = {state.partition, worker.wanted};
    state.alive = true;
    hasStarted_ = hasStarted_ || !worker.guest;
    worker.started = worker.heard = now;
    processes_.start(state.partition, state.epoch);
    assign(worker);
}

// A process that is being stopped must not take an epoch that was meant for its successor.
void Agent::assign(Worker& worker)
{
    const PartitionAssignment& row = rows_.at(worker.report.partition);
    worker.assigned = row.version;
    if (row.owner != machine_ || row.epoch == worker.report.epoch) processes_.assign(row);
}

std::string Agent::ownerOf(std::uint32_t partition) const
{
    const auto row = rows_.find(partition);
    return row == rows_.end() ? std::string() : row->second.owner;
}

void Agent::stop(Worker& worker)
{
    if (!worker.report.alive || worker.killAt) return;
    worker.killAt = env_.strand.now() + stopping_.value_or(kStopGrace);
    processes_.stop(worker.report.partition);
}

void Agent::report()
{
    ++header_.seq;
    AgentReport next = header_;
    next.losses = losses_.report(env_.strand.now());
    for (auto& [id, worker] : workers_) {
        WorkerReport& one = next.workers.emplace_back(worker.report);
        if (std::exchange(worker.unsent, false)) one.summary = worker.summary;
    }
    env_.network.send(kAgent, kCoordinator, encodePartitionMessage({std::move(next)}));
}

void Agent::workerReported(std::uint32_t partition, ClusterSnapshot summary)
{
    const auto found = workers_.find(partition);
    if (found == workers_.end() || !found->second.report.alive) return;
    Worker& worker = found->second;
    worker.heard = env_.strand.now();
    // A process that has restarted in place knows no row.
    if (summary.state == EngineState::kStarting && !worker.killAt) assign(worker);
    if (worker.report.epoch == Epoch{}) return;
    if (!summary.source.sight.times.empty()) processes_.sendTimes(partition, times_);
    if (summary.state == EngineState::kRunning) worker.report.problem.clear();
    hasRun_ = hasRun_ || servesPartition(summary);
    worker.summary.clear();
    worker.summary.push_back(std::move(summary));
    worker.unsent = true;
}

void Agent::workerEnded(std::uint32_t partition, const std::string& reason, Epoch fencedBy)
{
    const auto found = workers_.find(partition);
    if (found == workers_.end()) return;
    Worker& worker = found->second;
    WorkerReport& state = worker.report;
    state.alive = false;
    state.fencedBy = fencedBy;
    worker.summary.clear();
    if (!worker.killAt) {
        hasStarted_ = true;
        state.problem = reason.empty() ? "the worker exited" : reason;
        if (worker.killed) state.problem = "the worker stopped responding and was killed";
        const Nanos delay = kFirstRetry * (1U << std::min(state.failures++, kRetryDoublingsMax));
        worker.retryAt = env_.strand.now() + delay;
        if (log_)
            log_(LogLevel::kWarning, partitionName(partition) + ": restarting the worker in "
                                         + std::to_string(delay / 1ms) + " ms: " + state.problem);
    }
    worker.killAt.reset();
    worker.killed = false;
    reconcile();
}

void Agent::workerAnswered(std::uint32_t partition, const std::string& client, SharedBytes message)
{
    env_.network.send(kAgent, kCoordinator,
                      encodePartitionMessage({Relayed{partition, client, std::move(message)}}));
}

std::string Agent::whyNotReady() const
{
    for (const auto& [id, worker] : workers_)
        if (worker.wanted != Epoch{} && std::ranges::none_of(worker.summary, servesPartition))
            return "The worker of " + partitionName(id) + " is starting or failing.";
    if (hasRun_) return {};
    // The coordinator moves failing partitions away, which must not make the machine look sound.
    if (hasStarted_) return "No worker could start on this machine.";
    const bool isSpare = firstTable_ && env_.strand.now() - *firstTable_ >= kShareWait;
    return isSpare ? "" : "This machine is waiting for its partitions.";
}

void Agent::restartWorkers()
{
    for (auto& [id, worker] : workers_) {
        worker.retryAt = {};
        worker.report.failures = 0;
        stop(worker);
    }
}

void Agent::drain(std::function<void(bool)> done)
{
    header_.leaving = true;
    coordinatorHeard_ = env_.strand.now();
    drained_ = std::move(done);
    report();
}

void Agent::shutDown(Strand::Task done, Nanos grace)
{
    stopping_ = grace;
    header_.leaving = true;
    stopped_ = std::move(done);
    reconcile();
}

}  // namespace foreshard

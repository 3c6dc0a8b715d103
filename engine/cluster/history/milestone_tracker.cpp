#include "engine/cluster/history/milestone_tracker.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/control_entry.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/recovery_cause.h"

namespace foreshard {
namespace {

constexpr std::size_t kCauseBytesMax = 600;  // the remedy comes last, often after long paths
constexpr WallMillis kVersionKnownWithinMs = 3000;

template <class T>
void addOnce(std::vector<T>& all, const T& one)
{
    if (std::ranges::count(all, one) == 0) all.push_back(one);
}

// So that many moves or a crash loop cannot displace the rare kinds.
void dropOldestOfCommonestKind(std::vector<Milestone>& all)
{
    all.erase(std::ranges::max_element(all, {}, [&all](const Milestone& one) {
        return std::ranges::count(all, one.kind, &Milestone::kind);
    }));
}

Say failoverEvent(const Milestone& failure)
{
    return {EventSeverity::kInfo, EventCode::kFailoverFinished,
            "the job recovered " + std::to_string(failure.endedMs - failure.wallMs)
                + " ms after the failure on " + failure.machine};
}

}  // namespace

MilestoneTracker::MilestoneTracker(const CoordinatorView& view, MilestoneBook book,
                                   Election election)
    : view_(view), book_(std::move(book)), election_(election), workers_(view.partitions().size())
{
}

std::vector<Say> MilestoneTracker::observe(const Roster& roster, WallMillis now)
{
    // Every agent is about to be replaced.
    if (roster.generation != view_.table().generation) return {};
    const auto hasSurvived = [this](const auto& known) {
        const CoordinatorView::Host* const host = view_.host(known.first);
        return host != nullptr && host->report.process == known.second;
    };
    // After a restart of the whole cluster, nobody knows how the machines ended.
    if (std::exchange(nowMs_, now) == 0 && std::ranges::none_of(book_.processes, hasSurvived))
        book_.processes.clear();
    const auto isRemoved = [this](const auto& one) { return view_.host(one.first) == nullptr; };
    std::erase_if(book_.processes, isRemoved);
    std::erase_if(contacts_, isRemoved);
    observeJob(roster);
    // A leader that is cut off sees all other machines fail.
    for (const auto& [name, host] : view_.hosts())
        if (view_.hearsQuorum()) observeMachine(host);
    for (const PartitionAssignment& row : view_.table().rows)
        observePartition(row, roster.change.step == GenerationStep::kPreparing);
    std::vector<Say> events;
    for (Milestone& one : book_.milestones)
        if (one.endedMs == 0 && finish(one) && isFailure(one) && !one.partitions.empty())
            events.push_back(failoverEvent(one));
    return events;
}

void MilestoneTracker::add(Milestone milestone)
{
    std::vector<Milestone>& all = book_.milestones;
    const auto place = std::ranges::upper_bound(all, milestone.wallMs, {}, &Milestone::wallMs);
    all.insert(place, std::move(milestone));
    // Half of a blob is left for what unfinished milestones still gain.
    while (all.size() > kMilestonesMax
           || (!all.empty() && encodeHistoryValue(book_).size() > BlobWritten::kValueBytesMax / 2))
        dropOldestOfCommonestKind(all);
}

void MilestoneTracker::setVersion(std::uint64_t version)
{
    const auto newest = std::ranges::find(book_.milestones.rbegin(), book_.milestones.rend(),
                                          MilestoneKind::kDeployment, &Milestone::kind);
    if (nowMs_ == 0 || newest == book_.milestones.rend()) return;
    if (newest->endedMs == 0 || nowMs_ - newest->endedMs < kVersionKnownWithinMs)
        newest->version = version;
}

void MilestoneTracker::observeJob(const Roster& roster)
{
    const bool isNewGeneration =
        std::exchange(book_.generation, roster.generation) != roster.generation;
    const auto settings = std::exchange(book_.settings, crc32c(roster.settings));
    if (!settings || (settings == book_.settings && !isNewGeneration)) return;
    Milestone deployment{MilestoneKind::kDeployment, contacts_.empty() ? election_.wonMs : nowMs_};
    if (isNewGeneration) deployment.detail = "a new generation";
    // The workers of this leader's predecessor may have restarted already.
    if (!contacts_.empty()) deployment.detectedMs = nowMs_;
    for (const PartitionAssignment& row : view_.table().rows)
        deployment.partitions.push_back(row.partition);
    add(std::move(deployment));
}

void MilestoneTracker::observeMachine(const CoordinatorView::Host& host)
{
    const std::string& name = host.machine.name;
    if (host.report.ended || view_.isLeaving(host)) {
        book_.processes.erase(name);
        return;
    }
    if (const auto known = book_.processes.find(name); known != book_.processes.end()) {
        const bool hasRestarted = host.report.process != 0 && host.report.process != known->second;
        if (hasRestarted || host.state == NodeState::kDead) {
            book_.processes.erase(known);
            addFailure(name);
        }
    }
    if (host.state != NodeState::kUp) return;
    contacts_[name] = nowMs_ - (view_.now() - host.heard) / 1ms;
    if (!book_.processes.emplace(name, host.report.process).second) return;
    bool hadFailed = false;
    for (const Milestone& one : book_.milestones) {
        if (one.machine != name) continue;
        if (one.kind == MilestoneKind::kMachineFailure) hadFailed = true;
        if (one.kind == MilestoneKind::kMachineReturn) hadFailed = false;
    }
    if (hadFailed) add({MilestoneKind::kMachineReturn, nowMs_, 0, nowMs_, name});
}

void MilestoneTracker::addFailure(const std::string& machine)
{
    const bool wasHeard = contacts_.contains(machine);
    Milestone failure{MilestoneKind::kMachineFailure,
                      wasHeard ? contacts_.at(machine) : election_.lastContactMs, nowMs_, 0,
                      machine};
    for (const PartitionAssignment& row : view_.table().rows)
        if (row.owner == machine || row.guest(machine) != nullptr)
            failure.partitions.push_back(row.partition);
    add(std::move(failure));
}

// A machine may be back, and its partition running, before the failover of that partition begins.
void MilestoneTracker::reopenFailure(const std::string& machine, std::uint32_t partition)
{
    constexpr WallMillis kSameOutageMs = 30'000;
    Milestone* newest = nullptr;
    for (Milestone& one : book_.milestones) {
        if (std::ranges::count(one.partitions, partition) == 0) continue;
        if (one.endedMs == 0) return;  // it explains the new owner
        newest = &one;
    }
    if (newest == nullptr || newest->kind != MilestoneKind::kMachineFailure
        || newest->machine != machine || nowMs_ - newest->endedMs > kSameOutageMs)
        return;
    newest->endedMs = 0;
    newest->targets.clear();
}

void MilestoneTracker::observePartition(const PartitionAssignment& row, bool expectsExits)
{
    const std::uint32_t id = row.partition;
    const CoordinatorView::Partition& partition = view_.partitions()[id];
    const PartitionState state = view_.workerState(id);
    const bool runs = !view_.isLost(row.owner) && !partition.replaced
                      && (state == PartitionState::kRunning || state == PartitionState::kDone);
    Worker& worker = workers_[id];
    if (!runs || worker.runningSinceMs == 0) worker.runningSinceMs = runs ? nowMs_ : 0;
    if (const std::string former = std::exchange(worker.owner, row.owner); former != row.owner)
        reopenFailure(former, id);
    std::vector<Milestone>& all = book_.milestones;
    const auto before = std::exchange(worker.failures, partition.worker.failures);
    const auto isRecovering = [id](const Milestone& one) {
        return one.endedMs == 0 && isFailure(one) && std::ranges::count(one.partitions, id) > 0;
    };
    if (before && worker.failures > before && !expectsExits
        && std::ranges::none_of(all, isRecovering)) {
        const std::string cause = printable(partition.worker.problem.substr(0, kCauseBytesMax));
        // A frozen worker has failed long before it is killed.
        const Nanos silence = view_.now() - partition.summarizedAt;
        const WallMillis beganMs = nowMs_ - (silence > 3s ? silence / 1ms : 0);
        add({MilestoneKind::kWorkerFailure, beganMs, nowMs_, 0, row.owner, {id}, {}, cause});
    }
    if (row.target.empty() || row.owner.empty()) return;
    const auto open = std::ranges::find_if(all, [&row](const Milestone& one) {
        return one.endedMs == 0 && one.kind == MilestoneKind::kPartitionMove
               && one.machine == row.owner;
    });
    if (open != all.end()) return addOnce(open->partitions, id);
    add({MilestoneKind::kPartitionMove, nowMs_, 0, 0, row.owner, {id}});
}

bool MilestoneTracker::hasResumed(const Milestone& milestone, std::uint32_t partition) const
{
    if (partition >= workers_.size()) return true;  // of an earlier generation
    const WallMillis sinceMs = workers_[partition].runningSinceMs;
    if (sinceMs == 0) return false;
    if (milestone.kind == MilestoneKind::kDeployment) return sinceMs > milestone.detectedMs;
    if (milestone.kind == MilestoneKind::kPartitionMove)
        return view_.table().rows[partition].target.empty();
    // The owner may not have noticed the loss of its guest yet.
    const CoordinatorView::Host* const host = view_.host(milestone.machine);
    if (host == nullptr || host->state != NodeState::kDead) return true;
    const NodeSnapshot* const node = view_.guestNode(partition, host->machine.node);
    return node == nullptr || node->shards == 0 || !host->machine.is(MachineRole::kNode);
}

bool MilestoneTracker::finish(Milestone& milestone) const
{
    for (const std::uint32_t id : milestone.partitions)
        if (!hasResumed(milestone, id)) return false;
    milestone.endedMs = std::max(milestone.wallMs, milestone.detectedMs);
    for (const std::uint32_t id : milestone.partitions) {
        if (id >= workers_.size()) continue;
        const WallMillis sinceMs = workers_[id].runningSinceMs;
        milestone.endedMs =
            std::max(milestone.endedMs, sinceMs > milestone.wallMs ? sinceMs : nowMs_);
        if (milestone.kind != MilestoneKind::kDeployment)
            addOnce(milestone.targets, view_.table().rows[id].owner);
    }
    return true;
}

}  // namespace foreshard

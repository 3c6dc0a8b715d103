#include "engine/cluster/overview/drill_driver.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/membership/succession.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/wire/varint.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>

namespace foreshard {
namespace {

// The reply and the audit entry must have left the victim by then.
constexpr Nanos kKillAfter = 600ms;
constexpr WallMillis kDrillPatienceMs = 80'000;
constexpr WallMillis kSameDrillWithinMs = 1500;
constexpr std::size_t kDrillsListed = 32;
constexpr std::size_t kPausesNamed = 8;

Status checkSurvivors(const CoordinatorView& view, const Roster& roster, const std::string& victim)
{
    std::size_t voters = 0;
    for (const auto& [name, host] : view.hosts())
        if (name != victim && host.state == NodeState::kUp
            && host.machine.is(MachineRole::kControl))
            ++voters;
    if (!roster.etcd.empty() || voters > countOf(roster, MachineRole::kControl) / 2) return {};
    return errorOf(ErrorReason::kQuorumAtRisk, {victim});
}

}  // namespace

DrillDriver::DrillDriver(const CoordinatorPort& port, JournalStore& store)
    : port_(port), store_(store), journal_(store.journal())
{
    if (!journal_.open.machine.empty()) inherit();
}

void DrillDriver::inherit()
{
    DrillSnapshot& card = journal_.drills.back();
    journal_.open.partitions.resize(port_.view.partitions().size());
    killedMs_ = card.wallMs + kKillAfter / 1ms;
    const std::vector<LeaderTerm> terms = port_.log.view().terms;
    const auto killed = std::ranges::find(terms, journal_.open.term, &LeaderTerm::term);
    // The last contact is by this machine's clock, so clock skew does not affect the result.
    if (killed != terms.end() && killed->untilMs != 0) killedMs_ = killed->untilMs;
    const WallMillis resumedMs = std::max<WallMillis>(1, port_.env.strand.wallNow() - *killedMs_);
    card.outcome = "control resumed after " + std::to_string(resumedMs) + " ms";
    card.detectMs = card.totalMs = resumedMs;
}

Result<std::string> DrillDriver::victimOf(const DrillCommand& drill,
                                          const ClusterSnapshot& status) const
{
    const CoordinatorView& view = port_.view;
    if (!journal_.open.machine.empty()) return errorOf(ErrorReason::kDrillInProgress);
    const bool ofLeader = drill.kind == DrillKind::kKillLeader;
    if (drill.worker && !ofLeader) {
        FS_TRY_STATUS(port_.clients.checkWorker(drill.node.value));
        return view.table().rows[drill.node.value].owner;
    }
    std::string machine = ofLeader ? view.leader() : machineOfNode(status, drill.node);
    const CoordinatorView::Host* const host = view.host(machine);
    if (host == nullptr) return errorOf(ErrorReason::kNoSuchNode, {drill.node.value});
    if (host->state != NodeState::kUp) return errorOf(ErrorReason::kMachineDown, {machine});
    const Roster& roster = port_.keeper.roster();
    FS_TRY_STATUS(machine == view.leader() ? checkSuccession(roster, status.machines, std::nullopt)
                                           : checkSurvivors(view, roster, machine));
    return machine;
}

Result<bool> DrillDriver::take(const std::string& client, const Command& command,
                               const ClusterSnapshot& status)
{
    const auto* const drill = std::get_if<DrillCommand>(&command.body);
    if (drill == nullptr
        || (drill->kind != DrillKind::kKillNode && drill->kind != DrillKind::kKillLeader))
        return false;
    FS_TRY(const std::string machine, victimOf(*drill, status).during("drill"));
    const bool ofWorker = drill->worker && drill->kind == DrillKind::kKillNode;
    const std::string text =
        (ofWorker ? "the worker of " + partitionName(drill->node.value) : "machine " + machine)
        + " is killed and restarts";
    port_.clients.send(client, accepted({}, command, (command.dryRun ? "dry run: " : "") + text));
    if (command.dryRun) return true;
    port_.note({EventSeverity::kWarning, EventCode::kDrillStarted, text});
    begin({.kind = drill->kind, .node = drill->node, .worker = ofWorker}, machine, status);
    return true;
}

void DrillDriver::begin(const DrillCommand& drill, const std::string& machine,
                        const ClusterSnapshot& status)
{
    std::vector<DrillSnapshot>& cards = journal_.drills;
    if (cards.size() >= CommandJournal::kKept) cards.erase(cards.begin());
    const WallMillis now = port_.env.strand.wallNow();
    cards.push_back({static_cast<std::uint64_t>(now), now, drill.kind, drill.node.value});
    DrillSnapshot& card = cards.back();
    card.worker = drill.worker;
    journal_.open = {machine, port_.log.term()};
    for (const PartitionSnapshot& row : status.partitions) {
        const bool owns = drill.worker ? row.id == drill.node.value : row.owner == machine;
        const NodeSnapshot* const guest =
            drill.worker ? nullptr : port_.view.guestNode(row.id, nodeOfMachine(status, machine));
        journal_.open.partitions.push_back(
            {row.epoch, row.restarts, owns || (guest != nullptr && guest->shards > 0)});
        if (owns && !drill.worker)
            card.forecastMs = std::max(card.forecastMs, row.recoveryEstimateMs);
    }
    Bytes order;
    appendVarint(order, drill.worker ? drill.node.value : kNoPartition);
    store_.write([this, machine, order] {
        port_.env.strand.postAfter(kKillAfter, lifetime_.guard([this, machine, order] {
            killedMs_ = port_.env.strand.wallNow();
            port_.services.send({machine}, kDrillService, Bytes(order));
        }));
    });
}

bool DrillDriver::wasReplaced(std::uint32_t partition) const
{
    const DrilledPartition& before = journal_.open.partitions[partition];
    return port_.view.table().rows[partition].epoch != before.epoch
           || port_.view.partitions()[partition].worker.restarts > before.restarts;
}

void DrillDriver::tick()
{
    if (!killedMs_) return;
    const CoordinatorView& view = port_.view;
    DrillSnapshot& card = journal_.drills.back();
    const WallMillis sinceMs = std::max<WallMillis>(1, port_.env.strand.wallNow() - *killedMs_);
    const bool isLost = view.isLost(journal_.open.machine);
    bool isNoticed = isLost;
    bool isOver = true;
    for (std::uint32_t id = 0; id < journal_.open.partitions.size(); ++id) {
        if (!journal_.open.partitions[id].isHit && !wasReplaced(id)) continue;
        Outage& outage = outages_[id];
        const PartitionState state = view.workerState(id);
        const bool runs = !view.isLost(view.table().rows[id].owner)
                          && (state == PartitionState::kRunning || state == PartitionState::kDone);
        if (!outage.noticedAt && (isLost || !runs || wasReplaced(id)))
            outage.noticedAt = view.now();
        isNoticed = isNoticed || outage.noticedAt;
        if (!runs) outage.pauseMs.reset();
        // An earlier summary may not know of the failure yet.
        if (runs && !outage.pauseMs && outage.noticedAt
            && view.partitions()[id].summarizedAt > *outage.noticedAt)
            outage.pauseMs = sinceMs;
        isOver = isOver && outage.pauseMs;
    }
    if (isNoticed && card.detectMs == 0) card.detectMs = card.totalMs = sinceMs;
    if ((isOver && card.detectMs > 0) || sinceMs > kDrillPatienceMs) finish();
}

void DrillDriver::finish()
{
    DrillSnapshot& card = journal_.drills.back();
    const auto say = [&card](const std::string& text) {
        card.outcome += (card.outcome.empty() ? "" : "; ") + text;
    };
    std::size_t missing = 0;
    for (const auto& [id, outage] : outages_) {
        card.totalMs = std::max(card.totalMs, outage.pauseMs.value_or(0));
        if (!outage.pauseMs) ++missing;
        if (++card.partitions > kPausesNamed || !outage.pauseMs) continue;
        say(partitionName(id) + " resumed on " + port_.view.table().rows[id].owner + " after "
            + std::to_string(*outage.pauseMs) + " ms");
    }
    const std::size_t all = journal_.open.partitions.size();
    const std::string ofAll = " of " + std::to_string(all) + " partitions ";
    if (missing > 0) card.totalMs = 0;
    if (card.detectMs == 0)
        say("no failure was noticed: check the log of " + journal_.open.machine);
    else if (missing > 0)
        say(std::to_string(missing) + ofAll + "have not recovered");
    else
        say(std::to_string(all - outages_.size()) + ofAll + "kept running");
    card.over = true;
    port_.note({card.totalMs == 0 ? EventSeverity::kWarning : EventSeverity::kInfo,
                EventCode::kDrillFinished, describe(card)});
    journal_.open = {};
    killedMs_.reset();
    outages_.clear();
    store_.write();
}

void DrillDriver::complete(ClusterSnapshot& status) const
{
    std::vector<DrillSnapshot>& all = status.drills;
    all = combineDrills(std::move(all));
    all.insert(all.end(), journal_.drills.begin(), journal_.drills.end());
    std::ranges::stable_sort(all, {}, &DrillSnapshot::wallMs);
    if (all.size() > kDrillsListed) all.erase(all.begin(), all.end() - kDrillsListed);
}

std::vector<DrillSnapshot> combineDrills(std::vector<DrillSnapshot> drills)
{
    std::ranges::stable_sort(drills, {}, &DrillSnapshot::wallMs);
    std::vector<DrillSnapshot> combined;
    for (DrillSnapshot& one : drills) {
        DrillSnapshot* const same = combined.empty() ? nullptr : &combined.back();
        if (same == nullptr || same->kind != one.kind || same->target != one.target
            || one.kind == DrillKind::kKillNode || one.kind == DrillKind::kLoseCheckpoint
            || one.wallMs - same->wallMs > kSameDrillWithinMs) {
            combined.push_back(std::move(one));
            continue;
        }
        same->over = same->over && one.over;
        same->partitions += one.partitions;
        if (one.totalMs <= same->totalMs) continue;
        same->totalMs = one.totalMs;
        same->outcome = std::move(one.outcome);
    }
    return combined;
}

}  // namespace foreshard

#include "engine/control/cluster_driver.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/raft.h"
#include "engine/control/machine_admin.h"
#include "engine/control/view/command_reply.h"
#include "engine/storage/control_log/replicated_log.h"

#include <algorithm>

namespace foreshard {
namespace {

// A machine restarts when it stops leading. The reply and the audit entry must be out by then.
constexpr Nanos kReplyAndAuditTime = 600ms;
constexpr Nanos kTransferTimeout = 2s;
constexpr std::int64_t kReachableWithinMs = 1000;

DrillSnapshot failoverCard(Instant now)
{
    DrillSnapshot card;
    card.id = static_cast<std::uint64_t>(Nanos(now.nanos) / 1ms);
    card.kind = DrillKind::kKillLeader;
    return card;
}

}  // namespace

ClusterDriver::ClusterDriver(Strand& strand, const ControlOptions& options, Perform perform)
    : strand_(strand), options_(options), log_(*options.member), perform_(std::move(perform))
{
}

void ClusterDriver::start()
{
    const LeaderHistory stored = leaderHistoryOf(log_.state());
    RaftSnapshot raft = log_.view();
    if (raft.terms.empty()) raft.terms = {{raft.term, raft.leader, strand_.wallNow(), 0}};
    history_.terms = mergeTerms(stored.terms, raft.terms);
    if (stored.drillMs != 0 && !stored.terms.empty()) reportDrill(stored);
    // A failure of the log also fails control's own entries, and is reported there.
    log_.propose(BlobWritten{LeaderHistory::kKey, encodeLeaderHistory(history_)}, 0,
                 [](const auto&) {});
}

void ClusterDriver::reportDrill(const LeaderHistory& stored)
{
    // The last contact is by this machine's clock, so clock skew does not affect the result.
    const auto killed =
        std::ranges::find(history_.terms, stored.terms.back().term, &LeaderTerm::term);
    const bool observed = killed != history_.terms.end() && killed->untilMs != 0;
    const WallMillis began = observed ? killed->untilMs : stored.drillMs;
    if (killed != history_.terms.end() && &*killed != &history_.terms.back())
        killed->untilMs = began;
    DrillSnapshot card = failoverCard(strand_.now());
    card.over = true;
    card.detectMs = std::max<WallMillis>(0, history_.terms.back().fromMs - began);
    card.totalMs = std::max(card.detectMs, strand_.wallNow() - began);
    card.outcome = "a new leader was elected after " + std::to_string(card.detectMs)
                   + " ms, and control resumed after " + std::to_string(card.totalMs) + " ms";
    Effects effects;
    effects.say(EventSeverity::kInfo, EventCode::kDrillFinished, describe(card));
    effects.add(NoteDrill{std::move(card)});
    perform_(std::move(effects));
}

bool ClusterDriver::take(const std::string& from, const Command& command)
{
    if (command.expectVersion != 0 && command.expectVersion != log_.state().assignment.version)
        return false;
    if (const auto* leader = std::get_if<TransferLeaderCommand>(&command.body)) {
        reply(from, command, transfer(leader->member, command.dryRun));
        return true;
    }
    if (options_.machineAdmin == nullptr) return false;
    const auto* drill = std::get_if<DrillCommand>(&command.body);
    if (drill != nullptr && drill->kind == DrillKind::kKillLeader) {
        reply(from, command, failOver(command.dryRun));
    } else if (const auto* removal = std::get_if<RemoveMachineCommand>(&command.body)) {
        reply(from, command, remove(removal->name, command.dryRun));
    } else if (std::holds_alternative<InviteMachineCommand>(command.body)) {
        invite(from, command);
    } else {
        return false;
    }
    return true;
}

Status ClusterDriver::checkLeaderChange(std::optional<std::uint32_t> successor) const
{
    if (changingLeader_) return errorOf(ErrorReason::kLeaderChanging);
    return options_.machineAdmin == nullptr ? Status{}
                                            : options_.machineAdmin->checkSuccessor(successor);
}

Status ClusterDriver::checkTransfer(std::uint32_t member) const
{
    const RaftSnapshot raft = log_.view();
    if (raft.etcd)
        return Error{
            Errc::kInvalid,
            "etcd elects the leader: restart the leading machine to let another one take over"};
    const auto target = std::ranges::find(raft.members, member, &RaftMemberSnapshot::id);
    if (target == raft.members.end()) return errorOf(ErrorReason::kNoSuchMember);
    if (target->role == RaftRole::kLeader) return errorOf(ErrorReason::kAlreadyLeader);
    if (options_.membersElsewhere)
        return Error{Errc::kInvalid, "external members cannot run control: use a cluster instead"};
    if (target->role != RaftRole::kFollower || target->lastHeardMs > kReachableWithinMs)
        return errorOf(ErrorReason::kMemberNotReady);
    return checkLeaderChange(member);
}

Result<std::string> ClusterDriver::transfer(std::uint32_t member, bool dryRun)
{
    const std::string what = "transfer leadership to " + nameOf(MemberId{member});
    FS_TRY_STATUS(checkTransfer(member).during(what));
    if (dryRun) return what;
    changingLeader_ = true;
    strand_.postAfter(kReplyAndAuditTime, lifetime_.guard([this, member, what] {
        const Status started = log_.transferLeadership(member);
        const std::string cause =
            started.ok() ? "the member did not take over in time: check its disk and connection"
                         : started.error().message;
        // A successful transfer ends this control, and the timer with it.
        strand_.postAfter(kTransferTimeout, lifetime_.guard([this, text = what + ": " + cause] {
            changingLeader_ = false;
            warn(EventCode::kLeaderChanged, text);
        }));
    }));
    return what + ": started";
}

Result<std::string> ClusterDriver::failOver(bool dryRun)
{
    FS_TRY_STATUS(checkLeaderChange(std::nullopt).during("failover drill"));
    std::string text = "the leading machine is killed and restarts";
    if (dryRun) return text;
    changingLeader_ = true;
    Effects effects;
    effects.say(EventSeverity::kWarning, EventCode::kDrillStarted, text);
    effects.add(NoteDrill{failoverCard(strand_.now())});
    perform_(std::move(effects));
    strand_.postAfter(kReplyAndAuditTime, lifetime_.guard([this] {
        history_.drillMs = strand_.wallNow();
        log_.propose(BlobWritten{LeaderHistory::kKey, encodeLeaderHistory(history_)}, 0,
                     lifetime_.guard([this](const Result<ControlLog::Applied>& stored) {
                         if (stored.ok()) return options_.machineAdmin->killLeader();
                         changingLeader_ = false;
                         warn(EventCode::kDrillFinished,
                              stored.error().during("failover drill").message);
                     }));
    }));
    return text;
}

void ClusterDriver::invite(const std::string& from, const Command& command)
{
    const std::string text = "created a join token for nodes, valid for 24 hours";
    if (command.dryRun) return reply(from, command, text);
    options_.machineAdmin->invite(
        lifetime_.guard([this, from, command, text](const Result<std::string>& token) {
            if (token.ok()) return reply(from, command, text, *token);
            reply(from, command, token.error().during("create a join token"));
        }));
}

Result<std::string> ClusterDriver::remove(const std::string& machine, bool dryRun)
{
    constexpr std::size_t kNameBytesShown = 64;
    const std::string what = "remove machine " + printable(machine.substr(0, kNameBytesShown));
    FS_TRY_STATUS(options_.machineAdmin->checkRemoval(machine).during(what));
    if (dryRun) return what;
    options_.machineAdmin->remove(machine, lifetime_.guard([this, what](const Status& removed) {
        if (!removed.ok()) warn(EventCode::kCommandReceived, removed.error().during(what).message);
    }));
    return what + ": started; stop its process once it has left";
}

void ClusterDriver::reply(const std::string& to, const Command& command,
                          const Result<std::string>& outcome, std::string token)
{
    const AssignmentState& assignment = log_.state().assignment;
    CommandReply answer =
        outcome.ok() ? accepted(assignment, command, (command.dryRun ? "dry run: " : "") + *outcome)
                     : refused(assignment, command, outcome.error());
    answer.joinToken = std::move(token);
    Effects effects;
    effects.send(to, std::move(answer));
    perform_(std::move(effects));
}

void ClusterDriver::warn(EventCode code, const std::string& text)
{
    Effects effects;
    effects.say(EventSeverity::kWarning, code, text);
    perform_(std::move(effects));
}

}  // namespace foreshard

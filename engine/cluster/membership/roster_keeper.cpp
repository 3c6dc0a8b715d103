#include "engine/cluster/membership/roster_keeper.h"

#include "engine/cluster/membership/client_invitations.h"
#include "engine/common/base/overloaded.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/status/machine_silence.h"
#include "engine/common/wire/cluster_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kTick = 100ms;
constexpr Nanos kAskedAgain = 2s;  // by then, or whoever asked has given up
constexpr std::int64_t kHeardMs = 500;
constexpr char kOwnRequest[] = "keeper";  // in place of a sender

bool isHeard(const MachineSnapshot& seen, const Slowdowns& slowdowns)
{
    return seen.lastHeardMs >= 0
           && seen.lastHeardMs * 1ms < slowdowns.of(seen.name).stretch(kHeardMs * 1ms);
}

std::string whoHas(const Roster& roster, const std::string& key)
{
    const std::vector<PeerKey> keys = keysOf(roster);
    const auto found = std::ranges::find(keys, key, &PeerKey::key);
    return found == keys.end() ? keyTitle(key) : describe(*found);
}

std::string wordsOf(const RosterWish& wish)
{
    return std::visit(Overloaded{[](const JoinAsked& m) {
                                     return describe(PeerKey{{}, m.machine.name, m.machine.key})
                                            + " joins as " + rolesText(m.machine.roles);
                                 },
                                 [](const LeaveAsked& m) { return m.name + " leaves"; },
                                 [](const InviteAsked& m) {
                                     return m.key.empty() ? "all tokens are revoked"
                                                          : "a token (" + keyTitle(m.key) + ") for "
                                                                + rolesText(m.roles);
                                 },
                                 [](const SettingsAsked&) {
                                     return std::string("the engine's settings change");
                                 },
                                 [](const ClientAsked& m) {
                                     return describeClientChange(m.client);
                                 },
                                 [](const GenerationAsked& m) {
                                     return describeGenerationStep(m.change);
                                 }},
                      wish);
}

}  // namespace

RosterKeeper::RosterKeeper(Strand& strand, ReplicatedLog& log, Options options)
    : strand_(strand), log_(log), options_(std::move(options))
{
    strand_.post(lifetime_.guard([this] { tick(); }));
}

bool RosterKeeper::isReady() const
{
    return leads_ && logged_ && sealed_ == log_.state().roster && log_.journal().isSettled();
}

void RosterKeeper::tick()
{
    strand_.postAfter(kTick, lifetime_.guard([this] { tick(); }));
    readLog();
    if (!leads_ || proposing_) return;
    if (!mayLead(options_.roster, options_.self)) {
        handOver();
        return;
    }
    const bool takesOver = log_.state().roster.empty() && !options_.roster.runSchema.empty();
    const bool first = (log_.state().index == 0 || takesOver) && log_.journal().isSettled();
    if (first) return propose(options_.roster, [] {});
    if (!isReady()) return;
    settleMembers();
    upgradeFormat();
    repeatRequests();
}

void RosterKeeper::setSlowdowns(Slowdowns slowdowns)
{
    slowdowns_ = std::move(slowdowns);
    if (options_.raft != nullptr) options_.raft->stretchTimeouts(slowdowns_.ofControl.factor);
}

void RosterKeeper::request(RosterWish wish, Nanos timeout, std::function<void(const Status&)> done)
{
    if (requests_.size() >= kMachinesMax)
        return done(Error{Errc::kBusy, "too many membership changes are waiting: try again later"});
    requests_[++lastRequest_] = {std::move(wish), strand_.now() + timeout, std::move(done)};
}

void RosterKeeper::repeatRequests()
{
    const Error late{Errc::kTimeout,
                     "the change did not finish in time: check the nodes, then try again"};
    const auto waiting = requests_;  // an answer removes its request
    for (const auto& [id, request] : waiting) {
        if (strand_.now() < request.until)
            ask(kOwnRequest, options_.self.key, {id, request.wish});
        else
            answer(kOwnRequest, {id, late, {}});
    }
}

void RosterKeeper::answer(const std::string& to, const RosterAnswered& answered)
{
    if (to != kOwnRequest) return options_.answer(to, answered);
    if (const auto request = requests_.extract(answered.id))
        request.mapped().done(answered.failure ? Status(*answered.failure) : Status());
}

void RosterKeeper::saw(std::vector<MachineSnapshot> machines)
{
    machines_ = std::move(machines);
    for (const auto& [id, request] : requests_) {
        const auto* leaves = std::get_if<LeaveAsked>(&request.wish);
        if (leaves == nullptr) continue;
        const auto machine = std::ranges::find(machines_, leaves->name, &MachineSnapshot::name);
        if (machine != machines_.end()) machine->leaving = true;
    }
}

void RosterKeeper::replace(Roster changed)
{
    if (!isReady() || proposing_ || changed.version != logged_->version) return;
    FS_CHECK(awaitsConversion(*logged_));
    ++changed.version;
    propose(changed, [] {});
}

void RosterKeeper::upgradeFormat()
{
    const std::optional<Roster> next = withUpgradedFormat(*logged_, machines_);
    if (!next || proposing_) return;
    propose(*next, [this, format = std::to_string(next->dataFormat)] {
        options_.audit("every machine reads data format " + format + ": the cluster now writes it");
    });
}

// Looked at, not watched: a member that is far behind gets a snapshot in place of the entries.
void RosterKeeper::readLog()
{
    if (log_.state().roster == sealed_) return;
    Result<Roster> roster = decodeRoster(log_.state().roster);
    if (!roster.ok()) return;
    sealed_ = log_.state().roster;
    logged_ = std::move(*roster);
    options_.committed(*logged_);
}

void RosterKeeper::propose(const Roster& roster, std::function<void()> done)
{
    proposing_ = true;
    log_.propose(RosterChanged{encodeRoster(roster)}, 0,
                 lifetime_.guard([this, done = std::move(done)](const auto& applied) {
                     proposing_ = false;
                     if (!applied.ok()) return;
                     // The answer first: who leaves is not heard any more under the new roster.
                     done();
                     readLog();
                 }));
}

void RosterKeeper::ask(const std::string& from, const std::string& key, const RosterAsked& asked)
{
    if (!isReady() || proposing_ || !mayLead(*logged_, options_.self)) return;
    const std::string who = whoHas(*logged_, key);
    const Result<Roster> next =
        changed(withoutPredecessor(asked.wish), key, asked.wish, strand_.wallNow());
    if (!next.ok()) {
        // A machine's request to leave may arrive again after its removal.
        const auto* left = std::get_if<LeaveAsked>(&asked.wish);
        const bool repeated = left != nullptr && machineNamed(*logged_, left->name) == nullptr;
        if (next.error().code == Errc::kReadOnly && !repeated)
            options_.refused(who + " may not change the cluster: " + next.error().message);
        return answer(from, {asked.id, next.error(), {}});
    }
    const auto* joins = std::get_if<JoinAsked>(&asked.wish);
    if (joins != nullptr) {
        const Status reads = checkReadsFormat(*logged_, joins->machine.name, asked.dataFormat);
        if (!reads.ok()) return answer(from, {asked.id, reads.error(), {}});
    } else if (!std::holds_alternative<LeaveAsked>(asked.wish)) {
        if (const Status converted = checkIsConverted(*logged_); !converted.ok())
            return answer(from, {asked.id, converted.error(), {}});
    }
    const Machine* reader = machineWithKey(*next, joins != nullptr ? joins->machine.key : key);
    const RosterAnswered answered{asked.id, {}, seenBy(*next, reader)};
    if (next->version == logged_->version) return answer(from, answered);
    const auto* leaves = std::get_if<LeaveAsked>(&asked.wish);
    if (leaves != nullptr) {
        const Machine& machine = *machineNamed(*logged_, leaves->name);
        if (const Status safe = checkMajority(machine); !safe.ok())
            return answer(from, {asked.id, safe.error(), {}});
        if (!letGo(machine)) return;
    }
    propose(*next, [this, from, answered, text = wordsOf(asked.wish) + ", requested by " + who] {
        options_.audit(text);
        answer(from, answered);
    });
}

Roster RosterKeeper::withoutPredecessor(const RosterWish& wish) const
{
    Roster roster = *logged_;
    const auto* joins = std::get_if<JoinAsked>(&wish);
    if (joins == nullptr || !nodeRules_ || !nodeRules_->isProvisioned(joins->machine))
        return roster;
    const Machine& next = joins->machine;
    const auto seen = std::ranges::find(machines_, next.name, &MachineSnapshot::name);
    if (seen == machines_.end()
        || (seen->lastHeardMs >= 0 && seen->lastHeardMs <= kMachineSilentAfterMs))
        return roster;
    std::erase_if(roster.machines, [&next](const Machine& one) {
        return one.name == next.name && one.roles == next.roles && one.key != next.key;
    });
    return roster;
}

Status RosterKeeper::checkMajority(const Machine& without) const
{
    if (options_.raft == nullptr || !without.is(MachineRole::kControl)) return {};
    RaftMembers members = options_.raft->core().self().log.members();
    std::erase(members.voters, without.member);
    std::size_t heard = 0;
    std::string silent;
    for (const MachineSnapshot& seen : machines_) {
        const Machine* machine = machineNamed(*logged_, seen.name);
        const bool votes = machine != nullptr && machine->is(MachineRole::kControl)
                           && members.isVoter(machine->member);
        if (votes && isHeard(seen, slowdowns_)) ++heard;
        if (votes && !isHeard(seen, slowdowns_)) silent += ' ' + seen.name;
    }
    if (isMajority(members, heard)) return {};
    return Error{Errc::kBusy,
                 "without " + without.name + " the cluster would lose its quorum"
                     + (silent.empty() ? "" : ", because these machines are unreachable:" + silent)
                     + ": start the other machines, or first remove those that are lost"};
}

bool RosterKeeper::letGo(const Machine& machine)
{
    if (machine.key == options_.self.key) {
        handOver();  // the next leader is asked again
        return false;
    }
    if (machine.is(MachineRole::kNode) && nodeRules_ && !nodeRules_->drain(machine)) return false;
    if (options_.raft == nullptr || !machine.is(MachineRole::kControl)) return true;
    lettingGoUntil_ = strand_.now() + kAskedAgain;
    const RaftSelf& self = options_.raft->core().self();
    RaftMembers members = self.log.members();
    if (!members.has(machine.member)) return self.log.membersSince() <= self.commit;
    std::erase(members.voters, machine.member);
    std::erase(members.learners, machine.member);
    static_cast<void>(options_.raft->changeMembers(std::move(members)));
    return false;
}

void RosterKeeper::settleMembers()
{
    if (options_.raft == nullptr || strand_.now() < lettingGoUntil_) return;
    for (const Machine& machine : logged_->machines) {
        RaftMembers members = options_.raft->core().self().log.members();
        if (!machine.is(MachineRole::kControl) || members.isVoter(machine.member)) continue;
        const bool learns = std::erase(members.learners, machine.member) > 0;
        (learns ? members.voters : members.learners).push_back(machine.member);
        // Refused while it has not the whole log, or the change before is not committed.
        if (options_.raft->changeMembers(std::move(members)).ok()) return;
    }
}

bool RosterKeeper::handOver(const std::function<bool(const MachineSnapshot&)>& fits)
{
    if (!leads_ || !logged_) return false;
    // From the one behind this machine on: a lead that is handed on and on comes to every edge.
    std::vector<MachineSnapshot> inTurn = machines_;
    const auto self = std::ranges::find(inTurn, options_.self.name, &MachineSnapshot::name);
    std::rotate(inTurn.begin(), self, inTurn.end());
    for (const MachineSnapshot& seen : inTurn) {
        const Machine* machine = machineNamed(*logged_, seen.name);
        if (!isHeard(seen, slowdowns_) || machine == nullptr || machine->key == options_.self.key)
            continue;
        if (!mayLead(*logged_, *machine) || (fits && !fits(seen))) continue;
        if (options_.raft == nullptr) options_.resign();
        if (options_.raft == nullptr || options_.raft->handOver(machine->member).ok()) return true;
    }
    return false;
}

}  // namespace foreshard

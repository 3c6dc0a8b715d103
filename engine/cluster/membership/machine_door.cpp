#include "engine/cluster/membership/machine_door.h"

#include "engine/cluster/membership/client_invitations.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/common/base/overloaded.h"
#include "engine/storage/consensus/raft_member.h"
#include "engine/common/model/addresses.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/senders.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kAloneFor = 15s;
constexpr std::size_t kClientNameBytesMax = 512;
constexpr std::string_view kRaft = "raft/";
constexpr char kRoster[] = "roster";
constexpr char kHere[] = "here";  // the way from a machine to itself
// In front of "MACHINE/CLIENT": a client of that machine with a key of its own; one at its local
// socket, who speaks with the machine's.
constexpr std::string_view kVia = "peer:via/";
constexpr std::string_view kAt = "peer:at/";

std::uint32_t numberBehind(std::string_view prefix, const std::string& name)
{
    std::uint32_t number = ~0U;
    std::from_chars(name.data() + prefix.size(), name.data() + name.size(), number);
    return number;
}

std::string titleOf(const std::string& from)
{
    const std::optional<PeerKey> key = provenKey(from);
    return key ? describe(*key) : from;
}

std::string skewOf(std::uint32_t other, std::uint32_t own)
{
    return "version " + std::to_string(other) + " of the protocol, and this machine has "
           + std::to_string(own)
           + ": only adjacent versions are compatible: upgrade one version at a time";
}

// Only machines with the role control listen, so the leader relays between two others.
std::optional<std::string> routerWay(const MachineTable& table, const Machine& self,
                                     const Machine& target, const Machine* leader)
{
    if (self.is(MachineRole::kControl)) return table.wayTo(target);
    const Machine* const next = target.is(MachineRole::kControl) ? &target : leader;
    if (next == nullptr) return std::nullopt;
    return dialedName(*next);
}

}  // namespace

MachineDoor::MachineDoor(Env& env, Options options, Heard heard)
    : env_(env), options_(std::move(options)), heard_(std::move(heard)), table_(options_.roster)
{
    hello_.process = env.random.next() | 1U;
    hello_.version = options_.version;
}

MachineDoor::~MachineDoor()
{
    for (const char* name : {kMachinesDoor, kClientsDoor})
        env_.network.close(name);
}

Status MachineDoor::start()
{
    FS_TRY_STATUS(open(kMachinesDoor, env_.strand,
                       [this](const std::string& from, const SharedBytes& m) { take(from, m); }));
    const auto passOn = [this](const std::string& from, SharedBytes message) {
        if (term_ != 0) return env_.network.send(from, kOutsideDoor, std::move(message));
        if (heard_.overheard) heard_.overheard(from, message);
        toLeader({from, kOutsideDoor, {}, std::move(message)});
    };
    FS_TRY_STATUS(open(kClientsDoor, env_.strand, passOn));
    tick();
    return {};
}

void MachineDoor::tick()
{
    env_.strand.postAfter(kHelloEvery, lifetime_.guard([this] { tick(); }));
    const Instant now = env_.strand.now();
    hello_.roster = table_.roster().version;
    hello_.sentAt = now;
    for (const Machine& machine : table_.roster().machines) {
        if (machine.is(MachineRole::kControl) && machine.key != options_.self.key)
            say(dialedName(machine), hello_);
    }
    if (leader_.heard == Instant{}) leader_.heard = now;
    if (now - leader_.heard > kAloneFor) {
        leader_.heard = now;
        heard_.alone();
    }
    table_.speaks(options_.self, options_.protocol);
    if (options_.self.is(MachineRole::kControl))
        say(kHere, hello_);
    else
        table_.heard(options_.self, {}, hello_, now);  // measures this machine's own slowdown
    heard_.machines(table_.snapshot(term_ != 0 ? options_.self.key : leader_.key, now));
}

void MachineDoor::adopt(const Roster& roster)
{
    if (table_.adopt(roster)) heard_.roster(roster);
}

void MachineDoor::answer(const std::string& to, RosterAnswered answered)
{
    if (!to.starts_with(kVia)) return say(to, std::move(answered));
    const MachineMessage message{options_.protocol, table_.roster().cluster, std::move(answered)};
    carry({kRoster, to, {}, encodeMachineMessage(message)});
}

void MachineDoor::say(const std::string& way, MachineBody body)
{
    if (way == kHere) return take(options_.self, kHere, std::move(body));
    if (way.empty()) return;
    env_.network.send(
        kMachinesDoor, way,
        encodeMachineMessage({options_.protocol, table_.roster().cluster, std::move(body)}));
}

// --- What comes

void MachineDoor::take(const std::string& from, const SharedBytes& bytes)
{
    if (const auto client = invitedClientName(table_.roster(), from)) {
        if (bytes.size() > kClientMessageBytesMax)
            return heard_.refused(titleOf(*client) + " sent a command that is too long");
        if (term_ != 0) return env_.network.send(*client, kOutsideDoor, bytes);
        if (heard_.overheard) heard_.overheard(*client, bytes);
        return toLeader({*client, kOutsideDoor, {}, bytes});
    }
    Result<MachineMessage> message = decodeMachineMessage(bytes);
    if (!message.ok() || message->cluster != table_.roster().cluster)
        return heard_.refused(titleOf(from)
                              + " sent a message that is not part of this cluster's protocol");
    const Machine* const known = table_.behind(from);
    if (known != nullptr) table_.speaks(*known, message->protocol);
    auto* const asked = std::get_if<RosterAsked>(&message->body);
    if (!runTogether(message->protocol, options_.protocol)) {
        const std::string skew = skewOf(message->protocol, options_.protocol);
        if (asked != nullptr)
            answer(from, {asked->id, Error{Errc::kUnsupported, "the program has " + skew}, {}});
        return heard_.refused((known != nullptr ? known->name : titleOf(from)) + " has " + skew);
    }
    if (asked != nullptr) {
        const std::optional<PeerKey> key = provenKey(from);
        if (key) heard_.asked(from, key->key, std::move(*asked));
        if (!key || term_ != 0) return;
        // A token names the edges that there were when it was made; another may lead by now.
        for (const Machine& other : table_.roster().machines) {
            if (mayLead(table_.roster(), other) && other.key != options_.self.key)
                say(dialedName(other), Carried{from, kRoster, {}, bytes});
        }
        return;
    }
    if (known == nullptr || known->key == options_.self.key)
        return heard_.refused(titleOf(from) + " claimed to be a machine of the cluster");
    // A copy: the message may bring another roster.
    take(Machine(*known), from, std::move(message->body));
}

void MachineDoor::take(const Machine& sender, const std::string& from, MachineBody body)
{
    if (const auto* hello = std::get_if<Hello>(&body)) table_.reads(sender, hello->dataFormat);
    // All of its messages, so that it gets neither shards nor votes.
    if (const Status reads = table_.checkFormat(sender); !reads.ok())
        return heard_.refused(reads.error().message);
    const bool allowed = std::visit(
        Overloaded{[&](const Hello& hello) {
                       onHello(sender, from, hello);
                       return true;
                   },
                   [&](const Welcome& welcome) {
                       const bool may = welcome.term == 0 ? sender.is(MachineRole::kControl)
                                                          : mayLead(table_.roster(), sender);
                       if (may) onWelcome(sender, welcome);
                       return may;
                   },
                   [&](Carried& carried) {
                       return !table_.takesMessagesOf(sender)
                              || onCarried(sender, std::move(carried));
                   },
                   [](const auto&) { return false; }},
        body);
    if (allowed) return;
    heard_.refused(describe(PeerKey{{}, sender.name, sender.key})
                   + " sent a message that is not permitted for its roles ("
                   + rolesText(sender.roles) + ") or its shards");
}

void MachineDoor::onHello(const Machine& sender, const std::string& from, const Hello& hello)
{
    const Instant now = env_.strand.now();
    if (hello.process == 0 || !table_.heard(sender, from, hello, now)) return;
    Welcome welcome{hello.sentAt, now, term_, hello.process};
    if (hello.roster < table_.roster().version) welcome.roster = {seenBy(table_.roster(), &sender)};
    if (welcome.term != 0 || !welcome.roster.empty()) say(from, std::move(welcome));
}

void MachineDoor::onWelcome(const Machine& sender, const Welcome& welcome)
{
    if (welcome.process != hello_.process) return;
    if (!welcome.roster.empty()) adopt(welcome.roster.front());
    if (welcome.term == 0 || welcome.term < leader_.term) return;
    if (awaitsConversion(table_.roster()))
        return heard_.refused(olderLeaderError(table_.roster(), sender.name).message);
    if (welcome.term > leader_.term) leader_ = {sender.key, welcome.term};
    if (sender.key != leader_.key) return;
    leader_.heard = env_.strand.now();
    if (heard_.led) heard_.led();
}

bool MachineDoor::onCarried(const Machine& sender, Carried carried)
{
    const Machine& self = options_.self;
    const auto deliver = [&](const std::string& from, const std::string& to) {
        env_.network.send(from, to, std::move(carried.message));
        return true;
    };
    if (carried.to.starts_with(kRaft)) {
        return sender.is(MachineRole::kControl) && self.is(MachineRole::kControl)
               && deliver(RaftMember::nameOf(sender.member), RaftMember::nameOf(self.member));
    }
    if (carried.to.starts_with(kRouter)) {
        const bool direct = carried.from == kRouter + sender.name;
        const bool relayed = sender.is(MachineRole::kControl) && carried.from.starts_with(kRouter);
        if (carried.to == kRouter + self.name)
            return (direct || relayed) && deliver(carried.from, kRouter);
        if (!direct || !self.is(MachineRole::kControl)) return false;
        carry(std::move(carried));
        return true;
    }
    if (isOutsider(carried.from)) return fromClient(sender, std::move(carried));
    if (carried.to == kCoordinator) return deliver(kAgent + sender.name, kCoordinator);
    // The rest is a leader's. One that has been deposed may not know yet.
    if (!mayLead(table_.roster(), sender)) return false;
    if (sender.key != leader_.key && carried.from != kRoster) return true;
    if (carried.from == kCoordinator) return deliver(kCoordinator, kAgent);
    return isOutsider(carried.to) && deliver(carried.from, carried.to);
}

bool MachineDoor::fromClient(const Machine& sender, Carried carried)
{
    const bool control = sender.is(MachineRole::kControl);
    const bool keyed = carried.from.find(' ') != std::string::npos;
    const bool door = (carried.to == kRoster && keyed) || carried.to == kOutsideDoor;
    const bool proven = !keyed || (control && provenKey(carried.from));
    if (!door || !proven || carried.from.size() > kClientNameBytesMax) return false;
    std::string name = std::string(keyed ? kVia : kAt) + sender.name + '/' + carried.from;
    if (carried.to == kRoster) {
        Result<MachineMessage> message = decodeMachineMessage(carried.message);
        auto* const asked = message.ok() ? std::get_if<RosterAsked>(&message->body) : nullptr;
        if (asked != nullptr) heard_.asked(name, provenKey(carried.from)->key, std::move(*asked));
        return asked != nullptr;
    }
    if (term_ == 0) return true;
    const PeerRole role = control ? PeerRole::kOperator : PeerRole::kViewer;
    if (!keyed) name = provenName(name, {role, sender.name, sender.key});
    env_.network.send(name, carried.to, std::move(carried.message));
    return true;
}

// --- What goes

void MachineDoor::send(const std::string& from, const std::string& to, SharedBytes message)
{
    const bool elsewhere = to.starts_with(kRaft) || to.starts_with(kVia) || to.starts_with(kAt)
                           || to == kCoordinator || from == kCoordinator || to.starts_with(kRouter);
    if (!elsewhere) return env_.network.send(from, to, std::move(message));
    env_.strand.post(
        lifetime_.guard([this, carried = Carried{from, to, {}, std::move(message)}]() mutable {
            carry(std::move(carried));
        }));
}

void MachineDoor::carry(Carried carried)
{
    const Roster& roster = table_.roster();
    if (carried.to.starts_with(kRouter)) {
        const Machine* const leader = machineWithKey(roster, leader_.key);
        const std::string name = carried.to.substr(std::string_view(kRouter).size());
        const Machine* const target = name.empty() ? leader : machineNamed(roster, name);
        if (target == nullptr) return;
        if (target->key == options_.self.key)
            return env_.network.send(carried.from, kRouter, std::move(carried.message));
        carried.to = kRouter + target->name;
        if (const auto way = routerWay(table_, options_.self, *target, leader))
            say(*way, std::move(carried));
        return;
    }
    if (carried.to == kCoordinator) return toLeader(std::move(carried));
    if (carried.to.starts_with(kRaft)) {
        const MemberId id{numberBehind(kRaft, carried.to)};
        const auto member = std::ranges::find_if(roster.machines, [id](const Machine& one) {
            return one.is(MachineRole::kControl) && one.member == id;
        });
        if (member != roster.machines.end()) say(dialedName(*member), std::move(carried));
        return;
    }
    const Machine* machine = nullptr;
    if (carried.to.starts_with(kAgent)) {
        machine = machineNamed(roster, carried.to.substr(std::string_view(kAgent).size()));
    } else {
        const bool keyed = carried.to.starts_with(kVia);
        const std::string rest = carried.to.substr(keyed ? kVia.size() : kAt.size());
        const std::size_t slash = rest.find('/');
        machine = machineNamed(roster, rest.substr(0, slash));
        carried.to = rest.substr(slash + 1, keyed ? rest.size() : rest.find(' ') - slash - 1);
    }
    if (machine != nullptr) say(table_.wayTo(*machine), std::move(carried));
}

void MachineDoor::toLeader(Carried carried)
{
    const Machine* leader = machineWithKey(table_.roster(), leader_.key);
    if (leader == nullptr) return;
    say(leader->key == options_.self.key ? kHere : dialedName(*leader), std::move(carried));
}

}  // namespace foreshard

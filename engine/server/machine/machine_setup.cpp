#include "engine/server/machine/machine_setup.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/storage/consensus/role_text.h"

#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

// Leaves room below a second, in which a lost machine is to be noticed.
constexpr Nanos kElectionTimeout = 600ms;

PeerBounds machineBounds()
{
    PeerBounds bounds;
    bounds.roles = {PeerRole::kNode, PeerRole::kControl, PeerRole::kEdge, PeerRole::kJoiner};
    bounds.waitingBytesOfAll = 4 * bounds.waitingBytesOfOne;
    return bounds;
}

// The roster may have a host's name, or an address that is translated on the way.
std::string bindAddress(const std::string& given, const std::string& address)
{
    if (!given.empty()) return given;
    const std::size_t colon = address.rfind(':');
    const bool digits = address.starts_with('[') || address.starts_with("localhost:")
                        || address.find_first_not_of("0123456789.") == colon;
    return digits ? address : "0.0.0.0" + address.substr(colon);
}

Error votesGone(const DataDirectory& data)
{
    return {Errc::kCorrupt, data.replication()
                                + " is missing, along with this machine's Raft votes: remove "
                                  "the machine with `foreshard cluster leave`, and join again "
                                  "with an empty --data"};
}

}  // namespace

Status checkListen(const MachineOptions& options, const Machine& self)
{
    if (!options.listen.empty() && !self.is(MachineRole::kControl))
        return Error{Errc::kInvalid,
                     "--listen: only machines with the role control forward remote commands: "
                     "remove the flag on this machine"};
    return {};
}

Status listenAsMachine(ZmqNetwork& wires, const MachineOptions& options, const Machine& self)
{
    const MachineFolder& folder = options.folder;
    FS_TRY_STATUS(wires.listen(folder.localEndpoint(), kClientsDoor, outsiderBounds()));
    FS_TRY_STATUS(noteInLock(DataDirectory(folder.path).lock(), folder.localEndpoint()));
    if (!self.is(MachineRole::kControl)) return {};
    FS_TRY_STATUS(wires.listen("tcp://" + bindAddress(options.bind, self.address), kMachinesDoor,
                               machineBounds()));
    if (options.listen.empty()) return {};
    return wires.listen(options.listen, kClientsDoor, outsiderBounds());
}

bool waitUntil(Nanos patience, const std::function<bool()>& isSo)
{
    constexpr Nanos kLookAgain = 10ms;
    for (Nanos left = patience; left > Nanos{0} && !isSo(); left -= kLookAgain)
        std::this_thread::sleep_for(kLookAgain);
    return isSo();
}

bool isRemoved(const MachineFolder& folder, const Membership& now)
{
    return ::access(folder.leftMark().c_str(), F_OK) == 0
           || machineWithKey(now.roster, now.self.key) == nullptr;
}

Status MemberLog::open(Env& env, const MachineOptions& machine, const Membership& now,
                       const std::function<void(bool)>& leads,
                       const std::function<void(const Error&)>& failed)
{
    const MachineFolder& folder = machine.folder;
    const DataDirectory data = folder.logDirectory();
    const Roster& roster = now.roster;
    FS_TRY(const RunWords words, decodeSettings(roster.settings));
    if (!roster.etcd.empty()) {
        FS_TRY(etcd, EtcdMember::open(env, {data, roster.etcd, roster.cluster, now.self.member,
                                            mayLead(roster, now.self), words.keepCheckpoints, leads,
                                            failed, machine.log}));
        log = etcd.get();
        return {};
    }
    const bool begun = env.disk.readWhole(folder.memberMark()).ok();
    FS_TRY(const std::vector<std::string> files, env.disk.list(data.replication()));
    if (begun && files.empty()) return votesGone(data);
    ControlMember::Options options{data, {}, words.keepCheckpoints};
    options.raft.core.id = now.self.member;
    options.raft.core.electionTimeout = kElectionTimeout;
    // No record waits for this log.
    options.raft.core.heartbeat = kElectionTimeout / 4;
    options.raft.core.seed = env.random.next();
    // A recovered cluster continues the versions of the lost one.
    const bool founds = roster.version == 1 || (roster.nextMember == 1 && !begun);
    if (founds) options.raft.first.members.voters = {now.self.member};
    // The entries of the earlier run are not in Raft's log, so other members need a snapshot.
    if (roster.version == 1 && !roster.runSchema.empty()) options.raft.first.last = {1, 1};
    options.raft.onRole = [&machine, id = now.self.member](const RoleChange& change) {
        machine.log(LogLevel::kDebug, "machine: " + describe(id, change));
    };
    options.raft.onFailure = failed;
    options.onLead = leads;
    FS_TRY(raft, ControlMember::open(env, std::move(options)));
    log = raft.get();
    return begun ? Status{} : env.disk.writeWhole(folder.memberMark(), {});
}

void RosterFollower::offer(const Roster& roster)
{
    const std::lock_guard lock(mutex_);
    offered_ = roster;
}

void RosterFollower::fail(const Error& error)
{
    const std::lock_guard lock(mutex_);
    if (!failure_) failure_ = error;
}

void RosterFollower::reportRefusal(Strand& strand, const KeyRefusal& refusal,
                                   const std::function<void(const std::string&)>& report)
{
    // A follower learns of a new member through its log, which waits while the disk stalls.
    constexpr Nanos kRosterArrives = 20s;
    if (refusal.unlistedKey.empty()) return strand.post(std::bind_front(report, refusal.text));
    strand.postAfter(kRosterArrives, [this, refusal, report] {
        if (!isMemberKey(refusal.unlistedKey)) report(refusal.text);
    });
}

bool RosterFollower::isMemberKey(const std::string& key)
{
    const std::lock_guard lock(mutex_);
    return offered_ && std::ranges::any_of(keysOf(*offered_), [&key](const PeerKey& peer) {
               return peer.key == key;
           });
}

Status RosterFollower::follow(const MachineFolder& folder, ZmqNetwork& wires, Membership& now)
{
    std::optional<Roster> newer;
    {
        const std::lock_guard lock(mutex_);
        if (failure_) return *failure_;
        if (offered_ && offered_->version > now.roster.version) newer = offered_;
    }
    if (newer) {
        // A full disk only delays the admission of new machines.
        Status kept = folder.keep(*newer);
        if (!kept.ok() && kept.error().code != Errc::kNoSpace) return kept;
        if (kept.ok()) now.roster = std::move(*newer);
    }
    if (std::exchange(dialedVersion_, now.roster.version) == now.roster.version) return {};
    for (const Machine& machine : now.roster.machines) {
        const std::string name = dialedName(machine);
        const bool wanted = machine.is(MachineRole::kControl) && machine.key != now.self.key;
        if (!wanted || !dialed_.insert(name).second) continue;
        FS_TRY_STATUS(wires.dial(endpointOf(folder.keys(), machine), name, kMachinesDoor,
                                 peerRoleOf(machine)));
    }
    return {};
}

}  // namespace foreshard

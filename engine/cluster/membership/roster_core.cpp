#include "engine/cluster/membership/roster_core.h"

#include "engine/cluster/membership/client_invitations.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/common/base/hex.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/endpoint.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr MachineRoles kAllRoles = (1U << kNames<MachineRole>.size()) - 1;
constexpr std::string_view kTokenName = "token-";
constexpr std::size_t kDigitsOfToken = 16;
constexpr std::size_t kWordBytesMax = 64;
constexpr std::size_t kSettingsBytesMax = 64U << 10U;
constexpr std::int64_t kValidMsMax = 366LL * 24 * 3'600'000;

const Machine* machineWhere(const Roster& roster, const auto& isIt)
{
    const auto found = std::ranges::find_if(roster.machines, isIt);
    return found == roster.machines.end() ? nullptr : &*found;
}

bool isWord(const std::string& text)
{
    return text.size() <= kWordBytesMax
           && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

Status checkAddress(const std::string& address)
{
    const bool plain = isWord(address) && address.find_first_of("@,/*") == std::string::npos;
    const bool any = address.starts_with("0.0.0.0:") || address.starts_with("[::]:");
    if (plain && !any && checkEndpoint("--address", "tcp://" + address).ok()) return {};
    if (!address.empty())
        return Error{Errc::kInvalid,
                     "--address: other machines cannot connect to this address: specify one "
                     "HOST:PORT, such as 10.0.0.1:7400"};
    return Error{Errc::kInvalid,
                 "a machine with the role control needs an address that the others can reach: "
                 "specify --address HOST:PORT"};
}

Status checkAlone(const Machine& machine)
{
    const bool oneWord = isWord(machine.name) && !machine.name.empty();
    if (!oneWord || machine.name.starts_with(kTokenName))
        return Error{Errc::kInvalid,
                     "invalid machine name: use a --name of up to 40 letters, digits and ._-"};
    if (fromHex(machine.key).size() != kCurveKeyBytes)
        return Error{Errc::kInvalid, "the machine has no key: use a new --data"};
    FS_TRY_STATUS(parsePeerKey("node " + machine.name + ' ' + machine.key).during("--name"));
    if (!isWord(machine.place.host) || !isWord(machine.place.zone))
        return Error{Errc::kInvalid,
                     "--host and --zone must be single words of up to 64 characters"};
    const bool control = machine.is(MachineRole::kControl);
    const bool known = machine.roles != 0 && (machine.roles & ~kAllRoles) == 0;
    if (!known || (machine.is(MachineRole::kEdge) && !control))
        return Error{Errc::kInvalid, "invalid roles: use control, edge, node or predictor"};
    return control || !machine.address.empty() ? checkAddress(machine.address) : Status{};
}

Status checkRoom(const Roster& roster, const Machine& machine)
{
    if (machineNamed(roster, machine.name) != nullptr)
        return Error{Errc::kBusy, "a machine named " + machine.name
                                      + " already exists: use another --name, or remove it "
                                        "first with `foreshard cluster "
                                        "leave " + machine.name + "`"};
    const Machine* there = machineWhere(roster, [&machine](const Machine& one) {
        return !one.address.empty() && one.address == machine.address;
    });
    if (there != nullptr)
        return Error{Errc::kBusy,
                     there->name + " already uses " + machine.address + ": use another --address"};
    if (roster.machines.size() >= kMachinesMax)
        return Error{Errc::kBusy, "the cluster has " + std::to_string(kMachinesMax)
                                      + " machines, which is the maximum: remove one first"};
    if (machine.is(MachineRole::kControl)
        && countOf(roster, MachineRole::kControl) >= kControlMachinesMax)
        return Error{Errc::kBusy, "the control log has " + std::to_string(kControlMachinesMax)
                                      + " members, which is the maximum: use --roles node"};
    return {};
}

// Every machine that runs workers is a node, so that `drain` and `cordon` can name it.
MachineRoles grantedRoles(const Machine& machine)
{
    return machine.roles | (machine.is(MachineRole::kEdge) ? bitOf(MachineRole::kNode) : 0);
}

Status add(Roster& roster, Machine machine)
{
    FS_TRY_STATUS(checkAlone(machine));
    FS_TRY_STATUS(checkRoom(roster, machine));
    machine.roles = grantedRoles(machine);
    machine.member = MemberId{machine.is(MachineRole::kControl) ? roster.nextMember++ : 0};
    machine.node = {};
    while (machine.is(MachineRole::kNode) && machineOfNode(roster, machine.node) != nullptr)
        ++machine.node.value;
    roster.machines.push_back(std::move(machine));
    return {};
}

Status join(Roster& roster, const std::string& asker, const Machine& machine, WallMillis now)
{
    const auto token = std::ranges::find(roster.invitations, asker, &Invitation::key);
    if (token == roster.invitations.end() || token->untilMs < now)
        return Error{
            Errc::kReadOnly,
            "the token has expired or was revoked: create another with `foreshard cluster token`"};
    if ((machine.roles & ~token->roles) != 0)
        return Error{Errc::kReadOnly, "the token is for the roles " + rolesText(token->roles)
                                          + ": use these as --roles, or create another token"};
    if (std::ranges::count(roster.invitations, machine.key, &Invitation::key) > 0
        || std::ranges::count(roster.clients, machine.key, &ClientInvitation::key) > 0)
        return Error{Errc::kInvalid,
                     "this key belongs to a token: use a new --data for the machine"};
    const Machine* known = machineWithKey(roster, machine.key);
    if (known == nullptr) return add(roster, machine);
    if (known->name == machine.name && known->roles == grantedRoles(machine))
        return {};  // said again
    return Error{Errc::kBusy, "this key belongs to " + known->name + ": use a new --data"};
}

Status leave(Roster& roster, const std::string& name)
{
    const Machine* machine = machineNamed(roster, name);
    if (machine == nullptr) return {};  // said again
    if (name == roster.brokerMachine)
        return Error{Errc::kInvalid, name + " cannot leave: it runs the cluster's private broker"}
            .withAdvice("take a backup, and restore it on another machine or with --replica");
    for (const MachineRole role : {MachineRole::kEdge, MachineRole::kNode}) {
        if (!machine->is(role) || countOf(roster, role) > 1) continue;
        return Error{Errc::kBusy, name + " is the only " + nameOf(role)
                                      + " of the cluster: add another one first"};
    }
    std::erase_if(roster.machines, [&name](const Machine& one) { return one.name == name; });
    return {};
}

Status invite(Roster& roster, const InviteAsked& asked, WallMillis now)
{
    if (asked.key.empty()) {
        roster.invitations.clear();
        return {};
    }
    const bool sound = fromHex(asked.key).size() == kCurveKeyBytes && asked.validMs > 0
                       && asked.validMs <= kValidMsMax
                       && machineWithKey(roster, asked.key) == nullptr;
    if (!sound)
        return Error{Errc::kInvalid, "a token can be valid for at most a year: use fewer hours"};
    if (std::ranges::count(roster.invitations, asked.key, &Invitation::key) > 0) return {};
    std::erase_if(roster.invitations, [now](const Invitation& one) { return one.untilMs < now; });
    if (roster.invitations.size() >= kInvitationsMax)
        return Error{Errc::kBusy, std::to_string(kInvitationsMax)
                                      + " tokens are valid, which is the maximum: revoke them "
                                        "with `foreshard cluster token --revoke`"};
    roster.invitations.push_back({asked.key, asked.roles & kAllRoles, now + asked.validMs});
    return {};
}

Status setSettings(Roster& roster, const Bytes& settings)
{
    if (settings.size() > kSettingsBytesMax)
        return Error{Errc::kInvalid, "the file is larger than 64 KiB: remove what is not needed"};
    FS_TRY_STATUS(checkNoChangeIsPrepared(roster));
    roster.settings = settings;
    return {};
}

Status checkAllowed(const Roster& roster, const std::string& asker, const RosterWish& wish)
{
    if (std::holds_alternative<JoinAsked>(wish)) return {};
    const Machine* machine = machineWithKey(roster, asker);
    const auto* leaves = std::get_if<LeaveAsked>(&wish);
    const bool itself = machine != nullptr && leaves != nullptr && leaves->name == machine->name;
    if (itself || (machine != nullptr && machine->is(MachineRole::kControl))) return {};
    return Error{Errc::kReadOnly,
                 "only machines with the role control may change the cluster: run the command on "
                 "one of them"};
}

}  // namespace

Result<MachineRoles> parseRoles(std::string_view text)
{
    MachineRoles roles = 0;
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find(',', begin), text.size());
        const std::string_view word = text.substr(begin, end - begin);
        const std::optional<MachineRole> role = named<MachineRole>(word);
        if (!role)
            return Error{Errc::kInvalid, "--roles: '" + std::string(word)
                                             + "' is not a role: use a comma-separated list of "
                                             "control, edge, node and predictor"};
        roles |= bitOf(*role) | (*role == MachineRole::kEdge ? bitOf(MachineRole::kControl) : 0);
        begin = end + 1;
    }
    return roles;
}

std::string rolesText(MachineRoles roles)
{
    std::string text;
    for (std::size_t i = 0; i < kNames<MachineRole>.size(); ++i)
        if ((roles >> i & 1U) != 0)
            text.append(text.empty() ? "" : ",").append(kNames<MachineRole>[i]);
    return text;
}

const Machine* machineNamed(const Roster& roster, std::string_view name)
{
    return machineWhere(roster, [name](const Machine& one) { return one.name == name; });
}

const Machine* machineWithKey(const Roster& roster, std::string_view key)
{
    return machineWhere(roster, [key](const Machine& one) { return one.key == key; });
}

const Machine* machineOfNode(const Roster& roster, NodeId node)
{
    return machineWhere(roster, [node](const Machine& one) {
        return one.is(MachineRole::kNode) && one.node == node;
    });
}

std::size_t countOf(const Roster& roster, MachineRole role)
{
    return static_cast<std::size_t>(std::ranges::count_if(
        roster.machines, [role](const Machine& one) { return one.is(role); }));
}

bool mayLead(const Roster& roster, const Machine& machine)
{
    // Only an edge has the input that a conversion needs.
    return machine.is(isUndivided(roster) ? MachineRole::kEdge : MachineRole::kControl);
}

Result<Roster> founded(Roster blank, Machine first)
{
    if (!first.is(MachineRole::kEdge))
        return Error{Errc::kInvalid, "the first machine leads the cluster: give it the role edge"};
    blank.version = 1;
    blank.dataFormat = kDataFormat;
    FS_TRY_STATUS(setSettings(blank, Bytes(blank.settings)));
    FS_TRY_STATUS(add(blank, std::move(first)));
    return blank;
}

Result<Roster> changed(Roster roster, const std::string& asker, const RosterWish& wish,
                       WallMillis now)
{
    FS_TRY_STATUS(checkAllowed(roster, asker, wish));
    const Roster before = roster;
    FS_TRY_STATUS(std::visit(
        Overloaded{[&](const JoinAsked& m) { return join(roster, asker, m.machine, now); },
                   [&](const LeaveAsked& m) { return leave(roster, m.name); },
                   [&](const InviteAsked& m) { return invite(roster, m, now); },
                   [&](const SettingsAsked& m) { return setSettings(roster, m.settings); },
                   [&](const ClientAsked& m) { return changeClients(roster, m.client); },
                   [&](const GenerationAsked& m) { return changeGeneration(roster, m); }},
        wish));
    if (roster != before) ++roster.version;
    return roster;
}

Roster seenBy(Roster roster, const Machine* machine)
{
    if (machine != nullptr && machine->is(MachineRole::kControl)) return roster;
    if (machine != nullptr && machine->is(MachineRole::kNode)) {
        roster.invitations.clear();
        roster.clients.clear();
        roster.etcd.clear();
        return roster;  // workers read the source and write to the sink
    }
    Roster seen;
    seen.partitions = roster.partitions;
    seen.cluster = roster.cluster;
    seen.generation = roster.generation;
    seen.version = roster.version;
    seen.dataFormat = roster.dataFormat;
    seen.machines = std::move(roster.machines);
    return seen;
}

std::vector<PeerKey> keysOf(const Roster& roster)
{
    std::vector<PeerKey> keys;
    for (const Machine& machine : roster.machines) {
        const PeerRole role = machine.is(MachineRole::kEdge)      ? PeerRole::kEdge
                              : machine.is(MachineRole::kControl) ? PeerRole::kControl
                                                                  : PeerRole::kNode;
        keys.push_back({role, machine.name, machine.key});
    }
    for (const Invitation& token : roster.invitations) {
        keys.push_back({PeerRole::kJoiner,
                        std::string(kTokenName) + token.key.substr(0, kDigitsOfToken), token.key});
    }
    // The network admits these keys as it does tokens; MachineDoor gives them their roles.
    for (const ClientInvitation& client : roster.clients)
        keys.push_back({PeerRole::kJoiner,
                        std::string(kTokenName) + client.key.substr(0, kDigitsOfToken),
                        client.key});
    return keys;
}

}  // namespace foreshard

#include "engine/cluster/membership/machine_table.h"

#include "engine/cluster/membership/format_policy.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::string_view kDialed = "machine/";
// Longer than between two Hellos: of two copies of one machine the first keeps its place.
constexpr Nanos kKeepsWay = 250ms;
constexpr Nanos kLately = 1s;
constexpr std::size_t kVersionBytesMax = 40;

}  // namespace

std::string dialedName(const Machine& machine) { return std::string(kDialed) + machine.key; }

bool MachineTable::adopt(const Roster& roster)
{
    if (roster.cluster != roster_.cluster || roster.version <= roster_.version) return false;
    roster_ = roster;
    std::erase_if(
        peers_, [this](const auto& one) { return machineWithKey(roster_, one.first) == nullptr; });
    return true;
}

const Machine* MachineTable::behind(const std::string& from) const
{
    if (from.starts_with(kDialed)) return machineWithKey(roster_, from.substr(kDialed.size()));
    // The key is the last word of a proven name; most messages need no more of it.
    const std::size_t blank = from.rfind(' ');
    if (blank == std::string::npos) return nullptr;
    return machineWithKey(roster_, std::string_view(from).substr(blank + 1));
}

bool MachineTable::heard(const Machine& machine, const std::string& way, const Hello& hello,
                         Instant now)
{
    Peer& peer = peers_[machine.key];
    const bool another = peer.process != 0 && peer.process != hello.process;
    if (another && !peer.ended && now - peer.heard < kKeepsWay) return false;
    if (peer.process == hello.process) peer.slowdown.add(now, now - peer.heard - kHelloEvery);
    peer.way = way;
    peer.heard = now;
    peer.process = hello.process;
    peer.ended = hello.ends;
    peer.usage = hello.usage;
    peer.version = hello.version.substr(0, kVersionBytesMax);
    return true;
}

void MachineTable::reads(const Machine& machine, std::uint32_t format)
{
    peers_[machine.key].dataFormat = formatMeant(format);
}

Status MachineTable::checkFormat(const Machine& machine) const
{
    const auto peer = peers_.find(machine.key);
    if (peer == peers_.end() || peer->second.dataFormat == 0) return {};
    return checkReadsFormat(roster_, machine.name, peer->second.dataFormat);
}

bool MachineTable::takesMessagesOf(const Machine& machine) const
{
    if (!awaitsConversion(roster_)) return true;
    const auto peer = peers_.find(machine.key);
    return peer != peers_.end() && peer->second.dataFormat >= kDataFormat;
}

std::string MachineTable::wayTo(const Machine& machine) const
{
    const auto peer = peers_.find(machine.key);
    return peer == peers_.end() ? std::string() : peer->second.way;
}

Slowdowns MachineTable::slowdowns(Instant now) const
{
    Slowdowns all;
    for (const Machine& machine : roster_.machines) {
        const auto peer = peers_.find(machine.key);
        if (peer == peers_.end()) continue;
        const Slowdown one = all.byMachine[machine.name] = peer->second.slowdown.at(now);
        all.ofAll = std::max(all.ofAll, one);
        if (machine.is(MachineRole::kControl)) all.ofControl = std::max(all.ofControl, one);
    }
    return all;
}

std::vector<MachineSnapshot> MachineTable::snapshot(const std::string& leaderKey, Instant now) const
{
    std::vector<MachineSnapshot> all;
    for (const Machine& machine : roster_.machines) {
        MachineSnapshot& one = all.emplace_back();
        one.name = machine.name;
        one.address = machine.address;
        one.key = machine.key;
        one.place = machine.place;
        one.roles = rolesText(machine.roles);
        if (const std::size_t node = one.roles.find("node"); node != std::string::npos)
            one.roles.replace(node, std::string_view("node").size(), nameOf(machine.node));
        if (machine.is(MachineRole::kControl)) one.member = machine.member.value;
        if (machine.is(MachineRole::kNode)) one.node = machine.node.value;
        one.leads = machine.key == leaderKey;
        const auto peer = peers_.find(machine.key);
        if (peer == peers_.end()) continue;
        one.version = peer->second.version;
        one.usage = peer->second.usage;
        one.protocol = peer->second.protocol;
        one.dataFormat = peer->second.dataFormat;
        if (peer->second.process != 0)
            one.lastHeardMs = static_cast<std::int64_t>(toMillis(now - peer->second.heard));
    }
    return all;
}

}  // namespace foreshard

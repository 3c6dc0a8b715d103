#include "engine/server/report/machine_report.h"

#include "engine/server/report/text_line.h"
#include "engine/common/model/status/machine_silence.h"
#include "engine/common/model/maintenance.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;
using Row = std::vector<std::string>;

constexpr const char* kEntryNames[] = {
    "bootstrap", "owner", "interval",     "policy", "move started", "move finished", "slots",
    "ended",     "plan",  "plan changed", "cordon", "standby",      "planner"};
static_assert(std::size(kEntryNames)
              == static_cast<std::size_t>(AssignmentEntryKind::kBalance) + 1);

std::string cell(const std::string& text) { return text.empty() ? "-" : printable(text); }

std::string stateOf(const MachineSnapshot& machine, double uptimeSeconds)
{
    if (machine.leads) return "leader";
    const bool silent = isSilent(machine, uptimeSeconds);
    if (machine.lastHeardMs < 0) return silent ? "NO CONTACT with this leader" : "no contact yet";
    if (silent)
        return line("NO CONTACT for %.1f s", static_cast<double>(machine.lastHeardMs) / 1000);
    return "seen " + std::to_string(machine.lastHeardMs) + " ms ago";
}

}  // namespace

Json machinesJson(const ClusterSnapshot& snapshot)
{
    Json machines = Json::array();
    for (const MachineSnapshot& machine : snapshot.machines) {
        const StopVerdict stop = stopVerdictOf(snapshot, machine.name);
        machines.push_back({{"name", machine.name},
                            {"address", machine.address},
                            {"host", machine.place.host},
                            {"zone", machine.place.zone},
                            {"roles", machine.roles},
                            {"version", machine.version},
                            {"protocol", machine.protocol},
                            {"data_format", machine.dataFormat},
                            {"last_heard_ms", machine.lastHeardMs},
                            {"member", machine.member},
                            {"leaving", machine.leaving},
                            {"leads", machine.leads},
                            {"safe_to_stop", stop.safety != StopSafety::kUnsafe},
                            {"ready_to_stop", stop.safety == StopSafety::kReady},
                            {"stop_verdict", stop.text}});
    }
    return machines;
}

std::string machinesTable(const ClusterSnapshot& snapshot)
{
    if (snapshot.machines.empty()) return {};
    std::vector<Row> rows = {
        {"machine", "address", "host", "zone", "roles", "version", "protocol", "format", "state"}};
    for (const MachineSnapshot& one : snapshot.machines) {
        rows.push_back({one.name, one.address, one.place.host, one.place.zone, one.roles,
                        one.version, one.protocol == 0 ? "-" : std::to_string(one.protocol),
                        one.dataFormat == 0 ? "-" : std::to_string(one.dataFormat),
                        stateOf(one, snapshot.uptimeSeconds)});
    }
    return alignedTable(std::move(rows));
}

std::string alignedTable(std::vector<Row> rows)
{
    for (Row& row : rows)
        std::ranges::transform(row, row.begin(), cell);
    std::vector<std::size_t> widths(rows.front().size());
    for (const Row& row : rows)
        for (std::size_t i = 0; i < row.size(); ++i)
            widths[i] = std::max(widths[i], row[i].size());
    std::string table;
    for (const Row& row : rows) {
        for (std::size_t i = 0; i + 1 < row.size(); ++i)
            table.append(row[i]).append(widths[i] - row[i].size() + 2, ' ');
        table.append(row.back()).append("\n");
    }
    return table;
}

Json raftJson(const RaftSnapshot& raft)
{
    Json members = Json::array();
    for (const RaftMemberSnapshot& member : raft.members) {
        members.push_back({{"id", member.id},
                           {"role", nameOf(member.role)},
                           {"match", member.match},
                           {"last_heard_ms", member.lastHeardMs}});
    }
    Json recent = Json::array();
    for (const AssignmentEntry& entry : raft.recent) {
        Json shards = Json::array();
        for (const ShardAssignment& shard : entry.shards) {
            shards.push_back({{"shard", shard.shard.value},
                              {"node", shard.node.value},
                              {"epoch", shard.epoch.value}});
        }
        recent.push_back({{"index", entry.index},
                          {"term", entry.term},
                          {"kind", kEntryNames[static_cast<int>(entry.kind)]},
                          {"actor", entry.actor},
                          {"reason", entry.reason},
                          {"wall_ms", entry.wallMs},
                          {"shards", shards}});
    }
    Json terms = Json::array();
    for (const LeaderTerm& one : raft.terms) {
        terms.push_back({{"term", one.term},
                         {"leader", one.leader},
                         {"from_ms", one.fromMs},
                         {"until_ms", one.untilMs}});
    }
    return {{"term", raft.term},       {"leader", raft.leader}, {"commit", raft.commit},
            {"applied", raft.applied}, {"members", members},    {"recent", recent},
            {"terms", terms}};
}

std::string raftLines(const ClusterSnapshot& s)
{
    std::string out = line("term %llu, leader %u, commit %llu, %zu member(s)\n",
                           static_cast<unsigned long long>(s.raft.term), s.raft.leader,
                           static_cast<unsigned long long>(s.raft.commit), s.raft.members.size());
    for (const RaftMemberSnapshot& member : s.raft.members) {
        const bool known = member.id == s.raft.leader || member.match > 0;
        out += line("  member %u: %s, ", member.id, nameOf(member.role));
        out +=
            known ? line("at index %llu, seen %lld ms ago\n",
                         static_cast<unsigned long long>(member.match),
                         static_cast<long long>(member.lastHeardMs))
                  : "no contact since member " + std::to_string(s.raft.leader) + " became leader\n";
    }
    for (const AssignmentEntry& entry : s.raft.recent) {
        out += line("%6llu %-14s %-10s %s\n", static_cast<unsigned long long>(entry.index),
                    kEntryNames[static_cast<int>(entry.kind)], entry.actor.c_str(),
                    entry.reason.c_str());
    }
    return out;
}

std::string placeText(const NodeSnapshot& node)
{
    if (node.place.host.empty()) return {};
    std::string text = "  on " + printable(node.place.host);
    if (!node.place.zone.empty()) text += " (" + printable(node.place.zone) + ")";
    if (node.speed > 0) text += line(", speed %.2f", static_cast<double>(node.speed) / kOneNode);
    return text;
}

}  // namespace foreshard

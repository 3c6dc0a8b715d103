#include "engine/common/model/status/snapshot_change.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Do both rows say something of the same thing?
bool isSame(const ShardSnapshot& a, const ShardSnapshot& b) { return a.id == b.id; }
bool isSame(const CheckpointInfo& a, const CheckpointInfo& b) { return a.id == b.id; }
bool isSame(const EventSnapshot& a, const EventSnapshot& b) { return a.seq == b.seq; }
bool isSame(const RecoverySnapshot& a, const RecoverySnapshot& b) { return a.seq == b.seq; }
bool isSame(const MoveSnapshot& a, const MoveSnapshot& b)
{
    return a.plan == b.plan && a.shard == b.shard;
}
bool isSame(const PlanSnapshot& a, const PlanSnapshot& b) { return a.index == b.index; }
bool isSame(const AssignmentEntry& a, const AssignmentEntry& b) { return a.index == b.index; }

// Calls visit(list of a, the same list of b) for each of the long lists, in the order of the wire.
template <class Visit>
void forLists(auto& a, auto& b, Visit&& visit)
{
    visit(a.shards, b.shards);
    visit(a.checkpoints, b.checkpoints);
    visit(a.events, b.events);
    visit(a.recoveries, b.recoveries);
    visit(a.moves, b.moves);
    visit(a.plans, b.plans);
    visit(a.raft.recent, b.raft.recent);
}

// Leaves of `rows` only what is not in `before` at the place that the change gives it.
template <class Row>
ListChange leaveChanges(const std::vector<Row>& before, std::vector<Row>& rows)
{
    ListChange change;
    change.size = static_cast<std::uint32_t>(rows.size());
    const auto first = std::find_if(before.begin(), before.end(), [&rows](const Row& row) {
        return !rows.empty() && isSame(row, rows.front());
    });
    const auto gone = static_cast<std::size_t>(first - before.begin());
    change.gone = static_cast<std::uint32_t>(gone);
    std::size_t left = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (gone + i < before.size() && before[gone + i] == rows[i]) continue;
        change.places.push_back(static_cast<std::uint32_t>(i));
        if (left != i) rows[left] = std::move(rows[i]);
        ++left;
    }
    rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(left), rows.end());
    return change;
}

// Makes the later list of `rows`. False: the change does not fit to it.
template <class Row>
bool carryOut(const ListChange& change, std::vector<Row>& rows, std::vector<Row>& changes)
{
    if (change.gone > rows.size() || change.places.size() != changes.size()) return false;
    rows.erase(rows.begin(), rows.begin() + change.gone);
    if (rows.size() > change.size)
        rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(change.size), rows.end());
    for (std::size_t i = 0; i < changes.size(); ++i) {
        const std::size_t place = change.places[i];
        if (place > rows.size()) return false;
        if (place == rows.size())
            rows.push_back(std::move(changes[i]));
        else
            rows[place] = std::move(changes[i]);
    }
    return rows.size() == change.size;
}

}  // namespace

SnapshotChange changeOf(const ClusterSnapshot& before, ClusterSnapshot now)
{
    SnapshotChange change{before.seq, std::move(now), {}};
    forLists(before, change.now, [&change](const auto& was, auto& rows) {
        change.lists.push_back(leaveChanges(was, rows));
    });
    return change;
}

std::optional<ClusterSnapshot> changed(const ClusterSnapshot& before, SnapshotChange change)
{
    if (change.base != before.seq) return std::nullopt;
    std::size_t list = 0;
    bool fits = true;
    forLists(before, change.now, [&](const auto& was, auto& rows) {
        if (!fits || list == change.lists.size()) {
            fits = false;
            return;
        }
        auto later = was;
        fits = carryOut(change.lists[list++], later, rows);
        rows = std::move(later);
    });
    if (!fits) return std::nullopt;
    return std::move(change.now);
}

}  // namespace foreshard

#include "engine/query/sql/planning/row_estimates.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

constexpr double kAssumedRows = 1e6;
constexpr double kBytesPerCell = 10;
constexpr double kEqualShare = 0.1;
constexpr double kOtherShare = 0.4;

RowEstimate estimateOfTable(const ScanNode& scan)
{
    const double rowBytes = kBytesPerCell * static_cast<double>(scan.columns.size() + 1);
    const bool isMeasured = scan.table.bytes > 0;
    const double rows =
        isMeasured ? std::max(1.0, static_cast<double>(scan.table.bytes) / rowBytes) : kAssumedRows;
    ColumnSet key;
    for (const std::size_t i : scan.table.primaryKey)
        key.insert(scan.columns[i]);
    return {rows, rows, isMeasured, std::vector<ColumnSet>(key.empty() ? 0 : 1, key)};
}

void renameKeys(std::vector<ColumnSet>& keys, const Definitions& values)
{
    for (const ColumnSet& key : std::exchange(keys, {})) {
        ColumnSet left = key;
        ColumnSet renamed;
        for (const auto& [id, value] : values)
            if (isColumn(value) && left.erase(idOf(value)) > 0) renamed.insert(id);
        if (left.empty()) keys.push_back(std::move(renamed));
    }
}

}  // namespace

double selectivityOf(const Scalar& condition)
{
    const bool isOr = isCall(condition, "or");
    if (isOr || isCall(condition, "and")) {
        double product = 1;
        for (const Scalar& part : condition.arguments)
            product *= isOr ? 1 - selectivityOf(part) : selectivityOf(part);
        return isOr ? 1 - product : product;
    }
    if (isCall(condition, "not")) return 1 - selectivityOf(condition.arguments[0]);
    if (isCall(condition, "<>")) return 1 - kEqualShare;
    const bool isNarrow =
        isCall(condition, "=") || isCall(condition, "~~") || isCall(condition, "is_null");
    return isNarrow ? kEqualShare : kOtherShare;
}

const RowEstimate& RowEstimates::of(const Node& node)
{
    const auto found = known_.find(&node);
    return found != known_.end() ? found->second : known_[&node] = derive(node);
}

RowEstimate RowEstimates::derive(const Node& node)
{
    if (const auto* const scan = std::get_if<ScanNode>(&node.operation))
        return estimateOfTable(*scan);
    if (node.inputs.empty()) return {1, 1, true};
    RowEstimate estimate = of(*node.inputs[0]);
    const auto* const join = std::get_if<JoinNode>(&node.operation);
    if (const auto* const filter = std::get_if<FilterNode>(&node.operation)) {
        estimate.rows *= selectivityOf(*conjunctionOf(filter->conjuncts));
    } else if (const auto* const project = std::get_if<ProjectNode>(&node.operation)) {
        if (project->hidesInput) renameKeys(estimate.keys, project->values);
    } else if (const auto* const group = std::get_if<GroupNode>(&node.operation)) {
        estimate.rows = group->keys.empty() ? 1 : estimate.rows * kOtherShare;
        estimate.unfiltered = group->keys.empty() ? 1 : estimate.unfiltered * kOtherShare;
        estimate.keys.assign(1, {});
        for (const auto& key : group->keys)
            estimate.keys[0].insert(key.first);
    } else if (join != nullptr && join->join.kind >= JoinKind::kSemi) {
        estimate.rows *= kOtherShare;
    } else if (!std::holds_alternative<UpsertNode>(node.operation)) {
        estimate.keys.clear();
        const RowEstimate& last = of(*node.inputs.back());
        estimate.rows = std::max(estimate.rows, last.rows);
        estimate.unfiltered = std::max(estimate.unfiltered, last.unfiltered);
        estimate.isMeasured = estimate.isMeasured && last.isMeasured;
    }
    return estimate;
}

}  // namespace foreshard::sql::planner

#include "engine/query/operator/operator_layout.h"

#include "engine/query/operator/operator_set.h"

#include <set>

namespace foreshard {
namespace {

using Types = std::vector<CellType>;

Types withAggregates(Types types, const OperatorPlan& plan)
{
    for (const AggregateCall& call : plan.aggregates.calls) {
        if (call.function == AggregateFunction::kCount
            || call.function == AggregateFunction::kDistinct)
            types.push_back(CellType::kWhole);
        else if (call.ofTime)
            types.push_back(CellType::kTime);
        else
            types.push_back(takesText(call.function) ? CellType::kText : CellType::kNumber);
    }
    return types;
}

Types withRecord(Types types, CellType first, const OperatorPlan& plan, std::size_t source)
{
    types.push_back(first);
    for (const SelectedField& field : plan.selected)
        if (field.source == source) types.push_back(CellType::kText);
    return types;
}

// A user's text always has a value, so a key without any record shows which columns are texts.
Types declaredBy(const KeyedOperator& keyed)
{
    std::vector<Cell> row;
    keyed.result({keyed.initial().data(), {}}, row);
    Types types;
    for (const Cell& cell : row)
        types.push_back(std::holds_alternative<BytesView>(cell) ? CellType::kText
                                                                : CellType::kNumber);
    return types;
}

std::pair<RowEffect, Types> rowsOf(const OperatorPlan& plan, const KeyedOperator& keyed)
{
    constexpr CellType kTime = CellType::kTime;
    switch (plan.kind) {
        case OperatorKind::kAggregate:
            return {RowEffect::kReplacesKey, withAggregates({}, plan)};
        case OperatorKind::kSession:
            if (plan.earlyMs > 0)
                return {RowEffect::kReplacesSessions, withAggregates({kTime, kTime}, plan)};
            [[fallthrough]];
        case OperatorKind::kWindow:
            return {RowEffect::kReplacesWindow, withAggregates({kTime, kTime}, plan)};
        case OperatorKind::kTopRecords:
            return {RowEffect::kRanks, withRecord({CellType::kWhole}, CellType::kNumber, plan, 0)};
        case OperatorKind::kDedup:
            return {RowEffect::kAppends, withRecord({}, kTime, plan, 0)};
        case OperatorKind::kJoin:
            return {RowEffect::kAppends,
                    withRecord(withRecord({}, kTime, plan, 0), kTime, plan, 1)};
        case OperatorKind::kLua:
        case OperatorKind::kPlugin:
        case OperatorKind::kPipeline:
            break;
    }
    return {RowEffect::kAppends, declaredBy(keyed)};
}

}  // namespace

std::string nameInSink(const std::string& column)
{
    static const std::set<std::string> kTaken = {"shard", "n",   "i",        "of",  "offset",
                                                 "key",   "crc", "operator", "row", "late_record"};
    return kTaken.contains(column) ? column + '_' : column;
}

OutputLayout layoutOf(const Job& job, const KeyedOperator& keyed)
{
    OutputLayout layout{keyed.columns(), {"key"}, {}, job.reachMs() > 0};
    if (job.keyFields.size() > 1) layout.keyColumns = job.keyFields;
    const auto* const set = dynamic_cast<const OperatorSet*>(&keyed);
    for (const OperatorPlan& plan : job.operators) {
        const KeyedOperator& member = set == nullptr ? keyed : set->member(layout.operators.size());
        const auto [effect, types] = rowsOf(plan, member);
        FS_CHECK(types.size() == member.columns().size());
        OperatorLayout own{plan.name, effect, plan.top};
        for (std::size_t i = 0; i < types.size(); ++i) {
            const std::string& name = member.columns()[i];
            own.columns.push_back(
                {name, types[i], set == nullptr ? i : placeField(layout.cells, nameInSink(name))});
        }
        layout.operators.push_back(std::move(own));
    }
    return layout;
}

}  // namespace foreshard

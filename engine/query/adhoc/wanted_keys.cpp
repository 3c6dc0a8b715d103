#include "engine/query/adhoc/wanted_keys.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/terms.h"

namespace foreshard::sql {
namespace {

constexpr std::size_t kWantedKeysMax = 10'000;

// The packed values that `column = constant` or `column IN (constants)` allows. A cast may round,
// but the filter still runs.
WantedKeys allowedValues(const Scalar& test, const Fields& columns, const Field& key)
{
    if (!planner::isCall(test, "=") && !planner::isCall(test, "in")) return std::nullopt;
    planner::Scalars operands = test.arguments;
    if (operands.size() == 2 && planner::isLiteral(operands[0]))
        std::swap(operands[0], operands[1]);
    if (!planner::isColumn(operands[0]) || columns[planner::idOf(operands[0])].name != key.name)
        return std::nullopt;
    std::set<Bytes> values;
    for (const Scalar& operand : std::span(operands).subspan(1)) {
        const Result<Scalar> value = makeCast(operand, key.type);
        if (!value.ok() || !planner::isLiteral(*value)) return std::nullopt;
        RowBatch row(Fields{key});
        row.columns[0].cells.push_back(value->cell);
        row.columns[0].texts.emplace_back(value->text);
        Bytes packed;
        packRow(row, 0, allColumns(1), packed);
        values.insert(std::move(packed));
    }
    return values;
}

WantedKeys keysOfInput(const StageInput& input, const Fields& columns, const Output& table)
{
    planner::Scalars tests;
    for (const Step& step : input.steps) {
        const auto* const filter = std::get_if<FilterStep>(&step);
        if (filter == nullptr) break;
        planner::addConjuncts(filter->condition, tests);
    }
    std::set<Bytes> keys = {Bytes()};
    for (const std::size_t column : table.primaryKey) {
        WantedKeys values;
        for (const Scalar& test : tests)
            if (!values) values = allowedValues(test, columns, table.columns[column]);
        if (!values || keys.size() * values->size() > kWantedKeysMax) return std::nullopt;
        std::set<Bytes> longer;
        for (const Bytes& key : keys)
            for (const Bytes& value : *values)
                longer.insert(key + value);
        keys = std::move(longer);
    }
    return keys;
}

}  // namespace

WantedKeys wantedKeys(const Plan& plan, std::size_t source, const Output& table)
{
    if (table.primaryKey.empty()) return std::nullopt;
    std::set<Bytes> all;
    for (const Stage& stage : plan.stages) {
        for (const StageInput& input : stage.inputs) {
            if (!input.fromSource || input.isSeed || input.from != source) continue;
            WantedKeys keys = keysOfInput(input, plan.sources[source].columns, table);
            if (!keys) return std::nullopt;
            all.merge(*keys);
        }
    }
    return all;
}

}  // namespace foreshard::sql

#pragma once
// The plain operator (count, sum, min and max of one value) for tests that need some operator, and
// its results in a form that can be compared.
#include "engine/job/archive/results.h"
#include "engine/query/operator/operator_set.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace foreshard::test {

inline std::unique_ptr<KeyedOperator> operatorFor(const std::string& aggregates)
{
    StreamSchema schema;
    schema.valueField = "value";
    schema.aggregates = aggregates;
    return makeOperator(schema).value();
}

inline const CompiledJob& plainJob()
{
    static const std::unique_ptr<CompiledJob> plain = [] {
        StreamSchema schema;
        schema.valueField = "value";
        return compileJob(schema).value();
    }();
    return *plain;
}

inline const KeyedOperator& plainOperator()
{
    static const std::unique_ptr<KeyedOperator> plain = operatorFor("");
    return *plain;
}

inline RecordView recordOf(BytesView key, double value, Offset offset = 0)
{
    RecordView record;
    record.offset = offset;
    record.key = key;
    record.value = value;
    return record;
}

struct Totals {
    std::uint64_t count = 0;
    double sum = 0;
    double min = 0;
    double max = 0;

    void add(double value)
    {
        min = count == 0 ? value : std::min(min, value);
        max = count == 0 ? value : std::max(max, value);
        sum += value;
        ++count;
    }
    friend bool operator==(const Totals&, const Totals&) = default;
};

struct TotalsRow {
    Bytes key;
    Totals value;
};

// REQUIRES: results of the plain operator.
inline std::vector<TotalsRow> rowsOf(const ResultTable& table)
{
    std::vector<TotalsRow> rows;
    std::vector<Cell> cells;
    for (std::size_t i = 0; i < table.size(); ++i) {
        table.cells(i, cells);
        rows.push_back({Bytes(table.key(i)),
                        {std::get<std::uint64_t>(cells[0]), std::get<Number>(cells[1]).value,
                         std::get<Number>(cells[2]).value, std::get<Number>(cells[3]).value}});
    }
    return rows;
}

inline std::vector<TotalsRow> rowsOf(const std::vector<const KeyedState*>& shards)
{
    std::vector<TotalsRow> rows;
    std::vector<Cell> cells;
    const MergedKeys merged(plainOperator(), shards);
    for (const MergedKeys::Row& row : merged.rows()) {
        plainOperator().result(row.state, cells);
        rows.push_back({Bytes(row.key),
                        {std::get<std::uint64_t>(cells[0]), std::get<Number>(cells[1]).value,
                         std::get<Number>(cells[2]).value, std::get<Number>(cells[3]).value}});
    }
    return rows;
}

// What the plain operator makes of such records.
inline ResultTable tableOf(const std::vector<std::pair<Bytes, double>>& records)
{
    auto state = std::make_unique<KeyedState>(plainJob().keyed());
    for (const auto& [key, value] : records)
        state->apply(recordOf(key, value), nullptr);
    std::vector<std::unique_ptr<KeyedState>> shards;
    shards.push_back(std::move(state));
    return {plainJob(), std::move(shards)};
}

}  // namespace foreshard::test

#include "engine/job/edit/table_merge.h"

#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>
#include <functional>
#include <set>

namespace foreshard::sql {
namespace {

using VisitColumn = std::function<void(Scalar& column, std::size_t position)>;

void visitColumns(Scalar& value, const VisitColumn& visit)
{
    if (value.kind == Scalar::Kind::kColumn)
        return visit(value, static_cast<std::size_t>(value.cell));
    for (Scalar& argument : value.arguments)
        visitColumns(argument, visit);
}

// Visits each use of a table's column. Adds a projection unless the steps begin with one.
void visitTableColumns(std::vector<Step>& steps, const Fields& table, const VisitColumn& visit)
{
    auto step = steps.begin();
    for (; step != steps.end() && std::holds_alternative<FilterStep>(*step); ++step)
        visitColumns(std::get<FilterStep>(*step).condition, visit);
    if (step == steps.end() || !std::holds_alternative<ProjectStep>(*step)) {
        ProjectStep all;
        for (const Field& field : table)
            all.columns.push_back(Scalar::column(all.columns.size(), field.type));
        step = steps.emplace(step, std::move(all));
    }
    for (Scalar& value : std::get<ProjectStep>(*step).columns)
        visitColumns(value, visit);
}

bool hasBuckets(const SourceTable& table) { return table.rules && table.rules->buckets > 0; }

// The marks of a change refer to positions, so a table with buckets keeps all its columns.
std::set<std::size_t> columnsReadBy(std::vector<Step> steps, const SourceTable& table)
{
    if (hasBuckets(table)) steps.clear();
    std::set<std::size_t> read;
    visitTableColumns(steps, declaredColumns(table),
                      [&read](Scalar&, std::size_t position) { read.insert(position); });
    return read;
}

bool isMetadataAt(const SourceTable& table, std::size_t column)
{
    return std::ranges::count(table.metadata, column) > 0;
}

// Plans before version 9 have no types of elements and members. A cast adds them.
bool lacksOnlyDetail(DataType stored, DataType wanted)
{
    wanted.detail = nullptr;
    return stored.kind == TypeKind::kJson && stored == wanted;
}

// The number of columns if `table` lacks it.
std::size_t findColumn(const SourceTable& table, const SourceTable& other, std::size_t column)
{
    const auto differs = [type = other.columns[column].type](DataType own) {
        return own != type && !lacksOnlyDetail(own, type) && !lacksOnlyDetail(type, own);
    };
    std::size_t i = 0;
    while (i < table.columns.size()
           && (table.columns[i].name != other.columns[column].name || differs(table.columns[i].type)
               || isMetadataAt(table, i) != isMetadataAt(other, column)))
        ++i;
    return i;
}

std::size_t placeColumn(SourceTable& table, const SourceTable& other, std::size_t column)
{
    const std::size_t place = findColumn(table, other, column);
    if (place == table.columns.size()) {
        table.columns.push_back(other.columns[column]);
        if (isMetadataAt(other, column)) table.metadata.push_back(place);
    }
    if (table.rules && other.rules && column < other.rules->timeDigits.size()) {
        table.rules->timeDigits.resize(table.columns.size());
        table.rules->timeDigits[place] = other.rules->timeDigits[column];
    }
    return place;
}

std::vector<std::string> namesAt(const ColumnList& columns, const SourceTable& table)
{
    std::vector<std::string> names(columns.size());
    for (std::size_t i = 0; i < names.size(); ++i)
        names[i] = table.columns[columns[i]].name;
    return names;
}

std::uint8_t declaredDigits(const SourceTable& table, std::size_t column)
{
    if (!table.rules || column >= table.rules->timeDigits.size()) return 0;
    if (!table.columns[column].type.isTemporal()) return 0;
    return table.rules->timeDigits[column];
}

// RowChange::unchanged has a character for each column of the table.
Result<Scalar> marksAt(std::span<const std::size_t> places, const Scalar& marks)
{
    const auto number = [](std::size_t value) {
        return Scalar{.type = {TypeKind::kBigint}, .cell = static_cast<std::int64_t>(value)};
    };
    std::size_t run = 0;
    while (run < places.size() && places[run] == places[0] + run)
        ++run;
    FS_TRY(Scalar first,
           makeCall("substr", {marks, number(run > 0 ? places[0] + 1 : 1), number(run)}));
    if (run == places.size()) return first;
    FS_TRY(const Scalar rest, marksAt(places.subspan(run), marks));
    return makeCall("||", {first, rest});
}

}  // namespace

bool canStillRead(const StageInput& input, const SourceTable& stored, const SourceTable& wanted)
{
    if (!readsSameChanges(stored, wanted)
        || namesAt(stored.primaryKey, stored) != namesAt(wanted.primaryKey, wanted))
        return false;
    // A Debezium table requires only the columns that the job uses.
    if (stored.envelope == Envelope::kDebezium
            ? !stored.rules
            : namesAt(stored.required, stored) != namesAt(wanted.required, wanted))
        return false;
    return std::ranges::all_of(columnsReadBy(input.steps, stored), [&](std::size_t column) {
        const std::size_t place = findColumn(wanted, stored, column);
        if (place < wanted.columns.size())
            return declaredDigits(stored, column) == declaredDigits(wanted, place)
                   && (stored.columns[column].type.detail == nullptr
                       || stored.columns[column].type == wanted.columns[place].type);
        return std::ranges::count(wanted.columns, stored.columns[column].name, &Field::name) == 0;
    });
}

SourceTable mergeTables(const SourceTable& stored, const std::vector<const StageInput*>& readers,
                        const SourceTable& wanted)
{
    std::set<std::size_t> read;
    for (const StageInput* const input : readers)
        read.merge(columnsReadBy(input->steps, stored));
    SourceTable merged = wanted;
    merged.readsAsInsert = stored.readsAsInsert;
    merged.columns.clear();
    merged.metadata.clear();
    for (const std::size_t column : read)
        placeColumn(merged, stored, column);
    ColumnList places = allColumns(declaredColumns(wanted).size());
    for (std::size_t& column : places)
        column = placeColumn(merged, wanted, column);
    for (ColumnList* const list : {&merged.required, &merged.primaryKey})
        for (std::size_t& column : *list)
            column = places[column];
    if (merged.timeColumn) merged.timeColumn = places[*merged.timeColumn];
    if (merged.time)
        visitColumns(*merged.time, [&places](Scalar& column, std::size_t position) {
            column = Scalar::column(places[position], column.type);
        });
    if (!hasBuckets(stored)) return merged;
    merged.rules->buckets = stored.rules->buckets;
    if (stored.primaryKey.empty())
        pinBucketColumns(merged, bucketColumnsOf(stored, read.size()).size());
    for (const Field& field : changeFields())
        merged.columns.push_back(field);
    return merged;
}

Status readMergedTable(StageInput& input, const SourceTable& own, const SourceTable& merged)
{
    ColumnList places;
    std::vector<Scalar> values;
    bool casts = false;
    for (const Field& field : own.columns) {
        places.push_back(findColumn(merged, own, places.size()));
        values.push_back(Scalar::column(places.back(), field.type));
        if (places.back() == merged.columns.size()) continue;
        const Scalar stored = Scalar::column(places.back(), merged.columns[places.back()].type);
        if (stored.type == field.type) continue;
        values.back() = {Scalar::Kind::kCall, field.type, kNullCell, "cast", {stored}};
        casts = true;
    }
    if (!casts && places == allColumns(merged.columns.size())) return {};
    if (hasBuckets(own)) {
        const std::size_t width = places.size() - kChangeColumns;
        FS_TRY(values[width], marksAt(std::span(places).first(width), values[width]));
    }
    visitTableColumns(input.steps, own.columns, [&values](Scalar& column, std::size_t position) {
        column = values[position];
    });
    return {};
}

}  // namespace foreshard::sql

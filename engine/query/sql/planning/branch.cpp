#include "engine/query/sql/planning/branch.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/step_growth.h"

namespace foreshard::sql::planner {

Branch::Branch(bool fromSource, std::size_t from, std::size_t width, Definitions values)
    : input_{fromSource, from}, width_(width), values_(std::move(values))
{
}

void Branch::keep(const ColumnSet& columns)
{
    std::erase_if(values_, [&](const auto& value) { return !columns.contains(value.first); });
}

void Branch::prepareFor(const Scalars& values)
{
    for (const Scalar& value : values)
        for (const ColumnId id : columnsOf(value.arguments))
            if (!isColumn(values_.at(id))) return materialize();
}

void Branch::define(const Definitions& values)
{
    for (const auto& value : values)
        prepareFor({value.second});
    for (const auto& [id, value] : values)
        values_[id] = positioned(value);
}

void Branch::filter(const Scalar& condition)
{
    prepareFor({condition});
    addStep(FilterStep{positioned(condition)});
}

void Branch::materialize()
{
    Scalars row;
    for (auto& [id, value] : values_)
        value = Scalar::column(placeIn(row, value), value.type);
    project(std::move(row));
}

void Branch::project(Scalars row)
{
    bool same = row.size() == width_;
    for (std::size_t i = 0; i < row.size(); ++i)
        same = same && isColumn(row[i]) && idOf(row[i]) == i;
    width_ = row.size();
    if (!same) addStep(ProjectStep{std::move(row)});
}

void Branch::append(const ColumnList& columns, const Graph& graph)
{
    for (const ColumnId id : columns)
        values_[id] = Scalar::column(width_++, graph.field(id).type);
}

StageInput Branch::finish(const Scalars& row)
{
    prepareFor(row);
    Scalars columns;
    for (const Scalar& value : row)
        columns.push_back(positioned(value));
    project(std::move(columns));
    input_.isPortioned = std::ranges::any_of(input_.steps, multipliesRows);
    return std::move(input_);
}

Fields fieldsAfter(const Step& step, Fields fields)
{
    const auto append = [&](const char* name, TypeKind kind) { fields.push_back({name, {kind}}); };
    std::visit(Overloaded{[](const FilterStep&) {},
                          [&](const ProjectStep& project) {
                              Fields row;
                              for (const Scalar& value : project.columns)
                                  row.push_back({isColumn(value)
                                                     ? fields[idOf(value)].name
                                                     : "value" + std::to_string(row.size() + 1),
                                                 value.type});
                              fields = std::move(row);
                          },
                          [&](const UnnestStep& unnest) {
                              append("element", TypeKind::kJson);
                              if (unnest.ordinal) append("ordinality", TypeKind::kBigint);
                          },
                          [&](const WindowStep&) {
                              append("window_start", TypeKind::kTimestamp);
                              append("window_end", TypeKind::kTimestamp);
                          },
                          [&](const ArrivalStep&) { append("proctime", TypeKind::kTimestamp); },
                          [&](const LookupStep& lookup) {
                              fields.insert(fields.end(), lookup.columns.begin(),
                                            lookup.columns.end());
                              if (lookup.numbersMatches) append("match", TypeKind::kBigint);
                          }},
               step);
    return fields;
}

}  // namespace foreshard::sql::planner

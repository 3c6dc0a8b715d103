#include "engine/query/sql/functions/foreign_comparisons.h"

#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/job_zone.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

class ForeignComparisons {
public:
    explicit ForeignComparisons(Graph& graph) : graph_(graph) {}

    Result<std::vector<DataType>> apply()
    {
        for (Node* const node : graph_.sorted()) {
            at_ = node->at;
            forEachExpression(node->operation, [this](Scalar& value) { check(value); });
            if (auto* const group = std::get_if<GroupNode>(&node->operation)) adapt(*group, *node);
            if (auto* const over = std::get_if<OverNode>(&node->operation)) adapt(*over);
            if (auto* const lookup = std::get_if<LookupNode>(&node->operation)) checkKeys(*lookup);
            auto* const window = std::get_if<WindowNode>(&node->operation);
            if (window != nullptr && window->partition)
                for (Scalar& key : *window->partition)
                    normalize(key);
        }
        for (const Root& root : graph_.roots) {
            at_ = root.at;
            for (const SortKey& key : root.output.order)
                needOrder(root.output.columns[key.column].type);
        }
        FS_TRY_STATUS(status_);
        return orderedEnums_;
    }

private:
    void refuse(const std::string& use, DataType type)
    {
        status_ =
            refusedAt(at_, use + " the database's type " + innermostOf(type).detail->labels.back(),
                      "cast the value to TEXT to compare its text");
    }

    void needOrder(DataType type)
    {
        type = innermostOf(type);
        if (foreignKindOf(type) >= ForeignKind::kUnordered) refuse("the order of", type);
        if (foreignKindOf(type) == ForeignKind::kOpenEnum
            && std::ranges::count(orderedEnums_, type) == 0)
            orderedEnums_.push_back(type);
    }

    void needEquality(DataType type)
    {
        if (foreignKindOf(innermostOf(type)) == ForeignKind::kIncomparable)
            refuse("the equality of", type);
    }

    void normalize(Scalar& key)
    {
        needEquality(key.type);
        const DataType normal = normalizedType(key.type);
        if (normal == key.type) return;
        if (Result<Scalar> cast = makeCast(key, normal); cast.ok()) key = std::move(cast).value();
    }

    void check(const Scalar& value)
    {
        for (const Scalar& argument : value.arguments) {
            check(argument);
            const DataType type = argument.type;
            const std::optional<ForeignKind> kind = foreignKindOf(innermostOf(type));
            if (!kind) continue;
            const bool isWritten = isConstantOf(argument, TypeKind::kText);
            if (isListedIn(" < <= > >= greatest least array_sort array_min array_max ",
                           value.text)) {
                needOrder(type);
                if (isWritten && kind == ForeignKind::kOpenEnum && !isLabelOf(type, argument.text))
                    status_ = invalidAt(
                        at_, "'" + argument.text
                                 + "' has no place in the order of the enum: use a label of "
                                 + foreignTypeText(type));
            } else if (isListedIn(" = <> in is_distinct nullif array_contains ", value.text)) {
                needEquality(type);
                // The database would rewrite [1,5] as [1,6).
                if (isWritten && kind == ForeignKind::kUnordered && argument.text != "empty"
                    && type.detail->labels.back().ends_with("range"))
                    refuse("comparing a constant with", type);
            }
        }
    }

    // The key is looked up in its normal spelling, which only PostgreSQL matches with the others.
    void checkKeys(const LookupNode& lookup)
    {
        for (const auto& [name, value] : lookup.step.options)
            if ((name == "connector" || name == "uri") && value.starts_with("postgres")) return;
        for (const Scalar& test : lookup.conjuncts)
            if (isCall(test, "=") && isNormalized(test.arguments[0].type))
                refuse("a lookup outside PostgreSQL by", test.arguments[0].type);
    }

    void adapt(BoundCall& call)
    {
        if (call.function == "min" || call.function == "max") needOrder(call.arguments[0].type);
        for (BoundOrder& key : call.order) {
            needOrder(key.value.type);
            // The result of a percentile is its sort key.
            if (!call.distinct && call.function != "percentile_disc") normalize(key.value);
        }
        if (!call.distinct || call.arguments.empty()) return;
        Scalar& value = call.arguments[0];
        if (call.function == "count") normalize(value);
        if (call.order.empty() || value.type.kind != TypeKind::kJson) return;
        if (const DataType type = call.order[0].value.type; normalizedType(type) != type)
            refuse(call.function + "(DISTINCT ...) of", type);
    }

    void adapt(OverNode& over)
    {
        for (Scalar& key : over.frame.partition)
            normalize(key);
        for (BoundOrder& key : over.frame.order) {
            needOrder(key.value.type);
            normalize(key.value);
        }
        for (BoundCall& call : over.calls)
            adapt(call);
    }

    // A group shows the least of its spellings, so that the result does not depend on their order.
    void adapt(GroupNode& group, Node& node)
    {
        for (BoundCall& call : group.calls)
            adapt(call);
        for (const auto& [id, value] : Definitions(group.keys)) {
            Scalar key = value;
            normalize(key);
            if (key.type == value.type) continue;
            const ColumnId normal = graph_.addColumn({graph_.field(id).name + "_key", key.type});
            group.keys.erase(id);
            group.keys[normal] = std::move(key);
            group.calls.push_back(
                {.function = "min", .arguments = {value}, .result = id, .at = at_});
            node.columns.insert(normal);
        }
    }

    Graph& graph_;
    TextPosition at_;
    Status status_;
    std::vector<DataType> orderedEnums_;
};

}  // namespace

Result<std::vector<DataType>> compareForeignTypes(Graph& graph)
{
    return ForeignComparisons(graph).apply();
}

ColumnSet shownKeyOf(const GroupNode& group)
{
    ColumnSet key;
    for (const auto& [id, value] : group.keys) {
        ColumnId shown = id;
        for (const BoundCall& call : group.calls)
            if (isNormalized(value.type) && call.function == "min" && !call.filter
                && call.arguments == value.arguments)
                shown = call.result;
        key.insert(shown);
    }
    return key;
}

}  // namespace foreshard::sql::planner

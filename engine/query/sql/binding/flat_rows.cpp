#include "engine/query/sql/binding/flat_rows.h"

#include <algorithm>
#include <tuple>

namespace foreshard::sql::planner {
namespace {

// Inlining repeats expressions, which could otherwise grow exponentially.
constexpr std::size_t kFlatTermsMax = 256;

bool isSmall(const Scalar& value) { return termCount(value) <= kFlatTermsMax; }

// Nothing if an expression becomes too large.
std::optional<FlatRows> inlined(FlatRows rows, const Definitions& definitions)
{
    const auto inlineInto = [&definitions](Scalar& value) {
        if (!isSmall(value)) return false;
        value = substituted(std::move(value), definitions);
        return isSmall(value);
    };
    for (auto& value : rows.values)
        if (!inlineInto(value.second)) return std::nullopt;
    return std::ranges::all_of(rows.filters, inlineInto) ? std::optional(rows) : std::nullopt;
}

}  // namespace

FlatRows flatten(Node* node, const Graph& graph)
{
    FlatRows rows{node};
    for (const ColumnId id : node->columns)
        rows.values[id] = graph.column(id);
    for (;; rows.base = rows.base->inputs[0]) {
        if (const auto* const filter = std::get_if<FilterNode>(&rows.base->operation)) {
            rows.filters.insert(rows.filters.begin(), filter->conjuncts.begin(),
                                filter->conjuncts.end());
            continue;
        }
        const auto* const project = std::get_if<ProjectNode>(&rows.base->operation);
        auto below = project != nullptr ? inlined(rows, project->values) : std::nullopt;
        if (!below) return rows;
        rows = std::move(*below);
    }
}

bool isOrderedBefore(const Scalar& one, const Scalar& other)
{
    const auto headOf = [](const Scalar& value) {
        return std::tie(value.kind, value.cell, value.text, value.type.kind);
    };
    if (headOf(one) != headOf(other)) return headOf(one) < headOf(other);
    for (std::size_t i = 0; i < std::min(one.arguments.size(), other.arguments.size()); ++i)
        if (one.arguments[i] != other.arguments[i])
            return isOrderedBefore(one.arguments[i], other.arguments[i]);
    return one.arguments.size() < other.arguments.size();
}

Scalars sortedTerms(Scalars terms)
{
    std::ranges::stable_sort(terms, isOrderedBefore);
    return terms;
}

Scalars substitutedAll(Scalars terms, const Definitions& definitions)
{
    for (Scalar& term : terms)
        term = substituted(std::move(term), definitions);
    return terms;
}

void Signature::add(const Scalars& terms)
{
    add(std::ssize(terms));
    terms_.insert(terms_.end(), terms.begin(), terms.end());
}

void replaceByProjection(Node& node, Node* input, Definitions values)
{
    node.operation = ProjectNode{std::move(values), true};
    node.inputs = {input};
}

}  // namespace foreshard::sql::planner

#pragma once
// Describes a node's rows without the projections and filters at its top, so that two spellings of
// the same rows can be compared.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// The expressions use the columns of `base`.
struct FlatRows {
    Node* base = nullptr;
    Definitions values = {};  // of the node's columns
    Scalars filters = {};     // in the order of their evaluation
};
FlatRows flatten(Node* node, const Graph& graph);

// An order of expressions in which equal ones are adjacent.
bool isOrderedBefore(const Scalar& one, const Scalar& other);
Scalars sortedTerms(Scalars terms);
Scalars substitutedAll(Scalars terms, const Definitions& definitions);

// Everything that decides an operation's rows. Only equality matters.
class Signature {
public:
    void add(std::int64_t number) { terms_.push_back(literalOf(TypeKind::kBigint, number)); }
    void add(const Node* node) { nodes_.push_back(node); }
    void add(const Scalars& terms);
    friend bool operator==(const Signature&, const Signature&) = default;

private:
    std::vector<const Node*> nodes_;
    Scalars terms_;
};

// The lists of two or more members that have the same signature, in the order of their first ones.
template <class Member>
std::vector<std::vector<Member>> groupsOfEqual(std::vector<std::pair<Signature, Member>> all)
{
    std::vector<const Signature*> known;
    std::vector<std::vector<Member>> groups;
    for (auto& [signature, member] : all) {
        std::size_t place = 0;
        while (place < known.size() && *known[place] != signature)
            ++place;
        if (place == known.size()) known.push_back(&signature);
        groups.resize(known.size());
        groups[place].push_back(std::move(member));
    }
    std::erase_if(groups, [](const auto& group) { return group.size() < 2; });
    return groups;
}

// The node keeps its columns, and takes their values from `input`.
void replaceByProjection(Node& node, Node* input, Definitions values);

}  // namespace foreshard::sql::planner

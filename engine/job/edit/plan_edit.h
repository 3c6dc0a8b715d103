#pragma once
// Combines the stored stages of the outputs that have not changed with new stages for the others
// (docs/internals/edits.md). Pure.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

#include <set>

namespace foreshard::sql {

// Which input a changed output's new definition applies to.
enum class AppliesTo : std::uint8_t {
    kAllInput,
    kNewInput  // as far as the output can continue
};

struct OutputEdit {
    std::string name;
    std::optional<std::string> keptFrom = {};  // its stored name
    bool isRenamed = false;                    // it is kept, but it or a column has another name
    bool replaces = false;                     // a stored output of this name is not kept
    // Of an output that is not kept, what it starts from.
    std::set<std::string> tables = {};
    std::set<std::string> states = {};  // for people: views, changelog tables or stages
    bool continues = false;             // it is kept, and has another definition from now on
    std::string obstacle = {};          // why it cannot
};

struct PlanEdit {
    Plan plan;  // a kept stage has its stored name, and no other stage has such a name
    std::vector<OutputEdit> outputs;
    std::vector<std::string> removed;
    std::set<std::string> fresh;                // the stages that must catch up
    std::map<std::string, std::string> copies;  // the stages that start with another one's state
    // The kept stages that continue with other steps; true: also after their operator.
    std::map<std::string, bool> changed;
};

// `sameTables` are those that both jobs parse alike. kUnsupported: there are too many stages.
// REQUIRES: neither plan has a shuffle.
Result<PlanEdit> editPlan(const Plan& stored, const Plan& wanted,
                          const std::set<std::string>& sameTables, AppliesTo scope);

// Of a table, stage or output.
template <class Named>
std::optional<std::size_t> indexOfName(const std::vector<Named>& all, const std::string& name)
{
    for (std::size_t i = 0; i < all.size(); ++i)
        if (all[i].name == name) return i;
    return std::nullopt;
}

}  // namespace foreshard::sql

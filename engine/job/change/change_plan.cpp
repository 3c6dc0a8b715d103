#include "engine/job/change/change_plan.h"

namespace foreshard {
namespace {

std::vector<std::string> describeOutputs(const ChangePlan& plan)
{
    if (plan.edit) return plan.edit->describe(plan.rereadsSources);
    std::vector<std::string> phrases;
    for (const auto& [name, origin] : plan.outputs) {
        if (origin == OutputOrigin::kStoredInput)
            phrases.push_back(name + " is computed from the stored input");
        if (origin == OutputOrigin::kSource)
            phrases.push_back(name + " is computed from the sources");
        if (origin == OutputOrigin::kSavepoint)
            phrases.push_back(name + " is restored from the savepoint");
    }
    for (const std::string& name : plan.removed)
        phrases.push_back(name + " is removed");
    return phrases;
}

}  // namespace

std::vector<std::string> ChangePlan::describe() const
{
    std::vector<std::string> phrases = describeOutputs(*this);
    phrases.insert(phrases.end(), notes.begin(), notes.end());
    const char* const rows = discards && !edit ? " and keeps the old job's outputs" : "";
    for (const std::string& sink : sinks.detached)
        phrases.push_back("sink " + sink + " is detached" + rows);
    for (const std::string& output : recomputed)
        phrases.push_back(output
                          + " is unchanged, but loses its results, and the new ones may differ");
    phrases.insert(phrases.end(), losses.begin(), losses.end());
    return phrases;
}

std::string ChangePlan::text(std::string first) const
{
    for (const std::string& phrase : describe())
        first.append(first.empty() ? "" : "; ").append(phrase);
    return first;
}

}  // namespace foreshard

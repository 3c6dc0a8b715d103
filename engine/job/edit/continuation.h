#pragma once
// Continuation finds the stored stages that can run a changed output from now on, with the state
// that they have (docs/internals/edits.md). Pure.
#include "engine/common/base/result.h"
#include "engine/job/edit/row_meaning.h"

namespace foreshard::sql {

// What a stored stage takes over from a wanted one.
struct StepChange {
    std::size_t wanted = 0;
    std::set<std::size_t> inputs = {};  // the steps of these
    bool ownSteps = false;              // the steps after the operator
};

class Continuation {
public:
    // REQUIRES: neither plan has a shuffle.
    Continuation(const Plan& stored, const Plan& wanted);

    // The rows of this stored stage must stay as they are. Comes before add().
    void pin(std::size_t stored);
    // Lets a stored stage and its predecessors do the work of a wanted one. An error has only the
    // cause, and changes nothing.
    Status add(std::size_t stored, std::size_t wanted);
    // By stored stage, for all whose rows change.
    const std::map<std::size_t, StepChange>& changes() const { return changes_; }

private:
    struct Described {
        Plan plan;
        std::vector<RowMeaning> stages;
    };

    Described describe(Plan plan);
    RowMeaning rowsInto(const Described& job, std::size_t stage, std::size_t input);
    Status checkState(std::size_t stored, std::size_t wanted);
    Status match(std::size_t stored, std::size_t wanted);

    RowMeanings meanings_;
    Described stored_;
    Described wanted_;
    // Without the filters that may change.
    Described storedCore_;
    Described wantedCore_;
    std::set<std::size_t> pinned_;
    std::map<std::size_t, StepChange> changes_;
};

}  // namespace foreshard::sql

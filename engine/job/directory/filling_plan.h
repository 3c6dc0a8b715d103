#pragma once
// The part of a plan that says what an added or rewritten sink receives, and what it then lacks
// (docs/internals/changes.md). Pure.
#include "engine/job/directory/resink.h"

namespace foreshard {

struct FillingPlan {
    SinkFilling::Content content = SinkFilling::Content::kOutputs;
    std::string loss = {};  // empty: the sink gets all rows
};

// For a change of the job: the most complete origin that is left.
FillingPlan planFilling(const SinkUri& sink, bool hasAllOutputs);
// `resink` deletes rows, so it takes a lesser origin only if the user has named it.
FillingPlan planResink(const SinkUri& sink, bool fromCheckpoints, bool startsEmpty);

}  // namespace foreshard

#include "engine/job/directory/filling_plan.h"

#include "engine/connectors/drivers/sinks.h"

namespace foreshard {

FillingPlan planFilling(const SinkUri& sink, bool hasAllOutputs)
{
    return hasAllOutputs ? FillingPlan{} : planResink(sink, true, !holdsResults(sink));
}

FillingPlan planResink(const SinkUri& sink, bool fromCheckpoints, bool startsEmpty)
{
    using Content = SinkFilling::Content;
    const std::string receives = "sink " + sink.uri + " receives only ";
    if (startsEmpty) return {Content::kNothing, receives + "new outputs"};
    if (fromCheckpoints) return {Content::kResults, receives + "the results that the state has"};
    return {};
}

}  // namespace foreshard

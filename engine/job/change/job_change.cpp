#include "engine/job/change/job_change.h"

#include "engine/common/base/mutant.h"
#include "engine/job/directory/stream_words.h"

namespace foreshard {

Result<JobChangeCore> JobChangeCore::begin(JobRecord newest, const Owner& owner)
{
    JobChangeCore core;
    core.sinks_ = compareSinkNames(newest.sinks, owner.sinks);
    if (newest.complete && !core.sinks_.any() && isSameStream(newest.schema, owner.schema))
        return core;
    if (owner.rosterVersion < newest.rosterVersion)
        return Error{Errc::kUnavailable,
                     "the partition has run with newer settings than this machine has: the "
                     "worker starts once the leader has sent them"};
    core.step_ = Step::kStoreBegun;
    core.wanted_ = namesOfSinks(owner.sinks);
    core.record_ = {owner.claim, false, owner.rosterVersion, namesOfSinks(core.sinks_.kept),
                    std::move(newest.schema)};
    if (mutant(Mutant::kRecordUnfilledSink)) core.record_.sinks = core.wanted_;
    return core;
}

void JobChangeCore::advance()
{
    FS_CHECK(step_ != Step::kDone);
    step_ = static_cast<Step>(static_cast<std::uint8_t>(step_) + 1);
    if (step_ == Step::kFillSinks && sinks_.added.empty()) step_ = Step::kStoreComplete;
    if (step_ != Step::kStoreComplete) return;
    record_.complete = true;
    record_.sinks = wanted_;
}

}  // namespace foreshard

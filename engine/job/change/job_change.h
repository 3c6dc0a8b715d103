#pragma once
// JobChangeCore decides what a partition's new owner does before its engine starts, so that the
// partition follows the owner's settings (engine/server/partition/connectors/FORMAT.md). Pure.
#include "engine/job/change/job_record.h"

namespace foreshard {

class JobChangeCore {
public:
    struct Owner {
        std::uint64_t claim = 0;
        std::uint64_t rosterVersion = 0;
        std::vector<SinkUri> sinks;
        StreamSchema schema;
    };
    enum class Step : std::uint8_t {
        kStoreBegun,   // record()
        kCheckOwner,   // whoever claims the partition after this check finds that record
        kApplyLimits,  // and pass the resulting job to setSchema()
        kFillSinks,    // the added ones
        kStoreComplete,
        kDone
    };

    // kUnavailable: the owner's settings are older than the record.
    static Result<JobChangeCore> begin(JobRecord newest, const Owner& owner);

    Step step() const { return step_; }
    // After step() has succeeded. REQUIRES: it is not kDone.
    void advance();
    const JobRecord& record() const { return record_; }
    const SinkComparison& sinks() const { return sinks_; }
    void setSchema(StreamSchema schema) { record_.schema = std::move(schema); }

private:
    Step step_ = Step::kDone;
    JobRecord record_;
    SinkComparison sinks_;
    std::vector<std::string> wanted_;
};

}  // namespace foreshard

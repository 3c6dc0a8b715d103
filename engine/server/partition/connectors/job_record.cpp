#include "engine/server/partition/connectors/job_record.h"

#include "engine/common/env/real/system_random.h"

#include <future>

namespace foreshard {

Status writeJobRecord(Repository& repository, Strand& strand, const JobRecord& record)
{
    constexpr Nanos kRecordPatience = 30s;
    const auto stored = std::make_shared<std::promise<Status>>();
    std::future<Status> outcome = stored->get_future();
    putJobRecord(repository, strand, record, SystemRandom().next(),
                 [stored](const Status& status) { stored->set_value(status); });
    if (outcome.wait_for(kRecordPatience) != std::future_status::ready)
        return Error{Errc::kUnavailable,
                     "the checkpoint repository accepts no object: " + repository.trouble()};
    FS_TRY_STATUS(outcome.get());
    removeReplacedRecords(repository, record);
    return {};
}

}  // namespace foreshard

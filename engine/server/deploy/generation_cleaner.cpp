#include "engine/server/deploy/generation_cleaner.h"

#include "engine/common/model/scaling/field_codec.h"

#include <charconv>

namespace foreshard {
namespace {

constexpr char kCleanedVersionKey[] = "job/cleaned";
constexpr Nanos kRepeatCleanUpOrder = 1s;
constexpr Nanos kCleanUpAfterFailure = 10min;

}  // namespace

GenerationCleaner::GenerationCleaner(const CoordinatorPort& port, const VersionLog& versions)
    : port_(port), versions_(versions)
{
    const auto& blobs = port.log.state().blobs;
    if (const auto blob = blobs.find(kCleanedVersionKey); blob != blobs.end())
        std::from_chars(blob->second.data(), blob->second.data() + blob->second.size(), cleaned_);
}

std::optional<TaskOrder> GenerationCleaner::nextOrder()
{
    const Roster& roster = port_.job();
    if (roster.job != 0) return std::nullopt;  // the catalog lists the job's expired generations
    if (port_.view.now() < nextOrderAt_ || roster.change.step != GenerationStep::kNone)
        return std::nullopt;
    nextOrderAt_ = port_.view.now() + port_.view.stretch(kRepeatCleanUpOrder);
    const StoredVersion* const expired = order_ ? nullptr : versions_.oldestExpired(cleaned_);
    if (expired == nullptr) return order_;
    TaskRequest request{{JobAction::kCancel}, true, roster.version};
    request.expired = *expired;
    cleaning_ = expired->shown.number;
    return order_ =
               TaskOrder{port_.env.random.next() | 1U, false, encodeFields(std::move(request))};
}

void GenerationCleaner::heard(const JobReport& report)
{
    if (!order_ || report.task != order_->task || report.state == JobTaskState::kRunning) return;
    order_.reset();
    if (report.state == JobTaskState::kFailed) {
        nextOrderAt_ = port_.view.now() + kCleanUpAfterFailure;
        return port_.note({EventSeverity::kWarning, EventCode::kJobChangeFailed,
                           "the savepoint of version " + std::to_string(cleaning_)
                               + " was not deleted: " + report.text});
    }
    cleaned_ = cleaning_;
    // After a failure, the next leader repeats the deletion.
    port_.log.propose(BlobWritten{kCleanedVersionKey, std::to_string(cleaned_)}, 0,
                      [](const auto& /*outcome*/) {});
}

}  // namespace foreshard

#include "engine/forecast/predict/advice_service.h"

#include "engine/forecast/capacity/forecast/capacity_advisor.h"

#include <atomic>

namespace foreshard {
namespace {

bool isValidRequest(const CapacityRequest& request)
{
    constexpr Minute kMinuteMax = Minute{1} << 40U;
    const CapacityTerms& terms = request.terms;
    return request.historyFirst > -kMinuteMax && request.historyEnd < kMinuteMax
           && request.historyFirst < request.historyEnd
           && request.historyEnd - request.historyFirst <= 2 * kLoadHistoryMinutes
           && request.part.first >= request.historyFirst && request.part.first <= request.historyEnd
           && request.part.end() <= request.historyEnd && terms.minNodes <= terms.maxNodes
           && terms.maxNodes <= 1'000'000 && terms.lateAfterMs >= 0 && terms.lateShare > 0
           && terms.lateShare < 1;
}

}  // namespace

struct AdviceService::Job {
    std::uint64_t historyId = 0;
    std::optional<CapacityAdvice> advice;
    std::atomic<bool> isOver{false};
};

AdviceService::AdviceService(Strand& strand, AdviceOptions options)
    : strand_(strand),
      options_(std::move(options)),
      advisor_(std::make_shared<CapacityAdvisor>(options_.network))
{
}

void AdviceService::onRequest(const CapacityRequest& request, Reply reply)
{
    if (!isValidRequest(request)) return;
    reply_ = std::move(reply);
    store(request);
    reply_({historyId_, history_.end(), advice_});
    startJob();
}

void AdviceService::store(const CapacityRequest& request)
{
    if (request.historyId != historyId_ || history_.minutes.empty()
        || history_.end() < request.historyFirst) {
        historyId_ = request.historyId;
        history_ = {request.historyFirst, {}};
        advice_ = {};
    }
    std::vector<MinuteLoad>& minutes = history_.minutes;
    if (const Minute expired = request.historyFirst - history_.first; expired > 0) {
        minutes.erase(minutes.begin(), minutes.begin() + expired);
        history_.first += expired;
    }
    const LoadSeries& part = request.part;
    if (part.first <= history_.end() && part.end() > history_.end()) {
        minutes.insert(minutes.end(), part.minutes.begin() + (history_.end() - part.first),
                       part.minutes.end());
        hasChanged_ = true;
    }
    hasChanged_ = hasChanged_ || request.terms != terms_;
    terms_ = request.terms;
    isComplete_ = !minutes.empty() && history_.end() >= request.historyEnd;
}

void AdviceService::startJob()
{
    if (job_ || !isComplete_ || !hasChanged_) return;
    hasChanged_ = false;
    job_ = std::make_shared<Job>();
    job_->historyId = historyId_;
    // The job is over when its work is destroyed, whether the work has run or was dropped.
    std::shared_ptr<Job> held(job_.get(), [job = job_](Job*) { job->isOver = true; });
    std::function<void()> work = [job = std::move(held), advisor = advisor_, history = history_,
                                  terms = terms_] {
        job->advice = advisor->advise(job->historyId, history, terms);
    };
    if (options_.background)
        options_.background(std::move(work));
    else
        work();
    strand_.post(lifetime_.guard([this] { collectJob(); }));
}

void AdviceService::collectJob()
{
    if (!job_->isOver) {
        strand_.postAfter(20ms, lifetime_.guard([this] { collectJob(); }));
        return;
    }
    const std::shared_ptr<Job> job = std::exchange(job_, nullptr);
    if (!job->advice) {
        hasChanged_ = true;  // the next request tries again
        return;
    }
    if (job->historyId == historyId_) {
        advice_ = std::move(*job->advice);
        reply_({historyId_, history_.end(), advice_});
    }
    startJob();
}

}  // namespace foreshard

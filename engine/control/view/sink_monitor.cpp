#include "engine/control/view/sink_monitor.h"

#include <utility>

namespace foreshard {
namespace {

constexpr const char* kNothingLost =
    "; nothing is lost, but shards pause when their output buffers are full";

}  // namespace

SinkMonitor::SinkMonitor(std::string uri) : uri_(std::move(uri)) {}

void SinkMonitor::heard(const SinkStatus& status, Instant now)
{
    status_ = status;
    heard_ = now;
}

SinkMonitor::Effects SinkMonitor::tick(Instant now)
{
    Effects effects;
    if (!present()) return effects;
    // The sink has until kSilence from the first tick on to tell of itself.
    if (!heard_) heard_ = now;
    if (!asked_ || now - *asked_ >= kAskEvery) {
        asked_ = now;
        effects.ask = true;
    }
    std::string problem = problemAt(now);
    if (problem == problem_) return effects;
    problem_ = std::move(problem);
    problemCode_ = problem_.empty()           ? ProblemCode::kUnknown
                   : now - *heard_ > kSilence ? ProblemCode::kSinkUnreachable
                                              : ProblemCode::kSinkFailing;
    effects.news = problem_;
    return effects;
}

std::string SinkMonitor::problemAt(Instant now) const
{
    if (now - *heard_ > kSilence) {
        if (uri_.starts_with("zmq:tcp:"))
            return uri_ + " is not responding: it is down, or a key is not allowed: check its log"
                   + kNothingLost;
        return uri_ + " is not responding: it is not running or is unreachable: start it"
               + kNothingLost;
    }
    if (status_.problem.empty()) return {};
    return uri_ + " is not accepting rows: " + status_.problem + kNothingLost;
}

SinkMonitor::Settled SinkMonitor::settle(bool pending, Instant now)
{
    if (!present()) return {true, false};
    if (pending) {
        complete_.reset();
        return {false, false};
    }
    if (!complete_) complete_ = now;
    // With a problem it may still have to write again what it had confirmed before a start.
    if (heard_ && *heard_ > *complete_ && status_.problem.empty()) return {true, false};
    return {false, true};
}

}  // namespace foreshard

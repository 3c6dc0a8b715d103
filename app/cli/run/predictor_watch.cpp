#include "app/cli/run/predictor_watch.h"

#include <utility>

namespace foreshard {
namespace {

constexpr std::chrono::milliseconds kPatience{3'000};

}  // namespace

std::string PredictorWatch::saw(std::chrono::milliseconds passed, std::uint64_t answers)
{
    if (!watches()) return {};
    if (answers > answers_) {
        answers_ = answers;
        waited_ = {};
        return std::exchange(said_, false) ? "the predictor at " + endpoint_ + " is responding"
                                           : std::string();
    }
    waited_ += passed;
    if (said_ || waited_ < kPatience) return {};
    said_ = true;
    return "the predictor at " + endpoint_
           + (answers_ > 0
                  ? " stopped responding: it has exited or is hung: start it"
                  : " is not responding: it is not running, or listens elsewhere: start it")
           + " with `foreshard predictor --listen " + endpoint_
           + "`; until then, intervals follow the measured load";
}

std::string PredictorWatch::atTheEnd(std::uint64_t asked, std::uint64_t answers) const
{
    if (endpoint_.empty() || asked == 0 || answers > 0) return {};
    return "the predictor at " + endpoint_
           + " never responded: it was not running, or listened elsewhere: all intervals "
             "followed the measured load";
}

}  // namespace foreshard

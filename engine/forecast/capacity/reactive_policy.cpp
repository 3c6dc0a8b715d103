#include "engine/forecast/capacity/reactive_policy.h"

namespace foreshard {

void ReactivePolicy::update(const LoadSeries& history, std::uint64_t revision,
                            const CapacityTerms& terms)
{
    // Each new leader reads the history. If a call outlasts the election timeout on a slow
    // processor, the elections never end.
    constexpr Minute kMinutesAtOnce = kMinutesPerDay;
    if (!rules_ || revision != revision_ || terms != terms_ || end_ < history.first
        || end_ > history.end()) {
        rules_.emplace(terms, 1, 0);
        terms_ = terms;
        revision_ = revision;
        end_ = history.first;
    }
    if (end_ == history.end()) return;
    for (const Minute until = std::min(end_ + kMinutesAtOnce, history.end()); end_ < until; ++end_)
        rules_->add({demandOf(history.minutes[static_cast<std::size_t>(end_ - history.first)])});
    if (end_ == history.end()) capacity_ = rules_->capacity({});
}

}  // namespace foreshard

#include "engine/forecast/predict/training/adwin.h"

#include <cmath>

namespace foreshard {

// Chan, Golub and LeVeque 1979: the spread of two groups together.
void Adwin::Bucket::add(const Bucket& other)
{
    if (count > 0 && other.count > 0) {
        const auto own = static_cast<double>(count);
        const auto others = static_cast<double>(other.count);
        const double apart = sum / own - other.sum / others;
        squares += apart * apart * own * others / (own + others);
    }
    count += other.count;
    sum += other.sum;
    squares += other.squares;
}

void Adwin::merge()
{
    // From the newest: two of a size that has one too many become one of the next size.
    std::size_t same = 0;
    for (std::size_t i = buckets_.size(); i-- > 0;) {
        same = i + 1 < buckets_.size() && buckets_[i].count == buckets_[i + 1].count ? same + 1 : 1;
        if (same <= kBucketsMax) continue;
        buckets_[i].add(buckets_[i + 1]);
        buckets_.erase(buckets_.begin() + static_cast<std::ptrdiff_t>(i) + 1);
        same = 1;
    }
}

// How much farther the means are apart than the paper allows (section 4, with the variance of the
// window) to numbers from 0 to 1 of one kind.
double Adwin::beyondBound(const Bucket& older, const Bucket& newer) const
{
    const auto n = static_cast<double>(all_.count);
    const auto n0 = static_cast<double>(older.count);
    const auto n1 = static_cast<double>(newer.count);
    const double chance = std::log(2 * std::log(n) / options_.delta);
    const double parts = 1 / n0 + 1 / n1;
    const double bound =
        std::sqrt(2 * parts * all_.squares / n * chance) + 2.0 / 3 * parts * chance;
    return std::abs(older.sum / n0 - newer.sum / n1) - bound;
}

std::optional<Adwin::Change> Adwin::cut() const
{
    std::optional<Change> clearest;
    double most = 0;
    Bucket older;
    for (const Bucket& bucket : buckets_) {
        older.add(bucket);
        const Bucket newer{all_.count - older.count, all_.sum - older.sum, 0};
        if (newer.count < options_.partMin) break;
        if (older.count < options_.partMin) continue;
        const double beyond = beyondBound(older, newer);
        if (beyond <= most) continue;
        most = beyond;
        clearest = {older.sum / static_cast<double>(older.count),
                    newer.sum / static_cast<double>(newer.count), newer.count};
    }
    return clearest;
}

std::optional<Adwin::Change> Adwin::push(double value)
{
    buckets_.push_back({1, value, 0});
    merge();
    all_.add({1, value, 0});
    if (++pushed_ % options_.clock != 0) return std::nullopt;
    const std::optional<Change> change = cut();
    if (!change) return std::nullopt;
    while (all_.count > change->length) {
        all_ = {};
        buckets_.erase(buckets_.begin());
        for (const Bucket& bucket : buckets_)
            all_.add(bucket);
    }
    return change;
}

}  // namespace foreshard

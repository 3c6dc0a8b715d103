#include "engine/query/operator/cost_meter.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

constexpr double kKept = 0.95;  // of the sums, at each call of costs()
// So many frames must speak for a class before its cost departs far from the mean.
constexpr double kDoubt = 1;
constexpr double kRareRecords = 0.5;
// A stream of few and dear records is not forgotten faster than its classes can be told apart.
constexpr double kFramesMin = 1000;
constexpr int kSweepsMax = 200;
constexpr double kPrecision = 1e-4;  // of the mean cost

std::size_t placeOf(RecordClass recordClass) { return (recordClass * 0x9E3779B97F4A7C15U) >> 57U; }

}  // namespace

void CostMeter::begin()
{
    for (const std::uint8_t index : present_)
        counts_[index] = 0;
    present_.clear();
    records_ = 0;
}

void CostMeter::add(RecordClass recordClass, std::uint32_t records)
{
    if (recordClass != lastClass_) {
        lastIndex_ = indexOf(recordClass);
        lastClass_ = recordClass;
    }
    if (counts_[lastIndex_] == 0) present_.push_back(static_cast<std::uint8_t>(lastIndex_));
    counts_[lastIndex_] += records;
    records_ += records;
}

std::size_t CostMeter::indexOf(RecordClass recordClass)
{
    std::size_t place = placeOf(recordClass);
    for (; places_[place] != 0; place = (place + 1) % kPlaces)
        if (classes_[places_[place]] == recordClass) return places_[place];
    if (known_ == kClasses) return 0;
    classes_[known_] = recordClass;
    places_[place] = static_cast<std::uint8_t>(known_);
    return known_++;
}

void CostMeter::end(Nanos cost)
{
    if (records_ == 0) return;
    const auto records = static_cast<double>(records_);
    const auto nanos = static_cast<double>(cost.count());
    for (const std::uint8_t i : present_) {
        const double part = counts_[i] / records;
        for (const std::uint8_t j : present_)
            products_[i][j] += part * counts_[j];
        seen_[i] += counts_[i];
        costs_[i] += part * nanos;
    }
    frames_ += 1;
    allSeen_ += records;
    allCost_ += nanos;
    begin();
}

// Weighted least squares (a frame's scatter grows with its records). What a class costs is sought
// as its distance from the mean cost, which is known well: without it the classes of a stream with
// an even mix are hard to tell apart. The distances then leave one thing open, and `common` settles
// it: by records, they add up to nothing. Gauss-Seidel sweeps, held above zero.
CostMeter::Sums CostMeter::fit() const
{
    const double mean = allCost_ / allSeen_;
    const double common = (1 - frames_ / allSeen_) / allSeen_;
    Sums apart{};
    double change = mean;
    for (int sweep = 0; sweep < kSweepsMax && change > kPrecision * mean; ++sweep) {
        change = 0;
        for (std::size_t i = 0; i < known_; ++i) {
            if (seen_[i] == 0) continue;
            double rest = costs_[i] - seen_[i] * mean;
            for (std::size_t j = 0; j < known_; ++j)
                rest -= (products_[i][j] - seen_[i] * seen_[j] * common) * apart[j];
            const double own = products_[i][i] - seen_[i] * seen_[i] * common;
            const double next =
                std::max(-mean, apart[i] + (rest - kDoubt * apart[i]) / (own + kDoubt));
            change = std::max(change, std::abs(next - apart[i]));
            apart[i] = next;
        }
    }
    Sums fitted{};
    double sum = 0;
    for (std::size_t i = 0; i < known_; ++i) {
        fitted[i] = mean + apart[i];
        sum += fitted[i] * seen_[i];
    }
    for (double& cost : fitted)
        cost *= sum > 0 ? allCost_ / sum : 1;
    return fitted;
}

std::vector<RecordCost> CostMeter::costs()
{
    std::vector<RecordCost> found;
    if (allSeen_ == 0) return found;
    const Sums fitted = fit();
    for (std::size_t i = 0; i < known_; ++i)
        if (seen_[i] > 0) found.push_back({classes_[i], fitted[i], seen_[i]});
    forget();
    dropRare();
    return found;
}

void CostMeter::forget()
{
    if (frames_ < kFramesMin && known_ < kClasses) return;
    for (std::size_t i = 0; i < known_; ++i) {
        for (std::size_t j = 0; j < known_; ++j)
            products_[i][j] *= kKept;
        seen_[i] *= kKept;
        costs_[i] *= kKept;
    }
    frames_ *= kKept;
    allSeen_ *= kKept;
    allCost_ *= kKept;
}

// Makes room for the classes of another time of the stream. REQUIRES: no frame is under way.
void CostMeter::dropRare()
{
    const std::size_t before = known_;
    for (std::size_t i = known_; --i > 0;) {
        if (seen_[i] >= kRareRecords) continue;
        const std::size_t last = --known_;
        classes_[i] = classes_[last];
        seen_[i] = seen_[last];
        costs_[i] = costs_[last];
        products_[i] = products_[last];
        for (Sums& row : products_)
            row[i] = row[last], row[last] = 0;
        products_[last] = {};
        classes_[last] = kOtherRecords;
        seen_[last] = costs_[last] = 0;
    }
    if (known_ == before) return;
    places_ = {};
    lastClass_ = kOtherRecords;
    lastIndex_ = 0;
    for (std::size_t i = 1; i < known_; ++i) {
        std::size_t place = placeOf(classes_[i]);
        while (places_[place] != 0)
            place = (place + 1) % kPlaces;
        places_[place] = static_cast<std::uint8_t>(i);
    }
}

}  // namespace foreshard

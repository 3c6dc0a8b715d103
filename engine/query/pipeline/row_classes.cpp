#include "engine/query/pipeline/row_classes.h"

#include "engine/common/base/split_mix.h"

#include <algorithm>
#include <array>

namespace foreshard::sql {
namespace {

// Shorter texts count as this long.
constexpr std::size_t kShortTextBytes = 24;

}  // namespace

RecordClass RowClass::id() const
{
    const std::array type = {static_cast<char>(stage), static_cast<char>(input),
                             static_cast<char>((stage >> 8U) * 2 + (retracts ? 1 : 0))};
    // Doubled, because the size classes of records begin at 64 bytes.
    return recordClassOf({type.data(), type.size()}, 2 * textBytes);
}

std::size_t RowClass::bucket() const
{
    constexpr std::size_t kMediumBytes = 64;
    constexpr std::size_t kLargeBytes = 512;
    if (textBytes < kMediumBytes) return retracts ? 1 : 0;
    return textBytes < kLargeBytes ? 2 : 3;
}

double RowClass::nanosIn(const CostTable& costs) const
{
    constexpr double kStep = 4.0 / 3;  // skips no size class
    constexpr int kSteps = 16;
    // Stage 0 has no rows, so this is the price of every class that was not measured.
    const float unknown = costs.of(RowClass{}.id()).nanos;
    const auto own = static_cast<double>(std::max(textBytes, kShortTextBytes));
    double factor = 1;
    for (int step = 0; step < kSteps; ++step, factor *= kStep) {
        for (const double bytes : {own / factor, own * factor}) {
            RowClass other = *this;
            other.textBytes = static_cast<std::size_t>(bytes);
            // The higher of two guesses: the cost is constant, or proportional to the size.
            if (const float nanos = costs.of(other.id()).nanos; nanos != unknown)
                return static_cast<double>(nanos) * std::max(1.0, own / bytes);
        }
    }
    return 0;
}

std::vector<RowClass> classifyRows(std::uint32_t stage, std::size_t input, const RowBatch& batch,
                                   std::optional<RowList> rows)
{
    constexpr std::size_t kSamples = 16;
    const std::size_t count = rows ? rows->size() : batch.size();
    const std::size_t stride = count / kSamples + 1;
    // Retractions and insertions alternate, so a fixed position could miss either.
    SplitMix64 random(count);
    std::vector<RowClass> classes;
    std::array<RecordClass, kSamples> ids{};
    for (std::size_t first = 0; first < count; first += stride) {
        const std::size_t weight = std::min(stride, count - first);
        const std::size_t place = first + random.below(weight);
        const std::size_t row = rows ? (*rows)[place] : place;
        RowClass sample{static_cast<std::uint16_t>(stage), static_cast<std::uint8_t>(input),
                        batch.retracts[row] != 0};
        for (const Column& column : batch.columns)
            sample.textBytes += column.type.isText() ? column.texts[row].size() : 0;
        const RecordClass id = ids.at(classes.size()) = sample.id();
        const auto index = static_cast<std::size_t>(std::ranges::find(ids, id) - ids.begin());
        if (index == classes.size()) classes.push_back(sample);
        classes[index].rows += static_cast<std::uint32_t>(weight);
    }
    return classes;
}

}  // namespace foreshard::sql

#include "engine/query/pipeline/operators/aggregation/collected_values.h"

#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/packed_row.h"

#include <cmath>
#include <numeric>

namespace foreshard::sql {
namespace {

constexpr char kArrivalsTagOffset = 2;
constexpr char kCursorTagOffset = 4;
constexpr std::size_t kCollectedBytesMax = std::size_t{16} << 20U;

struct CountedValue {
    std::int64_t count = 0;
    BytesView packed;

    static CountedValue of(BytesView stored, const Aggregation& call)
    {
        return {call.distinct ? 1 : loadNumber<std::int64_t>(stored.data()),
                stored.substr(sizeof(count))};
    }
};

// Computes a result from values in their order.
class ValueReducer {
public:
    // `values`: how many there are; only a percentile needs it.
    ValueReducer(Accumulator& result, std::int64_t values) : result_(result)
    {
        result.reset();
        if (result.reduction() > Reduction::kDiscretePercentile) return;
        const double fraction = std::clamp(doubleOfCell(result.call().collects->cell), 0.0, 1.0);
        const auto count = static_cast<double>(values);
        position_ = result.reduction() == Reduction::kPercentile
                        ? fraction * (count - 1)
                        : std::max(std::ceil(fraction * count), 1.0) - 1;
    }

    // The number of values before the first one that the result needs.
    std::int64_t skippable() const { return static_cast<std::int64_t>(position_); }
    void skip(std::int64_t values) { taken_ += values; }

    // Returns whether further values are needed.
    bool take(CountedValue value)
    {
        const std::int64_t before = std::exchange(taken_, taken_ + value.count);
        if (joinsTexts()) return join(value, before);
        if (result_.reduction() == Reduction::kLast) packed_ = value.packed;
        if (result_.reduction() == Reduction::kLast || taken_ <= skippable()) return true;
        if (packed_.empty()) {
            packed_ = value.packed;
            return static_cast<double>(taken_ - 1) < position_;
        }
        const auto low = loadNumber<double>(packed_.data());
        const auto high = loadNumber<double>(value.packed.data());
        const double share = position_ - std::floor(position_);
        // The first form is PostgreSQL's. The second one cannot overflow.
        const double between =
            std::isfinite(high - low) ? low + share * (high - low) : std::lerp(low, high, share);
        storeNumber(packed_.data(), cellOfDouble(between));
        return false;
    }

    void finish(ValueErrors& errors)
    {
        if (taken_ == 0) return;
        if (text_.size() > kCollectedBytesMax)
            return errors.add(result_.call().function + ": the result is longer than 16 MiB");
        if (result_.reduction() == Reduction::kArrayAgg) text_ = '[' + text_ + ']';
        if (joinsTexts()) {
            appendNumber(packed_, static_cast<std::uint32_t>(text_.size()));
            packed_ += text_;
        }
        result_.addPacked(packed_);
    }

private:
    bool joinsTexts() const
    {
        return result_.reduction() == Reduction::kStringAgg
               || result_.reduction() == Reduction::kArrayAgg;
    }

    bool join(CountedValue value, std::int64_t before)
    {
        BytesView text = value.packed.substr(sizeof(std::uint32_t));
        if (result_.reduction() == Reduction::kArrayAgg && text.size() >= 2)
            text = text.substr(1, text.size() - 2);
        for (; before < taken_ && text_.size() <= kCollectedBytesMax; ++before)
            text_.append(before == 0 ? "" : result_.call().collects->text).append(text);
        return text_.size() <= kCollectedBytesMax;
    }

    Accumulator& result_;
    double position_ = 0;  // of a percentile, from 0
    std::int64_t taken_ = 0;
    Bytes packed_;
    Bytes text_;
};

Bytes keyOfCall(BytesView groupKey, char tag, std::size_t number)
{
    Bytes key(groupKey);
    key[kSlotPrefixBytes] = tag;
    appendNumber(key, static_cast<std::uint16_t>(number));
    return key;
}

}  // namespace

CollectedValues::CollectedValues(StageWork& work, BytesView groupKey, char tag, std::size_t number,
                                 Accumulator& result)
    : work_(work),
      result_(result),
      call_(result.call()),
      key_(keyOfCall(groupKey, tag, number)),
      values_(work.state, key_, keyHash(key_))
{
}

Bytes CollectedValues::keyWith(char tagOffset) const
{
    Bytes key = key_;
    key[kSlotPrefixBytes] = static_cast<char>(key[kSlotPrefixBytes] + tagOffset);
    return key;
}

bool CollectedValues::locate(const RowBatch& input, std::uint32_t row, bool mayRetract)
{
    packed_.clear();
    packRow(input, row, call_.arguments, packed_);
    appendSortKey(input, row, call_.order, place_);
    if (isPercentile() || call_.distinct) return true;
    if (!mayRetract) {
        appendSortable(values_.nextNumber(), place_);
    } else if (call_.order.empty()) {
        return locateByArrival(input.retracts[row] != 0);
    } else {
        const SortKey value{call_.arguments[0]};
        appendSortKey(input, row, {&value, 1}, place_);
    }
    return true;
}

// Of several equal values, the oldest is retracted.
bool CollectedValues::locateByArrival(bool retracts)
{
    const Bytes root = keyWith(kArrivalsTagOffset);
    SortedMap arrivals(work_.state, root, keyHash(root));
    if (!retracts) {
        appendSortable(values_.nextNumber(), place_);
        arrivals.put(packed_ + place_, {});
        return true;
    }
    arrivals.scan(packed_, [this](BytesView key, BytesView /*value*/) {
        if (key.starts_with(packed_)) place_ = key.substr(packed_.size());
        return false;
    });
    if (!place_.empty()) arrivals.erase(packed_ + place_);
    return !place_.empty();
}

std::int64_t CollectedValues::changeCount(bool retracts)
{
    const std::optional<BytesView> found = values_.find(place_);
    const std::int64_t before = found ? loadNumber<std::int64_t>(found->data()) : 0;
    const std::int64_t after = before + (retracts ? -1 : 1);
    if (after < 0) {
        ++work_.unmatched;
        return 0;
    }
    Bytes stored;
    appendNumber(stored, after);
    after == 0 ? values_.erase(place_) : values_.put(place_, stored + packed_);
    return call_.distinct && before > 0 && after > 0 ? 0 : after - before;
}

void CollectedValues::update(const RowBatch& input, RowList rows, bool mayRetract)
{
    const Bytes cursorKey = keyWith(kCursorTagOffset);
    KeyEntry* const entry =
        isPercentile() ? &work_.state.open(cursorKey, keyHash(cursorKey)) : nullptr;
    Cursor cursor;
    if (entry != nullptr && EntryStore::word(*entry) > 0) {
        NumberReader reader(EntryStore::bytes(*entry));
        cursor = {EntryStore::word(*entry), reader.take<std::int64_t>(), Bytes(reader.rest())};
    }
    for (const std::uint32_t row : rows) {
        if (!result_.accepts(input, row)) continue;
        place_.clear();
        if (!locate(input, row, mayRetract)) {
            ++work_.unmatched;
            continue;
        }
        const std::int64_t change = changeCount(input.retracts[row] != 0);
        cursor.values += change;
        if (place_ < cursor.place) cursor.before += change;
    }
    if (result_.reduction() >= Reduction::kFirst) return findEnd(mayRetract);
    if (entry == nullptr) {
        ValueReducer reducer(result_, 0);
        values_.scan({}, [&](BytesView /*place*/, BytesView stored) {
            return reducer.take(CountedValue::of(stored, call_));
        });
        return reducer.finish(work_.values.errors);
    }
    findPercentile(cursor);
    if (cursor.values == 0) return work_.state.erase(*entry);
    EntryStore::setWord(*entry, cursor.values);
    Bytes& stored = EntryStore::bytesToWrite(*entry);
    stored.clear();
    appendNumber(stored, cursor.before);
    stored += cursor.place;
}

void CollectedValues::findPercentile(Cursor& cursor)
{
    ValueReducer reducer(result_, cursor.values);
    if (cursor.values == 0) return;
    values_.scanBack(Bytes(cursor.place), [&](BytesView place, BytesView stored) {
        if (cursor.before <= reducer.skippable()) return false;
        cursor.before -= CountedValue::of(stored, call_).count;
        cursor.place = place;
        return true;
    });
    reducer.skip(cursor.before);
    std::int64_t before = cursor.before;
    values_.scan(Bytes(cursor.place), [&](BytesView place, BytesView stored) {
        if (before <= reducer.skippable()) {
            cursor.before = before;
            cursor.place = place;
        }
        const CountedValue value = CountedValue::of(stored, call_);
        before += value.count;
        return reducer.take(value);
    });
    reducer.finish(work_.values.errors);
}

// Without retractions, no other value can become the result.
void CollectedValues::findEnd(bool mayRetract)
{
    result_.reset();
    std::vector<Bytes> others;
    bool isFound = false;
    const auto visit = [&](BytesView place, BytesView stored) {
        if (std::exchange(isFound, true))
            others.emplace_back(place);
        else
            result_.addPacked(CountedValue::of(stored, call_).packed);
        return !mayRetract;
    };
    result_.reduction() == Reduction::kFirst ? values_.scan({}, visit)
                                             : values_.scanBack(std::nullopt, visit);
    for (const Bytes& place : others)
        values_.erase(place);
}

void CollectedValues::clear()
{
    values_.clear();
    const Bytes arrivals = keyWith(kArrivalsTagOffset);
    SortedMap(work_.state, arrivals, keyHash(arrivals)).clear();
    const Bytes cursor = keyWith(kCursorTagOffset);
    if (isPercentile()) work_.state.erase(work_.state.open(cursor, keyHash(cursor)));
}

void CollectedValues::addToPane(const RowBatch& input, RowList rows, std::int64_t paneMs)
{
    for (const std::uint32_t row : rows) {
        if (!result_.accepts(input, row)) continue;
        place_ = sortableTime(paneMs);
        locate(input, row, false);
        changeCount(false);
    }
}

void CollectedValues::closeWindow(std::int64_t endMs, std::int64_t keptFromMs)
{
    std::map<BytesView, CountedValue> merged;
    std::vector<Bytes> expired;
    values_.scan({}, [&](BytesView place, BytesView stored) {
        if (timeOfSortable(place) >= endMs) return false;
        if (timeOfSortable(place) < keptFromMs) expired.emplace_back(place);
        const CountedValue value = CountedValue::of(stored, call_);
        const auto [known, isNew] = merged.try_emplace(place.substr(sizeof(endMs)), value);
        if (!isNew && !call_.distinct) known->second.count += value.count;
        return true;
    });
    std::int64_t count = 0;
    for (const auto& [place, value] : merged)
        count += value.count;
    ValueReducer reducer(result_, count);
    for (const auto& [place, value] : merged)
        if (!reducer.take(value)) break;
    reducer.finish(work_.values.errors);
    for (const Bytes& place : expired)
        values_.erase(place);
}

}  // namespace foreshard::sql

#include "engine/query/pipeline/operators/window_distinct.h"

#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/packed_row.h"

#include <unordered_set>

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kPaneValuesTag = 2;
constexpr std::uint8_t kValueCountTag = 10;
constexpr std::uint8_t kDistinctTotalsTag = 11;

// The number of the call, and the packed value.
BytesView callAndValueOf(BytesView place) { return place.substr(sizeof(std::int64_t)); }

void addDistinctValue(Accumulators& calls, BytesView place, std::int64_t weight)
{
    const BytesView both = callAndValueOf(place);
    calls[loadNumber<std::uint16_t>(both.data())].addPacked(both.substr(sizeof(std::uint16_t)),
                                                            weight);
}

}  // namespace

WindowDistinct::WindowDistinct(Method method, const Accumulators& empty, StageWork& work,
                               BytesView key)
    : method_(method),
      empty_(empty),
      work_(work),
      valuesKey_(withTag(key, kPaneValuesTag)),
      totalsKey_(withTag(key, kDistinctTotalsTag)),
      values_(work.state, valuesKey_, keyHash(valuesKey_))
{
}

WindowDistinct::Totals WindowDistinct::loadTotals() const
{
    Totals totals{empty_};
    if (const KeyEntry* const entry = work_.state.find(totalsKey_, keyHash(totalsKey_))) {
        totals.endMs = EntryStore::word(*entry);
        totals.calls.load(EntryStore::bytes(*entry));
    }
    return totals;
}

void WindowDistinct::storeTotals(const Totals& totals)
{
    KeyEntry& entry = work_.state.open(totalsKey_, keyHash(totalsKey_));
    if (values_.root() == nullptr) return work_.state.erase(entry);
    EntryStore::setWord(entry, totals.endMs);
    Bytes& stored = EntryStore::bytesToWrite(entry);
    stored.clear();
    totals.calls.store(stored);
}

void WindowDistinct::count(BytesView place, std::int64_t change, Accumulators& calls)
{
    const Bytes key = withTag(valuesKey_, kValueCountTag).append(callAndValueOf(place));
    KeyEntry& entry = work_.state.open(key, keyHash(key));
    const std::int64_t before = EntryStore::word(entry);
    before + change == 0 ? work_.state.erase(entry) : EntryStore::setWord(entry, before + change);
    if (before == 0 || before + change == 0) addDistinctValue(calls, place, change);
}

void WindowDistinct::add(std::size_t call, const RowBatch& input, RowList rows, std::int64_t paneMs)
{
    // A late row may still belong to later windows, which share its pane with a closed one.
    std::optional<Totals> totals;
    const KeyEntry* const counted =
        method_ == Method::kCounted ? work_.state.find(totalsKey_, keyHash(totalsKey_)) : nullptr;
    if (counted != nullptr && paneMs < EntryStore::word(*counted)) totals = loadTotals();
    Bytes place = sortableTime(paneMs);
    appendNumber(place, static_cast<std::uint16_t>(call));
    const std::size_t headBytes = place.size();
    for (const std::uint32_t row : rows) {
        if (!empty_[call].accepts(input, row)) continue;
        place.resize(headBytes);
        packRow(input, row, empty_[call].call().arguments, place);
        if (values_.find(place)) continue;
        values_.put(place, {});
        if (totals) count(place, 1, totals->calls);
    }
    if (totals) storeTotals(*totals);
}

void WindowDistinct::forEachIn(std::int64_t fromMs, std::int64_t endMs,
                               const std::function<void(BytesView place)>& visit)
{
    constexpr std::size_t kPortion = 1024;
    std::vector<Bytes> places;
    for (Bytes from = sortableTime(fromMs);; from = places.back() + '\0') {
        places.clear();
        values_.scan(from, [&](BytesView place, BytesView /*value*/) {
            if (timeOfSortable(place) >= endMs) return false;
            places.emplace_back(place);
            return places.size() < kPortion;
        });
        for (const Bytes& place : places)
            visit(place);
        if (places.size() < kPortion) return;
    }
}

void WindowDistinct::closeWindow(Accumulators& calls, std::int64_t endMs, std::int64_t keptFromMs)
{
    if (method_ != Method::kCounted) {
        std::unordered_set<BytesView> seen;
        values_.scan({}, [&](BytesView place, BytesView /*value*/) {
            if (timeOfSortable(place) >= endMs) return false;
            if (method_ == Method::kOnePane || seen.insert(callAndValueOf(place)).second)
                addDistinctValue(calls, place, 1);
            return true;
        });
        return forEachIn(kNoTime, std::min(endMs, keptFromMs),
                         [this](BytesView place) { values_.erase(place); });
    }
    Totals totals = loadTotals();
    forEachIn(totals.endMs, endMs, [&](BytesView place) { count(place, 1, totals.calls); });
    totals.endMs = std::max(totals.endMs, endMs);
    Bytes stored;
    totals.calls.store(stored);
    calls.merge(stored);
    forEachIn(kNoTime, std::min(endMs, keptFromMs), [&](BytesView place) {
        count(place, -1, totals.calls);
        values_.erase(place);
    });
    storeTotals(totals);
}

}  // namespace foreshard::sql

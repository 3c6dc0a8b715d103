#include "engine/query/pipeline/operators/aggregation/pane_totals.h"

#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kOlderPanesTag = 12;
constexpr std::uint8_t kNewerPanesTag = 14;

BytesView callsOfPane(BytesView value) { return value.substr(sizeof(std::int64_t)); }

}  // namespace

PaneTotals::PaneTotals(EntryStore& state, BytesView key)
    : state_(state),
      olderKey_(withTag(key, kOlderPanesTag)),
      newerKey_(withTag(key, kNewerPanesTag)),
      older_(state, olderKey_, keyHash(olderKey_))
{
}

void PaneTotals::noteChange(std::int64_t paneMs)
{
    KeyEntry* const newer = state_.find(newerKey_, keyHash(newerKey_));
    if (newer == nullptr || paneMs >= EntryStore::word(*newer)) return;
    older_.clear();
    state_.erase(*newer);
}

void PaneTotals::rebuild(const SortedMap& panes, std::int64_t endMs, Accumulators& calls)
{
    Bytes total;
    panes.scanBack(sortableTime(endMs), [&](BytesView start, BytesView value) {
        calls.load(callsOfPane(value));
        calls.merge(total);
        total.clear();
        calls.store(total);
        older_.put(start, total);
        return true;
    });
}

void PaneTotals::closeWindow(const SortedMap& panes, std::int64_t endMs, std::int64_t keptFromMs,
                             Accumulators& calls)
{
    KeyEntry& entry = state_.open(newerKey_, keyHash(newerKey_));
    Bytes& newer = EntryStore::bytesToWrite(entry);
    if (older_.root() == nullptr) {
        rebuild(panes, endMs, calls);
        calls.load({});
    } else {
        calls.load(newer);
        panes.scan(sortableTime(EntryStore::word(entry)), [&](BytesView start, BytesView value) {
            if (timeOfSortable(start) >= endMs) return false;
            calls.merge(callsOfPane(value));
            return true;
        });
    }
    newer.clear();
    calls.store(newer);
    EntryStore::setWord(entry, endMs);

    std::optional<SortedMap::Item> oldest = older_.first();
    calls.load(oldest ? oldest->value : BytesView());
    calls.merge(newer);
    for (; oldest && timeOfSortable(oldest->key) < keptFromMs; oldest = older_.first())
        older_.erase(Bytes(oldest->key));
    if (!oldest) state_.erase(entry);
}

}  // namespace foreshard::sql

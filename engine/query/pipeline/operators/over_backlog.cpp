#include "engine/query/pipeline/operators/over_backlog.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kOverPlacesTag = 4;
constexpr std::uint8_t kOverInsertionsTag = 5;  // and the next tag

}  // namespace

OverBacklog::OverBacklog(StageWork& work, BytesView key)
    : work_(work),
      placesKey_(withTag(key, kOverPlacesTag)),
      insertionsKey_(withTag(key, kOverInsertionsTag))
{
}

void OverBacklog::keepPlaces(const std::vector<Bytes>& places)
{
    Bytes& stored = EntryStore::bytesToWrite(work_.state.open(placesKey_, keyHash(placesKey_)));
    for (const Bytes& place : places) {
        appendNumber(stored, static_cast<std::uint32_t>(place.size()));
        stored += place;
    }
}

std::vector<Bytes> OverBacklog::takePlaces()
{
    std::vector<Bytes> places;
    KeyEntry* const entry = work_.state.find(placesKey_, keyHash(placesKey_));
    if (entry == nullptr) return places;
    for (NumberReader reader(EntryStore::bytes(*entry)); reader.ok() && !reader.rest().empty();)
        places.emplace_back(reader.takeBytes(reader.take<std::uint32_t>()));
    work_.state.erase(*entry);
    return places;
}

void OverBacklog::keepInsertions(const std::vector<BytesView>& rows)
{
    SortedMap queue(work_.state, insertionsKey_, keyHash(insertionsKey_));
    for (const BytesView row : rows) {
        Bytes number;
        appendSortable(queue.nextNumber(), number);
        queue.put(number, row);
    }
}

bool OverBacklog::takeInsertions(std::vector<BytesView>& rows)
{
    SortedMap queue(work_.state, insertionsKey_, keyHash(insertionsKey_));
    while (const std::optional<SortedMap::Item> oldest = queue.first()) {
        if (work_.budget.isSpent()) return false;
        rows.push_back(work_.values.keep(oldest->value));
        work_.budget.bytes += oldest->key.size() + oldest->value.size();
        queue.erase(Bytes(oldest->key));
    }
    return true;
}

}  // namespace foreshard::sql

#include "engine/query/pipeline/operators/joins/fact_log.h"

#include "engine/common/base/check.h"
#include "engine/common/wire/little_endian.h"

#include <utility>

namespace foreshard::sql {
namespace {

// A checkpoint repeats the last page of the log, and the head of each index that has grown.
constexpr std::size_t kFactPageBytes = 4096;
constexpr std::size_t kPlacesPerPage = 32;

Bytes factHeadKey(std::uint32_t slot)
{
    Bytes key;
    beginKey(key, slot, kFactHeadTag);
    return key;
}

Bytes packExtents(const std::vector<IndexExtent>& extents)
{
    Bytes packed;
    for (const IndexExtent extent : extents) {
        appendNumber(packed, static_cast<std::uint8_t>(extent.kind));
        appendNumber(packed, extent.completePages);
    }
    return packed;
}

BytesView bytesOfExisting(const EntryStore& state, BytesView key)
{
    const KeyEntry* const entry = state.find(key, keyHash(key));
    FS_CHECK(entry != nullptr);
    return EntryStore::bytes(*entry);
}

}  // namespace

FactLog::FactLog(EntryStore& state, std::uint32_t slot, std::size_t tables)
    : state_(state), slot_(slot), extents_(tables)
{
    const Bytes key = factHeadKey(slot);
    const KeyEntry* const head = state.find(key, keyHash(key));
    if (head == nullptr) return;
    pages_ = static_cast<std::uint32_t>(EntryStore::word(*head));
    NumberReader reader(EntryStore::bytes(*head));
    for (IndexExtent& extent : extents_)
        extent = {IndexExtent::Kind{reader.take<std::uint8_t>()}, reader.take<std::uint32_t>()};
}

Bytes FactLog::headWithoutIndexes(std::size_t tables)
{
    return packExtents(std::vector(tables, IndexExtent{IndexExtent::Kind::kNone}));
}

Bytes FactLog::pageKey(std::uint32_t slot, std::uint32_t number)
{
    Bytes key;
    beginKey(key, slot, kFactPageTag);
    appendNumber(key, number);
    return key;
}

BytesView FactLog::page(std::uint32_t number) const
{
    return bytesOfExisting(state_, pageKey(slot_, number));
}

void FactLog::saveHead()
{
    const Bytes key = factHeadKey(slot_);
    KeyEntry& head = state_.open(key, keyHash(key));
    EntryStore::setWord(head, pages_);
    EntryStore::bytesToWrite(head) = packExtents(extents_);
}

void FactLog::openLastPage()
{
    const Bytes key = pageKey(slot_, pages_ - 1);
    last_ = &EntryStore::bytesToWrite(state_.open(key, keyHash(key)));
}

FactPlace FactLog::append(BytesView packed)
{
    if (last_ == nullptr && pages_ > 0) openLastPage();
    if (last_ == nullptr || last_->size() + packed.size() > kFactPageBytes) {
        ++pages_;
        saveHead();
        openLastPage();
        last_->reserve(kFactPageBytes);
    }
    const FactPlace place = FactPlace{pages_ - 1} << 32U | last_->size();
    *last_ += packed;
    return place;
}

void FactLog::setExtent(std::size_t table, IndexExtent extent)
{
    extents_[table] = extent;
    saveHead();
}

FactIndex::FactIndex(EntryStore& state, BytesView rowsKey)
    : state_(state),
      key_(withTag(rowsKey, tagOfKey(rowsKey) + 1)),
      hash_(keyHash(key_)),
      head_(state.find(key_, hash_))
{
}

std::uint64_t FactIndex::size() const
{
    return head_ == nullptr ? 0 : static_cast<std::uint64_t>(EntryStore::word(*head_));
}

Bytes FactIndex::pageKey(std::uint64_t number) const
{
    Bytes key = withTag(key_, tagOfKey(key_) + 2);
    appendNumber(key, number);
    return key;
}

FactPlace FactIndex::at(std::uint64_t position) const
{
    FS_CHECK(position < size());
    const std::uint64_t page = position / kPlacesPerPage;
    const BytesView places = page == (size() - 1) / kPlacesPerPage
                                 ? EntryStore::bytes(*head_)
                                 : bytesOfExisting(state_, pageKey(page));
    return loadNumber<FactPlace>(places.data() + position % kPlacesPerPage * sizeof(FactPlace));
}

void FactIndex::append(FactPlace place)
{
    const std::uint64_t count = size();
    if (head_ == nullptr) {
        head_ = &state_.add(key_, hash_, sizeof place);
        storeNumber(head_->resetRest(sizeof place), place);
        return EntryStore::setWord(*head_, 1);
    }
    if (count > 0 && place <= at(count - 1)) return;
    state_.open(*head_);
    Bytes& places = EntryStore::bytesToWrite(*head_);
    if (places.size() == kPlacesPerPage * sizeof place) {
        const Bytes key = pageKey(count / kPlacesPerPage - 1);
        EntryStore::bytesToWrite(state_.open(key, keyHash(key))) = places;
        places.clear();
    }
    appendNumber(places, place);
    EntryStore::setWord(*head_, static_cast<std::int64_t>(count + 1));
}

}  // namespace foreshard::sql

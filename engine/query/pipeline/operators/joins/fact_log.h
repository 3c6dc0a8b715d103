#pragma once
// The facts of one bucket of a star join, in the order of their arrival, and the indexes through
// which a changed table row finds them. See FORMAT.md.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

// A table has four tags: the head and the pages of a key's rows, and those of its index.
constexpr std::uint8_t tagOfTableRows(std::size_t table)
{
    return static_cast<std::uint8_t>(4 * table);
}
inline constexpr std::uint8_t kFactHeadTag = 200;
inline constexpr std::uint8_t kFactPageTag = 201;
constexpr bool isTagOfTableRows(std::uint8_t tag) { return tag < kFactHeadTag && tag % 2 == 0; }

// The page in the high half, and the position within the page in the low half.
using FactPlace = std::uint64_t;

// Which facts a table's index lists.
struct IndexExtent {
    enum class Kind : std::uint8_t {
        kUnmatched,  // those whose key the table lacked when they arrived
        kNone,
        kAll
    };
    Kind kind = Kind::kUnmatched;
    std::uint32_t completePages = 0;  // of these first pages, it lists all facts
};

class FactLog {
public:
    FactLog(EntryStore& state, std::uint32_t slot, std::size_t tables);

    // The bytes of a head whose log has no index, and the key of a page.
    static Bytes headWithoutIndexes(std::size_t tables);
    static Bytes pageKey(std::uint32_t slot, std::uint32_t number);

    std::uint32_t slot() const { return slot_; }
    std::uint32_t pages() const { return pages_; }
    // Packed rows. Valid until the next append(). REQUIRES: number < pages().
    BytesView page(std::uint32_t number) const;
    FactPlace append(BytesView packed);

    IndexExtent extent(std::size_t table) const { return extents_[table]; }
    void setExtent(std::size_t table, IndexExtent extent);

private:
    void openLastPage();
    void saveHead();

    EntryStore& state_;
    std::uint32_t slot_;
    std::uint32_t pages_ = 0;
    std::vector<IndexExtent> extents_;
    Bytes* last_ = nullptr;  // the last page, once it is open
};

// The places of the facts that have one key of a table, in ascending order.
class FactIndex {
public:
    // `rowsKey` is the state key of the table's rows.
    FactIndex(EntryStore& state, BytesView rowsKey);

    std::uint64_t size() const;
    FactPlace at(std::uint64_t position) const;
    // Ignores a place that is not after the last one.
    void append(FactPlace place);

private:
    Bytes pageKey(std::uint64_t number) const;

    EntryStore& state_;
    Bytes key_;
    std::uint64_t hash_;
    KeyEntry* head_;
};

}  // namespace foreshard::sql

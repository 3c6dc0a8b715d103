#pragma once
// Single rows as bytes, for keys and state. Equal values have equal bytes; see FORMAT.md.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/query/pipeline/row_batch.h"

#include <memory>

namespace foreshard {

// The partition that owns a key. It uses the bits of the hash that do not select the slot.
constexpr std::size_t partitionOfHash(std::uint64_t hash, std::size_t partitions)
{
    return (hash & UINT32_MAX) * partitions >> 32U;
}

}  // namespace foreshard

namespace foreshard::sql {

// Appends these cells of the row.
void packRow(const RowBatch& batch, std::size_t row, std::span<const std::size_t> columns,
             Bytes& out);
// Takes one cell for each column from the front of `packed`. Texts point into `packed`.
// REQUIRES: packRow() wrote cells of these types.
void unpackRow(BytesView& packed, std::span<Column> columns);
// The same for many rows, whose texts are copied into `texts`.
void unpackCopiedRows(std::span<BytesView> packed, std::span<Column> columns, ByteArena& texts);

// All rows of a batch as packRow() writes them, each after `headBytes` undefined bytes.
class PackedRows {
public:
    PackedRows(const RowBatch& batch, std::span<const std::size_t> columns, std::size_t headBytes);

    std::span<const BytesView> all() const { return rows_; }
    BytesView operator[](std::size_t row) const { return rows_[row]; }
    char* headOf(std::size_t row) { return bytes_.get() + (rows_[row].data() - bytes_.get()); }

private:
    std::unique_ptr<char[]> bytes_;
    std::vector<BytesView> rows_;
};

std::vector<std::uint64_t> hashRows(const RowBatch& batch, const ColumnList& key);
// Sets each row's slot to one of [first, last), by the hash of its key. Keys of equal types and
// values get the same slot in every batch and release.
void assignSlots(RowBatch& batch, const ColumnList& key, std::uint32_t first, std::uint32_t last);

// A state key begins with its slot (model/key_hash.h) and a tag that tells an operator's kinds of
// entries apart. Tags from kReservedTags on belong to the stage itself.
inline constexpr std::size_t kKeyHeadBytes = kSlotPrefixBytes + 1;
inline constexpr std::uint8_t kReservedTags = 240;

inline void beginKey(Bytes& key, std::uint32_t slot, std::uint8_t tag)
{
    key.resize(kKeyHeadBytes);
    writeSlotPrefix(key.data(), slot);
    key[kSlotPrefixBytes] = static_cast<char>(tag);
}
inline Bytes withTag(BytesView key, std::uint8_t tag)
{
    Bytes other(key);
    other[kSlotPrefixBytes] = static_cast<char>(tag);
    return other;
}
inline std::uint8_t tagOfKey(BytesView key)
{
    return static_cast<std::uint8_t>(key[kSlotPrefixBytes]);
}

}  // namespace foreshard::sql

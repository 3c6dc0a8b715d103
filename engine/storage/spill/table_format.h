#pragma once
// A TableFormat stores a sorted, immutable map as the bytes of one file. It does no I/O of its own,
// so all disk access, and every simulated fault, passes through Env. Any thread may use a format
// or a table; a writer or a cursor belongs to one thread.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <functional>
#include <memory>

namespace foreshard {

class TableWriter {
public:
    virtual ~TableWriter() = default;
    // REQUIRES: keys ascend.
    virtual void add(BytesView key, BytesView value) = 0;
    // Empty after a failure.
    virtual Bytes finish() = 0;
};

struct TableItem {
    BytesView key;  // empty at the end of the table
    BytesView value;
};
// Finds the first item whose key is at least `key`; valid until the next call. Nothing: the table
// is unreadable.
using TableCursor = std::function<std::optional<TableItem>(BytesView key)>;

class SortedTable {
public:
    virtual ~SortedTable() = default;
    // Borrows the table.
    virtual TableCursor cursor() = 0;
    virtual std::size_t memoryBytes() const = 0;
};

class TableFormat {
public:
    // Reads exactly `length` bytes, or returns false.
    using ReadAt = std::function<bool(std::uint64_t position, std::size_t length, char* to)>;

    virtual ~TableFormat() = default;
    virtual std::unique_ptr<TableWriter> writer(std::size_t expectedBytes) const = 0;
    // Null: the table is unreadable.
    virtual std::unique_ptr<SortedTable> open(ReadAt read, std::uint64_t size) const = 0;
};

enum class TableKind : std::uint8_t {
    kRocksDb,   // SST files
    kSimulated  // deterministic bytes, and no library
};
// The first request for kRocksDb loads the library.
Result<const TableFormat*> tableFormat(TableKind kind);
TableKind tableKindOf(BytesView file);

}  // namespace foreshard

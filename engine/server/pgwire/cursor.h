#pragma once
// The rows of a statement on their way to the client, and the memory that they hold.
#include "engine/server/views/view_store.h"

#include <atomic>

namespace foreshard::pg {

// Shared by all connections.
struct QueryMemory {
    std::uint64_t bytesMax = 0;
    std::atomic<std::uint64_t> bytes{0};
};

class Cursor {
public:
    explicit Cursor(QueryMemory& memory) : memory_(memory) {}
    ~Cursor() { memory_.bytes -= reserved_; }
    Cursor(const Cursor&) = delete;
    Cursor& operator=(const Cursor&) = delete;

    // Replaces the earlier reservation. kNoSpace.
    Status reserve(std::size_t bytes);
    Status setRows(sql::Fields columns, sql::RowPages rows);
    // The rows are those of a subscription, and have three further columns in front.
    void setChanges(const sql::Fields& columns, ViewChanges changes);

    const sql::Fields& columns() const { return columns_; }
    bool isSubscription() const { return changes_ != nullptr; }
    // A packed row, valid until the next call. A subscription may have more after awaitRows().
    std::optional<BytesView> next();
    Status awaitRows(const MayWait& mayWait);

private:
    bool hasRow();

    QueryMemory& memory_;
    std::size_t reserved_ = 0;
    sql::Fields columns_;
    sql::RowPages pages_;
    std::size_t nextPage_ = 0;
    BytesView rest_;
    ViewChanges changes_;
    std::int64_t commit_ = -1;
    Bytes change_;
};

}  // namespace foreshard::pg

#pragma once
// TableCopy builds the rows of a pushed table from the messages of its stream. It also keeps the
// earlier versions that readers still need. Pure.
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/commit_record.h"
#include "engine/query/adhoc/row_index.h"
#include "engine/server/tables/row_codec.h"

#include <set>

namespace foreshard {

class TableCopy {
public:
    // Borrows the codec.
    explicit TableCopy(const RowCodec& codec) : codec_(&codec) {}

    // The position from which add() expects messages.
    std::uint64_t wanted() const { return position_ + ahead_.size(); }
    void add(std::vector<LogMessage> messages);
    // Applies the added messages that `state` has committed. `keptEnds` names the versions to keep,
    // each by the end of its last write. After kCorrupt, the copy is of no more use.
    Status apply(const TableState& state, const std::set<std::uint64_t>& keptEnds);
    // Whether the applied writes are exactly those of `state`.
    bool matches(const TableState& state) const;

    const sql::RowIndex& rows() const { return rows_; }
    // The newest rows, unless that version was kept.
    const sql::RowIndex& rowsAt(std::uint64_t end) const;
    // Whether each edit's `before` is the row that it replaces.
    bool hasOldRows(std::span<const RowEdit> edits) const;

private:
    Status take(BytesView message, const std::set<std::uint64_t>& keptEnds);
    void flush();
    Bytes rowOf(const Bytes& key) const;

    const RowCodec* codec_;
    std::deque<Bytes> ahead_;     // of position_
    std::uint64_t position_ = 0;  // after the messages in held_
    WholeWrites<Bytes> held_;
    WriteMark last_;  // of the applied writes
    std::uint64_t applied_ = 0;
    sql::PageWriter changes_;         // that rows_ lacks
    std::map<Bytes, Bytes> changed_;  // the same by key
    sql::RowIndex rows_;
    std::map<std::uint64_t, sql::RowIndex> versions_;
};

}  // namespace foreshard

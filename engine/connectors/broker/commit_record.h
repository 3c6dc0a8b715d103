#pragma once
// The newest message of the commit log says how much of each pushed table is committed
// (engine/server/tables/FORMAT.md). Servers and jobs share these rules. Pure.
#include "engine/common/base/result.h"
#include "engine/connectors/broker/whole_writes.h"

#include <map>
#include <memory>

namespace foreshard {

// The commit log's stream has this name in place of a table's id.
inline constexpr char kCommitLogName[] = "commits";

// Positions in a table's stream.
struct TableState {
    std::uint64_t decided = 0;  // every earlier message is committed or abandoned
    // These three are from the mark of the last committed write.
    std::uint64_t end = 0;
    std::uint64_t total = 0;
    std::uint64_t tag = 0;
    std::uint64_t firstEnd = 0;  // `end` for the records that do not list the table yet
    bool hasLostRows = false;
    friend bool operator==(const TableState&, const TableState&) = default;

    WriteMark lastWrite() const { return {.end = end, .total = total, .tag = tag}; }
};

struct CommitRecord {
    std::uint64_t number = 0;                         // from 1; 0: the log is empty
    std::map<std::uint64_t, TableState> tables = {};  // by id

    // Without the number, which is the message's sequence.
    Bytes encode() const;
    // No bytes are the empty record. kCorrupt, kUnsupported.
    static Result<CommitRecord> decode(std::uint64_t number, BytesView bytes);
    // The end of the table's committed messages at this record. `later` is any later state.
    std::uint64_t endOf(std::uint64_t table, const TableState& later) const;
};
// A state of all tables that existed.
using Moment = std::shared_ptr<const CommitRecord>;

// Calls block for a few seconds at most. kUnavailable is worth another try.
class TableMessages {
public:
    virtual ~TableMessages() = default;
    // The number of messages.
    virtual Result<std::uint64_t> end() = 0;
    // kUnavailable also if the position is not before end().
    virtual Result<Bytes> messageAt(std::uint64_t position) = 0;
};

// A table that the record does not list has only writes of data format 5. Nothing: the stream has
// other writes, so the record is outdated, or the log has lost its end.
Result<std::optional<TableState>> stateOfTable(const CommitRecord& record, std::uint64_t table,
                                               TableMessages& stream);
// Whether the write with this end, total and tag is among the committed ones of `state`.
Result<bool> isCommitted(const WriteMark& write, const TableState& state, TableMessages& stream);

// kGap, with the way out.
Error lostTableRows();

// What the reader of one table's stream has last seen in the commit log.
struct TableSight {
    std::uint64_t table = 0;
    Moment record = {};  // null: nothing yet
    TableState state = {};
};

// CommitCut is the commit up to which a job reads all its pushed tables. It moves only when every
// table has reached it, so a round that ends there shows a state that existed.
class CommitCut {
public:
    // Returns the index of a further table.
    std::size_t add();
    // `taken` is the position after the last message that the job has taken.
    void note(std::size_t index, const TableSight& sight, std::uint64_t taken);
    // Moves to the newest commit that any reader has seen, unless the cut is open.
    void advance();

    // False until every reader has seen the log.
    bool isKnown() const { return isKnown_; }
    // Whether a table lacks messages before the cut.
    bool isOpen() const;
    // The job takes only messages before this position.
    std::uint64_t limit(std::size_t index) const { return tables_.at(index).limit; }

private:
    struct Table {
        TableSight sight;
        std::uint64_t taken = 0;
        std::uint64_t limit = 0;
    };

    std::vector<Table> tables_;
    bool isKnown_ = false;
};

}  // namespace foreshard

#pragma once
// A log with one owner at a time, on top of a BrokerLog that anyone can append to (FORMAT.md).
// Writers and readers apply the same rule to every message, so all agree on the entries.
#include "engine/common/env/broker_log.h"
#include "engine/common/wire/little_endian.h"

#include <deque>

namespace foreshard::partition_log {

// A place between two entries, with all that a reader needs to start there.
struct Cursor {
    std::uint64_t position = 0;
    std::uint64_t entry = 0;  // the number of the next entry; claims count as entries
    std::uint64_t owner = 0;  // 0: never claimed
    std::uint64_t epoch = 0;
    std::uint32_t previousCrc = 0;  // of the message before; not stored; 0: unknown
    friend bool operator==(const Cursor&, const Cursor&) = default;
};
void appendCursor(Bytes& out, const Cursor& cursor);
Cursor takeCursor(NumberReader& in);

// A log's end as one number, which orders by the owner's epoch and then by the number of entries. A
// successor that continues from a shorter log thus supersedes the entries that it never saw.
std::uint64_t logEndOf(std::uint64_t epoch, std::uint64_t entries);

inline constexpr std::size_t kPieceBytes = BrokerLog::kMessageBytesMax - 256;

// One message.
struct Piece {
    Cursor writer;  // what the writer had read; for a claim, with the claimant's epoch
    Cursor anchor;
    std::uint64_t claimant = 0;  // 0: not a claim
    std::uint64_t index = 0;
    std::uint64_t count = 0;
    BytesView bytes = {};
};
Bytes encodePiece(const Piece& piece);

Error invalid(const std::string& what);
Error lostMessages(const std::string& evidence);
Error fenced(std::uint64_t epoch);

// Every call blocks, and can be repeated after kUnavailable. kGap: the cursor's position was
// trimmed. kCorrupt: a message is damaged, or acknowledged messages are lost.
class FencedLog {
public:
    // Gets each entry after the cursor has passed it. A claim is an empty entry.
    using Visit = std::function<Status(BytesView entry)>;

    explicit FencedLog(const Cursor& start = {}) : cursor_(start) {}

    // The newest anchor that is not trimmed. An anchor is a cursor that a writer has recommended.
    static Result<Cursor> findAnchor(BrokerLog& log, LogExtent extent,
                                     std::uint64_t belowEntry = UINT64_MAX);
    // The anchor at the first message, where a repair has restarted the log; else all zero.
    static Result<Cursor> findRestart(BrokerLog& log, LogExtent extent);

    const Cursor& cursor() const { return cursor_; }
    // How many entries the messages so far prove to have existed.
    std::uint64_t announced() const { return announced_; }
    // An error if the cursor is before this logEndOf(), or has passed fewer entries than announced.
    Status checkReaches(std::uint64_t knownEnd) const;
    // Reads one message. REQUIRES: the log has one at the cursor.
    Status step(BrokerLog& log, const Visit& visit);
    Status readUntil(BrokerLog& log, std::uint64_t end, const Visit& visit);
    // Asks to succeed the cursor's owner. Returns the position up to which the caller must read to
    // learn the outcome. REQUIRES: `owner` has never owned the log.
    Result<std::uint64_t> claim(BrokerLog& log, std::uint64_t owner, std::uint64_t epoch,
                                const Cursor& anchor);
    // Appends the owner's next entry. kStale: fenced; the entry may or may not count.
    // REQUIRES: `entry` is not empty, and is the same until a call succeeds.
    Status append(BrokerLog& log, BytesView entry, const Cursor& anchor);

private:
    Status take(BytesView bytes, const Visit& visit);
    Result<std::vector<std::uint64_t>> appendAfterCursor(BrokerLog& log,
                                                         const std::vector<Bytes>& messages);
    Status appendPieces(BrokerLog& log, BytesView entry, const Cursor& anchor);

    Cursor cursor_;
    std::uint64_t piece_ = 0;  // the next one of the unfinished entry
    std::uint64_t announced_ = 0;
    bool hasFailed_ = false;  // the last append
    Bytes unfinished_;
    std::deque<LogMessage> readAhead_;
};

}  // namespace foreshard::partition_log

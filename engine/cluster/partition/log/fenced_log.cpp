#include "engine/cluster/partition/log/fenced_log.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/source/files/source_file.h"

#include <algorithm>

namespace foreshard::partition_log {
namespace {

constexpr std::uint32_t kMessageMagic = 0x4C505346;  // "FSPL"
constexpr std::size_t kPiecesPerCall = 16;
constexpr Nanos kReadWait = 1s;
constexpr std::uint64_t kEntriesOfEpoch = std::uint64_t{1} << 40U;

Result<Piece> decodePiece(BytesView bytes, std::uint64_t position)
{
    const std::string name = "message " + std::to_string(position);
    const Result<BytesView> body = openSourceFile(kMessageMagic, bytes, name);
    if (!body.ok()) return body.error().code == Errc::kCorrupt ? invalid(name) : body.error();
    NumberReader in(*body);
    const Piece piece{takeCursor(in), takeCursor(in), takeVarint(in),
                      takeVarint(in), takeVarint(in), in.rest()};
    const bool hasData =
        piece.index < piece.count && !piece.bytes.empty() && piece.writer.owner != 0;
    if (!in.ok() || piece.anchor.position > piece.writer.position
        || (piece.claimant == 0 && !hasData))
        return invalid(name);
    return piece;
}

std::uint32_t checksumOfMessage(BytesView message)
{
    message.remove_prefix(message.size() - std::min(message.size(), sizeof(std::uint32_t)));
    return NumberReader(message).take<std::uint32_t>();
}

Result<std::vector<LogMessage>> readStored(BrokerLog& log, std::uint64_t from, std::size_t bytes)
{
    FS_TRY(std::vector<LogMessage> messages, log.read(from, bytes, kReadWait));
    if (!messages.empty() && messages.front().position == from) return messages;
    FS_TRY(const LogExtent extent, log.extent());
    const std::string name = "message " + std::to_string(from);
    if (!messages.empty() || extent.end <= from) return lostMessages(name + " is missing");
    return Error{Errc::kUnavailable, "the broker did not deliver " + name + " in time"};
}

}  // namespace

Bytes encodePiece(const Piece& piece)
{
    Bytes body;
    appendCursor(body, piece.writer);
    appendCursor(body, piece.anchor);
    for (const std::uint64_t number : {piece.claimant, piece.index, piece.count})
        appendVarint(body, number);
    body += piece.bytes;
    return sealSourceFile(kMessageMagic, body);
}

void appendCursor(Bytes& out, const Cursor& cursor)
{
    for (const std::uint64_t number : {cursor.position, cursor.entry, cursor.owner, cursor.epoch})
        appendVarint(out, number);
}

Cursor takeCursor(NumberReader& in)
{
    return {takeVarint(in), takeVarint(in), takeVarint(in), takeVarint(in)};
}

std::uint64_t logEndOf(std::uint64_t epoch, std::uint64_t entries)
{
    return std::min(epoch, UINT64_MAX / kEntriesOfEpoch - 1) * kEntriesOfEpoch + entries;
}

Error invalid(const std::string& what)
{
    return {Errc::kCorrupt, what + " is invalid: the log is damaged: restore the broker's "
"data, or delete this log, which the machines then "
"rebuild from their local copies"};
}

Error lostMessages(const std::string& evidence)
{
    return Error{Errc::kCorrupt,
                 evidence + ": the log was deleted or has lost acknowledged messages",
                 ErrorReason::kBrokerLoss}
        .withAdvice(
            "start every machine that ran the partition recently, so that its local copy repairs "
            "the log, or restore the broker's data");
}

Error fenced(std::uint64_t epoch)
{
    return Error{Errc::kStale,
                 "another worker has claimed the partition, with epoch " + std::to_string(epoch)
                     + " or later: this worker stops",
                 ErrorReason::kFenced};
}

Result<Cursor> FencedLog::findAnchor(BrokerLog& log, LogExtent extent, std::uint64_t belowEntry)
{
    // The last messages may be those of a fenced writer, whose anchor is valid but old.
    for (std::uint64_t position = extent.end; position-- > extent.first;) {
        FS_TRY(const auto messages, readStored(log, position, 1));
        FS_TRY(const Piece piece, decodePiece(messages.front().bytes, position));
        if (piece.writer.position <= position && piece.anchor.position >= extent.first
            && piece.anchor.entry < belowEntry)
            return piece.anchor;
    }
    if (extent.first == 0) return Cursor{};
    FS_TRY(const LogExtent again, log.extent());
    if (again.end > extent.end) return Error{Errc::kUnavailable, "the log is being trimmed"};
    return lostMessages("no snapshot is left");
}

Result<Cursor> FencedLog::findRestart(BrokerLog& log, LogExtent extent)
{
    // Late messages may precede those of the repair.
    const std::uint64_t end = std::min(extent.end, extent.first + 4);
    for (std::uint64_t position = extent.first; position < end; ++position) {
        FS_TRY(const auto messages, readStored(log, position, 1));
        FS_TRY(const Piece piece, decodePiece(messages.front().bytes, position));
        if (piece.anchor.position == extent.first) return piece.anchor;
    }
    return Cursor{};
}

Status FencedLog::checkReaches(std::uint64_t knownEnd) const
{
    std::uint64_t end = announced_;
    if (logEndOf(cursor_.epoch, cursor_.entry) < knownEnd)
        end = std::max({end, knownEnd % kEntriesOfEpoch, cursor_.entry + 1});
    if (cursor_.entry >= end) return {};
    return lostMessages("entries " + std::to_string(cursor_.entry) + " to "
                        + std::to_string(end - 1) + " are missing");
}

// After a loss, other messages may have filled the log up to the cursor again.
Result<std::vector<std::uint64_t>> FencedLog::appendAfterCursor(BrokerLog& log,
                                                                const std::vector<Bytes>& messages)
{
    const bool failedBefore = std::exchange(hasFailed_, true);
    FS_TRY(auto positions, log.append(messages));
    FS_CHECK(positions.size() == messages.size());
    if (positions.front() < cursor_.position) return lostMessages("the log has become shorter");
    if (cursor_.previousCrc != 0 && (failedBefore || positions.front() > cursor_.position)) {
        FS_TRY(const auto last, readStored(log, cursor_.position - 1, 1));
        if (checksumOfMessage(last.front().bytes) != cursor_.previousCrc)
            return lostMessages("message " + std::to_string(cursor_.position - 1) + " has changed");
    }
    hasFailed_ = false;
    return positions;
}

Status FencedLog::take(BytesView bytes, const Visit& visit)
{
    FS_TRY(const Piece piece, decodePiece(bytes, cursor_.position));
    const bool followsLoss =
        piece.writer.entry > cursor_.entry || piece.writer.position > cursor_.position;
    // A claimant may have read an entry that no local copy has, and that therefore had no effect.
    if (piece.claimant == 0 && piece.writer.epoch >= cursor_.epoch)
        announced_ = std::max(announced_, piece.writer.entry);
    ++cursor_.position;
    cursor_.previousCrc = checksumOfMessage(bytes);
    if (followsLoss) return {};
    if (piece.writer.owner != cursor_.owner || piece.writer.epoch < cursor_.epoch) return {};
    if (piece.claimant != 0) {
        cursor_.owner = piece.claimant;
        cursor_.epoch = piece.writer.epoch;
        unfinished_.clear();
    } else {
        if (piece.writer.entry != cursor_.entry || piece.index != piece_) return {};
        if (visit) unfinished_ += piece.bytes;
        if (++piece_ < piece.count) return {};
    }
    piece_ = 0;
    ++cursor_.entry;
    return visit ? visit(std::exchange(unfinished_, {})) : Status{};
}

Status FencedLog::step(BrokerLog& log, const Visit& visit)
{
    while (!readAhead_.empty() && readAhead_.front().position != cursor_.position)
        readAhead_.pop_front();
    if (readAhead_.empty()) {
        FS_TRY(auto messages, readStored(log, cursor_.position, kPiecesPerCall * kPieceBytes));
        std::ranges::move(messages, std::back_inserter(readAhead_));
    }
    const Bytes bytes = std::move(readAhead_.front().bytes);
    readAhead_.pop_front();
    return take(bytes, visit);
}

Status FencedLog::readUntil(BrokerLog& log, std::uint64_t end, const Visit& visit)
{
    while (cursor_.position < end)
        FS_TRY_STATUS(step(log, visit));
    return {};
}

Result<std::uint64_t> FencedLog::claim(BrokerLog& log, std::uint64_t owner, std::uint64_t epoch,
                                       const Cursor& anchor)
{
    FS_CHECK(owner != 0 && owner != cursor_.owner);
    Piece piece{cursor_, anchor, owner};
    piece.writer.epoch = epoch;
    FS_TRY(const auto positions, appendAfterCursor(log, {encodePiece(piece)}));
    return positions.front() + 1;
}

Status FencedLog::appendPieces(BrokerLog& log, BytesView entry, const Cursor& anchor)
{
    const Cursor start = cursor_;
    const std::uint64_t count = (entry.size() + kPieceBytes - 1) / kPieceBytes;
    std::vector<Bytes> messages;
    for (std::uint64_t i = piece_; i < count && messages.size() < kPiecesPerCall; ++i)
        messages.push_back(
            encodePiece({start, anchor, 0, i, count, entry.substr(i * kPieceBytes, kPieceBytes)}));
    FS_TRY(const auto positions, appendAfterCursor(log, messages));
    // An earlier attempt may complete the entry. The next append then reads past the repeats.
    for (std::size_t i = 0; i < messages.size() && cursor_.entry == start.entry;)
        FS_TRY_STATUS(cursor_.position == positions[i] ? take(messages[i++], {}) : step(log, {}));
    if (mutant(Mutant::kIgnoreFence)) return {};
    return cursor_.owner == start.owner ? checkReaches(0) : fenced(cursor_.epoch);
}

Status FencedLog::append(BrokerLog& log, BytesView entry, const Cursor& anchor)
{
    FS_CHECK(!entry.empty());
    for (const std::uint64_t number = cursor_.entry; cursor_.entry == number;) {
        const Status appended = appendPieces(log, entry, anchor);
        if (appended.ok()) continue;
        // Only a successor trims beyond this writer's cursor.
        return appended.error().code == Errc::kGap ? fenced(cursor_.epoch) : appended.error();
    }
    return {};
}

}  // namespace foreshard::partition_log

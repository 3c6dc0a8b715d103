#include "engine/connectors/source/text_source.h"

#include "engine/common/base/mutant.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kHeaderChunk = std::size_t{64} << 10U;
constexpr std::size_t kOverlapBytes = 512;
constexpr std::size_t kPendingAgain = std::size_t{64} << 10U;
// Of a source that is read at a given rate, a whole block would hold the few records up that are
// due: only so much is read of it at once, by the number of records.
constexpr std::size_t kPacedBytesMin = std::size_t{64} << 10U;
constexpr std::size_t kPacedRecordBytes = 256;
constexpr Nanos kLookAgain = 100ms;
constexpr Nanos kMovedFor = 2s;
constexpr Nanos kRecordWholeAfter = 2s;  // without a further line
// In a live source, a quote that is open beyond the record limit blocks the next rows so long.
constexpr Nanos kQuotePatience = 5s;

// The first record of a file whose first `limit` bytes hold it.
Result<Bytes> readHeader(Input& input, const RecordParser& parser, std::uint64_t limit)
{
    Bytes start;
    while (start.size() < limit) {
        const auto wanted = std::min<std::uint64_t>(limit - start.size(), kHeaderChunk);
        FS_TRY(Input::Chunk chunk, input.read(start.size(), static_cast<std::size_t>(wanted)));
        start += chunk.data;
        const std::size_t length = parser.headerLength(start);
        if (length > 0) return start.substr(0, length);
        if (chunk.data.empty()) break;
    }
    return start;  // a header line without an end
}

Error cutError(const std::string& uri, const SourcePosition& position)
{
    return {Errc::kGap,
            "cannot resume " + uri + ": the source was truncated before byte "
                + std::to_string(position.byte)
                + ", where reading stopped: restore the whole file, or use a new data directory"};
}

Error grownLastRow(std::uint64_t byte)
{
    return Error{Errc::kInvalid,
                 "the last row had no line break and was read as complete, but its line now "
                 "continues after byte "
                     + std::to_string(byte)}
        .withAdvice("if the new text is another row, insert a line break before it; otherwise "
                    "the results have a wrong row, so read the file again with a new job");
}

// Compares a file with what was taken from it, and sets the fingerprint to the position.
Status checkUnchanged(TextSource::Parts& parts, const SourcePosition& at, StoredStream& stored)
{
    constexpr std::uint64_t kBlock = SourceFingerprint::kBlockBytes;
    const std::uint64_t blocks = (at.byte + kBlock - 1) / kBlock;
    SourceFingerprint taken;
    for (std::uint64_t i = 0; i < blocks; ++i) {
        const bool whole = (i + 1) * kBlock <= at.byte;
        const bool known = whole && stored.fingerprint.hasWholeBlock(i);
        if (known && stored.readInThisRun) {
            taken.takeFrom(stored.fingerprint);
            continue;
        }
        const std::uint64_t begin = i * kBlock;
        const std::uint64_t length = std::min(kBlock, at.byte - begin);
        FS_TRY(const Bytes block, readExactly(*parts.input, begin, length));
        const bool trusted = mutant(Mutant::kTrustSourcePosition);
        const bool same = stored.fingerprint.allows(i, block)
                          && fitsLastBatch(block, begin, stored.lastBatch, at.byte);
        // A file that ends too early may also be another file: then the error says that.
        if (!same && !trusted) return changedError(parts.uri, begin, begin + length);
        if (block.size() < length) return cutError(parts.uri, at);
        taken.add(block);
    }
    FS_TRY_STATUS(checkHash(parts.uri, at.hash, taken, stored.fingerprint));
    stored.fingerprint = std::move(taken);
    return {};
}

Status resumeFile(TextSource::Parts& parts, const SourcePosition& resumeAt, StoredStream& stored)
{
    FS_TRY_STATUS(checkUnchanged(parts, resumeAt, stored));
    const std::uint64_t overlap = std::min<std::uint64_t>(kOverlapBytes, resumeAt.byte);
    FS_TRY(parts.overlap, readExactly(*parts.input, resumeAt.byte - overlap, overlap));
    if (parts.overlap.size() < overlap) return cutError(parts.uri, resumeAt);
    if (parts.parser->needsHeader()) {
        FS_TRY(parts.header, readHeader(*parts.input, *parts.parser, resumeAt.byte));
    }
    const Before before = parts.overlap.back() == '\n' ? Before::kLineEnd
                          : stored.insideLongLine      ? Before::kLongLine
                                                       : Before::kFinishedLine;
    return parts.parser->resumeAt(resumeAt, parts.header, before).during(parts.uri);
}

// REQUIRES: resumeAt.byte > 0.
Status resumePipe(TextSource::Parts& parts, const SourcePosition& resumeAt, StoredStream& stored)
{
    const BytesView prefix = BytesView(stored.prefix).substr(0, resumeAt.byte);
    const bool known = prefix.size() >= std::min<std::uint64_t>(kResumePrefixBytes, resumeAt.byte);
    // Without a prefix, the stored stream sent again would pass for its continuation.
    if (!known)
        return Error{Errc::kStale,
                     parts.uri
                         + " cannot be resumed: its beginning is unknown: source.prefix was "
                           "deleted from the data directory, or the source used to be a file: "
                           "restore source.prefix from a "
                           "backup, use the file again, or use another --data"};
    if (parts.parser->needsHeader()) {
        const std::size_t length = parts.parser->headerLength(prefix);
        if (length == 0 && prefix.size() < resumeAt.byte)
            return Error{Errc::kUnsupported,
                         "standard input cannot be resumed: its csv header is longer than the "
                             + std::to_string(prefix.size())
                             + " bytes stored of it: use a file instead"};
        parts.header = prefix.substr(0, length > 0 ? length : prefix.size());
    }
    if (!parts.writersChange) parts.pipe.emplace(parts.uri, resumeAt, parts.header, stored);
    return parts.parser->resumeAt(resumeAt, parts.header, Before::kLineEnd).during(parts.uri);
}

}  // namespace

Result<std::unique_ptr<TextSource>> TextSource::open(Options options,
                                                     std::unique_ptr<TextInput> input,
                                                     std::unique_ptr<RecordParser> parser,
                                                     const SourcePosition& resumeAt,
                                                     StoredStream* stored)
{
    Parts parts{std::move(options), std::move(input), std::move(parser)};
    if (resumeAt.byte > 0) {
        StoredStream unknown;
        StoredStream& known = stored != nullptr ? *stored : unknown;
        parts.insideLongLine = known.insideLongLine;
        parts.input->wasRead();
        FS_TRY_STATUS(parts.input->seekable() ? resumeFile(parts, resumeAt, known)
                                              : resumePipe(parts, resumeAt, known));
    } else {
        if (stored != nullptr) stored->fingerprint = SourceFingerprint{};
        FS_TRY_STATUS(parts.parser->resumeAt(resumeAt, {}, Before::kLineEnd));
    }
    return std::unique_ptr<TextSource>(new TextSource(std::move(parts)));
}

Result<Source::Batch> TextSource::read(std::size_t bytesMax, Instant now)
{
    const std::size_t recordsMax = pacer_.allowed(now);
    FS_TRY(Batch batch, take(bytesMax, recordsMax, now).during(parts_.uri));
    batch.due = pacer_.due(now);
    pacer_.take(batch.parsed.records.size());
    if (recordsMax == 0) batch.times = {{.behind = true}};
    if (now < nextLook_ && !batch.end) return batch;
    nextLook_ = now + kLookAgain;
    FS_TRY_STATUS(lookForAnother(now));
    batch.sight = sight();
    return batch;
}

SourceSight TextSource::sight()
{
    const std::uint64_t place = parts_.input->placeOf(parser().position().byte);
    const bool cutOff = ended_ && caughtUp_ && parser().arrayIsOpen();
    const char* const state = !caughtUp_                    ? "reading"
                              : parser().pendingBytes() > 0 ? "its last row is incomplete"
                                                            : "at its end";
    std::string trouble;
    if (movedSince_) trouble = parts_.uri + " was renamed, deleted or replaced";
    if (cutOff)
        trouble = parts_.uri
                  + " ends inside its JSON array: it is truncated or still being written: a later "
                    "run reads further items, but rejects one that was cut in two";
    return {{{parts_.uri, place, std::max(place, parts_.input->size()), state}}, "bytes", trouble};
}

bool TextSource::hasGrown()
{
    const Result<Bytes> next = readExactly(input(), bytesFed(), 1);
    return !next.ok() || !next->empty();
}

bool TextSource::holdsItsPlace()
{
    const Bytes& last = parts_.overlap;
    const Result<Bytes> there = readExactly(input(), bytesFed() - last.size(), last.size());
    return there.ok() && *there == last;
}

Result<Source::Batch> TextSource::take(std::size_t bytesMax, std::size_t recordsMax, Instant now)
{
    FS_CHECK(bytesMax > 0);
    RecordParser& parser = *parts_.parser;
    Batch batch;
    parser.limitBatches(bytesMax);
    const bool live = !parts_.finishAtEnd && (waiting_ || !parts_.input->seekable());
    if (live && now - longRowSince_ >= kQuotePatience) parser.longRow().giveUpQuote();
    const bool wasWaiting = parser.longRow().isWaiting();
    if (recordsMax < bytesMax / kPacedRecordBytes)
        bytesMax = std::min(bytesMax, std::max(kPacedBytesMin, recordsMax * kPacedRecordBytes));
    if (recordsMax > 0) {
        // First the bytes that an earlier read left pending. They count towards `bytesMax`.
        const std::uint64_t begin = parser.position().byte;
        FS_TRY_STATUS(parser.feed({}, ended_, batch.parsed, recordsMax));
        const std::uint64_t taken = parser.position().byte - begin;
        caughtUp_ = false;
        if (batch.parsed.records.size() < recordsMax && taken < bytesMax && !ended_
            && !parser.hasBacklog()) {
            const std::uint64_t fed = bytesFed();
            const std::uint64_t toSkip = parts_.pipe ? parts_.pipe->bytesToSkip() : 0;
            FS_TRY_STATUS(readMore(bytesMax - taken, recordsMax, batch.parsed));
            if (bytesFed() > fed) grewAt_ = now;
            batch.hasBacklog = parts_.pipe ? parts_.pipe->bytesToSkip() < toSkip
                                           : bytesFed() > fed && parser.longRow().isWaiting();
            caughtUp_ = waiting_ && batch.parsed.records.size() < recordsMax
                        && !parser.hasBacklog();
            const bool whole = parser.awaitsNextRecord() && now - grewAt_ >= kRecordWholeAfter;
            const bool writerLeft = caughtUp_ && parts_.writersChange && parser.pendingBytes() > 0;
            if ((whole && !parser.hasBacklog()) || writerLeft)
                FS_TRY_STATUS(parser.flush(batch.parsed));
            // Many editors save a file without a final line break.
            const auto isLast = [this] { return input().isAbandoned() && !hasGrown(); };
            if (caughtUp_ && !keepsUnendedLine_)
                FS_TRY_STATUS(parser.finishLine(batch.parsed, isLast));
        }
        const RecordColumns& records = batch.parsed.records;
        if (!parts_.finishAtEnd && replayable() && !records.empty()
            && records[0].reason == RejectReason::kGrownLine)
            return grownLastRow(begin);
    }
    if (!batch.parsed.records.empty()) movedAt_ = now;
    if (!wasWaiting || !batch.parsed.records.empty()) longRowSince_ = now;
    batch.after = parser.position();
    batch.end = ended_ && parser.pendingBytes() == 0;
    caughtUp_ = caughtUp_ || batch.end;
    return batch;
}

Status TextSource::readMore(std::size_t bytesMax, std::size_t recordsMax, ParsedBatch& out)
{
    RecordParser& parser = *parts_.parser;
    FS_TRY(Found found, readBehind(bytesFed(), bytesMax));
    Input::Chunk& chunk = found.chunk;
    ended_ =
        chunk.end && (parts_.finishAtEnd || (!parts_.input->seekable() && !parts_.writersChange));
    waiting_ = chunk.end && !ended_;
    if (chunk.data.size() > found.known) movedSince_.reset();
    if (parts_.pipe) {
        FS_TRY_STATUS(parts_.pipe->offer(chunk.data, ended_));
        if (!parts_.pipe->done()) return {};
        const Before before = !parts_.pipe->midLine() ? Before::kLineEnd
                              : parts_.insideLongLine ? Before::kLongLine
                                                      : Before::kFinishedLine;
        FS_TRY_STATUS(parser.resumeAt(parser.position(), parts_.header, before));
        continues_ = parts_.pipe->continues();
        parts_.pipe.reset();
    }
    FS_TRY_STATUS(parser.feedBehind(std::move(chunk.data), found.known, ended_, out, recordsMax));
    // What is pending is read once more with the next bytes, so that both lie in one piece.
    const BytesView pending = parser.pending();
    const bool more = pending.size() > parts_.overlap.size() && pending.size() <= kPendingAgain;
    if (parts_.input->seekable() && more) parts_.overlap = Bytes(pending);
    return {};
}

Result<TextSource::Found> TextSource::readBehind(std::uint64_t position, std::size_t bytesMax)
{
    if (!parts_.input->seekable()) {
        FS_TRY(Input::Chunk chunk, parts_.input->read(position, bytesMax));
        return Found{std::move(chunk), 0};
    }
    Bytes& overlap = parts_.overlap;
    FS_CHECK(overlap.size() <= position);
    const std::uint64_t begin = position - overlap.size();
    FS_TRY(Input::Chunk chunk, parts_.input->read(begin, overlap.size() + bytesMax));
    while (!chunk.end && chunk.data.size() <= overlap.size()) {
        FS_TRY(const Input::Chunk more, parts_.input->read(begin + chunk.data.size(), bytesMax));
        if (more.data.empty() && !more.end) return Found{};
        chunk.data += more.data;
        chunk.end = more.end;
    }
    const std::size_t known = std::min(overlap.size(), chunk.data.size());
    if (mutant(Mutant::kTrustSourcePosition)) return Found{std::move(chunk), known};
    if (!chunk.data.starts_with(overlap)) return changedError(parts_.uri, begin, position);
    const std::size_t keep = std::min(kOverlapBytes, chunk.data.size());
    overlap = chunk.data.substr(chunk.data.size() - keep);
    return Found{std::move(chunk), known};
}

Status TextSource::lookForAnother(Instant now)
{
    if (!waiting_) return {};
    if (!parts_.input->moved()) {
        movedSince_.reset();
        return {};
    }
    if (!movedSince_) movedSince_ = now;
    if (now - *movedSince_ < kMovedFor) return {};
    return Error{Errc::kStale,
                 parts_.uri
                     + " now refers to a different file: it was renamed, deleted or replaced, "
                       "possibly by rotation; the old file was read completely: continue in the "
                       "new one with --follow, "
                       "or read it into another --data"};
}

}  // namespace foreshard

#include "engine/directory/replay_source.h"

#include "engine/archive/stored_batch.h"
#include "engine/format/record_parser.h"
#include "engine/model/job.h"
#include "engine/source/text_input.h"

#include <map>

namespace foreshard {
namespace {

// Such a record is not a whole row of the source, so no job can read it.
bool isFragment(const RecordView& record)
{
    const RejectReason reason = record.reason;
    return record.raw.empty() || reason == RejectReason::kTooLong
           || reason == RejectReason::kTornRow || reason == RejectReason::kGrownLine
           || reason == RejectReason::kLostInput || endsInsideLongLine(record);
}

class ReplaySource final : public Source {
public:
    struct Parts {
        Disk& disk;
        const Archive& archive;
        StreamSchema stored;
        StreamSchema wanted;
        SourceKind kind;
        ReplayProgress& progress;
        bool keepsHeldTimes = false;  // a quiet source may have held the stream time back
        bool hasFingerprint = false;
    };

    explicit ReplaySource(Parts parts) : parts_(std::move(parts)), frames_(parts_.archive.frames())
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return "the buffer boxes"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return parts_.hasFingerprint && isWholeSource_; }
    bool continues() const override { return false; }

private:
    struct Reader {
        std::uint64_t origin = 0;
        std::unique_ptr<RecordParser> parser;
    };

    bool isOfSet(const RowOrigin& origin) const
    {
        return parts_.stored.sources.empty() && !origin.name.empty();
    }
    Result<Bytes> headerInFile(const RecordParser& parser, const RowOrigin& origin,
                               std::size_t source) const;
    Result<RecordParser*> parserFor(const RowOrigin& origin, std::size_t source);
    Status parseRun(std::span<const RecordView> run, const RowOrigin& origin, ParsedBatch& out);
    Status append(const StoredBatch& batch, ParsedBatch& out);
    Status finish();

    Parts parts_;
    std::span<const FrameEntry> frames_;                // still to be read
    std::map<std::size_t, Reader> readers_;             // by source
    std::map<std::uint64_t, Bytes> headers_;            // by origin
    std::optional<std::vector<std::string>> inNoFile_;  // columns that every file so far lacks
    std::uint64_t bytes_ = 0;                           // handed out
    bool isWholeSource_ = false;                        // those are all bytes before the position
    std::optional<SourcePosition> lastPosition_;        // for one more batch
    Offset nextExpected_ = parts_.archive.begin();      // in the archive
};

// Empty where the format has no header.
Result<Bytes> ReplaySource::headerInFile(const RecordParser& parser, const RowOrigin& origin,
                                         std::size_t source) const
{
    constexpr std::size_t kHeadBytes = 1U << 20U;
    FS_TRY(const Dialect dialect, dialectOf(parts_.wanted, source));
    if (!parser.needsHeader() || !dialect.header) return Bytes();
    if (parts_.kind != SourceKind::kFile)
        return Error{Errc::kGap, "retention has deleted the csv header: use another --data"};
    FS_TRY(const StreamSchema own, schemaOfSource(parts_.wanted, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    const std::string& path = isOfSet(origin) ? origin.name : uri.path;
    FS_TRY(auto file, parts_.disk.openInput(path).during("read the header that retention deleted"));
    TextInput input(std::move(file), {dialect.encoding}, true);
    FS_TRY(const Bytes text, readExactly(input, 0, kHeadBytes));
    return text.substr(0, parser.headerLength(text));
}

Result<RecordParser*> ReplaySource::parserFor(const RowOrigin& origin, std::size_t source)
{
    Reader& reader = readers_[source];
    if (reader.parser && reader.origin == origin.number) return reader.parser.get();
    StreamSchema schema = parts_.wanted;
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    if (isOfSet(origin)) schema.dialect.emplace_back("union-by-name=true");
    reader.origin = origin.number;
    FS_TRY(reader.parser, makeParser(schema, uri.format, source));
    FS_TRY_STATUS(reader.parser->resumeAt({}, headers_[origin.number], Before::kOtherLines));
    return reader.parser.get();
}

Status ReplaySource::parseRun(std::span<const RecordView> run, const RowOrigin& origin,
                              ParsedBatch& out)
{
    const std::uint8_t source = run.front().source;
    FS_TRY(RecordParser* const parser, parserFor(origin, source));
    Bytes& header = headers_[origin.number];
    Bytes text;
    // The new stream gets a header where retention has deleted the old one.
    if (header.empty() && origin.lines > 0 && run.front().kind != RecordKind::kHeader) {
        FS_TRY(text, headerInFile(*parser, origin, source));
    }
    for (const RecordView& record : run)
        text += record.raw;
    RecordColumns& records = out.records;
    const std::size_t first = records.size();
    FS_TRY_STATUS(parser->feed(text, true, out));
    const bool holdsBack = parts_.keepsHeldTimes && records.size() - first == run.size();
    for (std::size_t row = first; row < records.size(); ++row) {
        records.sources.set(row, source);
        if (header.empty() && records.kinds[row] == RecordKind::kHeader) header = records.raw[row];
        if (holdsBack)
            records.streamTimes.set(
                row, std::min(records.streamTimes[row], run[row - first].streamTimeMs));
    }
    if (header.empty() || origin.name.empty()) return {};
    const std::vector<std::string> missing = parser->missingColumns();
    if (!inNoFile_) inNoFile_ = missing;
    std::erase_if(*inNoFile_, [&](const auto& name) { return !std::ranges::count(missing, name); });
    return {};
}

Status ReplaySource::append(const StoredBatch& batch, ParsedBatch& out)
{
    std::map<std::uint8_t, RowOrigin> origins;  // with the lines before the batch
    for (const RecordView& record : batch.records) {
        if (record.offset != nextExpected_++)
            return Error{Errc::kGap, "the record at offset " + std::to_string(nextExpected_ - 1)
                                         + " is missing: the buffer boxes are damaged: see "
                                           "`foreshard verify`"};
        if (!origins.contains(record.source))
            origins[record.source] = batch.originOf(parts_.stored, parts_.kind, record.source);
        origins[record.source].lines -= lineFeeds(record.raw);
    }
    for (auto first = batch.records.begin(), end = first; first != batch.records.end();
         first = end) {
        end = std::find_if(first, batch.records.end(), [first](const RecordView& record) {
            return isFragment(record) || record.source != first->source;
        });
        if (end != first) {
            FS_TRY_STATUS(parseRun({first, end}, origins[first->source], out));
            continue;
        }
        RecordView kept = *end++;
        const bool retried = kept.kind == RecordKind::kData;
        if (retried) ++parts_.progress.retried;
        kept.raw = out.pieces.emplace_back(out.arena.store(kept.raw));
        reject(kept, retried ? RejectReason::kComment : kept.reason);
        kept.source = first->source;
        out.records.append(kept);
        out.lines.push_back(0);
    }
    return {};
}

Status ReplaySource::finish()
{
    FS_TRY(const Dialect dialect, dialectOf(parts_.wanted));
    if (inNoFile_ && !inNoFile_->empty() && !dialect.unionByName)
        return Error{Errc::kInvalid, "csv column '" + inNoFile_->front()
                                         + "' not found: no file has it: check its spelling"};
    parts_.progress.complete = true;
    return {};
}

Result<Source::Batch> ReplaySource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    batch.due = {now};
    if (lastPosition_) {
        RecordView note;
        reject(note, RejectReason::kComment);
        batch.parsed.records.append(note);
        batch.parsed.lines = {0};
        batch.after = *std::exchange(lastPosition_, std::nullopt);
    }
    // Small batches are joined, but a batch of a file set has the rows of one file.
    std::optional<std::uint64_t> origin;
    for (std::size_t bytes = 0; !frames_.empty() && bytes < bytesMax / 4;) {
        std::span<const FrameEntry> rest = frames_;
        FS_TRY(const StoredBatch stored, readBatch(parts_.archive, takeBatch(rest)));
        const bool wanted =
            !stored.records.empty() && stored.frames[0].header.batch >= parts_.archive.firstBatch();
        if (wanted) {
            const std::uint64_t number = stored.originOf(parts_.stored, parts_.kind, 0).number;
            if (origin.value_or(number) != number) break;
            origin = number;
            FS_TRY_STATUS(append(stored, batch.parsed));
            batch.after = stored.after();
            for (const RecordView& record : stored.records)
                bytes += record.raw.size();
        }
        frames_ = rest;
    }
    for (const BytesView piece : batch.parsed.pieces)
        bytes_ += piece.size();
    isWholeSource_ = bytes_ == batch.after.byte;
    batch.parsed.records.renumber(parts_.progress.records);
    batch.after.nextOffset = parts_.progress.records += batch.parsed.records.size();
    // A resumed source compares the last batch with its file, so an inserted header must not be in
    // that batch: an empty record follows.
    if (origin && frames_.empty() && !isWholeSource_) lastPosition_ = batch.after;
    if (frames_.empty() && !lastPosition_) FS_TRY_STATUS(finish());
    return batch;
}

}  // namespace

Result<std::unique_ptr<Source>> openReplay(Disk& disk, const Archive& archive,
                                           const StreamSchema& stored, const StreamSchema& wanted,
                                           ReplayProgress& progress)
{
    FS_TRY(const SourceUri uri, parseSourceUri(stored.source));
    FS_TRY(const Job before, jobOf(stored));
    ReplaySource::Parts parts{disk, archive, stored, wanted, uri.kind, progress};
    parts.keepsHeldTimes =
        !stored.sources.empty() && before.reachMs() > 0 && stored.timeField == wanted.timeField;
    if (!archive.frames().empty() && archive.begin() == 0) {
        FS_TRY(const Frame last, archive.read(archive.frames().back()));
        parts.hasFingerprint = last.header.sourceAfter.hash != 0;
    }
    return {std::make_unique<ReplaySource>(std::move(parts))};
}

}  // namespace foreshard

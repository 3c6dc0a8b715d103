#include "engine/archive/rejects.h"

#include "engine/format/row_reader.h"
#include "engine/format/source_uri.h"
#include "engine/model/more_values.h"
#include "engine/operator/lateness.h"
#include "engine/source/file_ledger.h"
#include "engine/source/merged_source.h"
#include "engine/wire/record_codec.h"

#include <span>

namespace foreshard {
namespace {

// Lines are counted back from the source position behind each write batch, so that it does not
// matter what retention has removed.
class RejectWalk {
public:
    using Selection = std::function<bool(const RecordView&)>;

    RejectWalk(const Archive& archive, const StreamSchema& schema, SourceKind kind,
               Selection wanted)
        : archive_(archive), schema_(schema), kind_(kind), wanted_(std::move(wanted))
    {
    }

    Status survey();
    Status visitBatch(std::span<const FrameEntry> entries,
                      const std::function<Status(const RejectedRow&)>& visit);

private:
    struct Origin {
        std::uint64_t number = 0;  // the same for all of its rows
        std::string name;
        std::uint64_t lines = 0;
    };
    struct Memory {
        Bytes header;
        bool insideLongLine = false;
    };
    Origin originOf(const SourcePosition& after, std::size_t source) const;

    const Archive& archive_;
    const StreamSchema& schema_;
    SourceKind kind_;
    Selection wanted_;
    std::vector<std::pair<Offset, Offset>> notable_;  // ranges with headers and rejected rows
    std::map<Offset, Offset> retried_;
    std::map<std::uint64_t, Memory> memory_;
};

Status RejectWalk::survey()
{
    constexpr Offset kNear = 4096;
    const auto note = [this](const RecordView& record) {
        if (const auto row = retriedRowOf(record)) retried_[row->offset] = record.offset;
        if (record.kind != RecordKind::kHeader && !wanted_(record)) return Status{};
        if (notable_.empty() || notable_.back().second + kNear < record.offset)
            notable_.emplace_back(record.offset, 0);
        notable_.back().second = record.offset;
        return Status{};
    };
    return archive_.rebuild(archive_.begin(), archive_.end(), note);
}

RejectWalk::Origin RejectWalk::originOf(const SourcePosition& after, std::size_t source) const
{
    if (source < schema_.sources.size())
        return {source, schema_.sources[source].name, linesOfSource(after.cursor, source)};
    // A single file that becomes a set is its first mark.
    if (kind_ != SourceKind::kFile || after.cursor.empty()) return {1, {}, after.line};
    const auto [number, mark] = FileLedger::currentOf(after.cursor);
    return {number, mark.file.path, mark.line};
}

Status RejectWalk::visitBatch(std::span<const FrameEntry> entries,
                              const std::function<Status(const RejectedRow&)>& visit)
{
    const auto isNotable = [this](const FrameEntry& frame) {
        const auto range = std::partition_point(
            notable_.begin(), notable_.end(),
            [&frame](const auto& one) { return one.second < frame.firstOffset; });
        return range != notable_.end() && range->first <= frame.lastOffset;
    };
    if (std::none_of(entries.begin(), entries.end(), isNotable)) return {};
    std::vector<Frame> frames(entries.size());
    std::vector<RecordView> records;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        FS_TRY(frames[i], archive_.read(entries[i]));
        RecordUnpacker unpacker(frames[i].records);
        for (RecordView record; unpacker.next(record);)
            records.push_back(record);
    }
    std::sort(records.begin(), records.end(),
              [](const RecordView& a, const RecordView& b) { return a.offset < b.offset; });
    std::map<std::uint8_t, Origin> origins;
    for (const RecordView& record : records) {
        if (!origins.contains(record.source))
            origins[record.source] = originOf(frames.back().header.sourceAfter, record.source);
        origins[record.source].lines -= lineFeeds(record.raw);
    }
    const bool messages = kind_ == SourceKind::kKafka || kind_ == SourceKind::kNats;
    for (const RecordView& record : records) {
        Origin& origin = origins[record.source];
        const std::uint64_t before =
            std::exchange(origin.lines, origin.lines + lineFeeds(record.raw));
        Memory& memory = memory_[origin.number];
        const bool further = std::exchange(memory.insideLongLine, endsInsideLongLine(record));
        if (record.kind == RecordKind::kHeader) memory.header = record.raw;
        if (!wanted_(record) || record.offset < archive_.begin()) continue;
        RejectedRow row{record,
                        origin.name,
                        messages || record.raw.empty() ? 0 : before + 1,
                        lineFeeds(lineOf(record)) + 1,
                        !further || record.reason != RejectReason::kTooLong,
                        memory.header,
                        {}};
        if (const auto at = retried_.find(record.offset); at != retried_.end())
            row.retriedAt = at->second;
        FS_TRY_STATUS(visit(row));
    }
    return {};
}

Status forSelectedRows(const Archive& archive, const StreamSchema& schema,
                       RejectWalk::Selection wanted,
                       const std::function<Status(const RejectedRow&)>& visit)
{
    FS_TRY(const SourceUri uri, parseSourceUri(schema.source));
    RejectWalk walk(archive, schema, uri.kind, std::move(wanted));
    FS_TRY_STATUS(walk.survey());
    const std::vector<FrameEntry>& frames = archive.frames();
    for (auto first = frames.begin(); first != frames.end();) {
        const auto end = std::find_if(first, frames.end(), [first](const FrameEntry& frame) {
            return frame.batch != first->batch;
        });
        FS_TRY_STATUS(walk.visitBatch({first, end}, visit));
        first = end;
    }
    return {};
}

}  // namespace

Status forRejectedRows(const Archive& archive, const StreamSchema& schema,
                       const std::function<Status(const RejectedRow&)>& visit)
{
    const auto isRejected = [](const RecordView& record) { return isFault(record.reason); };
    return forSelectedRows(archive, schema, isRejected, visit);
}

Status forLateRows(const Archive& archive, const StreamSchema& schema,
                   const std::function<Status(const RejectedRow&)>& visit)
{
    FS_TRY(const Job job, jobOf(schema));
    return forSelectedRows(archive, schema, LatenessTest(job), visit);
}

}  // namespace foreshard

#include "engine/job/archive/rejects.h"

#include "engine/job/archive/referenced_rows.h"
#include "engine/job/archive/stored_batch.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/query/operator/lateness.h"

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
    struct Memory {
        Bytes header;
        bool insideLongLine = false;
    };

    const Archive& archive_;
    const StreamSchema& schema_;
    SourceKind kind_;
    Selection wanted_;
    std::vector<std::pair<Offset, Offset>> notable_;  // ranges with headers and rejected rows
    std::map<Offset, Offset> retried_;
    std::map<std::uint64_t, Memory> memory_;
    ReferencedRows referenced_{archive_, schema_};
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
    FS_TRY(const StoredBatch batch, readBatch(archive_, entries));
    const std::vector<RecordView>& records = batch.records;
    RowOrigins from = batch.origins(schema_, kind_);
    for (std::size_t i = 0; i < records.size(); ++i) {
        const RecordView& record = records[i];
        RowOrigin& origin = from.origins[from.ofRow[i]];
        const std::uint64_t before =
            std::exchange(origin.lines, origin.lines + lineFeeds(record.raw));
        Memory& memory = memory_[origin.number];
        const bool further = std::exchange(memory.insideLongLine, endsInsideLongLine(record));
        if (record.kind == RecordKind::kHeader) memory.header = record.raw;
        if (!wanted_(record) || record.offset < archive_.begin()) continue;
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema_, record.source)));
        RejectedRow row{record,
                        origin.name,
                        uri.kind == SourceKind::kServer || record.raw.empty() ? 0 : before + 1,
                        lineFeeds(lineOf(record)) + 1,
                        !further || record.reason != RejectReason::kTooLong,
                        memory.header,
                        {}};
        // A long quoted field continues in the following pieces.
        for (std::size_t next = i + 1;
             row.rowStart && next < records.size() && endsInsideLongLine(records[next - 1])
             && from.ofRow[next] == from.ofRow[i];
             ++next)
            row.lines += lineFeeds(lineOf(records[next]));
        if (const auto at = retried_.find(record.offset); at != retried_.end())
            row.retriedAt = at->second;
        Result<Bytes> text = Bytes();
        if (referenced_.isReference(record)) {
            text = referenced_.text(record.source, {origin.number, origin.name, before});
            if (text.ok())
                row.record.raw = *text;
            else
                row.unreadable = text.error();
        }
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
    return archive.catalog().forEachBatch({},
                                          [&](std::span<const FrameEntry> frames) -> Result<bool> {
                                              FS_TRY_STATUS(walk.visitBatch(frames, visit));
                                              return true;
                                          });
}

}  // namespace

Status forRejectedRows(const Archive& archive, const StreamSchema& schema,
                       const std::function<Status(const RejectedRow&)>& visit)
{
    const auto isRejected = [](const RecordView& record) { return isFault(record.reason); };
    return forSelectedRows(archive, schema, isRejected, visit);
}

Status forRowsBetween(const Archive& archive, const StreamSchema& schema, Offset from, Offset to,
                      const std::function<Status(const RejectedRow&)>& visit)
{
    const auto isWithin = [=](const RecordView& one) {
        return one.offset >= from && one.offset < to;
    };
    return forSelectedRows(archive, schema, isWithin, visit);
}

Status forLateRows(const Archive& archive, const StreamSchema& schema,
                   const std::function<Status(const RejectedRow&)>& visit)
{
    FS_TRY(const Job job, jobOf(schema));
    return forSelectedRows(archive, schema, LatenessTest(job), visit);
}

}  // namespace foreshard

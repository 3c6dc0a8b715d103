#include "engine/job/archive/row_lists.h"

#include "engine/common/model/plain_text.h"
#include "engine/job/archive/rejects.h"
#include "engine/job/archive/row_deadlines.h"
#include "engine/job/archive/tracing/record_trace.h"
#include "engine/query/pipeline/steps/source_rows.h"

namespace foreshard {
namespace {

struct KeptRecord {
    RecordView record;  // its views are dangling
    Bytes raw;
    Bytes header;
    std::string place;
};

std::string placeOfListed(const RejectedRow& row)
{
    if (row.line == 0) return "record " + std::to_string(row.record.offset);
    return (row.origin.empty() ? "" : printable(row.origin) + ' ') + "line "
           + std::to_string(row.line);
}

}  // namespace

Result<Findings> listRecords(const InquiryScope& scope)
{
    const std::vector<sql::SourceTable>& tables = scope.plan.sources;
    const std::string& table = scope.inquiry.text;
    const bool wantsLate = scope.inquiry.kind == InquiryKind::kLate;
    std::deque<KeptRecord> newest;
    const auto keep = [&](const RejectedRow& row) {
        const std::size_t source = row.record.source;
        if (row.rowStart
            && (table.empty() || (source < tables.size() && tables[source].name == table)))
            newest.push_front(
                {row.record, Bytes(row.record.raw), Bytes(row.header), placeOfListed(row)});
        if (newest.size() > Findings::kRowsMax) newest.pop_back();
        return Status();
    };
    FS_TRY_STATUS((wantsLate ? forLateRows : forRejectedRows)(scope.archive, scope.schema, keep));
    std::optional<sql::SourceRows> reader;
    if (!tables.empty()) {
        FS_TRY(reader, sql::SourceRows::make(scope.plan, scope.schema));
    }
    Findings found;
    for (KeptRecord& one : newest) {
        ListedRow& row = found.rows.emplace_back(ListedRow{shownRecord(one.raw), one.place});
        one.record.raw = one.raw;
        if (reader) row.reason = reader->explain(one.record, one.header);
        if (wantsLate)
            row.timeMs = one.record.eventTimeMs;
        else if (row.reason.empty())
            row.reason = rejectReasonText(one.record.reason);
    }
    return found;
}

Result<Findings> listStageRows(const InquiryScope& scope)
{
    const sql::Stage& stage = scope.plan.stages[scope.inquiry.stage - 1];
    const bool wantsLate = scope.inquiry.kind == InquiryKind::kLate;
    Findings found;
    StoredRows stored(scope, scope.inquiry.stage, found.notes);
    const RowDeadlines deadlines(stage);
    const std::int64_t nowMs = stored.watermarkMs();
    const auto take = [&](const StoredRow& row, std::size_t rowsMax) {
        const RowDeadlines::Times times = deadlines.of(row);
        if (times.isLate != wantsLate || (!wantsLate && times.releaseMs <= nowMs)) return;
        const std::int64_t markMs = wantsLate ? row.rows().watermarks[row.row] : times.releaseMs;
        if (wantsLate) found.lateByMs = std::max(found.lateByMs, markMs - times.ownMs);
        if (found.rows.size() >= rowsMax) return;
        // The members of a partial row look alike.
        const bool isMember = row.chunk->inputs[row.input].hasOnlyKey[row.row];
        const std::string text = row.text(stage) + (isMember ? " (pre-aggregated)" : "");
        if (!isMember || found.rows.empty() || found.rows.back().text != text
            || found.rows.back().timeMs != times.ownMs)
            found.rows.push_back({text, {}, {}, times.ownMs, markMs});
    };
    FS_TRY_STATUS(stored.scan([&](const SharedChunk& chunk) {
        for (StoredRow row{chunk}; row.input < chunk->inputs.size(); ++row.input)
            for (row.row = static_cast<std::uint32_t>(row.rows().size()); row.row-- > 0;)
                take(row, Findings::kRowsMax * (row.input + 1) / chunk->inputs.size());
        return wantsLate || found.rows.size() < Findings::kRowsMax;
    }));
    return found;
}

Result<std::vector<std::string>> forLateStageRows(
    const InquiryScope& scope, const std::function<Status(const ListedRow&)>& visit)
{
    std::vector<std::string> notes;
    Status status;
    for (std::uint32_t number = 1; status.ok() && number <= scope.plan.stages.size(); ++number) {
        const sql::Stage& stage = scope.plan.stages[number - 1];
        const RowDeadlines deadlines(stage);
        const auto examine = [&](const StoredRow& row) {
            const RowDeadlines::Times times = deadlines.of(row);
            if (!times.isLate || !status.ok()) return;
            status = visit({row.text(stage),
                            "stage " + std::to_string(number),
                            {},
                            times.ownMs,
                            row.rows().watermarks[row.row]});
        };
        FS_TRY_STATUS(StoredRows(scope, number, notes).scan([&](const SharedChunk& chunk) {
            for (StoredRow row{chunk}; row.input < chunk->inputs.size(); ++row.input)
                for (row.row = 0; row.row < row.rows().size(); ++row.row)
                    examine(row);
            return status.ok();
        }));
    }
    if (!status.ok()) return status.error();
    return notes;
}

}  // namespace foreshard

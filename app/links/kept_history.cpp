#include "app/links/kept_history.h"

#include "engine/storage/history/history_reader.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/read_picture.h"

#include <functional>

namespace foreshard {
namespace {

constexpr std::int64_t kRowsMax = 200'000;  // of each kind: the samples of two days

// `select` ends where another condition may follow.
Status eachRow(Sqlite& database, const std::string& select, ui::WallRange range,
               const std::function<void(const SqliteStatement&)>& take)
{
    FS_TRY(SqliteStatement rows,
           database.prepare(select + " wall_ms BETWEEN ? AND ? ORDER BY wall_ms LIMIT ?"));
    rows.bind(range.fromMs).bind(range.toMs).bind(kRowsMax);
    while (true) {
        FS_TRY(const bool another, rows.step());
        if (!another) return {};
        take(rows);
    }
}

Result<std::string> verdictOn(const std::string& path)
{
    FS_TRY(const auto database, openHistory(path, true));
    return database->word("PRAGMA quick_check(1)");
}

}  // namespace

Status checkHistory(const std::string& path)
{
    const Result<std::string> verdict = verdictOn(path);
    if (verdict.ok() ? *verdict == "ok" : verdict.error().code != Errc::kCorrupt) return {};
    return Error{Errc::kCorrupt,
                 "history.sqlite is unreadable: past events and charts are missing, but no "
                 "records: restore the file from a backup, or delete it"};
}

Result<ui::KeptHistory> fetchKeptHistory(const ui::AskEngine& ask, ui::WallRange range)
{
    Command command;
    command.body = HistoryCommand{range.fromMs, range.toMs, kPeriodMomentsMax};
    FS_TRY(const CommandReply reply, ask(std::move(command), 30s));
    FS_TRY(HistoryPeriod period, decodePeriod(reply.history));
    std::erase_if(period.events,
                  [](const EventSnapshot& one) { return one.severity == EventSeverity::kInfo; });
    return ui::KeptHistory{std::move(period.events), std::move(period.recoveries),
                           std::move(period.cluster)};
}

Result<ui::KeptHistory> readKeptHistory(const std::string& path, ui::WallRange range)
{
    ui::KeptHistory kept;
    FS_TRY(const auto reader, HistoryReader::open(path));
    const HistoryQuery recoveries{"recovery", range.fromMs, kRowsMax, range.toMs};
    FS_TRY(const std::vector<HistoryRow> rows, reader->read(recoveries));
    for (const HistoryRow& row : rows)
        if (const auto recovery = recoveryOf(row); recovery.ok())
            kept.recoveries.push_back(*recovery);
    const auto takeEvent = [&kept](const SqliteStatement& row) {
        EventSnapshot& event = kept.events.emplace_back();
        event.wallMs = row.number(0);
        event.severity = row.number(1) > 1 ? EventSeverity::kError : EventSeverity::kWarning;
        event.text = row.text(2);
    };
    const auto takeSample = [&kept](const SqliteStatement& row) {
        ui::ClusterSample& sample = kept.samples.emplace_back();
        sample.wallMs = row.number(0);
        sample.recordsPerSecond = static_cast<double>(row.number(1));
        sample.latency.p99 = row.number(2);
    };
    FS_TRY(const auto database, openHistory(path, true));
    FS_TRY_STATUS(eachRow(*database,
                          "SELECT wall_ms, severity, text FROM event WHERE severity > 0 AND", range,
                          takeEvent));
    FS_TRY_STATUS(
        eachRow(*database,
                "SELECT wall_ms, round(records_per_second), latency_p99_us FROM sample_total WHERE",
                range, takeSample));
    return kept;
}

}  // namespace foreshard

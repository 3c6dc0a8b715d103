#include "ui/workbench/query_texts.h"

#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {
namespace {

QString inputPattern(QueryRows::Coverage coverage)
{
    switch (coverage) {
        case QueryRows::Coverage::kReading:
            return QObject::tr("Input: %1 rows so far, still reading.");
        case QueryRows::Coverage::kAll:
            return QObject::tr("Input: all %1 rows, and new ones as they arrive.");
        case QueryRows::Coverage::kSnapshot:
            return QObject::tr("Input: all %1 rows that were there when the query began.");
        case QueryRows::Coverage::kRowLimit:
            return QObject::tr("Input: only the first %1 rows.");
        case QueryRows::Coverage::kSizeLimit:
            return QObject::tr(
                "Input: only the first %1 rows, because the preview's memory is full.");
        case QueryRows::Coverage::kViews:
            return QObject::tr(
                "Input: all %1 rows of the running job's views, without open windows.");
        case QueryRows::Coverage::kPartOfViews:
            return QObject::tr("Input: only %1 rows, because a view is too large to fetch.");
        case QueryRows::Coverage::kRunningStatements:
        case QueryRows::Coverage::kStatements:
            break;
    }
    return {};
}

QString rejectsText(std::uint64_t count, const std::string& first)
{
    return QObject::tr("\u25B3 Rejected records: %1 (%2)")
        .arg(formatCount(count), engineText(first, 200));
}

QStringList watermarkTexts(const DeclaredTable& table, WallMillis nowMs)
{
    constexpr std::int64_t kLongMs = 3'600'000;
    const TimeSurvey& survey = table.survey;
    const QString pattern =
        survey.isComplete
            ? QObject::tr("In all %1 rows, %2 is at most %3 out of order. The watermark waits %4.")
            : QObject::tr(
                "In the first %1 rows, %2 is at most %3 out of order. The watermark waits %4.");
    QStringList lines{pattern.arg(formatCount(survey.rows),
                                  plainText(table.name + '.' + table.timeColumn, 100),
                                  formatSpan(survey.disorderMs), formatSpan(survey.delayMs))};
    if (survey.stragglers > 0)
        lines << QObject::tr("\u25B3 Late rows, which the results lack: %1")
                     .arg(formatCount(survey.stragglers));
    if (survey.latestMs == kNoTime) return lines;
    if (survey.latestMs + survey.delayMs > nowMs + kLongMs)
        lines << QObject::tr(
                     "\u25B3 The last windows stay open until %1. If the input is complete, choose "
                     "\u201CClose all windows and finish\u201D in Settings.")
                     .arg(formatEventTime(survey.latestMs + survey.delayMs).section(u'.', 0, 0));
    else if (table.isStream && survey.isComplete
             && survey.latestMs + survey.delayMs < nowMs - kLongMs)
        lines << QObject::tr(
            "\u25B3 After a pause, idle moves event time to the present. Remove that option "
            "if more messages with old times will follow.");
    return lines;
}

}  // namespace

QString coverageText(const QueryRows& rows, const QueryRows::Output& shown)
{
    const QString result = rows.hasWindows ? QObject::tr("Result rows: %1, including open windows.")
                                           : QObject::tr("Result rows: %1.");
    const QString input = inputPattern(rows.coverage);
    QStringList parts{input.isEmpty() ? input : input.arg(formatCount(rows.rowsRead)),
                      result.arg(formatCount(shown.rows.all))};
    if (rows.coverage == QueryRows::Coverage::kRunningStatements)
        parts = {QObject::tr("The statements are running\u2026")};
    if (rows.coverage == QueryRows::Coverage::kStatements) parts.removeFirst();
    if (rows.coverage == QueryRows::Coverage::kStatements && shown.rows.headers.empty())
        parts = {QObject::tr("Done.")};
    if (shown.rows.rows.size() < shown.rows.all)
        parts << (shown.newestFirst ? QObject::tr("The newest %1 are shown.")
                                    : QObject::tr("The first %1 are shown."))
                     .arg(formatCount(shown.rows.rows.size()));
    return parts.join(u' ');
}

QStringList lossTexts(const QueryRows& rows)
{
    QStringList lines;
    for (const std::string& message : rows.messages)
        lines << engineText(message);
    if (!rows.waitingFor.empty()) lines << QStringLiteral("\u25B3 ") + engineText(rows.waitingFor);
    if (rows.rejected > 0) lines << rejectsText(rows.rejected, rows.firstReject);
    if (rows.late > 0)
        lines << QObject::tr("\u25B3 Late rows, which the results lack: %1")
                     .arg(formatCount(rows.late));
    if (rows.valueErrors > 0)
        lines << QObject::tr("\u25B3 Values that became NULL: %1 (%2)")
                     .arg(formatCount(rows.valueErrors), engineText(rows.firstValueError, 200));
    if (!rows.withoutIdle.empty())
        lines << QObject::tr(
            "\u25B3 In a job, the last windows stay open until later rows arrive.");
    return lines;
}

QString declarationText(const DeclaredTable& table, TableRole role, WallMillis nowMs)
{
    constexpr std::size_t kDoubtsShown = 3;
    const QString name = plainText(table.name, 60);
    if (role == TableRole::kSink)
        return QObject::tr("Write to it with INSERT INTO %1 SELECT \u2026").arg(name);
    QStringList lines;
    if (role == TableRole::kLookup)
        lines << QObject::tr("%1 is a lookup table: use it after JOIN.").arg(name);
    else if (table.timeColumn.empty())
        lines << QObject::tr("%1 has no event time, so it has no watermark.").arg(name);
    else
        lines = watermarkTexts(table, nowMs);
    if (table.survey.rejected > 0)
        lines << rejectsText(table.survey.rejected, table.survey.firstReject);
    for (std::size_t i = 0; i < std::min(table.doubts.size(), kDoubtsShown); ++i)
        lines << QStringLiteral("\u25B3 ") + engineText(table.doubts[i]);
    return lines.join(u'\n');
}

}  // namespace foreshard::ui

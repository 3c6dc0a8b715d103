#include "ui/overview/account_texts.h"

#include "ui/bridge/health/waiting_rows.h"
#include "ui/bridge/stage_names.h"

namespace foreshard::ui {
namespace {

decltype(AccountLine::counts) countsOf(const RowAccount& rows, std::uint64_t output)
{
    return {rows.input(),  rows.emitted,   rows.filtered, rows.late,
            rows.rejected, rows.waiting(), output};
}

bool countsTables(const ClusterSnapshot& snapshot)
{
    return !snapshot.source.tables.empty() && !snapshot.stages.empty()
           && snapshot.stages.front().countsWaiting;
}

QString intervalAtLeast(std::int64_t ms)
{
    std::pair<std::int64_t, const char*> unit{1000, "SECOND"};
    for (const auto& larger :
         {decltype(unit){60'000, "MINUTE"}, {3'600'000, "HOUR"}, {kDayMs, "DAY"}})
        if (ms > 2 * larger.first) unit = larger;
    return QStringLiteral("INTERVAL '%1' %2")
        .arg(ms / unit.first + 1)
        .arg(QLatin1String(unit.second));
}

QString watermarkAdvice(const ClusterSnapshot& snapshot, std::size_t stage, std::int64_t lateByMs)
{
    if (lateByMs <= 0) return QObject::tr("A longer interval in WATERMARK includes such rows.");
    QStringList clauses;
    for (const TableSnapshot& table : snapshot.source.tables) {
        if (!reachesStage(table.name, snapshot.stages, stage)) continue;
        const QString time = plainText(table.timeColumn.empty() ? "time" : table.timeColumn, 40);
        clauses << QStringLiteral("%1: WATERMARK FOR %2 AS %2 - %3")
                       .arg(plainText(table.name, 40), time,
                            intervalAtLeast(table.delayMs + lateByMs));
    }
    return QObject::tr(
               "They were up to %1 behind the watermark. This includes them, and delays results by "
               "as much:")
               .arg(formatSpan(lateByMs))
           + u'\n' + clauses.join(u'\n');
}

AccountNote explainSource(const ClusterSnapshot& snapshot, const AccountLine& line,
                          AccountPart part)
{
    const bool ofTable = countsTables(snapshot);
    if (part == AccountPart::kInput)
        return {ofTable
                    ? QObject::tr("Records that the job has read, without headers and blank lines. "
                                  "All counts begin again when the number of partitions changes.")
                    : QObject::tr("Records that the job has read since start-up.")};
    if (part == AccountPart::kFiltered)
        return {
            QObject::tr("Records that are not rows of the job, such as tombstones, changes of "
                        "other tables, or those that the source's filter excludes.")};
    if (part == AccountPart::kRejected)
        return {
            QObject::tr("Records that could not be parsed, or whose values do not fit their "
                        "columns. They are missing from the results."),
            QObject::tr("Change the column's type or the table's format, and reprocess the job."),
            Inquiry{InquiryKind::kRejected,
                    ofTable ? snapshot.source.tables[line.index].name : ""}};
    if (part == AccountPart::kLate || part == AccountPart::kWaiting)
        return {QObject::tr(
            "A source passes its rows on at once. The Streams tab shows what is still unread.")};
    return {QObject::tr("Records that were parsed and passed on.")};
}

AccountNote explainOperator(AccountPart part)
{
    if (part == AccountPart::kLate)
        return {QObject::tr("Rows that arrived after the watermark had closed their window. They "
                            "are missing from the results."),
                QObject::tr("A longer lateness includes such rows."), Inquiry{InquiryKind::kLate}};
    if (part == AccountPart::kFiltered)
        return {QObject::tr("Duplicates that the operator has dropped.")};
    return {QObject::tr(
        "Only SQL jobs count this. The results of an operator include its open windows.")};
}

AccountNote explainWaiting(const ClusterSnapshot& snapshot, std::size_t index)
{
    const StageSnapshot& stage = snapshot.stages[index];
    const RowAccount rows = accountOf(stage.figures);
    AccountNote note{(stage.joins ? QObject::tr("In the join's buffer, where further partners can "
                                                "find them: %1. Queued for a shard: %2.")
                                  : QObject::tr("In open windows: %1. Queued for a shard: %2."))
                         .arg(formatCount(rows.held), formatCount(rows.queued))};
    if (rows.held == 0) return note;
    note.rows = Inquiry{InquiryKind::kWaiting, {}, static_cast<std::uint32_t>(index + 1)};
    if (stage.timed && isEventTime(stage.figures.nextTimerMs))
        note.meaning +=
            u' '
            + QObject::tr("The watermark (UTC) is %1; the next rows leave when it reaches %2.")
                  .arg(stageWatermarkText(stage), formatEventTime(stage.figures.nextTimerMs));
    const QStringList quiet = stallingTables(snapshot, index);
    if (stage.holdsOutput && !quiet.isEmpty()) note.remedy = idleAdvice(quiet);
    return note;
}

AccountNote explainStage(const ClusterSnapshot& snapshot, std::size_t index, AccountPart part,
                         std::int64_t lateByMs)
{
    const StageSnapshot& stage = snapshot.stages[index];
    const auto& counts = stage.figures;
    switch (part) {
        case AccountPart::kInput:
            return {
                QObject::tr(
                    "Rows from %1. A pre-aggregated row counts as the rows that it stands for. "
                    "Copies for further windows, array elements, lookup matches or buckets: %2.")
                    .arg(stageInputsText(snapshot.stages, stage), formatCount(counts.steps.added))};
        case AccountPart::kEmitted:
            if (!stage.joins) return {QObject::tr("Rows that the stage's output reflects.")};
            return {
                QObject::tr("Rows of both sides, with or without a partner. The join has produced "
                            "%1 rows; an inner join produces none for a row without a partner.")
                    .arg(formatCount(counts.rowsOut)),
                QObject::tr("To list the rows without a partner, add a view with a LEFT JOIN where "
                            "the other side's key IS NULL.")};
        case AccountPart::kFiltered:
            return {
                QObject::tr(
                    "Rows that a condition or a top-N excludes, or that have no time or join key."),
                QObject::tr("If these rows should count, check the WHERE and ON clauses. A "
                            "comparison with NULL is never true.")};
        case AccountPart::kLate:
            return {explainOperator(part).meaning, watermarkAdvice(snapshot, index, lateByMs),
                    Inquiry{InquiryKind::kLate, {}, static_cast<std::uint32_t>(index + 1)}};
        case AccountPart::kRejected:
            return {QObject::tr("Only sources reject rows. Values that this stage could not "
                                "compute and made NULL: %1.")
                        .arg(formatCount(counts.valueErrors))};
        case AccountPart::kWaiting:
            return explainWaiting(snapshot, index);
        case AccountPart::kOutput:
            break;
    }
    return {QObject::tr("Rows that the stage has produced; an update counts twice. Further result "
                        "rows that a condition such as HAVING has removed: %1.")
                .arg(formatCount(counts.outputsDropped))};
}

}  // namespace

QStringList accountPartTitles()
{
    return {QObject::tr("Input"),   QObject::tr("Emitted"),  QObject::tr("Filtered"),
            QObject::tr("Late"),    QObject::tr("Rejected"), QObject::tr("Waiting"),
            QObject::tr("Rows out")};
}

std::vector<AccountLine> accountLinesOf(const ClusterSnapshot& snapshot, bool isPast)
{
    const SourceSnapshot& source = snapshot.source;
    std::vector<AccountLine> lines;
    for (std::size_t i = 0; countsTables(snapshot) && i < source.tables.size(); ++i) {
        const TableSnapshot& table = source.tables[i];
        lines.push_back(
            {plainText(table.name, 40), true, i, countsOf(accountOf(table), table.accepted)});
    }
    if (lines.empty()) {
        const RowAccount read{source.recordsIn, source.recordsFiltered, 0, source.recordsRejected};
        lines.push_back({QObject::tr("Source"), true, 0, countsOf(read, source.recordsIn)});
        isPast = isPast || snapshot.uptimeSeconds == 0;
    }
    for (AccountLine& line : lines)
        if (isPast) line.counts = {};
    const QStringList titles = stageTitles(snapshot.stages);
    for (std::size_t i = 0; i < snapshot.stages.size(); ++i) {
        const auto& counts = snapshot.stages[i].figures;
        lines.push_back({titles[static_cast<qsizetype>(i)], false, i,
                         countsOf(accountOf(counts), counts.rowsOut)});
        lines.back().holdsOutput = snapshot.stages[i].holdsOutput;
        lines.back().joins = snapshot.stages[i].joins;
        lines.back().shuffles = workOfStage(snapshot.stages[i]).startsWith(u"shuffle");
        if (!hasAccount(snapshot.stages[i]))
            lines.back().counts = {{counts.rowsIn, {}, {}, counts.late, 0, {}, counts.rowsOut}};
    }
    for (std::size_t i = 0; snapshot.stages.empty() && i < snapshot.operators.size(); ++i) {
        const OperatorSnapshot& one = snapshot.operators[i];
        lines.push_back({plainText(one.name, 40),
                         false,
                         i,
                         {{{}, {}, one.figures.dropped, one.figures.late, {}, {}, {}}}});
    }
    return lines;
}

AccountNote explainCount(const ClusterSnapshot& snapshot, const AccountLine& line, AccountPart part,
                         std::int64_t lateByMs)
{
    const bool isKnown = line.counts.at(static_cast<std::size_t>(part)).has_value();
    if (!isKnown && !line.isSource && !snapshot.stages.empty())
        return {
            QObject::tr("This was not counted at the displayed moment. A job that an earlier "
                        "release has planned counts it after it is reprocessed.")};
    AccountNote note = line.isSource ? explainSource(snapshot, line, part)
                       : snapshot.stages.empty()
                           ? explainOperator(part)
                           : explainStage(snapshot, line.index, part, lateByMs);
    return isKnown && line.count(part) == 0 ? AccountNote{note.meaning} : note;
}

}  // namespace foreshard::ui

#include "ui/window/incident_report.h"

#include "ui/bridge/health/happenings.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QAbstractTextDocumentLayout>
#include <QBuffer>
#include <QCoreApplication>
#include <QImage>
#include <QPainter>
#include <QTextDocument>

#include <algorithm>
#include <span>

namespace foreshard::ui {
namespace {

constexpr std::size_t kRowsMax = 200;      // of each table
constexpr WallMillis kSampleMsMax = 1000;  // beyond it no engine ran

QString tr(const char* text) { return QCoreApplication::translate("report", text); }

// As a cell of a table: what would be markup is escaped.
QString cell(const QString& text)
{
    QString safe;
    for (const QChar one : text) {
        if (QStringLiteral("\\`*_{}[]<>#|!").contains(one)) safe += u'\\';
        safe += one;
    }
    return safe;
}

QString moment(WallMillis at) { return formatDateTime(at).section(QLatin1Char(' '), 0, 1); }

QString row(const QStringList& cells)
{
    return QStringLiteral("| %1 |\n").arg(cells.join(QStringLiteral(" | ")));
}

QString head(const QStringList& titles)
{
    return row(titles) + u'|' + QStringLiteral("---|").repeated(titles.size()) + u'\n';
}

// Those of `kept` that are older than all of `remembered`.
template <class Kept, class Remembered>
std::span<const Kept> before(const std::vector<Kept>& kept,
                             const std::deque<Remembered>& remembered)
{
    return {kept.begin(), std::find_if(kept.begin(), kept.end(), [&](const Kept& one) {
                return !remembered.empty() && one.wallMs >= remembered.front().wallMs;
            })};
}

QString leftOut(std::size_t count)
{
    if (count <= kRowsMax) return {};
    return u'\n' + tr("Later rows are omitted: choose a shorter time range.") + u'\n';
}

// Samples are of different density: each counts for the time since the one before.
QString figures(const SnapshotHistory& history, const KeptHistory& kept, WallRange range)
{
    double most = 0;
    double sum = 0;
    double weights = 0;
    std::int64_t p99 = 0;
    std::optional<WallRange> known;
    const auto take = [&](const auto& sample) {
        if (!range.has(sample.wallMs)) return;
        if (!known) known = {sample.wallMs, sample.wallMs};
        const auto weight = static_cast<double>(
            std::clamp<WallMillis>(sample.wallMs - known->toMs, 1, kSampleMsMax));
        known->toMs = sample.wallMs;
        most = std::max(most, sample.recordsPerSecond);
        sum += sample.recordsPerSecond * weight;
        weights += weight;
        p99 = std::max(p99, sample.latency.p99);
    };
    std::ranges::for_each(before(kept.samples, history.cluster()), take);
    std::ranges::for_each(history.cluster(), take);
    if (!known) return tr("No data for this time.") + u'\n';
    return tr("Metrics are available from %1 to %2.")
               .arg(formatDateTime(known->fromMs), formatDateTime(known->toMs))
           + u'\n'
           + tr("Records: %1 on average, %2 at most. The highest p99 was %3.")
                 .arg(formatRate(sum / weights), formatRate(most), formatMicros(p99))
           + u'\n';
}

QString recoveries(const SnapshotHistory& history, const KeptHistory& kept, WallRange range)
{
    QString rows;
    std::size_t count = 0;
    const auto older = before(kept.recoveries, history.recoveries());
    std::deque<RecoverySnapshot> all = history.recoveries();
    all.insert(all.begin(), older.begin(), older.end());
    for (const RecoverySnapshot& one : all) {
        if (!range.has(one.wallMs) || one.cause == RestoreCause::kMove || ++count > kRowsMax)
            continue;
        const auto millis = [](std::int64_t ms) { return formatMillis(static_cast<double>(ms)); };
        rows += row({moment(one.wallMs), shardName(one.shard), tr(nameOf(one.cause)),
                     millis(one.detectMs), millis(one.loadMs), millis(one.replayMs),
                     millis(one.totalMs), formatCount(one.recordsReplayed)});
    }
    if (rows.isEmpty()) return {};
    return QStringLiteral("\n## %1\n\n").arg(tr("Recoveries"))
           + head({tr("Time (UTC)"), tr("Shard"), tr("Cause"), tr("Detected"), tr("Loaded"),
                   tr("Replayed"), tr("Total"), tr("Records")})
           + rows + leftOut(count);
}

QString happenings(const SnapshotHistory& history, const KeptHistory& kept,
                   const ClusterSnapshot& newest, const std::vector<Note>& notes, WallRange range)
{
    QString rows;
    std::size_t count = 0;
    std::vector<Happening> all = happeningsOf(history, newest, notes);
    for (const EventSnapshot& event : before(kept.events, history.events()))
        all.push_back({event.wallMs, HappeningKind::kAlert, eventText(event), {}});
    std::ranges::stable_sort(all, {}, &Happening::wallMs);
    for (const Happening& one : all) {
        if (!range.has(one.wallMs) || ++count > kRowsMax) continue;
        rows += row({moment(one.wallMs), glyphOf(one.kind) + u' ' + cell(one.text)});
    }
    if (rows.isEmpty()) rows = row({unknownText(), tr("No incidents were recorded.")});
    return QStringLiteral("\n## %1\n\n").arg(tr("Events"))
           + head({tr("Time (UTC)"), tr("Description")}) + rows + leftOut(count);
}

QString intervals(const SnapshotHistory& history, WallRange range)
{
    QString rows;
    std::size_t count = 0;
    for (const IntervalChange& one : history.decisions()) {
        if (!range.has(one.wallMs) || one.wasMs == 0 || ++count > kRowsMax) continue;
        rows += row({moment(one.wallMs), shardName(one.shard), formatInterval(one.wasMs),
                     formatInterval(one.intervalMs), cell(engineText(one.reason))});
    }
    if (rows.isEmpty()) return {};
    return QStringLiteral("\n## %1\n\n").arg(tr("Checkpoint intervals"))
           + head({tr("Time (UTC)"), tr("Shard"), tr("From"), tr("To"), tr("Reason")}) + rows
           + leftOut(count);
}

}  // namespace

QString incidentReport(const SnapshotHistory& history, const KeptHistory& kept,
                       const ClusterSnapshot& newest, const std::vector<Note>& notes,
                       WallRange range)
{
    return QStringLiteral("# %1\n\n")
               .arg(tr("Foreshard, %1 to %2")
                        .arg(formatDateTime(range.fromMs), formatDateTime(range.toMs)))
           + (newest.partitions.empty()
                  ? tr("%1 shards on %2 nodes; data directory: %3").arg(newest.shards.size())
                  : tr("%1 partitions on %2 machines; %3").arg(newest.partitions.size()))
                 .arg(newest.nodes.size())
                 .arg(cell(plainText(newest.dataDirectory)))
           + QStringLiteral("\n\n") + figures(history, kept, range)
           + happenings(history, kept, newest, notes, range) + recoveries(history, kept, range)
           + intervals(history, range);
}

QByteArray pictureOfReport(const QString& markdown)
{
    constexpr double kWidth = 1100;
    constexpr double kMargin = 24;
    constexpr double kHeightMax = 32'000;  // that can be painted on
    QTextDocument document;
    document.setMarkdown(markdown);
    document.setDocumentMargin(kMargin);
    document.setTextWidth(kWidth);
    const double scale = std::min(1.0, kHeightMax / document.size().height());
    QImage picture((document.size() * scale).toSize(), QImage::Format_RGB32);
    picture.fill(Qt::white);
    QPainter painter(&picture);
    painter.scale(scale, scale);
    QAbstractTextDocumentLayout::PaintContext context;
    context.palette.setColor(QPalette::Text, Qt::black);
    document.documentLayout()->draw(&painter, context);
    painter.end();
    QBuffer file;
    picture.save(&file, "PNG");
    return file.data();
}

}  // namespace foreshard::ui

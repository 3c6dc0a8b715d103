#include "ui/views/streams_view.h"

#include "engine/common/model/status/finding_codes.h"
#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/bridge/partition_texts.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/views/load_charts_panel.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/figure_list.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QLabel>
#include <QStackedWidget>
#include <QTableView>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kStackedFrom = 680;  // pixels of the page's height

// The ends of the input are known only as of the last read.
bool isReadingPaused(const ClusterSnapshot& snapshot)
{
    return snapshot.flow.sourceBlocked >= kOneNode / 2 && !snapshot.source.end;
}

QString sinkStateOf(const ClusterSnapshot& snapshot)
{
    if (!snapshot.sink.problem.empty()) return engineText(snapshot.sink.problem);
    for (const char* const code : {finding::kSinkRefusing, finding::kSlowSink})
        if (const Finding* const found = findingWith(snapshot, code))
            return engineText(found->text);
    return snapshot.flow.writtenPerSecond > 0 || !snapshot.flow.measured
               ? QObject::tr("accepting rows")
               : QObject::tr("waiting for rows");
}

QString stateOf(const ClusterSnapshot& snapshot, bool live)
{
    const SourceSnapshot& source = snapshot.source;
    if (!source.problem.empty()) return engineText(source.problem);
    if (source.end) return QObject::tr("ended");
    if (!live) return QObject::tr("no engine is running");
    // A refusal that the sink does not report has ended its worker.
    if (findingWith(snapshot, finding::kSinkRefusing) != nullptr
        && (isReadingPaused(snapshot) || snapshot.sink.problem.empty()))
        return QObject::tr("paused until the sink accepts rows");
    return isReadingPaused(snapshot) ? QObject::tr("paused while the job catches up")
                                     : QObject::tr("being read");
}

QString addressesOf(const SourceSnapshot& source)
{
    QStringList lines;
    for (const TableSnapshot& table : source.tables)
        lines << plainText(table.name + ": " + table.address);
    return lines.isEmpty() ? plainText(source.uri) : lines.join(u'\n');
}

QString amountOf(const SourceSight& sight, std::uint64_t amount)
{
    return sight.unit == "bytes" ? formatBytes(amount) : formatCount(amount);
}

QString lagOf(const ClusterSnapshot& snapshot)
{
    const SourceSight& sight = snapshot.source.sight;
    if (sight.partCount == 0) return unknownText();
    QString lag = amountOf(sight, sight.lag)
                  + (sight.unit == "bytes" ? QString() : u' ' + engineText(sight.unit));
    if (isReadingPaused(snapshot)) lag = QObject::tr("%1 at the last read").arg(lag);
    if (sight.partCount <= sight.parts.size()) return lag;
    return QObject::tr("%1; the table shows the %2 of %3 parts with the highest lag")
        .arg(lag, formatCount(sight.parts.size()), formatCount(sight.partCount));
}

// Empty if the job does not shuffle.
QString shuffleOf(const ShuffleSight& shuffle)
{
    if (shuffle == ShuffleSight{}) return {};
    return QObject::tr("%1 rows sent, %2 received")
        .arg(formatCount(shuffle.rowsSent), formatCount(shuffle.rowsReceived));
}

// Empty for a whole cluster, because each partition has its own offsets.
QString offsetsOf(const ClusterSnapshot& snapshot)
{
    if (isWholeCluster(&snapshot)) return {};
    const SourceSnapshot& source = snapshot.source;
    return QObject::tr("started at %1, next %2")
        .arg(formatOffset(source.startOffset),
             formatOffset(std::max(source.nextOffset, source.startOffset + source.recordsIn)));
}

QString placeOf(const RejectSample& sample)
{
    const QString line = formatCount(sample.line);
    return sample.part.empty() ? QObject::tr("line %1").arg(line)
                               : plainText(sample.part).section(u'/', -1) + u':' + line;
}

QString lineOf(const RejectNote& note)
{
    if (note.reason == RejectReason::kNone) return unknownText();
    return QObject::tr("line %1: %2")
        .arg(formatCount(note.line), engineText(rejectReasonText(note.reason)));
}

QLabel* makeSentence(QWidget* parent)
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    return label;
}

}  // namespace

StreamsView::StreamsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge)
{
    auto* page = new QWidget(this);
    source_ = new FigureList(
        theme, tr("Source"),
        {tr("Input"), tr("State"), tr("Unread"), tr("Rate"), tr("Bytes read"), tr("Records"),
         tr("Offsets"), tr("Shuffle"), tr("Note"), tr("Dead letters")},
        page);
    sink_ = new FigureList(theme, tr("Sink"),
                           {tr("Destination"), tr("State"), tr("Rows written"), tr("Bytes written"),
                            tr("Pending"), tr("Delivery"), tr("Delivery latency")},
                           page);
    auto* streams = new QHBoxLayout;
    streams->setSpacing(space::kBetweenCards);
    streams->addWidget(source_, 1);
    streams->addWidget(sink_, 1);
    acknowledgement_ = makeSentence(page);
    acknowledgement_->hide();
    rejectsHead_ = makeSentence(page);
    rejects_ =
        new TextRowsModel({tr("Reason"), tr("Rows"), tr("First and latest"), tr("Text")}, this);
    rejects_->setNumberColumns({1});
    table_ = makePlainTable(rejects_, tr("Rejected lines"), page);
    table_->setColumnWidth(0, 300);
    table_->setColumnWidth(2, 180);
    table_->horizontalHeader()->setStretchLastSection(true);
    parts_ = new TextRowsModel({tr("Part"), tr("Position"), tr("Lag"), tr("State")}, this);
    parts_->setNumberColumns({1, 2});
    partsTable_ = makePlainTable(parts_, tr("Files, partitions or producers of the source"), page);
    partsTable_->setTextElideMode(Qt::ElideMiddle);
    partsTable_->horizontalHeader()->setStretchLastSection(true);
    rate_ = new LoadChartsPanel(theme, tr("Records/s"), {{}}, page);
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    column->addLayout(streams);
    column->addWidget(acknowledgement_);
    progress_ = new QBoxLayout(QBoxLayout::LeftToRight);
    progress_->setSpacing(space::kBetweenCards);
    progress_->addWidget(partsTable_, 3);
    progress_->addWidget(rate_, 2);
    column->addLayout(progress_, 3);
    column->addWidget(rejectsHead_);
    column->addWidget(table_, 2);
    pages_ = new QStackedWidget(this);
    pages_->addWidget(makeEmptyLabel(
        tr("No source yet. The source and the sink appear here once an engine is connected."),
        this));
    pages_->addWidget(page);
    auto* all = new QVBoxLayout(this);
    all->setContentsMargins(0, 0, 0, 0);
    all->addWidget(pages_);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &StreamsView::refresh);
    refresh();
}

void StreamsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void StreamsView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    pages_->setCurrentIndex(snapshot ? 1 : 0);
    if (!snapshot || !isVisible()) return;
    showSource(*snapshot);
    showSink(*snapshot);
    showParts(*snapshot);
    showRejects(snapshot->source);
    const QString now = bridge_.live() ? formatRate(snapshot->recordsPerSecond) : unknownText();
    rate_->setWords(now, now);
    if (!turn_.isPending()) drawRate();
}

void StreamsView::drawRate()
{
    if (!bridge_.snapshot() || !isVisible()) return;
    const auto rate = lineAcross(bridge_.history().cluster(), bridge_.time().visible(),
                                 [](const ClusterSample& one) { return one.recordsPerSecond; });
    double most = 0;
    for (const ChartPoint& point : rate)
        most = std::max(most, point.value);
    rate_->setTime(bridge_);
    rate_->setHighest(axisEnd(most, 100));
    rate_->setLine(0, rate);
}

void StreamsView::showSource(const ClusterSnapshot& snapshot)
{
    const SourceSnapshot& source = snapshot.source;
    const bool live = bridge_.live();
    // The tables' counts survive the restart of a worker.
    std::uint64_t accepted = 0;
    for (const TableSnapshot& table : source.tables)
        accepted += table.accepted;
    const QString records = accepted > source.recordsIn && !bridge_.rewound()
                                ? formatCount(accepted)
                                : tr("%1 since start-up").arg(formatCount(source.recordsIn));
    source_->setFigures({addressesOf(source), stateOf(snapshot, live), lagOf(snapshot),
                         live ? formatRate(snapshot.recordsPerSecond) : unknownText(),
                         formatBytes(source.bytesIn), records, offsetsOf(snapshot),
                         bridge_.rewound() ? QString() : shuffleOf(source.sight.shuffle),
                         engineText(source.note), formatCount(snapshot.deadLetters)});
    constexpr int kSentenceMax = 800;
    acknowledgement_->setText(
        tr("Acknowledgement: %1").arg(engineText(source.acknowledgement, kSentenceMax)));
    acknowledgement_->setVisible(!source.acknowledgement.empty());
}

void StreamsView::showSink(const ClusterSnapshot& snapshot)
{
    const SinkSnapshot& sink = snapshot.sink;
    const bool stored = !bridge_.live() && bridge_.sight() != EngineSight::kRecorded;
    QStringList views;
    for (const StageSnapshot& stage : snapshot.stages)
        if (stage.materialized) views << tr("view %1").arg(plainText(stage.output, 40));
    if (sink.uri.empty() && !views.isEmpty()) {
        const QString state = tr("This job has no sink. Its results are on the Results page.");
        return sink_->setFigures({views.join(QStringLiteral(", ")), state, {}, {}, {}, {}, {}});
    }
    if (sink.uri.empty() || stored) {
        sink_->setFigures({sink.uri.empty() ? tr("no sink") : plainText(sink.uri), unknownText(),
                           unknownText(), unknownText(), unknownText(), unknownText(),
                           unknownText()});
        return;
    }
    sink_->setFigures(
        {plainText(sink.uri), sinkStateOf(snapshot), formatCount(sink.rows),
         formatBytes(sink.bytes), formatBytes(sink.pendingBytes),
         sink.mode == SinkMode::kCommitted ? tr("when its input is committed") : tr("immediately"),
         snapshot.outputLatency.max == 0 && snapshot.outputLatency.p99 == 0
             ? unknownText()
             : tr("p50 %1, p99 %2")
                   .arg(formatMicros(snapshot.outputLatency.p50),
                        formatP99(snapshot.outputLatency))});
}

void StreamsView::showParts(const ClusterSnapshot& snapshot)
{
    const SourceSight& sight = snapshot.source.sight;
    std::vector<QStringList> rows;
    for (const SourcePart& part : sight.parts)
        rows.push_back({plainText(part.name), amountOf(sight, part.position),
                        amountOf(sight, part.end - std::min(part.end, part.position)),
                        isReadingPaused(snapshot) && part.state != "waiting"
                            ? tr("paused")
                            : engineText(part.state)});
    partsTable_->setVisible(!rows.empty());
    partsTable_->setColumnWidth(0, width() * 23 / 100);
    parts_->setRows(std::move(rows));
    const bool stacked = height() >= kStackedFrom;
    progress_->setDirection(stacked ? QBoxLayout::TopToBottom : QBoxLayout::LeftToRight);
    if (stacked) return endBehindLastRow(*partsTable_);
    partsTable_->setMaximumHeight(QWIDGETSIZE_MAX);
}

void StreamsView::showRejects(const SourceSnapshot& source)
{
    std::vector<QStringList> rows;
    for (std::size_t i = 1; i < source.rejectsByReason.size(); ++i) {
        if (source.rejectsByReason[i] == 0) continue;
        const auto reason = static_cast<RejectReason>(i);
        rows.push_back(
            {engineText(rejectReasonText(reason)), formatCount(source.rejectsByReason[i]), {}, {}});
        if (source.rejectSamples.empty()) rows.back()[3] = tr("The Rows tab lists them.");
        for (const RejectSample& sample : source.rejectSamples) {
            if (sample.reason != reason) continue;
            if (!rows.back()[2].isEmpty()) rows.emplace_back(4);
            rows.back()[2] = placeOf(sample);
            rows.back()[3] = plainText(sample.text);
        }
    }
    const auto add = [&rows](const QString& what, std::uint64_t count) {
        if (count > 0) rows.push_back({what, formatCount(count), {}, {}});
    };
    add(tr("blank line, comment or position marker"), source.blankLines);
    add(tr("applied, with an unreadable time"), source.timesUnreadable);
    add(tr("applied, with invalid UTF-8"), source.bytesInvalidUtf8);
    rejectsHead_->setText(source.recordsRejected == 0
                              ? tr("No lines were rejected.")
                              : tr("%1 lines were rejected. First: %2. Latest: %3.")
                                    .arg(formatCount(source.rejectedLines),
                                         lineOf(source.firstReject), lineOf(source.newestReject)));
    table_->setVisible(!rows.empty());
    rejects_->setRows(std::move(rows));
    endBehindLastRow(*table_);
}

}  // namespace foreshard::ui

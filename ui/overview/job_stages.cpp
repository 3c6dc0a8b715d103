#include "ui/overview/job_stages.h"

#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/row_account.h"
#include "engine/common/model/status/time_shares.h"
#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/stage_names.h"
#include "ui/overview/account_texts.h"
#include "ui/theme/formatting.h"

#include <QObject>
#include <QRegularExpression>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr Ppm kNotableBackpressure = kOneNode / 10;
constexpr int kUrisLengthMax = 4000;

bool measuresFlow(const ClusterSnapshot& snapshot, StageMoment moment)
{
    return moment != StageMoment::kStored && snapshot.flow.measured;
}

// Most streams have a few bad rows; more than one in a hundred needs attention.
bool isMany(std::uint64_t rows, std::uint64_t total) { return rows > total / 100; }

StageFigure backpressureFigure(bool known, Ppm share)
{
    return {QObject::tr("Backpressure"), known ? formatPercent(share) : unknownText(),
            known && share >= kNotableBackpressure};
}

QString shardCountText(std::size_t shards)
{
    return shards == 1 ? QObject::tr("1 shard") : QObject::tr("%1 shards").arg(shards);
}

JobStage sourceStage(const ClusterSnapshot& snapshot, StageMoment moment)
{
    static const QRegularExpression kBetween(QStringLiteral(" and (?=\\w+=)"));
    const SourceSnapshot& source = snapshot.source;
    JobStage stage;
    stage.details = plainText(source.uri, kUrisLengthMax).split(kBetween);
    stage.title = stage.details.size() > 1 ? QObject::tr("Sources") : QObject::tr("Source");
    stage.view = QStringLiteral("streams");
    stage.failed = !source.problem.empty() && !source.end;
    if (stage.failed)
        stage.state = QObject::tr("not reading");
    else if (source.end)
        stage.state = QObject::tr("ended");
    else if (moment == StageMoment::kNow && snapshot.flow.unreadRecords > 0)
        stage.state =
            QObject::tr("%1 records unread").arg(formatCount(snapshot.flow.unreadRecords));
    const bool now = moment == StageMoment::kNow;
    stage.figures = {
        {isWholeCluster(&snapshot) ? QObject::tr("Sum of offsets") : QObject::tr("Read offset"),
         formatCount(source.nextOffset)},
        {QObject::tr("Rejected"), now ? formatCount(source.recordsRejected) : unknownText(),
         now && isMany(source.recordsRejected, source.recordsIn)},
        backpressureFigure(measuresFlow(snapshot, moment), snapshot.flow.sourceBlocked)};
    return stage;
}

JobStage operatorStage(const OperatorSnapshot& one, const ClusterSnapshot& snapshot)
{
    JobStage stage;
    stage.title = QObject::tr("Operator %1").arg(plainText(one.name, 24));
    stage.details = QStringList{plainText(one.text)};
    if (!one.timed) {
        stage.figures = {{QObject::tr("Keys"), formatCount(one.figures.open)},
                         {QObject::tr("State size"), formatBytes(one.figures.bytes)}};
        return stage;
    }
    constexpr int kToSeconds = 19;
    const QString watermark = one.watermarkMs == kNoTime
                                  ? QObject::tr("none yet")
                                  : formatEventTime(one.watermarkMs).left(kToSeconds);
    stage.figures = {{QObject::tr("Watermark (UTC)"), watermark},
                     {QObject::tr("Late rows"), formatCount(one.figures.late),
                      isMany(one.figures.late, snapshot.source.nextOffset)}};
    return stage;
}

// One stage for the operators from `first` on.
JobStage remainingStage(const ClusterSnapshot& snapshot, std::size_t first)
{
    QStringList names;
    std::uint64_t late = 0;
    for (std::size_t i = first; i < snapshot.operators.size(); ++i) {
        names.append(plainText(snapshot.operators[i].name, 24));
        late = std::max(late, snapshot.operators[i].figures.late);
    }
    JobStage stage;
    stage.title = QObject::tr("%1 more operators").arg(names.size());
    stage.details = QStringList{names.join(QStringLiteral(", "))};
    stage.figures = {
        {QObject::tr("Late rows"), formatCount(late), isMany(late, snapshot.source.nextOffset)}};
    return stage;
}

std::vector<JobStage> operatorStages(const ClusterSnapshot& snapshot, StageMoment moment)
{
    const std::size_t count = snapshot.operators.size();
    const std::size_t named =
        count > JobStages::kOperatorsMax ? JobStages::kOperatorsMax - 1 : count;
    std::vector<JobStage> stages;
    stages.reserve(named);
    for (std::size_t i = 0; i < named; ++i)
        stages.push_back(operatorStage(snapshot.operators[i], snapshot));
    if (named < count) stages.push_back(remainingStage(snapshot, named));
    if (stages.empty()) {
        stages.emplace_back().title = QObject::tr("Operators");
        stages.back().details = QStringList{QObject::tr("Details are on the Operators tab")};
    }
    std::size_t shardCount = snapshot.partitions.empty() ? snapshot.shards.size() : 0;
    for (const PartitionSnapshot& partition : snapshot.partitions)
        shardCount += partition.shards;
    const auto shards = static_cast<double>(std::max<std::size_t>(1, shardCount));
    const Ppm blocked = clampPpm(snapshot.flow.shardsBlocked / shards * kOneNode);
    for (JobStage& stage : stages) {
        stage.view = QStringLiteral("operators");
        stage.state = shardCountText(shardCount);
        stage.figures.push_back(backpressureFigure(measuresFlow(snapshot, moment), blocked));
    }
    return stages;
}

JobStage sinkStage(const ClusterSnapshot& snapshot, StageMoment moment)
{
    const SinkSnapshot& sink = snapshot.sink;
    static const QRegularExpression kBetween(QStringLiteral(", (?=\\w+:)"));
    JobStage stage;
    if (sink.uri.empty()) {
        stage.title = QObject::tr("Results");
        stage.details = QStringList{QObject::tr("In the data directory")};
        stage.state = moment == StageMoment::kNow ? QObject::tr("no sink") : QString();
        stage.view = QStringLiteral("results");
        return stage;
    }
    stage.details = plainText(sink.uri, kUrisLengthMax).split(kBetween);
    stage.title = stage.details.size() > 1 ? QObject::tr("Sinks") : QObject::tr("Sink");
    stage.view = QStringLiteral("streams");
    const bool now = moment == StageMoment::kNow;
    stage.failed =
        now && (!sink.problem.empty() || findingWith(snapshot, finding::kSinkRefusing) != nullptr);
    if (stage.failed) stage.state = QObject::tr("not writing");
    stage.figures = {
        {QObject::tr("Rows written"), now ? formatCount(sink.rows) : unknownText()},
        {QObject::tr("Pending"), now ? formatBytes(sink.pendingBytes) : unknownText()}};
    return stage;
}

// Parts without rows are left out, to keep the cards small.
void addAccount(const AccountLine& line, std::vector<StageFigure>& figures)
{
    using P = AccountPart;
    const QStringList titles = accountPartTitles();
    const std::uint64_t input = line.count(P::kInput);
    for (const P part : {P::kEmitted, P::kFiltered, P::kLate, P::kRejected, P::kWaiting}) {
        const std::uint64_t rows = line.count(part);
        if (rows == 0 && (part != P::kEmitted || !line.counts[1])) continue;
        const QString title = line.joins && part == P::kEmitted ? QObject::tr("Joined or unmatched")
                                                                : titles[static_cast<int>(part)];
        const bool isLoss = part == P::kLate || part == P::kRejected;
        figures.push_back({title, formatCount(rows), isLoss && isMany(rows, input)});
    }
}

std::vector<StageFigure> pipelineFigures(const StageSnapshot& stage, AccountLine line,
                                         StageMoment moment)
{
    const auto& counts = stage.figures;
    std::vector<StageFigure> figures = {
        {QObject::tr("In/s"), formatNumber(std::round(stage.rowsInPerSecond))}};
    if (moment == StageMoment::kStored) figures.clear();
    // The few rows that are always in flight would make the card's height flicker.
    if (counts.held == 0
        && static_cast<double>(line.count(AccountPart::kWaiting)) <= stage.rowsInPerSecond)
        line.counts[static_cast<std::size_t>(AccountPart::kWaiting)].reset();
    const std::size_t emitted = figures.size();
    addAccount(line, figures);
    if (!hasAccount(stage) || stage.joins)
        figures.push_back({QObject::tr("Rows out"), formatCount(counts.rowsOut)});
    else if (line.count(AccountPart::kEmitted) != counts.rowsOut)
        figures[emitted].value =
            QObject::tr("%1 as %2 rows").arg(figures[emitted].value, formatCount(counts.rowsOut));
    if (counts.stateEntries > 0)
        figures.push_back({QObject::tr("State size"), formatBytes(counts.stateBytes)});
    if (counts.valueErrors > 0)
        figures.push_back({QObject::tr("Errors"), formatCount(counts.valueErrors), true});
    if (moment != StageMoment::kStored && stage.backpressure >= kNotableBackpressure)
        figures.push_back(backpressureFigure(true, stage.backpressure));
    if (stage.timed && (stage.holdsOutput || stage.joins))
        figures.push_back({QObject::tr("Watermark (UTC)"), stageWatermarkText(stage)});
    return figures;
}

// One for each table. An engine of an earlier release does not list them.
std::vector<PipelineNode> sourceNodes(const ClusterSnapshot& snapshot, const JobStages& ends,
                                      const std::vector<AccountLine>& lines, StageMoment moment)
{
    const std::vector<TableSnapshot>& tables = snapshot.source.tables;
    std::vector<PipelineNode> nodes(std::max<std::size_t>(1, tables.size()),
                                    {ends.source, ends.input});
    for (std::size_t i = 0; i < tables.size(); ++i) {
        JobStage& card = nodes[i].card;
        card.title = plainText(tables[i].name, 40);
        card.details = QStringList{plainText(tables[i].address).section(u'?', 0, 0)};
        if (tables.size() > 1 && !card.failed && !snapshot.source.end) card.state.clear();
        card.figures.clear();
        if (moment == StageMoment::kNow && snapshot.stages.front().countsWaiting) {
            card.figures = {
                {QObject::tr("Read/s"), formatNumber(std::round(tables[i].recordsPerSecond))}};
            nodes[i].output.flowing = tables[i].recordsPerSecond > 0;
        }
        if (i < lines.size() && lines[i].title == card.title) addAccount(lines[i], card.figures);
        if (ends.input.blocked) card.figures.push_back(ends.source.figures.back());
        if (!card.failed) card.view = QStringLiteral("rows");
    }
    return nodes;
}

void addTime(const ClusterSnapshot& snapshot, JobStage& card, const auto& counts)
{
    if (snapshot.time.empty()) return;
    const double share = timeShareOf(snapshot.time, counts);
    card.figures.push_back(
        {QObject::tr("Time"), QStringLiteral("%1 %").arg(std::lround(100 * share))});
    card.heat = std::round(20 * share * std::min(1.0, loadOf(snapshot.time, counts))) / 20;
}

PipelineNode pipelineNode(const ClusterSnapshot& snapshot, const AccountLine& line,
                          StageMoment moment)
{
    const StageSnapshot& stage = snapshot.stages[line.index];
    PipelineNode node;
    node.card = {.title = line.title,
                 .details = {plainText(stage.summary)},
                 .state = shardCountText(stage.shards),
                 .figures = pipelineFigures(stage, line, moment),
                 .view = QStringLiteral("rows")};
    if (moment == StageMoment::kNow)
        addTime(snapshot, node.card,
                [&](const TimeShare& one) { return one.stage == stage.number; });
    if (node.card.line = stage.line; stage.line != 0)
        node.card.figures.push_back({QObject::tr("SQL"), QObject::tr("line %1").arg(stage.line)});
    if (stage.inputs.empty())
        node.card.details << QObject::tr("from %1").arg(stageInputsText({}, stage));
    if (!stage.output.empty())
        node.card.details << (stage.materialized ? QObject::tr("view %1") : QObject::tr("into %1"))
                                 .arg(plainText(stage.output, 40));
    node.output.flowing = moment != StageMoment::kStored && stage.rowsOutPerSecond > 0;
    node.output.blocked =
        moment != StageMoment::kStored && stage.backpressure >= kNotableBackpressure;
    const std::vector<TableSnapshot>& tables = snapshot.source.tables;
    for (const StageInputSnapshot& input : stage.inputs) {
        const auto table = std::ranges::find(tables, input.name, &TableSnapshot::name);
        const std::size_t from = input.stage == 0
                                     ? static_cast<std::size_t>(table - tables.begin())
                                     : std::max<std::size_t>(1, tables.size()) + input.stage - 1;
        if (std::ranges::count(node.inputs, from) == 0) node.inputs.push_back(from);
    }
    return node;
}

}  // namespace

// A sink names its output, unless the job has only one.
bool writesToSink(const StageSnapshot& stage, const SinkSnapshot& sink)
{
    static const QRegularExpression kView(QStringLiteral("[?&]view=([^&,]*)"));
    bool named = false;
    for (auto all = kView.globalMatch(QString::fromStdString(sink.uri)); all.hasNext();
         named = true)
        if (all.next().captured(1).toStdString() == stage.output) return true;
    return !named && !stage.output.empty();
}

std::vector<PipelineNode> pipelineNodesOf(const ClusterSnapshot& snapshot, StageMoment moment)
{
    const JobStages ends = stagesOf(snapshot, moment);
    const std::vector<AccountLine> lines = accountLinesOf(snapshot, moment == StageMoment::kPast);
    std::vector<PipelineNode> nodes = sourceNodes(snapshot, ends, lines, moment);
    const auto add = [&nodes](PipelineNode node) {
        std::erase_if(node.inputs, [&nodes](std::size_t input) { return input >= nodes.size(); });
        for (const std::size_t input : node.inputs)
            node.column = std::max(node.column, nodes[input].column + 1);
        nodes.push_back(std::move(node));
    };
    PipelineNode sink{ends.sink};
    if (moment == StageMoment::kNow) {
        addTime(snapshot, sink.card,
                [](const TimeShare& one) { return one.kind == WorkKind::kSinks; });
        // The time of reading is not known by table.
        if (nodes.size() == 1)
            addTime(snapshot, nodes.front().card, [](const TimeShare& one) {
                return one.stage == 0 && one.kind >= WorkKind::kSource
                       && one.kind <= WorkKind::kOperators;
            });
    }
    for (const AccountLine& line : std::span(lines).last(snapshot.stages.size())) {
        if (writesToSink(snapshot.stages[line.index], snapshot.sink))
            sink.inputs.push_back(nodes.size());
        add(pipelineNode(snapshot, line, moment));
    }
    if (!snapshot.sink.uri.empty()) add(sink);
    return nodes;
}

JobStages stagesOf(const ClusterSnapshot& snapshot, StageMoment moment)
{
    JobStages stages{sourceStage(snapshot, moment),
                     {},
                     operatorStages(snapshot, moment),
                     {},
                     sinkStage(snapshot, moment)};
    if (isPartitioned(&snapshot) && snapshot.sink.uri.empty())
        stages.sink.details = QStringList{QObject::tr("In the partitions' state")};
    if (moment == StageMoment::kStored) return stages;
    stages.input.rate = formatRate(snapshot.recordsPerSecond);
    stages.input.flowing = snapshot.recordsPerSecond > 0;
    const FlowSnapshot& flow = snapshot.flow;
    if (!flow.measured) return stages;
    stages.input.lag = stages.source.failed ? QObject::tr("lag unknown")
                                            : QObject::tr("lag %1").arg(formatAge(flow.lagMs));
    stages.input.blocked = flow.sourceBlocked >= kNotableBackpressure;
    if (snapshot.sink.uri.empty()) return stages;
    stages.output.rate =
        QObject::tr("%1 rows/s").arg(formatNumber(std::ceil(flow.writtenPerSecond)));
    stages.output.flowing = flow.writtenPerSecond > 0;
    stages.output.blocked = flow.shardsBlocked > 0;
    if (moment == StageMoment::kNow && snapshot.outputLatency.max > 0)
        stages.output.lag =
            QObject::tr("latency %1").arg(formatAge(snapshot.outputLatency.p50 / 1000));
    return stages;
}

QString stageText(const JobStage& stage)
{
    QStringList lines = stage.details;
    if (!stage.state.isEmpty()) lines.append(stage.state);
    for (const StageFigure& figure : stage.figures)
        lines.append(figure.label + QStringLiteral(": ") + figure.value);
    return lines.join(u'\n');
}

}  // namespace foreshard::ui

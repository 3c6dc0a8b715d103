#include "ui/inspector/inspector_panel.h"

#include "ui/bridge/paced_redraw.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/shard_names.h"
#include "ui/inspector/shard_answer.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/figure_label.h"
#include "ui/widgets/forecast_band.h"

#include <QFormLayout>
#include <QGraphicsOpacityEffect>
#include <QLabel>
#include <QPushButton>
#include <QScrollArea>
#include <QStackedWidget>
#include <QVBoxLayout>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kClosingRow = 2;  // of a shard's figures

template <class T, class IdType>
const T* byId(const std::vector<T>& all, IdType id)
{
    const auto found =
        std::find_if(all.begin(), all.end(), [id](const T& one) { return one.id == id; });
    return found == all.end() ? nullptr : &*found;
}

QString slotsText(const std::vector<SlotRange>& ranges)
{
    std::uint32_t count = 0;
    QStringList parts;
    for (const auto& range : ranges) {
        count += range.last - range.first;
        parts.append(QStringLiteral("%1\u2013%2").arg(range.first).arg(range.last - 1));
    }
    constexpr qsizetype kShown = 3;
    const bool more = parts.size() > kShown;
    return QObject::tr("%1 (%2%3)")
        .arg(count)
        .arg(parts.mid(0, kShown).join(QStringLiteral(", ")),
             more ? QStringLiteral(", \u2026") : QString());
}

void setText(QLabel* label, const QString& text)
{
    if (label->text() != text) label->setText(text);
}

// As the views beside it: readable, and plainly not live.
void fadeWhileLost(QWidget& panel, const EngineBridge& bridge)
{
    auto* fade = new QGraphicsOpacityEffect(&panel);
    fade->setOpacity(0.7);
    panel.setGraphicsEffect(fade);
    const auto follow = [fade, &bridge] {
        fade->setEnabled(bridge.linkState() == LinkState::kLost);
    };
    QObject::connect(&bridge, &EngineBridge::linkChanged, fade, follow);
    follow();
}

// Fills `page` with `area` and, below it, room for what is never scrolled away.
QBoxLayout* pinBelow(QScrollArea* area, QWidget* page)
{
    auto* pinned = new QVBoxLayout;
    pinned->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                               space::kInCard);
    pinned->setSpacing(space::kUnit);
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(area, 1);
    column->addLayout(pinned);
    return pinned;
}

template <class Page>
QPushButton* addButton(Page& page, const QString& text)
{
    auto* button = new QPushButton(text, page.widget);
    page.acts->addWidget(button);
    return button;
}

template <class Page>
void setLead(Page& page, const QString& text, const QColor& ink)
{
    setText(page.lead, text);
    QPalette palette = page.lead->palette();
    if (palette.color(QPalette::WindowText) == ink) return;
    page.lead->setStyleSheet(QStringLiteral("color: %1").arg(ink.name()));
    palette.setColor(QPalette::WindowText, ink);
    page.lead->setPalette(palette);
}

}  // namespace

InspectorPanel::InspectorPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    pages_ = new QStackedWidget(this);
    column->addWidget(pages_);
    empty_ = new QWidget(pages_);
    pages_->addWidget(empty_);
    buildShardPage();
    buildSeveralPage();
    buildNodePage();
    buildPartitionPage();
    applyTheme();
    connect(pages_, &QStackedWidget::currentChanged, this, &InspectorPanel::contentChanged);
    fadeWhileLost(*this, bridge_);
    redrawWithFigures(bridge_, this, [this] { refresh(); });
    connect(&bridge_, &EngineBridge::linkChanged, this, [this] { refresh(); });
    connect(&bridge_, &EngineBridge::selectionChanged, this, &InspectorPanel::refresh);
    refresh();
}

bool InspectorPanel::hasContent() const { return pages_->currentWidget() != empty_; }

void InspectorPanel::lend(QWidget* page)
{
    auto* area = new QScrollArea(pages_);
    area->setWidgetResizable(true);
    area->setFrameShape(QFrame::NoFrame);
    area->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    area->setWidget(page);
    page->show();
    pages_->addWidget(area);
    lent_ = area;
}

void InspectorPanel::showLent(bool shown)
{
    showsLent_ = shown && lent_ != nullptr;
    refresh();
}

InspectorPanel::Page InspectorPanel::makePage(const QStringList& names)
{
    Page page;
    auto* area = new QScrollArea(pages_);
    area->setWidgetResizable(true);
    area->setFrameShape(QFrame::NoFrame);
    area->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    page.widget = new QFrame(pages_);
    page.widget->setProperty("role", QStringLiteral("plain"));
    page.acts = pinBelow(area, page.widget);
    auto* body = new QFrame(area);
    body->setProperty("role", QStringLiteral("plain"));
    area->setWidget(body);
    auto* column = new QVBoxLayout(body);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kUnit);
    const auto label = [body](const QString& role) {
        auto* made = new QLabel(body);
        made->setTextFormat(Qt::PlainText);
        made->setProperty("role", role);
        return made;
    };
    auto* head = new QHBoxLayout;
    page.title = label({});
    page.lead = label({});
    head->addWidget(page.title);
    head->addWidget(page.lead, 1, Qt::AlignRight | Qt::AlignVCenter);
    column->addLayout(head);
    page.big = label({});
    column->addWidget(page.big);
    page.bigNote = label(QStringLiteral("soft"));
    page.bigNote->setWordWrap(true);
    column->addWidget(page.bigNote);
    page.answer = makeFigureLabel(tr("Summary"), body);
    page.answer->hide();
    column->addWidget(page.answer);
    column->addSpacing(space::kInCard);
    page.form = new QFormLayout;
    page.form->setHorizontalSpacing(space::kBetweenCards);
    page.form->setVerticalSpacing(6);
    page.form->setLabelAlignment(Qt::AlignLeft | Qt::AlignTop);
    page.form->setFieldGrowthPolicy(QFormLayout::AllNonFixedFieldsGrow);
    column->addLayout(page.form);
    for (const QString& name : names) {
        auto* key = label(QStringLiteral("soft"));
        key->setText(name);
        key->setAlignment(Qt::AlignLeft | Qt::AlignTop);
        QLabel* value = makeFigureLabel(name, body);
        value->setAlignment(Qt::AlignRight | Qt::AlignTop);
        page.form->addRow(key, value);
        page.values.append(value);
    }
    column->addSpacing(space::kInCard);
    column->addStretch(1);
    pages_->addWidget(page.widget);
    return page;
}

void InspectorPanel::buildShardPage()
{
    shardPage_ = makePage({tr("Load"), tr("Expected range"), tr("Closing windows"),
                           tr("Input rate"), tr("Data rate"), tr("Cost per record"), tr("Runs on"),
                           tr("State"), tr("Checkpoint"), tr("Taken (UTC)"), tr("Buffered"),
                           tr("Records applied"), tr("Key slots"), tr("Epoch")});
    band_ = addBand(shardPage_);
    auto* why = addButton(shardPage_, tr("Explain (Y)"));
    connect(why, &QPushButton::clicked, this, &InspectorPanel::whyRequested);
    addActs(shardPage_);
}

ForecastBand* InspectorPanel::addBand(Page& page)
{
    page.answer->show();
    auto* column = static_cast<QVBoxLayout*>(page.answer->parentWidget()->layout());
    auto* band = new ForecastBand(theme_, page.answer->parentWidget());
    column->insertWidget(column->indexOf(page.answer) + 1, band);
    return band;
}

void InspectorPanel::buildSeveralPage()
{
    severalPage_ = makePage({tr("Predicted load"), tr("Input rate"), tr("Run on"), tr("Buffered"),
                             tr("To replay"), tr("Slowest recovery")});
    addActs(severalPage_);
}

void InspectorPanel::addActs(Page& page)
{
    if (bridge_.readOnly()) return;
    auto* move = addButton(page, tr("Move\u2026"));
    auto* interval = addButton(page, tr("Set the interval\u2026"));
    auto* checkpoint = addButton(page, tr("Checkpoint now"));
    changing_.append({move, interval, checkpoint});
    connect(move, &QPushButton::clicked, this, &InspectorPanel::moveRequested);
    connect(checkpoint, &QPushButton::clicked, this, &InspectorPanel::checkpointRequested);
    connect(interval, &QPushButton::clicked, this, [this, interval] {
        Q_EMIT intervalRequested(interval->mapToGlobal(QPoint(0, interval->height())));
    });
}

void InspectorPanel::buildNodePage()
{
    nodePage_ = makePage({tr("Predicted load"), tr("CPU"), tr("Memory"), tr("Received"),
                          tr("Shards"), tr("To replay"), tr("Starts"), tr("Last contact")});
    nodeBand_ = addBand(nodePage_);
    if (bridge_.readOnly()) return;
    const auto add = [this](const QString& text, auto asked) {
        auto* button = addButton(nodePage_, text);
        changing_.append(button);
        connect(button, &QPushButton::clicked, this, [this, asked] {
            if (const auto node = bridge_.selectedNode()) Q_EMIT(this->*asked)(*node);
        });
        return button;
    };
    add(tr("Drain\u2026"), &InspectorPanel::drainRequested);
    cordon_ = add(tr("Cordon"), &InspectorPanel::cordonRequested);
    kill_ = add(tr("Kill (drill)\u2026"), &InspectorPanel::killRequested);
    kill_->setProperty("role", QStringLiteral("danger"));
}

void InspectorPanel::buildPartitionPage()
{
    partitionPage_ = makePage({tr("Machine"), tr("Input rate"), tr("Lag"), tr("Records waiting"),
                               tr("Predicted load"), tr("Latency, p99"), tr("State size"),
                               tr("Shards"), tr("Records applied"), tr("Worker restarts"),
                               tr("Epoch")});
    partitionPage_.answer->show();
    connect(addButton(partitionPage_, QObject::tr("Show only this partition")),
            &QPushButton::clicked, this, [this] {
                bridge_.setPartitionFilter(bridge_.selectedPartition().value_or(kNoPartition));
            });
    if (bridge_.readOnly()) return;
    auto* move = addButton(partitionPage_, tr("Move to another machine\u2026"));
    auto* kill = addButton(partitionPage_, QObject::tr("Kill the worker (drill)\u2026"));
    kill->setProperty("role", QStringLiteral("danger"));
    changing_.append({move, kill});
    connect(move, &QPushButton::clicked, this, &InspectorPanel::moveRequested);
    connect(kill, &QPushButton::clicked, this, [this] {
        if (const auto partition = bridge_.selectedPartition()) killWorker(bridge_, *partition);
    });
}

void InspectorPanel::showPartition(const PartitionSnapshot& partition)
{
    const Tokens& t = theme_.tokens();
    const bool runs = partition.uptimeSeconds > 0 || partition.state == PartitionState::kRunning;
    const auto measured = [runs](const QString& text) { return runs ? text : unknownText(); };
    const auto ofNow = [&](const QString& text) {
        return bridge_.rewound() ? unknownText() : text;
    };
    setText(partitionPage_.title, partitionTitle(partition.id));
    setLead(partitionPage_, partitionStateText(partition),
            needsAction(partition) ? t.failed : t.textSoft);
    setText(partitionPage_.big, measured(formatPercent(partition.load)));
    setText(partitionPage_.bigNote, tr("of a processor, including reading and writing"));
    setText(partitionPage_.answer, answerOf(partition));
    const QStringList values = {
        partition.owner.empty() ? unknownText() : plainText(partition.owner),
        measured(formatRate(partition.recordsPerSecond)),
        measured(formatAge(partition.lagMs)),
        measured(formatCount(partition.lagRecords)),
        ofNow(measured(formatPercent(partition.forecast))),
        ofNow(partition.p99Micros > 0 ? formatMicros(partition.p99Micros) : unknownText()),
        ofNow(formatBytes(partition.stateBytes)),
        ofNow(formatCount(partition.shards)),
        ofNow(formatCount(partition.recordsApplied)),
        ofNow(formatCount(partition.restarts)),
        ofNow(formatCount(partition.epoch.value)),
    };
    for (qsizetype i = 0; i < values.size(); ++i)
        setText(partitionPage_.values[i], values[i]);
}

void InspectorPanel::applyTheme()
{
    for (const Page& page : {shardPage_, severalPage_, nodePage_, partitionPage_}) {
        page.title->setFont(theme_.title());
        page.big->setFont(theme_.number());
    }
    refresh();
}

void InspectorPanel::refresh()
{
    const SnapshotPtr snapshot = bridge_.wholeSnapshot();
    for (QPushButton* button : changing_)
        button->setEnabled(bridge_.takesCommands());
    if (showsLent_) return pages_->setCurrentWidget(lent_);
    const ShardSnapshot* shard = nullptr;
    const NodeSnapshot* node = nullptr;
    if (snapshot && bridge_.selectedShard())
        shard = byId(snapshot->shards, *bridge_.selectedShard());
    if (snapshot && bridge_.selectedNode()) node = byId(snapshot->nodes, *bridge_.selectedNode());
    const PartitionSnapshot* partition =
        snapshot ? byId(snapshot->partitions, bridge_.selectedPartition()) : nullptr;
    if (partition != nullptr) {
        showPartition(*partition);
        pages_->setCurrentWidget(partitionPage_.widget);
    } else if (snapshot && bridge_.selectedShards().size() > 1) {
        showSeveral(*snapshot);
        pages_->setCurrentWidget(severalPage_.widget);
    } else if (shard != nullptr) {
        showShard(*shard);
        pages_->setCurrentWidget(shardPage_.widget);
    } else if (node != nullptr) {
        showNode(*node);
        pages_->setCurrentWidget(nodePage_.widget);
    } else {
        pages_->setCurrentWidget(empty_);
    }
}

void InspectorPanel::showShard(const ShardSnapshot& shard)
{
    const bool live = bridge_.live();
    const bool now = !bridge_.rewound();  // the console does not remember everything
    const Tokens& t = theme_.tokens();
    setText(shardPage_.title, shardName(*bridge_.wholeSnapshot(), shard.id));
    setLead(shardPage_, live ? loadClassText(shard.loadClass) : sightShardText(bridge_.sight()),
            t.textSoft);
    setText(shardPage_.big, live ? formatPercent(shard.predicted) : unknownText());
    setText(shardPage_.bigNote, withMachineWords(*bridge_.newest(), tr("of a node, predicted")));
    const auto& last = shard.lastCheckpoint;
    const bool has = shard.hasCheckpoint;
    const QString kind = last.kind == CheckpointKind::kFull ? tr("full") : tr("delta");
    const QStringList values = {
        live ? formatPercent(shard.actual) : unknownText(),
        live ? tr("%1 to %2")
                   .arg(formatPercent(shard.predictedP10).section(u' ', 0, 0),
                        formatPercent(shard.predictedP90))
             : unknownText(),
        live ? formatPercent(shard.closing) : unknownText(),
        live ? formatRate(shard.recordsPerSecond) : unknownText(),
        live ? formatByteRate(shard.bytesPerSecond) : unknownText(),
        live && now && shard.recordsApplied > 0 ? formatCost(shard.nanosPerRecord) : unknownText(),
        bridge_.wholeSnapshot()->machines.empty() ? QString::number(shard.node.value)
                                                  : nodeName(*bridge_.wholeSnapshot(), shard.node),
        live ? shardStateText(shard.state) : sightShardText(bridge_.sight()),
        has ? tr("%1 %2, %3").arg(kind).arg(last.id.value).arg(formatBytes(last.bytes))
            : tr("none yet"),
        has ? formatTime(last.wallMs) : unknownText(),
        formatBytes(shard.bufferedBytes),
        now ? formatCount(shard.recordsApplied) : unknownText(),
        slotsText(shard.slots),
        formatCount(shard.epoch.value),
    };
    for (qsizetype i = 0; i < values.size(); ++i)
        setText(shardPage_.values[i], values[i]);
    const auto& operators = bridge_.wholeSnapshot()->operators;
    const bool timed = std::any_of(operators.begin(), operators.end(),
                                   [](const OperatorSnapshot& one) { return one.timed; });
    if (shardPage_.form->isRowVisible(kClosingRow) != timed)
        shardPage_.form->setRowVisible(kClosingRow, timed);
    setText(
        shardPage_.answer,
        placeOfShard(shard, *bridge_.wholeSnapshot())
            + (live ? withMachineWords(*bridge_.newest(), answerOf(shard, *bridge_.wholeSnapshot()))
                    : tr("No engine is running: the next start replays about %1 records.")
                          .arg(formatCount(shard.bufferedRecords))));
    band_->setVisible(live);
    if (live) band_->setScene(secondsScene(bridge_, {.shard = shard.id}));
}

void InspectorPanel::showSeveral(const ClusterSnapshot& snapshot)
{
    const ShardSums sums = sumsOf(snapshot, bridge_.selectedShards());
    const bool live = bridge_.live();
    const auto measured = [live](const QString& text) { return live ? text : unknownText(); };
    setText(severalPage_.title, tr("%1 shards").arg(sums.shards));
    setText(severalPage_.big, measured(formatPercent(sums.load)));
    setText(severalPage_.bigNote, withMachineWords(*bridge_.newest(), tr("of a node, in total")));
    const QStringList values = {
        measured(formatPercent(sums.predicted)),
        measured(tr("%1, %2").arg(formatRate(sums.recordsPerSecond),
                                  formatByteRate(sums.bytesPerSecond))),
        QString::number(sums.nodes),
        formatBytes(sums.bufferedBytes),
        tr("%1 records").arg(formatCount(sums.bufferedRecords)),
        measured(formatMillis(static_cast<double>(sums.recoveryMsMost))),
    };
    for (qsizetype i = 0; i < values.size(); ++i)
        setText(severalPage_.values[i], values[i]);
}

void InspectorPanel::showNode(const NodeSnapshot& node)
{
    std::uint64_t records = 0;
    for (const auto& shard : bridge_.wholeSnapshot()->shards) {
        if (shard.node == node.id) records += shard.bufferedRecords;
    }
    const Tokens& t = theme_.tokens();
    const bool live = bridge_.live();
    setText(nodePage_.title, nodeName(*bridge_.wholeSnapshot(), node.id));
    setLead(nodePage_, live ? nodeStateText(node.state) : sightNodeText(bridge_.sight()),
            live && node.state == NodeState::kDead ? t.failed : t.textSoft);
    setText(nodePage_.big, live ? formatPercent(node.load) : unknownText());
    setText(nodePage_.bigNote, tr("current load"));
    const auto measured = [live](const QString& text) { return live ? text : unknownText(); };
    // The console does not remember everything.
    const auto ofNow = [&](const QString& text) {
        return bridge_.rewound() ? unknownText() : measured(text);
    };
    MachineUsage usage;
    for (const MachineSnapshot& machine : bridge_.wholeSnapshot()->machines)
        if (machine.node == node.id.value) usage = machine.usage;
    const QStringList values = {
        measured(formatPercent(node.predicted)),
        usage.cores == 0 ? measured(formatPercent(node.cpu))
                         : ofNow(formatPercent(clampPpm(usage.cpuMillicores * 1e3))),
        ofNow(formatBytes(usage.cores == 0 ? node.rssBytes : usage.memoryBytes)),
        ofNow(formatBytes(node.netBytes)),
        formatCount(node.shards),
        live && node.state != NodeState::kDead
            ? tr("%1 records if it failed now").arg(formatCount(records))
            : tr("%1 records at the next start").arg(formatCount(records)),
        node.incarnation == 0 ? unknownText() : ofNow(formatCount(node.incarnation)),
        ofNow(tr("%1 ago").arg(formatMillis(static_cast<double>(node.lastHeardMs)))),
    };
    for (qsizetype i = 0; i < values.size(); ++i)
        setText(nodePage_.values[i], values[i]);
    setText(nodePage_.answer,
            live ? withMachineWords(*bridge_.newest(), answerOf(node, *bridge_.wholeSnapshot()))
                 : QString());
    nodeBand_->setVisible(live);
    if (live) nodeBand_->setScene(secondsScene(bridge_, {.node = node.id}));
    if (kill_ == nullptr) return;
    cordon_->setText(node.cordoned ? tr("Uncordon") : tr("Cordon"));
    kill_->setEnabled(node.state != NodeState::kDead && bridge_.takesCommands());
    kill_->setText(tr("Kill %1 (drill)\u2026").arg(nodeName(*bridge_.wholeSnapshot(), node.id)));
}

}  // namespace foreshard::ui

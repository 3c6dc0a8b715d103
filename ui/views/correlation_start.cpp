#include "ui/views/correlation_start.h"

#include "engine/common/model/job/job_traits.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/shard_lanes.h"

#include <QBoxLayout>
#include <QDir>
#include <QFileDialog>
#include <QLabel>
#include <QPushButton>
#include <QRegularExpression>

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard::ui {

namespace {

constexpr int kLanesFrom = 1200;  // pixels of the page's width
constexpr std::size_t kListedShardsMax = 200;

std::vector<const ShardSnapshot*> busiest(const ClusterSnapshot& snapshot)
{
    std::vector<const ShardSnapshot*> shards;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (!shard.hottestKey.empty()) shards.push_back(&shard);
    const auto records = [](const ShardSnapshot* shard) {
        return shard->recordsPerSecond * static_cast<double>(shard->hottestShare) / 1e6;
    };
    std::sort(shards.begin(), shards.end(),
              [&](const auto* a, const auto* b) { return records(a) > records(b); });
    return shards;
}

QString withoutTimes(const Bytes& key)
{
    static const QRegularExpression kTime(QStringLiteral(R"(\d{4}-\d\d-\d\d[ T][\d:.]+Z?)"));
    return plainText(key).remove(kTime);
}

QStringList busyRow(const ShardSnapshot& shard, const QString& owner)
{
    const double records = shard.recordsPerSecond * static_cast<double>(shard.hottestShare) / 1e6;
    return {plainText(shard.hottestKey), formatRate(records),
            QObject::tr("%1 of %2").arg(formatPercent(shard.hottestShare), owner)};
}

// In a large cluster, of the shards that would replay the most.
std::vector<QStringList> keptByBoxes(const ClusterSnapshot& snapshot)
{
    std::vector<const ShardSnapshot*> shards;
    for (const ShardSnapshot& shard : snapshot.shards)
        shards.push_back(&shard);
    if (shards.size() > kListedShardsMax) {
        std::ranges::stable_sort(shards, std::greater<>(), &ShardSnapshot::bufferedBytes);
        shards.resize(kListedShardsMax);
    }
    const QStringList stages = stageNamesOf(snapshot);
    std::vector<QStringList> rows;
    for (const ShardSnapshot* shard : shards)
        rows.push_back({QString::number(shard->box.value), shardName(snapshot, shard->id),
                        formatCount(shard->bufferedRecords), formatBytes(shard->bufferedBytes),
                        shard->hasCheckpoint ? QString::number(shard->lastCheckpoint.id.value)
                                             : QObject::tr("none"),
                        stages.value(shard->stage)});
    return rows;
}

QString introduction(bool keyed)
{
    if (!keyed)
        return QObject::tr(
            "Trace a row from its source through each stage to the view. Enter a key or a stream "
            "offset above, select a hot key, or double-click a row on the Results page.");
    return QObject::tr(
        "Find the shard, buffer box, frame and checkpoint of a record. "
        "Enter a key or a stream offset above, or select a hot key.");
}

}  // namespace

CorrelationStart::CorrelationStart(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      keys_(new TextRowsModel({tr("Key"), tr("Records/s"), tr("Share")}, this)),
      boxes_(new TextRowsModel(
          {tr("Box"), tr("Shard"), tr("Records"), tr("Size"), tr("Checkpoint"), tr("Stage")}, this))
{
    auto* text = new QLabel(introduction(true), this);
    text->setWordWrap(true);
    text->setProperty("role", QStringLiteral("soft"));
    tables_ = new QBoxLayout(QBoxLayout::LeftToRight);
    tables_->addWidget(buildPanel(tr("Recent searches and hot keys"), keys_, {96, 96}), 1);
    tables_->addWidget(buildPanel(tr("Buffered since the last checkpoint"), boxes_,
                                  {52, 104, 80, 76, 100}), 1);
    lanes_ = new ShardLanes(ShardLanes::Kind::kReplay, bridge_, theme_, this);
    auto* panels = new QHBoxLayout;
    panels->setSpacing(space::kBetweenCards);
    panels->addLayout(tables_, 2);
    panels->addWidget(lanes_, 3);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    column->addWidget(text);
    column->addLayout(panels, 1);
    column->addWidget(buildCheck());
    connect(&bridge_, &EngineBridge::figuresChanged, this, &CorrelationStart::refresh);
}

QWidget* CorrelationStart::buildPanel(const QString& title, TextRowsModel* rows,
                                      const std::vector<int>& widths)
{
    auto* panel = new QFrame(this);
    panel->setProperty("role", QStringLiteral("panel"));
    auto* head = new QLabel(title, panel);
    head->setFont(theme_.title());
    head->setContentsMargins(space::kInCard, 0, 0, 0);
    auto* table = makePlainTable(rows, title, panel);
    for (std::size_t i = 0; i < widths.size(); ++i)
        table->setColumnWidth(static_cast<int>(i), widths[i]);
    table->horizontalHeader()->setStretchLastSection(true);
    if (rows == keys_) {
        const auto pick = [this](const QModelIndex& row) {
            const auto at = static_cast<std::size_t>(row.row());
            if (at < busy_.size()) Q_EMIT keyPicked(Bytes(busy_[at]));
        };
        connect(table, &QTableView::activated, this, pick);
        table->setToolTip(tr("Enter or double-click finds the key's records"));
    }
    auto* column = new QVBoxLayout(panel);
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    column->addWidget(head);
    column->addWidget(table, 1);
    return panel;
}

QWidget* CorrelationStart::buildCheck()
{
    auto* row = new QWidget(this);
    check_ = new QPushButton(tr("Verify stored data"), row);
    rebuild_ = new QPushButton(tr("Rebuild the stream\u2026"), row);
    rebuild_->setToolTip(tr("Writes the original stream to a file, together with a proof"));
    checked_ = new QLabel(row);
    checked_->setTextFormat(Qt::PlainText);
    checked_->setWordWrap(true);
    checked_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    connect(check_, &QPushButton::clicked, this, [this] {
        if (bridge_.insight().verify)
            work(bridge_.insight().verify(),
                 tr("Verifying files, checksums and links: %1 % of the bytes"));
    });
    connect(rebuild_, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getSaveFileName(
            this, tr("Rebuild the stream"), QDir::home().filePath(QStringLiteral("stream.txt")));
        if (!path.isEmpty()) rebuildInto(path);
    });
    auto* line = new QHBoxLayout(row);
    line->setContentsMargins(0, 0, 0, 0);
    line->addWidget(check_);
    line->addWidget(rebuild_);
    line->addWidget(checked_, 1);
    return row;
}

void CorrelationStart::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void CorrelationStart::resizeEvent(QResizeEvent* event)
{
    QWidget::resizeEvent(event);
    arrange();
}

// The keys and stage titles of a SQL job need the whole width.
void CorrelationStart::arrange()
{
    const bool hasStages = bridge_.snapshot() && !bridge_.snapshot()->stages.empty();
    const bool large = width() >= kLanesFrom && height() >= ShardLanes::kPageHeightMin;
    lanes_->setVisible(large && !hasStages);
    tables_->setDirection(large || hasStages ? QBoxLayout::TopToBottom : QBoxLayout::LeftToRight);
    tables_->setStretch(0, 4);
    tables_->setStretch(1, hasStages ? 4 : large ? 8 : 5);
    if (hasStages) findChild<QTableView*>()->setColumnWidth(0, width() / 2);
}

void CorrelationStart::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    if (!snapshot || !isVisible()) return;
    const bool byKey = traitsOfStages(snapshot->stages.size()).recordsHaveKey;
    findChild<QLabel*>()->setText(introduction(byKey));
    findChildren<QTableView*>().at(1)->setColumnHidden(boxes_->columnCount() - 1, byKey);
    arrange();
    const bool can = static_cast<bool>(bridge_.insight().verify);
    if (can != check_->isVisibleTo(this)) {
        check_->setVisible(can);
        rebuild_->setVisible(can);
        checked_->clear();
    }
    std::vector<QStringList> rows;
    busy_ = recent_;
    for (const Bytes& key : recent_)
        rows.push_back({plainText(key), {}, tr("recent search")});
    std::set<QString> listed;
    for (const ShardSnapshot* shard : busiest(*snapshot)) {
        if (rows.size() == kListedShardsMax) break;
        // A key may be hot in every window, and before a shuffle in every partition.
        if (!listed.insert(withoutTimes(shard->hottestKey)).second) continue;
        rows.push_back(busyRow(*shard, shardName(*snapshot, shard->id)));
        busy_.push_back(shard->hottestKey);
    }
    keys_->setRows(std::move(rows));
    boxes_->setRows(keptByBoxes(*snapshot));
}

void CorrelationStart::remember(const Bytes& key)
{
    constexpr std::size_t kRecentMax = 3;
    std::erase(recent_, key);
    recent_.insert(recent_.begin(), key);
    recent_.resize(std::min(recent_.size(), kRecentMax));
}

void CorrelationStart::rebuildInto(const QString& path)
{
    if (bridge_.insight().rebuild)
        work(bridge_.insight().rebuild(path.toStdString()), tr("Rebuilding: %1 % of the bytes"));
}

void CorrelationStart::work(Work<std::string> work, const QString& doing)
{
    const auto allow = [this](bool allowed) {
        check_->setEnabled(allowed);
        rebuild_->setEnabled(allowed);
    };
    const auto tell = [this, doing](int percent) { checked_->setText(doing.arg(percent)); };
    allow(false);
    tell(0);
    workAside(
        this, std::move(work),
        [this, allow](const Result<std::string>& answer) {
            allow(true);
            checked_->setText(answer.ok() ? engineText(*answer) : errorText(answer.error()));
        },
        tell);
}

}  // namespace foreshard::ui

#include "ui/timeline/savepoint_panel.h"

#include "ui/bridge/commands/checkpoint_changes.h"
#include "ui/bridge/shard_names.h"
#include "ui/models/checkpoint_status.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/time_axis.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr int kSavepointRowsShown = 4;

QString savepointStateText(SavepointState state)
{
    switch (state) {
        case SavepointState::kRestorable:
            return checkpointStatusText(CheckpointStatus::kRestorable);
        case SavepointState::kResharded:
            return QObject::tr("unusable: split or merged");
        case SavepointState::kDamaged:
            return QObject::tr("unusable: damaged");
        case SavepointState::kRecordsDeleted:
            return QObject::tr("unusable: records deleted");
    }
    return {};
}

QStringList savepointRow(const SavepointSnapshot& one, const ClusterSnapshot& newest)
{
    const auto records = one.state == SavepointState::kRestorable
                             ? recordsToReplay(one.checkpoint, newest)
                             : std::nullopt;
    return {plainText(one.name),
            shardNumber(newest, one.checkpoint.shard),
            momentText(one.createdMs, newest.wallMs),
            savepointStateText(one.state),
            records ? formatCount(*records) : unknownText(),
            formatBytes(one.stateBytes),
            formatBytes(one.boxBytes)};
}

// Tighter than fitColumns(), so that the name keeps its room beside the inspector.
void fitFigureColumns(QTableView& table)
{
    const QAbstractItemModel& model = *table.model();
    const auto widthOf = [&](const QVariant& text) {
        return table.fontMetrics().horizontalAdvance(text.toString()) + 4 * space::kInCard;
    };
    for (int column = 1; column < model.columnCount(); ++column) {
        int width = widthOf(model.headerData(column, Qt::Horizontal));
        for (int row = 0; row < model.rowCount(); ++row)
            width = std::max(width, widthOf(model.index(row, column).data()));
        table.setColumnWidth(column, width);
    }
}

// Savepoints share their input, so the largest amount contains the others.
QString savepointSummary(const std::vector<SavepointSnapshot>& savepoints)
{
    if (savepoints.empty())
        return QObject::tr("A savepoint keeps a shard's checkpoint until you release it.");
    std::uint64_t state = 0;
    std::uint64_t input = 0;
    for (const SavepointSnapshot& one : savepoints) {
        state += one.stateBytes;
        input = std::max(input, one.boxBytes);
    }
    return QObject::tr("Savepoints keep %1 on disk").arg(formatBytes(state + input));
}

}  // namespace

SavepointPanel::SavepointPanel(EngineBridge& bridge, QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      shard_(new QComboBox{this}),
      name_(new QLineEdit{this}),
      create_(new QPushButton{tr("Create savepoint"), this}),
      restore_(new QPushButton{tr("Rewind\u2026"), this}),
      release_(new QPushButton{tr("Release\u2026"), this}),
      note_(new QLabel{this}),
      model_(new TextRowsModel{{tr("Savepoint"), tr("Shard"), tr("Created (UTC)"), tr("Status"),
                                tr("Records to replay"), tr("State size"), tr("Input kept")},
                               this}),
      table_(makePlainTable(model_, tr("Savepoints, newest first"), this))
{
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                               space::kInCard);
    column->setSpacing(space::kInCard);
    column->addLayout(buildControls());
    column->addWidget(table_);
    model_->setNumberColumns({1, 4, 5, 6});
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->setSectionResizeMode(0, QHeaderView::Stretch);
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            &SavepointPanel::enableControls);
    connect(shard_, &QComboBox::currentIndexChanged, this, &SavepointPanel::enableControls);
    connect(name_, &QLineEdit::returnPressed, create_, &QPushButton::click);
    connect(create_, &QPushButton::clicked, this, [this] { pin(chosenShard(), {}); });
    connect(restore_, &QPushButton::clicked, this,
            [this] { sendForChosen(SavepointAction::kRestore); });
    connect(release_, &QPushButton::clicked, this,
            [this] { sendForChosen(SavepointAction::kRelease); });
}

QLayout* SavepointPanel::buildControls()
{
    shard_->setAccessibleName(tr("Shard of the new savepoint"));
    shard_->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    shard_->setMinimumContentsLength(9);
    name_->setAccessibleName(tr("Name of the new savepoint"));
    name_->setPlaceholderText(tr("Name (optional)"));
    name_->setMaxLength(static_cast<int>(Savepoint::kNameBytesMax));
    name_->setMinimumWidth(fontMetrics().horizontalAdvance(name_->placeholderText()) + 28);
    name_->setMaximumWidth(200);
    create_->setToolTip(tr("Pins the shard's newest checkpoint"));
    note_->setProperty("role", QStringLiteral("soft"));
    note_->setWordWrap(true);
    auto* row = new QHBoxLayout;
    row->addWidget(shard_);
    row->addWidget(name_, 2);
    row->addWidget(create_);
    row->addWidget(note_, 3);
    row->addWidget(restore_);
    row->addWidget(release_);
    return row;
}

void SavepointPanel::refresh()
{
    const SnapshotPtr newest = bridge_.newest();
    setVisible(newest && newest->listsRestorable && !newest->shards.empty());
    if (isHidden()) return;
    listShards(*newest);
    listSavepoints(*newest);
    enableControls();
}

void SavepointPanel::listShards(const ClusterSnapshot& newest)
{
    ShardId wanted = chosenShard();
    const std::optional<ShardId> selected = bridge_.selectedShard();
    if (std::exchange(followed_, selected) != selected && selected) wanted = *selected;
    if (!std::ranges::equal(shards_, newest.shards, {}, {}, &ShardSnapshot::id)) {
        shard_->clear();
        shards_.clear();
        QStringList names;
        for (const ShardSnapshot& shard : newest.shards) {
            shards_.push_back(shard.id);
            names << shardName(newest, shard.id);
        }
        shard_->addItems(names);
    }
    const auto found = std::ranges::find(shards_, wanted);
    if (found != shards_.end() && wanted != chosenShard())
        shard_->setCurrentIndex(static_cast<int>(found - shards_.begin()));
}

void SavepointPanel::listSavepoints(const ClusterSnapshot& newest)
{
    const auto before =
        std::exchange(savepoints_, {newest.savepoints.rbegin(), newest.savepoints.rend()});
    std::erase_if(savepoints_, [this](const SavepointSnapshot& one) {
        return !bridge_.showsShard(one.checkpoint.shard);
    });
    std::vector<QStringList> rows;
    rows.reserve(savepoints_.size());
    for (const SavepointSnapshot& one : savepoints_)
        rows.push_back(savepointRow(one, newest));
    model_->setRows(std::move(rows));
    for (QWidget* widget : std::initializer_list<QWidget*>{table_, restore_, release_})
        widget->setVisible(!savepoints_.empty());
    const auto same = [&](auto member) {
        return std::ranges::equal(before, savepoints_, {}, member, member);
    };
    const bool sameNames = same(&SavepointSnapshot::name);
    if (!sameNames || !same(&SavepointSnapshot::state)) fitFigureColumns(*table_);
    if (sameNames || savepoints_.empty()) return;
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height() + space::kUnit
                           + std::min(model_->rowCount(), kSavepointRowsShown) * space::kRowHeight);
    table_->selectRow(0);
    if (name_->text().trimmed().toStdString() == savepoints_.front().name) name_->clear();
}

void SavepointPanel::enableControls()
{
    const bool allowed = bridge_.takesCommands();
    const bool hasCheckpoint =
        bridge_.newest() && !restorableOf(chosenShard(), *bridge_.newest()).empty();
    const SavepointSnapshot* chosen = chosenSavepoint();
    shard_->setEnabled(allowed);
    name_->setEnabled(allowed);
    create_->setEnabled(allowed && hasCheckpoint);
    release_->setEnabled(allowed && chosen != nullptr);
    restore_->setEnabled(allowed && chosen != nullptr
                         && chosen->state == SavepointState::kRestorable);
    note_->setText(allowed && !hasCheckpoint ? tr("This shard has no checkpoint yet.")
                                             : savepointSummary(savepoints_));
}

ShardId SavepointPanel::chosenShard() const
{
    const auto index = static_cast<std::size_t>(shard_->currentIndex());
    return index < shards_.size() ? shards_[index] : kNoShard;
}

const SavepointSnapshot* SavepointPanel::chosenSavepoint() const
{
    const auto row =
        static_cast<std::size_t>(table_->selectionModel()->selectedRows().value(0).row());
    return row < savepoints_.size() ? &savepoints_[row] : nullptr;
}

void SavepointPanel::pin(ShardId shard, CheckpointId checkpoint)
{
    const std::string name = name_->text().trimmed().toStdString();
    bridge_.send(SavepointCommand{SavepointAction::kCreate, name, shard, checkpoint}, {});
}

void SavepointPanel::sendForChosen(SavepointAction action)
{
    if (const SavepointSnapshot* chosen = chosenSavepoint())
        bridge_.send(SavepointCommand{action, chosen->name, chosen->checkpoint.shard}, {});
}

}  // namespace foreshard::ui

#include "ui/cluster/partition_board.h"

#include "ui/cluster/partition_card.h"
#include "ui/theme/formatting.h"

#include <QApplication>
#include <QHeaderView>
#include <QMouseEvent>

#include <algorithm>

namespace foreshard::ui {

PartitionBoard::PartitionBoard(const Theme& theme, QWidget* parent)
    : QTableWidget(parent), theme_(theme)
{
    setAccessibleName(tr("Partitions by machine"));
    setEditTriggers(NoEditTriggers);
    setSelectionMode(SingleSelection);
    setTabKeyNavigation(false);
    setHorizontalScrollMode(ScrollPerPixel);
    setVerticalScrollMode(ScrollPerPixel);
    verticalHeader()->hide();
    horizontalHeader()->setProperty("role", QStringLiteral("columns"));
    horizontalHeader()->setSectionsClickable(false);
    horizontalHeader()->setHighlightSections(false);
    horizontalHeader()->setSectionResizeMode(QHeaderView::Fixed);
    horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    connect(this, &QTableWidget::currentCellChanged, this, &PartitionBoard::hintChanged);
    connect(this, &QTableWidget::cellDoubleClicked, this, &PartitionBoard::openWanted);
    showCluster({}, false);
}

std::vector<PartitionBoard::Column> PartitionBoard::columnsOf(const ClusterSnapshot& snapshot)
{
    std::vector<Column> columns;
    for (const NodeSnapshot& node : snapshot.nodes) {
        const auto machine =
            std::ranges::find(snapshot.machines, node.id.value, &MachineSnapshot::node);
        if (machine == snapshot.machines.end()) continue;
        QStringList title{plainText(machine->name)};
        if (machine->leads) title << tr("leader");
        if (node.cordoned) title << tr("cordoned");
        if (machine->leaving) title << tr("leaving");
        const QString load =
            node.state == NodeState::kDead
                ? tr("\u2715 unreachable")
                : tr("load %1, forecast %2")
                      .arg(formatPercent(node.load), formatPercent(node.predicted));
        columns.push_back({machine->name, title.join(QStringLiteral(" \u00B7 ")) + u'\n' + load,
                           node.state == NodeState::kUp && !machine->leaving, node.predicted});
    }
    columns.push_back({{}, tr("No machine")});
    for (const PartitionSnapshot& one : snapshot.partitions)
        std::ranges::find(columns.begin(), columns.end() - 1, one.owner, &Column::machine)
            ->cards.push_back(one);
    if (columns.size() > 1 && columns.back().cards.empty()) columns.pop_back();
    return columns;
}

void PartitionBoard::showCluster(const ClusterSnapshot& snapshot, bool movable)
{
    const QSignalBlocker quiet(this);
    const PartitionSnapshot* const before = selected();
    const std::uint32_t chosen = before != nullptr ? before->id : kNoPartition;
    const std::vector<Column> old = std::exchange(columns_, columnsOf(snapshot));
    movable_ = movable;
    if (!movable || !std::ranges::equal(old, columns_, {}, &Column::machine, &Column::machine))
        aimAt({});
    QStringList titles;
    std::size_t rows = 0;
    for (const Column& column : columns_) {
        titles << column.title;
        rows = std::max(rows, column.cards.size());
    }
    setColumnCount(static_cast<int>(columns_.size()));
    setRowCount(static_cast<int>(rows));
    setHorizontalHeaderLabels(titles);
    for (int column = 0; column < columnCount(); ++column) {
        for (int row = 0; row < rowCount(); ++row) {
            const PartitionSnapshot* const card = cardAt(row, column);
            if (item(row, column) == nullptr) setItem(row, column, new QTableWidgetItem);
            item(row, column)->setText(card != nullptr ? partitionDetails(*card) : QString());
            item(row, column)
                ->setFlags(card != nullptr ? Qt::ItemIsEnabled | Qt::ItemIsSelectable
                                           : Qt::NoItemFlags);
            // The selection follows the partition to its next machine.
            if (card != nullptr && card->id == chosen && card != selected())
                setCurrentCell(row, column);
        }
    }
    fitCells();
    viewport()->update();
}

void PartitionBoard::fitCells()
{
    const int narrowest = 32 * fontMetrics().horizontalAdvance(u'0');
    const int share = viewport()->width() / std::max(1, columnCount());
    horizontalHeader()->setDefaultSectionSize(std::clamp(share, narrowest, 2 * narrowest));
    verticalHeader()->setDefaultSectionSize(partitionCardHeight(theme_) + space::kBetweenCards);
}

void PartitionBoard::resizeEvent(QResizeEvent* event)
{
    QTableWidget::resizeEvent(event);
    fitCells();
}

const PartitionSnapshot* PartitionBoard::cardAt(int row, int column) const
{
    if (row < 0 || column < 0 || column >= std::ssize(columns_)) return nullptr;
    const std::vector<PartitionSnapshot>& cards = columns_[static_cast<std::size_t>(column)].cards;
    return row < std::ssize(cards) ? &cards[static_cast<std::size_t>(row)] : nullptr;
}

const PartitionSnapshot* PartitionBoard::selected() const
{
    return cardAt(currentRow(), currentColumn());
}

QRect PartitionBoard::cardRect(int row, int column) const
{
    constexpr int kGap = space::kBetweenCards / 2;
    return visualRect(model()->index(row, column))
        .adjusted(kGap, space::kInCard, -kGap, -space::kUnit);
}

const PartitionBoard::Column* PartitionBoard::target() const
{
    if (!aim_ || aim_->column < 0 || aim_->column == currentColumn()) return nullptr;
    const Column& column = columns_.at(static_cast<std::size_t>(aim_->column));
    return column.accepts ? &column : nullptr;
}

QString PartitionBoard::moveHint() const
{
    const PartitionSnapshot* const moved = selected();
    if (!aim_ || moved == nullptr) return {};
    const QString keys = aim_->pointer
                             ? tr("Release to move; Esc cancels.")
                             : tr("Left and Right choose a machine, Enter moves, Esc cancels.");
    const Column* const to = target();
    if (to == nullptr) return aim_->pointer ? tr("Choose another reachable machine.") : keys;
    return tr("With partition %1, the forecast load of %2 would be %3.")
               .arg(QString::number(moved->id), plainText(to->machine),
                    formatPercent(clampPpm(static_cast<double>(to->forecast) + moved->forecast)))
           + u' ' + keys;
}

void PartitionBoard::paintEvent(QPaintEvent* event)
{
    const Tokens& tokens = theme_.tokens();
    const PartitionSnapshot* const chosen = selected();
    QPainter painter(viewport());
    for (int column = 0; column < columnCount(); ++column) {
        const QRect lane(columnViewportPosition(column), 0, columnWidth(column),
                         viewport()->height());
        painter.setOpacity(1);
        if (aim_ && aim_->column == column) {
            const bool accepts = target() != nullptr;
            painter.setPen(
                QPen(accepts ? tokens.accent : tokens.lineStrong, space::kFocusRing, Qt::DashLine));
            painter.setBrush(accepts ? tokens.surface3 : tokens.surface1);
            painter.drawRoundedRect(lane.adjusted(1, 2, -1, -2), space::kRadius, space::kRadius);
        }
        painter.setPen(tokens.textSoft);
        painter.setFont(theme_.label());
        if (cardAt(0, column) == nullptr)
            painter.drawText(cardRect(0, column), Qt::AlignCenter, tr("No partitions"));
        for (int row = 0; const PartitionSnapshot* const card = cardAt(row, column); ++row) {
            if (!event->rect().intersects(cardRect(row, column).adjusted(-1, -1, 1, 1))) continue;
            painter.setOpacity(aim_ && card == chosen ? 0.4 : 1);
            paintPartitionCard(painter, cardRect(row, column), *card, theme_, card == chosen);
        }
    }
    if (!aim_ || !aim_->pointer || chosen == nullptr) return;
    QRect ghost = cardRect(currentRow(), currentColumn());
    ghost.moveCenter(*aim_->pointer);
    painter.setOpacity(1);
    paintPartitionCard(painter, ghost, *chosen, theme_, true);
}

void PartitionBoard::aimAt(std::optional<Aim> aim)
{
    aim_ = aim;
    if (!aim) pressed_.reset();
    if (aim && aim->column >= 0) scrollTo(model()->index(currentRow(), aim->column));
    viewport()->update();
    Q_EMIT hintChanged();
}

void PartitionBoard::beginMove()
{
    if (!movable_ || selected() == nullptr) return;
    setFocus();
    aimAt(Aim{currentColumn()});
}

void PartitionBoard::drop()
{
    const Column* const to = target();
    const PartitionSnapshot* const moved = selected();
    aimAt({});
    if (to != nullptr && moved != nullptr) Q_EMIT moveWanted(moved->id, std::string(to->machine));
}

void PartitionBoard::mousePressEvent(QMouseEvent* event)
{
    const QPoint at = event->position().toPoint();
    const bool onCard = cardAt(rowAt(at.y()), columnAt(at.x())) != nullptr;
    // A click completes a move that was started with the button or the keyboard.
    if (aim_ && !aim_->pointer && event->button() == Qt::LeftButton)
        return aimAt(Aim{columnAt(at.x()), at});
    aimAt({});
    QTableWidget::mousePressEvent(event);
    if (movable_ && onCard && event->button() == Qt::LeftButton) pressed_ = at;
}

void PartitionBoard::mouseMoveEvent(QMouseEvent* event)
{
    const QPoint at = event->position().toPoint();
    if (pressed_
        && (aim_ || (at - *pressed_).manhattanLength() >= QApplication::startDragDistance()))
        aimAt(Aim{at.y() >= 0 && at.y() < viewport()->height() ? columnAt(at.x()) : -1, at});
}

void PartitionBoard::mouseReleaseEvent(QMouseEvent* event)
{
    if (!aim_) QTableWidget::mouseReleaseEvent(event);
    drop();
}

void PartitionBoard::keyPressEvent(QKeyEvent* event)
{
    const int key = event->key();
    const bool enter = key == Qt::Key_Return || key == Qt::Key_Enter;
    if (!aim_) {
        if (key == Qt::Key_M) return beginMove();
        if (!enter) return QTableWidget::keyPressEvent(event);
        Q_EMIT openWanted();
        return;
    }
    if (enter) return drop();
    if (key == Qt::Key_Escape) return aimAt({});
    if (key == Qt::Key_Left || key == Qt::Key_Right)
        aimAt(Aim{std::clamp(aim_->column + (key == Qt::Key_Left ? -1 : 1), 0, columnCount() - 1)});
}

void PartitionBoard::focusOutEvent(QFocusEvent* event)
{
    aimAt({});
    QTableWidget::focusOutEvent(event);
}

}  // namespace foreshard::ui

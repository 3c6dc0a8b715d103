#include "ui/tree/entry_tree.h"

#include "ui/models/event_feed_model.h"

#include <QKeyEvent>
#include <QMenu>
#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kMenuButtonWidth = 24;

// The position and the heading of an entry's group.
std::pair<int, QString> treeGroupOf(const TreeEntry& entry)
{
    switch (entry.cluster.kind) {
        case ClusterKind::kLocalCluster:
            return {1, EntryTree::tr("Clusters")};
        case ClusterKind::kJob:
        case ClusterKind::kStream:
            return {2, EntryTree::tr("Jobs")};
        case ClusterKind::kConnect:
            return {3, EntryTree::tr("Connections")};
        case ClusterKind::kOpen:
            return {4, EntryTree::tr("Directories")};
        case ClusterKind::kDemo:
            break;
    }
    return {0, {}};
}

QStringList stateLinesOf(const TreeEntry& entry)
{
    QStringList lines{entry.state, entry.job};
    lines.removeAll(QString());
    return lines;
}

// As the mark in the cluster's header.
QColor environmentColour(ClusterColour colour, const Tokens& tokens)
{
    switch (colour) {
        case ClusterColour::kProduction:
            return tokens.failed;
        case ClusterColour::kStaging:
            return tokens.accent;
        case ClusterColour::kTest:
            return tokens.textFaint;
        case ClusterColour::kNone:
            break;
    }
    return Qt::transparent;
}

void setLineCount(QTreeWidgetItem& item, qsizetype lines)
{
    const int height = static_cast<int>(lines) * item.treeWidget()->fontMetrics().height();
    item.setSizeHint(0, {0, height + 2 * space::kUnit});
}

}  // namespace

bool isSameEntry(const SavedCluster& a, const SavedCluster& b)
{
    return a.kind == b.kind && (a.kind == ClusterKind::kDemo || a.where == b.where);
}

EntryTree::EntryTree(const Theme& theme, QWidget* parent)
    : QTreeWidget(parent),
      theme_(theme),
      workbench_(new QTreeWidgetItem(this, QStringList{tr("SQL workbench")}))
{
    setAccessibleName(tr("Jobs and clusters"));
    setHeaderHidden(true);
    setIndentation(0);
    setExpandsOnDoubleClick(false);
    setVerticalScrollMode(ScrollPerPixel);
    setLineCount(*workbench_, 1);
}

void EntryTree::setEntries(std::vector<TreeEntry> entries)
{
    std::ranges::sort(entries, {}, [](const TreeEntry& one) {
        return std::tuple(treeGroupOf(one).first, titleOf(one.cluster).toLower().toStdString(),
                          one.cluster.where.toStdString());
    });
    if (entries == entries_) return;
    const bool sameRows = std::ranges::equal(entries, entries_, isSameEntry, &TreeEntry::cluster,
                                             &TreeEntry::cluster);
    entries_ = std::move(entries);
    if (!sameRows) rebuild();
    for (QTreeWidgetItem* item : items_) {
        const TreeEntry& entry = *entryOf(item);
        const QStringList lines = stateLinesOf(entry);
        item->setText(0, titleOf(entry.cluster));
        item->setData(0, Qt::AccessibleDescriptionRole, lines.join(u", "));
        item->setToolTip(0, tipCell((lines + QStringList{entry.details}).join(u'\n')));
        setLineCount(*item, 1 + lines.size());
    }
}

void EntryTree::rebuild()
{
    items_.clear();
    shown_ = nullptr;
    while (topLevelItemCount() > 1)
        delete takeTopLevelItem(1);
    QTreeWidgetItem* group = invisibleRootItem();
    for (const TreeEntry& entry : entries_) {
        if (const QString heading = treeGroupOf(entry).second; heading != group->text(0)) {
            group = new QTreeWidgetItem(this, QStringList{heading});
            setLineCount(*group, 1);
        }
        items_ << new QTreeWidgetItem(group);
    }
    expandAll();
}

const TreeEntry* EntryTree::entryOf(const QTreeWidgetItem* item) const
{
    const qsizetype row = items_.indexOf(item);
    return row < 0 ? nullptr : &entries_[static_cast<std::size_t>(row)];
}

QTreeWidgetItem* EntryTree::itemOf(const SavedCluster& cluster) const
{
    for (QTreeWidgetItem* item : items_)
        if (isSameEntry(entryOf(item)->cluster, cluster)) return item;
    return nullptr;
}

void EntryTree::markShown(QTreeWidgetItem* item)
{
    if (std::exchange(shown_, item) == item) return;
    setCurrentItem(item);
    viewport()->update();
}

// The signals get copies, because their receivers may replace the entries.
void EntryTree::choose(QTreeWidgetItem* item)
{
    if (item == workbench_)
        Q_EMIT workbenchChosen();
    else if (const TreeEntry* entry = entryOf(item))
        Q_EMIT entryChosen(SavedCluster(entry->cluster));
    else if (item != nullptr)
        item->setExpanded(!item->isExpanded());
}

void EntryTree::openMenu(QTreeWidgetItem* item, const QPoint& globalPosition)
{
    const TreeEntry* entry = entryOf(item);
    if (entry == nullptr) return;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    Q_EMIT menuRequested(SavedCluster(entry->cluster), menu);
    menu->popup(globalPosition);
}

void EntryTree::keyPressEvent(QKeyEvent* event)
{
    const int key = event->key();
    const TreeEntry* entry = entryOf(currentItem());
    if (key == Qt::Key_Return || key == Qt::Key_Enter || key == Qt::Key_Space)
        choose(currentItem());
    else if (key == Qt::Key_Delete && entry != nullptr)
        Q_EMIT removalRequested(SavedCluster(entry->cluster));
    else
        QTreeWidget::keyPressEvent(event);
}

void EntryTree::mouseReleaseEvent(QMouseEvent* event)
{
    QTreeWidget::mouseReleaseEvent(event);
    if (event->button() != Qt::LeftButton) return;
    QTreeWidgetItem* item = itemAt(event->pos());
    if (entryOf(item) != nullptr && event->pos().x() >= viewport()->width() - kMenuButtonWidth)
        return openMenu(item, event->globalPosition().toPoint());
    choose(item);
}

void EntryTree::contextMenuEvent(QContextMenuEvent* event)
{
    const bool byKey = event->reason() == QContextMenuEvent::Keyboard;
    openMenu(byKey ? currentItem() : itemAt(event->pos()), event->globalPos());
}

void EntryTree::drawRow(QPainter* painter, const QStyleOptionViewItem& option,
                        const QModelIndex& index) const
{
    const Tokens& tokens = theme_.tokens();
    const QTreeWidgetItem* item = itemFromIndex(index);
    const QRect row(0, option.rect.y(), viewport()->width(), option.rect.height());
    if (item == shown_) painter->fillRect(row, tokens.surface3);
    painter->setPen(tokens.accent);
    if (hasFocus() && item == currentItem()) painter->drawRect(row.adjusted(0, 0, -1, -1));
    const int indent = space::kBetweenCards + (item->parent() != nullptr ? space::kInCard : 0);
    QRect line(indent, row.y() + space::kUnit, row.width() - indent - space::kUnit,
               fontMetrics().height());
    const auto write = [&](const QString& text, const QFont& face, const QColor& ink, int margin) {
        painter->setFont(face);
        painter->setPen(ink);
        painter->drawText(
            line, Qt::AlignVCenter,
            QFontMetrics(face).elidedText(text, Qt::ElideMiddle, line.width() - margin));
        line.translate(0, line.height());
    };
    if (item->childCount() > 0)
        return write(QString(item->isExpanded() ? u'\u25BE' : u'\u25B8') + u' ' + item->text(0),
                     theme_.label(), tokens.textSoft, 0);
    const QRect button(row.width() - kMenuButtonWidth, line.y(), kMenuButtonWidth, line.height());
    write(item->text(0), theme_.body(), tokens.text, kMenuButtonWidth);
    const TreeEntry* entry = entryOf(item);
    if (entry == nullptr) return;
    painter->drawText(button, Qt::AlignCenter, QStringLiteral("\u22EF"));
    painter->fillRect(QRect(row.topLeft(), QSize(space::kClassBar, row.height())),
                      environmentColour(entry->cluster.colour, tokens));
    write(entry->state, theme_.label(), entry->failed ? tokens.failed : tokens.textSoft, 0);
    write(entry->job, theme_.label(), tokens.textSoft, 0);
}

}  // namespace foreshard::ui

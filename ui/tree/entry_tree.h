#pragma once
// The tree of clusters, jobs, connections and directories. It shows what it is given, and opens
// nothing itself.
#include "ui/bridge/saved_clusters.h"
#include "ui/theme/theme.h"

#include <QTreeWidget>

class QMenu;

namespace foreshard::ui {

enum class Pulse : std::uint8_t {
    kUnknown,
    kAlive,
    kSilent,  // or dead
    kStopped  // on purpose
};

struct TreeEntry {
    SavedCluster cluster = {};
    QString state = {};
    QString job = {};      // a line about a cluster's job
    QString details = {};  // the tooltip
    bool failed = false;
    bool isIdle = false;  // no engine is expected to respond, so `state` applies even while open
    Pulse pulse = Pulse::kUnknown;
    QString alert = {};  // the most urgent one, of an entry that is not open
    friend bool operator==(const TreeEntry&, const TreeEntry&) = default;
};

// Whatever their names and modes are.
bool isSameEntry(const SavedCluster& a, const SavedCluster& b);

class EntryTree final : public QTreeWidget {
    Q_OBJECT

public:
    EntryTree(const Theme& theme, QWidget* parent);

    // Groups and sorts them.
    void setEntries(std::vector<TreeEntry> entries);
    // Null: it is not listed.
    QTreeWidgetItem* itemOf(const SavedCluster& cluster) const;
    QTreeWidgetItem* workbenchItem() const { return workbench_; }
    // Marks the item that the window shows; null: none.
    void markShown(QTreeWidgetItem* item);

Q_SIGNALS:
    void entryChosen(const foreshard::ui::SavedCluster& cluster);
    void workbenchChosen();
    // The receiver fills the menu.
    void menuRequested(const foreshard::ui::SavedCluster& cluster, QMenu* menu);
    void removalRequested(const foreshard::ui::SavedCluster& cluster);

protected:
    void keyPressEvent(QKeyEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;
    void drawRow(QPainter* painter, const QStyleOptionViewItem& option,
                 const QModelIndex& index) const override;

private:
    const TreeEntry* entryOf(const QTreeWidgetItem* item) const;
    void rebuild();
    void choose(QTreeWidgetItem* item);
    void openMenu(QTreeWidgetItem* item, const QPoint& globalPosition);

    const Theme& theme_;
    QTreeWidgetItem* workbench_;
    QTreeWidgetItem* shown_ = nullptr;
    std::vector<TreeEntry> entries_;
    QList<QTreeWidgetItem*> items_;  // of entries_
};

}  // namespace foreshard::ui

#pragma once
// The tree of files, topics, database tables and views. A server is contacted when its entry is
// expanded.
#include "ui/workbench/sql_service.h"

#include <QWidget>

class QLabel;
class QLineEdit;
class QTreeWidget;
class QTreeWidgetItem;

namespace foreshard::ui {

class CatalogPanel final : public QWidget {
    Q_OBJECT

public:
    CatalogPanel(std::shared_ptr<const SqlService> sql, QWidget* parent);

    // The tables and views of the editor, or the views of the running job.
    void showViews(const QStringList& names, bool ofJob);

Q_SIGNALS:
    void tableWanted(const foreshard::ui::WantedTable& request);
    void viewWanted(const QString& name, bool ofJob);
    void entryAdded();

private:
    void askForEntry(bool server);
    QTreeWidgetItem* addEntry(const CatalogEntry& entry);
    QTreeWidgetItem* itemOfAddress(const std::string& address) const;
    void listItems(QTreeWidgetItem* parent);
    void activate(QTreeWidgetItem* item);
    void openMenu(const QPoint& at);
    void showList();
    void applyFilter();
    void report(const Status& status);

    std::shared_ptr<const SqlService> sql_;
    QLineEdit* filter_ = nullptr;
    QTreeWidget* tree_ = nullptr;
    QTreeWidgetItem* ofEditor_ = nullptr;
    QTreeWidgetItem* ofJob_ = nullptr;
    QLabel* note_ = nullptr;
};

}  // namespace foreshard::ui

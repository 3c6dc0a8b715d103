#pragma once
// The drawer at the bottom: alerts, tasks, audit and events, over every view. Its tabs with their
// counts are always seen; the list opens at a click and closes at the next. Each row leads to its
// moment and its object.
#include "ui/bridge/health/alert_watch.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"
#include "ui/window/status/drawer_rows.h"

#include <QWidget>

#include <functional>
#include <vector>

class QHBoxLayout;
class QTabBar;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class Drawer final : public QWidget {
    Q_OBJECT

public:
    enum Tab {
        kAlerts,
        kTasks,
        kAudit,
        kEvents,
        kTabs
    };

    Drawer(EngineBridge& bridge, AlertWatch& alerts, const Theme& theme, QWidget* parent = nullptr);

    void placeBesideTabs(QWidget* messages);
    // Call a few times a second.
    void refresh();
    bool isOpen() const;
    void open(Tab tab);
    void close();
    const std::vector<DrawerRow>& rows() const { return rows_; }
    QTableView& table() { return *table_; }

Q_SIGNALS:
    void jumpWanted(const foreshard::ui::Target& target);
    void limitsWanted();

protected:
    void keyPressEvent(QKeyEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    std::vector<DrawerRow> rowsOf(Tab tab) const;
    void showTable(bool shown);
    void showRows();
    void showCounts();
    void buildActs(QWidget* bar);
    // Does it with the chosen alert, or with all.
    void forAlerts(const std::function<void(const QString& id)>& act);

    EngineBridge& bridge_;
    AlertWatch& alerts_;
    QHBoxLayout* bar_ = nullptr;
    QTabBar* tabs_ = nullptr;
    QWidget* acts_ = nullptr;  // on alerts
    QTableView* table_ = nullptr;
    TextRowsModel* model_ = nullptr;
    std::vector<DrawerRow> rows_;
};

}  // namespace foreshard::ui

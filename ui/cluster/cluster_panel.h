#pragma once
// The frame that the panels of the Cluster page share: a title with buttons, above a column.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QBoxLayout>
#include <QFrame>
#include <QLabel>
#include <QPushButton>

#include <functional>

namespace foreshard::ui {

class ClusterPanel : public QFrame {
public:
    ClusterPanel(const Theme& theme, const QString& title, QWidget* parent);

    void setTitle(const QString& title) { title_->setText(title); }
    QVBoxLayout& column() { return *column_; }
    QPushButton* addButton(const QString& text, std::function<void()> clicked);
    void addToHeader(QWidget* widget) { header_->addWidget(widget); }
    // Appends a table that takes the remaining height, and scrolls before the page does.
    void addTable(QWidget* table);
    // Appends a wrapping plain-text label to the column.
    QLabel* addNote();
    // The same beside the title.
    QLabel* addHeaderNote();

private:
    QVBoxLayout* column_;
    QHBoxLayout* header_;
    QLabel* title_;
};

// The column scrolls if `page` is too small for it.
QVBoxLayout* makePageColumn(QWidget* page);
// Calls `refresh` whenever the visible `view` may be out of date.
void refreshWhileVisible(QWidget* view, EngineBridge& bridge, const Theme& theme,
                         std::function<void()> refresh);
// Why the cluster cannot be changed now; empty if it can.
QString changeObstacle(const EngineBridge& bridge);
// Disables the button if there is an obstacle, and shows the first one as its tooltip.
void enableUnless(QPushButton& button, const QStringList& obstacles);

}  // namespace foreshard::ui

#pragma once
// What the Correlation page shows before a search: the keys that are busy now or were looked for,
// to pick one, what each buffer box keeps, and a check and a rebuild of all that is stored.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <vector>

class QBoxLayout;
class QLabel;
class QPushButton;

namespace foreshard::ui {

class TextRowsModel;

class CorrelationStart final : public QWidget {
    Q_OBJECT

public:
    CorrelationStart(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Keys that were looked for are offered again, the newest first.
    void remember(const Bytes& key);
    void rebuildInto(const QString& path);

Q_SIGNALS:
    void keyPicked(const foreshard::Bytes& key);

protected:
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;

private:
    QWidget* buildPanel(const QString& title, TextRowsModel* rows, const std::vector<int>& widths);
    QWidget* buildCheck();
    void arrange();
    void refresh();
    // `doing`: says how far it is, with %1 for the percentage.
    void work(Work<std::string> work, const QString& doing);

    EngineBridge& bridge_;
    std::vector<Bytes> busy_;  // the keys of the rows
    std::vector<Bytes> recent_;
    const Theme& theme_;
    TextRowsModel* keys_;
    TextRowsModel* boxes_;
    QBoxLayout* tables_ = nullptr;
    QWidget* lanes_ = nullptr;
    QPushButton* check_ = nullptr;
    QPushButton* rebuild_ = nullptr;
    QLabel* checked_ = nullptr;
};

}  // namespace foreshard::ui

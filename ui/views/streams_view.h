#pragma once
// The Streams page: where records come from and where results go, how far each is, what it waits
// for, and which lines are no records, and why.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"
#include "ui/views/chart_turn.h"

#include <QWidget>

class QBoxLayout;
class QLabel;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class FigureList;
class LoadChartsPanel;
class TextRowsModel;

class StreamsView final : public QWidget {
    Q_OBJECT

public:
    StreamsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    const FigureList& source() const { return *source_; }
    const FigureList& sink() const { return *sink_; }

protected:
    void showEvent(QShowEvent* event) override;

private:
    void refresh();
    void showSource(const ClusterSnapshot& snapshot);
    void showSink(const ClusterSnapshot& snapshot);
    void showParts(const ClusterSnapshot& snapshot);
    void showRejects(const SourceSnapshot& source);
    void drawRate();

    EngineBridge& bridge_;
    ChartTurn turn_{bridge_, [this] { drawRate(); }};
    QStackedWidget* pages_ = nullptr;
    FigureList* source_ = nullptr;
    FigureList* sink_ = nullptr;
    QLabel* acknowledgement_ = nullptr;
    TextRowsModel* parts_ = nullptr;
    QBoxLayout* progress_ = nullptr;  // the parts and the rate
    QTableView* partsTable_ = nullptr;
    QLabel* rejectsHead_ = nullptr;
    TextRowsModel* rejects_ = nullptr;
    QTableView* table_ = nullptr;  // with a line that is no record
    LoadChartsPanel* rate_ = nullptr;
};

}  // namespace foreshard::ui

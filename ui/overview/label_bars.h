#pragma once
// LabelBars draws the highest values of a series as horizontal bars, as many as fit.
#include "ui/bridge/result_rows.h"
#include "ui/theme/theme.h"

#include <QWidget>

namespace foreshard::ui {

class LabelBars final : public QWidget {
    Q_OBJECT

public:
    LabelBars(const Theme& theme, QWidget* parent);

    // REQUIRES: one label for each bar.
    void setBars(const std::vector<std::string>& labels, const ResultSeries& series);

protected:
    void paintEvent(QPaintEvent* event) override;

private:
    const Theme& theme_;
    std::vector<std::pair<double, QString>> bars_;  // descending
};

}  // namespace foreshard::ui

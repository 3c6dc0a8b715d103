#pragma once
// OutlookList shows each forecast that can become a warning, with its curve, band and accuracy.
#include "engine/common/model/status/diagnosis.h"
#include "ui/theme/theme.h"

#include <QScrollArea>

class QLabel;
class QVBoxLayout;

namespace foreshard::ui {

class OutlookList final : public QScrollArea {
    Q_OBJECT

public:
    OutlookList(const Theme& theme, QWidget* parent);

    void setOutlooks(std::vector<Outlook> outlooks);

private:
    class Chart;
    struct Row {
        QLabel* text = nullptr;
        Chart* chart = nullptr;
        QLabel* accuracy = nullptr;
    };

    const Theme& theme_;
    QVBoxLayout* column_ = nullptr;
    QLabel* empty_;
    std::vector<Row> rows_;
};

}  // namespace foreshard::ui

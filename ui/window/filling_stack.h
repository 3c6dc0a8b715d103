#pragma once
// A stack that takes the room that it is given. A plain one measures every wrapped label of every
// hidden page whenever a text changes anywhere in the window.
#include <QStackedWidget>

namespace foreshard::ui {

class FillingStack final : public QStackedWidget {
public:
    using QStackedWidget::QStackedWidget;

    QSize sizeHint() const override { return {640, 400}; }
    QSize minimumSizeHint() const override { return {0, 0}; }
    bool hasHeightForWidth() const override { return false; }
};

}  // namespace foreshard::ui

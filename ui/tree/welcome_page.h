#pragma once
// What the window shows while nothing is open: a button and a sentence for each way to begin.
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;

namespace foreshard::ui {

class WelcomePage final : public QWidget {
    Q_OBJECT

public:
    // Shows the icon text and the tooltip of each visible action.
    WelcomePage(const Theme& theme, const QList<QAction*>& ways, QWidget* parent);

    void showProblem(const QString& problem);

private:
    QLabel* problem_;
};

}  // namespace foreshard::ui

#pragma once
// Places in the window for the actions on a job, which their owner fills in.
#include <QWidget>

class QLabel;
class QPushButton;

namespace foreshard::ui {

// A row of buttons that follow actions, and show their icon texts.
class JobButtons final : public QWidget {
    Q_OBJECT

public:
    explicit JobButtons(QWidget* parent);

    void showActions(const QList<QAction*>& actions);

private:
    QList<QAction*> shown_;
};

// Takes the place of the pages while a cluster has no job.
class NoJobPanel final : public QWidget {
    Q_OBJECT

public:
    explicit NoJobPanel(QWidget* parent);

    void offer(QAction* write);
    // Whether statements have created objects in the cluster.
    void showCatalog(bool hasCatalog);

private:
    QLabel* text_ = nullptr;
    QPushButton* write_;
};

}  // namespace foreshard::ui

#pragma once
// The list of jobs and clusters with their state, rate and lag, and the ways to add one.
#include "ui/start/job_actions.h"

#include <QDialog>
#include <QTimer>

#include <optional>

class QLabel;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class StartPage final : public QDialog {
    Q_OBJECT

public:
    explicit StartPage(JobContext context, QWidget* parent = nullptr);

    // After accept(): what is to be shown.
    const std::optional<SavedCluster>& chosen() const { return chosen_; }
    // Why what was chosen before could not be shown.
    void showProblem(const QString& problem);

private:
    QLayout* buildWays();
    void buildList();
    QLayout* buildButtons();
    JobStatus selected() const;
    void refresh(const QString& select);
    void followSelection();
    void openSelected();
    void removeSelected();
    void askToConnect(const SavedCluster& cluster);
    void choose(const SavedCluster& cluster);

    JobContext context_;
    JobActions* actions_;
    std::optional<SavedCluster> chosen_;
    std::vector<JobStatus> entries_;
    TextRowsModel* model_ = nullptr;
    QTableView* table_ = nullptr;
    QLabel* empty_ = nullptr;
    QLabel* details_ = nullptr;
    QLabel* message_ = nullptr;
    QPushButton* open_ = nullptr;
    QPushButton* connection_ = nullptr;
    QPushButton* forget_ = nullptr;
    std::vector<std::pair<JobAct, QPushButton*>> buttons_;
    QTimer timer_;
};

}  // namespace foreshard::ui

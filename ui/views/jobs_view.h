#pragma once
// The objects of a cluster's catalog: what reads what, and the health of their jobs.
#include "ui/bridge/engine_bridge.h"
#include "ui/overview/job_stages.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class PipelineGraph;
class TextRowsModel;

// One card for each table, view and sink. JobStage::view is the name of its job, if it has one.
std::vector<PipelineNode> catalogNodesOf(const std::vector<CatalogEntry>& catalog);

class JobsView final : public QWidget {
    Q_OBJECT

public:
    JobsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void showEvent(QShowEvent* event) override;

private:
    void refresh();
    // Empty unless the selected row has a job.
    QString selectedJob() const;
    void openJob(const QString& name);

    EngineBridge& bridge_;
    const Theme& theme_;
    PipelineGraph* graph_;
    TextRowsModel* rows_;
    QTableView* table_;
    QPushButton* open_ = nullptr;
    QLabel* note_ = nullptr;
};

// Chooses the job that all pages show. Hidden unless the catalog has jobs.
QWidget* makeJobFilter(EngineBridge& bridge, QWidget* parent);

}  // namespace foreshard::ui

#pragma once
// The versions of the job, and how each differs from the previous one. The view fetches those of a
// cluster, and is given those of a local job. It changes nothing itself. Qt thread only.
#include "ui/deploy/cluster_job.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPlainTextEdit;
class QPushButton;
class QStandardItemModel;
class QTableView;

namespace foreshard::ui {

class VersionsView final : public QWidget {
    Q_OBJECT

public:
    VersionsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void setVersions(JobVersions versions);
    // Shows the buttons, which are hidden until then.
    void offerChanges(bool canEdit, bool canRollBack);
    void bringForward() { Q_EMIT wanted(); }

Q_SIGNALS:
    void editRequested(const foreshard::JobVersion& version);
    void rollBackRequested(std::uint32_t number);
    void wanted();

protected:
    void showEvent(QShowEvent* event) override;

private:
    void fetch();
    const JobVersion* selected() const;
    void showSelected();

    EngineBridge& bridge_;
    const Theme& theme_;
    JobVersions versions_;
    bool isFetching_ = false;
    bool canRollBack_ = false;
    QLabel* empty_;
    QWidget* content_;
    QStandardItemModel* model_;
    QTableView* table_;
    QLabel* heading_;
    QPushButton* edit_;
    QPushButton* rollBack_;
    QPlainTextEdit* text_;
};

}  // namespace foreshard::ui

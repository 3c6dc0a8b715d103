#pragma once
// The life cycle of a local job or of a cluster's job as actions, for menus and buttons. Every
// change passes the gate.
#include "ui/bridge/commands/change_gate.h"
#include "ui/start/job_service.h"
#include "ui/theme/theme.h"

#include <QAction>

#include <array>

class QMenu;

namespace foreshard::ui {

class EngineBridge;
class JobButtons;
class VersionsView;

enum class JobAct : std::uint8_t {
    kNew,
    kStart,
    kStop,
    kEdit,
    kVersions,
    kRescale,
    kBackUp,
    kCancel,
    kDuplicate,
    kCopy,
    kDelete
};

// Outlives the widgets that get it.
struct JobContext {
    const Theme& theme;
    JobService& jobs;
    bool readOnly = false;  // of the whole console
};

class JobActions final : public QObject {
    Q_OBJECT

public:
    // Dialogs open over `owner`. `access` is that of its window, if it has one. The job's
    // buttons and versions inside a main window follow these actions.
    JobActions(JobContext context, Access access, QWidget* owner);

    QAction* action(JobAct act) const { return actions_.at(static_cast<std::size_t>(act)); }
    // In read-only mode, the actions that change something are hidden.
    QMenu* makeMenu() const;
    // For a cluster, or an engine that is known only by its address. `bridge` outlives this.
    void stopThrough(EngineBridge& bridge) { engine_ = &bridge; }
    void setTarget(const JobStatus& target);
    // kUnmanaged unless the target is a cluster.
    JobSnapshot clusterJob() const;
    // By the cluster's clock. REQUIRES: clusterJob() has a task.
    std::int64_t msSinceTaskEnded() const;
    // Plans, confirms and follows the deployment of the draft's SQL on the cluster. False: the user
    // has cancelled. `edited` is the version on which the draft is based, or 0.
    void deploy(const JobDraft& draft, std::uint32_t edited, QWidget* over,
                const std::function<void(const Result<bool>&)>& done);

Q_SIGNALS:
    void opened(const foreshard::ui::SavedCluster& job);  // started from a form or a directory
    void lineRequested(int line);                         // of the SQL; after editRequested()
    void editRequested(const foreshard::ui::JobDraft& draft,
                       const std::optional<foreshard::ui::SavedCluster>& origin);
    void deleted();
    void noted(const QString& text, bool failed);

private:
    Status perform(JobAct act);
    void enableForLocalJob();
    void enableForCluster(const JobSnapshot& job);
    void followLocalVersions();
    void performOnCluster(JobAct act);
    void editVersion(const JobVersion& version);
    void rollBack(std::uint32_t number);
    Result<JobDraft> localVersion(std::uint32_t number) const;
    void openForm(const JobDraft& draft, bool ofTarget);
    void resume(const JobDraft& job);
    void remove();
    void confirm(const Change& change, bool guarded, const std::function<Status()>& apply);
    void report(const Status& status);

    JobContext context_;
    Access access_;
    QWidget* owner_;
    EngineBridge* engine_ = nullptr;
    JobStatus target_;
    bool planning_ = false;
    bool wasBusy_ = false;  // the cluster, with a task
    JobButtons* buttons_ = nullptr;
    VersionsView* versions_ = nullptr;
    std::array<QAction*, 11> actions_{};
};

}  // namespace foreshard::ui

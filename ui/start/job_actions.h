#pragma once
// The life cycle of one job as actions, for the start page and for a window's Job menu. Every
// change passes the gate.
#include "ui/bridge/change_gate.h"
#include "ui/start/job_service.h"
#include "ui/theme/theme.h"

#include <QAction>

#include <array>

class QMenu;

namespace foreshard::ui {

class EngineBridge;

enum class JobAct : std::uint8_t {
    kNew,
    kStart,
    kStop,
    kEdit,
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
    // Dialogs open over `owner`. `access` is that of its window, if it has one.
    JobActions(JobContext context, Access access, QWidget* owner);

    QAction* action(JobAct act) const { return actions_.at(static_cast<std::size_t>(act)); }
    // In read-only mode, the actions that change something are hidden.
    QMenu* makeMenu() const;
    // For an engine that is known only by its address. `bridge` outlives this.
    void stopThrough(EngineBridge& bridge) { engine_ = &bridge; }
    void setTarget(const JobStatus& target);

Q_SIGNALS:
    void saved(const foreshard::ui::SavedCluster& job);
    void opened(const foreshard::ui::SavedCluster& job);  // started from a form or a directory
    void deleted();
    void noted(const QString& text, bool failed);

private:
    Status perform(JobAct act);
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
    std::array<QAction*, 7> actions_{};
};

}  // namespace foreshard::ui

#pragma once
// Starts and stops one job, and tells its state. The state comes from the data directory's lock and
// the job's log, so a run is found whoever started it. Qt thread only.
#include "ui/start/job_service.h"

#include <memory>
#include <optional>

namespace foreshard {

class EmbeddedJob;

// Fills in the state, the progress and the endpoint from the directory alone.
ui::JobStatus directoryStatus(const std::string& data);

class JobRunner {
public:
    // `program`: the command-line program.
    explicit JobRunner(QString program);
    ~JobRunner();

    ui::JobStatus status(const ui::JobDraft& job) const;
    Status start(const ui::JobDraft& job, ui::JobPlan plan);
    Status stop(const ui::JobDraft& job);
    // Continues a stop or a restart; call it several times a second.
    void advance();

    bool runsInConsole() const;
    bool hasUsedConsole() const { return usedConsole_; }
    const ui::JobDraft& job() const { return job_; }
    // Stops an engine in this process. True when nothing is left that needs the console.
    bool release();

private:
    Status signalEngine();
    Status launch(ui::JobPlan plan);
    bool isAlive(const ui::JobDraft& job) const;

    QString program_;
    ui::JobDraft job_;  // as of the last start or stop
    std::unique_ptr<EmbeddedJob> embedded_;
    qint64 shell_ = 0;
    bool stopping_ = false;
    qint64 signalled_ = 0;  // a process; a second signal would skip the final checkpoints
    bool usedConsole_ = false;
    std::optional<ui::JobPlan> restart_;
};

}  // namespace foreshard

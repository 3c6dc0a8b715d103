#pragma once
// The jobs of this user on this machine.
#include "app/console/jobs/job_runner.h"
#include "app/console/jobs/job_store.h"
#include "ui/bridge/engine_link.h"

#include <QDeadlineTimer>
#include <QTimer>

#include <map>

namespace foreshard {

class LocalJobs final : public ui::JobService {
public:
    struct Options {
        QString root;           // see JobStore
        QString program;        // the command-line program
        std::string keys = {};  // for tcp endpoints
    };
    explicit LocalJobs(Options options);

    std::vector<ui::JobStatus> jobs() override;
    ui::JobStatus status(const ui::SavedCluster& entry) override;
    Result<ui::JobDraft> load(const ui::SavedCluster& entry) override;
    std::string unusedDataDirectory(const std::string& name) override;
    ui::Work<bool> testSink(const ui::JobDraft& draft, const std::string& sink) override;
    ui::Work<ui::JobPlan> plan(const ui::JobDraft& draft, bool reprocess) override;
    Result<QString> command(const ui::JobDraft& draft) override;
    std::vector<ui::LocalVersion> versions(const QString& file) override;
    Result<ui::SavedCluster> save(const ui::JobDraft& draft) override;
    Status start(const QString& file, ui::JobPlan plan) override;
    Status stop(const QString& file) override;
    Status remove(const QString& file) override;

    // The names of the jobs that would stop with this process.
    QStringList runningInConsole() const;
    // Stops those jobs, and completes restarts. False: a model of an engine may still run, so the
    // process must end with _exit.
    bool shutDown();

private:
    JobRunner& runnerOf(const QString& file);

    Options options_;
    JobStore store_;
    std::map<QString, JobRunner> runners_;
    QTimer timer_;
};

}  // namespace foreshard

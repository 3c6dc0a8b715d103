#pragma once
// A job service with one job, which records what it is asked and runs nothing.
#include "ui/start/job_service.h"

#include <QStringList>

namespace foreshard::ui {

struct FakeJobs final : JobService {
    JobDraft job{.file = QStringLiteral("orders.toml"),
                 .text = "[run]",
                 .name = "orders",
                 .data = "/data/orders",
                 .sources = {"csv:/orders.csv"},
                 .job = {.key = "customer"}};
    JobStatus state{.entry = {ClusterKind::kJob, job.file, QStringLiteral("orders")},
                    .state = JobState::kStopped,
                    .source = job.sources.front(),
                    .data = job.data};
    JobPlan need{JobNeed::kResume};
    std::vector<LocalVersion> history;
    QStringList calls;
    bool damaged = false;

    std::vector<JobStatus> jobs() override { return {state}; }
    JobStatus status(const SavedCluster& entry) override
    {
        return entry.where == job.file ? state : JobStatus{entry};
    }
    Result<JobDraft> load(const SavedCluster&) override
    {
        if (damaged) return Error{Errc::kInvalid, state.error};
        return job;
    }
    std::string unusedDataDirectory(const std::string& name) override { return "/data/" + name; }
    Work<bool> testSink(const JobDraft&, const std::string&) override { return give(true); }
    Work<JobPlan> plan(const JobDraft&, bool) override { return give(need); }
    Result<QString> command(const JobDraft& draft) override
    {
        return QString::fromStdString("run " + draft.name);
    }
    std::vector<LocalVersion> versions(const QString&) override { return history; }
    Result<SavedCluster> save(const JobDraft& draft) override
    {
        job = draft;
        calls << QStringLiteral("save");
        return state.entry;
    }
    Status start(const QString&, JobPlan how) override
    {
        return note(how.need == JobNeed::kReprocess ? "reprocess" : "start");
    }
    Status stop(const QString&) override { return note("stop"); }
    Status remove(const QString&) override { return note("remove"); }

private:
    template <class T>
    static Work<T> give(const T& value)
    {
        return [value](const WorkWatch&) { return Result<T>(value); };
    }
    Status note(const char* call)
    {
        calls << QLatin1String(call);
        return {};
    }
};

}  // namespace foreshard::ui

#pragma once
// What the widgets ask of the program about jobs: they know no files and no processes. Qt thread
// only, except for the Work that a call returns.
#include "engine/common/model/scaling/job_reports.h"
#include "ui/bridge/insight.h"
#include "ui/bridge/saved_clusters.h"

#include <memory>

namespace foreshard::ui {

// The settings of a job that the workbench shows, as `foreshard run` takes them.
struct JobDraft {
    QString file = {};      // empty: not saved yet
    std::string text = {};  // the file as it was read, with the settings that the workbench lacks
    std::string name = {};
    std::string data = {};
    std::vector<std::string> sources = {};  // may contain passwords until the job is saved
    std::vector<std::string> sinks = {};    // likewise
    std::string pattern = {};
    std::vector<std::string> dialect = {};
    JobWords job = {};  // `operation` has one line for each operator
    std::string value = {};
    std::string rate = {};
    bool follow = false;
    bool untilEnd = false;
    bool background = true;
    bool guarded = false;
    std::string listen = {};       // set when the job is saved
    std::string createdData = {};  // likewise: the directory that is deleted with the job
    // Either of these replaces the sources and the processing.
    std::string query = {};
    std::string sqlFile = {};

    bool usesSql() const { return !query.empty() || !sqlFile.empty(); }
    friend bool operator==(const JobDraft&, const JobDraft&) = default;
};

enum class JobState : std::uint8_t {
    kNew,
    kStopped,
    kFinished,
    kFailed,
    kStarting,
    kReprocessing,
    kRunning,
    kStopping
};

struct JobStatus {
    SavedCluster entry = {};
    JobState state = JobState::kNew;
    int percent = 0;          // of reprocessing
    std::string error = {};   // of kFailed
    std::string source = {};  // without passwords
    std::string data = {};
    std::string endpoint = {};  // of kRunning; empty: the engine does not listen
    int restarts = 0;           // of a background engine that was killed, in this run

    bool active() const { return state >= JobState::kStarting; }
};

enum class JobNeed : std::uint8_t {
    kStart,
    kResume,
    kApply,
    kReprocess
};

// What starting a job would do to its data directory; see docs/jobs/changing-a-job.md.
struct JobPlan {
    JobNeed need = JobNeed::kStart;
    bool partial = false;  // retention has deleted rows that reprocessing would read
};

struct LocalVersion {
    JobVersion shown;
    JobDraft draft;  // the saved job with the definition of this version
};

class JobService {
public:
    virtual ~JobService() = default;

    virtual std::vector<JobStatus> jobs() = 0;
    // Of a job or a data directory.
    virtual JobStatus status(const SavedCluster& entry) = 0;

    // Of a job; or an unsaved job that continues a data directory or a kStream entry.
    virtual Result<JobDraft> load(const SavedCluster& entry) = 0;
    virtual std::string unusedDataDirectory(const std::string& name) = 0;
    // Connects and writes nothing.
    virtual Work<bool> testSink(const JobDraft& draft, const std::string& sink) = 0;
    virtual Work<JobPlan> plan(const JobDraft& draft, bool reprocess) = 0;
    virtual Result<QString> command(const JobDraft& draft) = 0;

    // Oldest first.
    virtual std::vector<LocalVersion> versions(const QString& file) = 0;
    virtual Result<SavedCluster> save(const JobDraft& draft) = 0;
    // Stops the job first if it is active. Neither call waits.
    virtual Status start(const QString& file, JobPlan plan) = 0;
    virtual Status stop(const QString& file) = 0;
    virtual Status remove(const QString& file) = 0;
};

}  // namespace foreshard::ui

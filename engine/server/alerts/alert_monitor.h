#pragma once
// AlertMonitor diagnoses the statuses that it is given, keeps the incidents, and sends their
// notifications until they are delivered. It has its own threads. Any thread may call, and no call
// blocks except finish().
#include "engine/server/alerts/alert_settings.h"
#include "engine/server/alerts/incident_file.h"
#include "engine/server/diagnosis/cluster_diagnosis.h"

namespace foreshard {

class AlertMonitor {
public:
    using Done = std::function<void(Result<std::string>)>;

    // `log` may be empty.
    AlertMonitor(const std::string& dataDirectory, AlertSettings settings, LogSink log);
    ~AlertMonitor();
    AlertMonitor(const AlertMonitor&) = delete;
    AlertMonitor& operator=(const AlertMonitor&) = delete;

    void configure(AlertSettings settings);
    void setLoadHistory(const LoadSeries& history);
    // `jobs`: the statuses of the jobs that have a name.
    void observe(ClusterSnapshot status, std::vector<ClusterSnapshot> jobs = {});
    // There is no status, for the reason in `finding`. `notifies`: false if another machine does.
    void observeSilence(Finding finding, std::string job, bool notifies);
    // Takes the incidents of another machine, and everything else from the leader.
    void adopt(Diagnosis other, bool isOfLeader);
    Diagnosis diagnosis() const;
    // Of the job with that name, while this machine observes it.
    Diagnosis diagnosisOf(const std::string& job) const;
    void sendTest(Done done);
    // Waits up to ten seconds for the pending notifications, unless the last attempt has failed.
    void finish();

    // For timers that end with this object.
    StrandThread& strand() { return strand_; }

private:
    void record(ClusterDiagnosis::Outcome outcome, IncidentBook::Observation seen);
    void publish();
    void notify();
    void delivered(const Incident& incident, const Status& outcome);
    StrandThread& sender();
    std::string jobName() const;

    // Of the strand.
    AlertSettings settings_;
    LogSink log_;
    std::string job_;  // as the status names it
    ClusterDiagnosis core_;
    IncidentFile file_;
    IncidentBook book_;
    Diagnosis current_;
    struct {
        bool isUnderWay = false;
        Nanos pause{0};
        Instant nextAttempt;
        std::string problem;
    } delivery_;

    mutable std::mutex mutex_;  // guards shown_ and jobs_
    Diagnosis shown_;
    std::map<std::string, ClusterDiagnosis::Job> jobs_;
    std::atomic<bool> isCancelled_{false};
    std::optional<StrandThread> sender_;
    StrandThread strand_{"fs-alerts"};
};

}  // namespace foreshard

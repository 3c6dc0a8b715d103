#include "engine/server/alerts/alert_monitor.h"

#include "engine/common/env/real/system_random.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/job_findings.h"
#include "engine/server/alerts/alert_sender.h"

#include <filesystem>
#include <future>

namespace foreshard {
namespace {

constexpr Nanos kRetryPauseMin = 1s;
constexpr Nanos kRetryPauseMax = 60s;
constexpr Nanos kFinishTakesMax = 10s;
constexpr Nanos kFinishPoll = 10ms;

}  // namespace

AlertMonitor::AlertMonitor(const std::string& dataDirectory, AlertSettings settings, LogSink log)
    : settings_(std::move(settings)),
      log_(std::move(log)),
      job_(dataDirectory),
      file_(DataDirectory(dataDirectory).incidents(), log_),
      book_(file_.load())
{
    current_.summary = "Starting";
    publish();
}

AlertMonitor::~AlertMonitor()
{
    isCancelled_ = true;
    strand_.stop();
    if (sender_) sender_->stop();
    file_.store(book_, strand_.wallNow(), true);
}

void AlertMonitor::configure(AlertSettings settings)
{
    strand_.post([this, settings = std::move(settings)] {
        if (std::exchange(settings_, settings) == settings) return;
        delivery_ = {.isUnderWay = delivery_.isUnderWay, .nextAttempt = {}, .problem = {}};
        publish();
    });
}

void AlertMonitor::setLoadHistory(const LoadSeries& history)
{
    strand_.post([this, history] { core_.setLoadHistory(history); });
}

void AlertMonitor::observe(ClusterSnapshot status, std::vector<ClusterSnapshot> jobs)
{
    jobs.insert(jobs.begin(), std::move(status));
    strand_.post([this, all = std::move(jobs)] {
        job_ = all.front().dataDirectory;
        record(core_.observe(all, {settings_.lagMs, settings_.isBatch}),
               {.nowMs = all.front().wallMs});
    });
}

void AlertMonitor::observeSilence(Finding finding, std::string job, bool notifies)
{
    strand_.post([this, finding = std::move(finding), job = std::move(job), notifies] {
        job_ = job;
        Diagnosis diagnosis{"State unknown: " + finding.text, {finding}};
        if (notifies)
            return record({std::move(diagnosis)},
                          {.nowMs = strand_.wallNow(), .isComplete = false});
        current_ = std::move(diagnosis);
        publish();
    });
}

void AlertMonitor::record(ClusterDiagnosis::Outcome outcome, IncidentBook::Observation seen)
{
    // The book is also told of a calm cluster, so that incidents end.
    std::map<std::string, std::vector<Finding>> byJob;
    byJob.try_emplace("");
    for (const Finding& one : outcome.cluster.findings) {
        const std::string job = jobNamedIn(one.text);
        const auto isSame = [&](const Finding& known) {
            return known.code == one.code && jobNamedIn(known.text) == job;
        };
        if (log_ && one.isAlert() && std::ranges::none_of(current_.findings, isSame))
            log_(LogLevel::kInfo, "alert: " + one.code + ": " + one.text);
        byJob[job].push_back(one);
    }
    std::int64_t longestLagMs = 0;
    for (const auto& [name, job] : outcome.jobs)
        longestLagMs = std::max(longestLagMs, job.lagMs);
    for (const auto& [name, findings] : byJob) {
        const ClusterDiagnosis::Job& job = outcome.jobs[name];
        seen.findings = findings;
        // A fault of a machine or of the broker delays any job.
        seen.lagMs = name.empty() ? longestLagMs : job.lagMs;
        seen.missingRows = job.missingRows;
        if (!findings.empty()) seen.newId = SystemRandom().next() >> 12U;  // exact in JSON
        book_.observe(seen);
    }
    current_ = std::move(outcome.cluster);
    {
        const std::lock_guard lock(mutex_);
        jobs_ = std::move(outcome.jobs);
    }
    notify();
    publish();
}

void AlertMonitor::adopt(Diagnosis other, bool isOfLeader)
{
    strand_.post([this, other = std::move(other), isOfLeader] {
        book_.merge(other.incidents);
        if (isOfLeader) current_ = other;
        publish();
    });
}

void AlertMonitor::publish()
{
    file_.store(book_, strand_.wallNow());
    Diagnosis shown = current_;
    shown.incidents = book_.incidents();
    shown.alertTarget = settings_.targetName();
    shown.alertProblem = delivery_.problem;
    const std::lock_guard lock(mutex_);
    shown_ = std::move(shown);
}

Diagnosis AlertMonitor::diagnosis() const
{
    const std::lock_guard lock(mutex_);
    return shown_;
}

Diagnosis AlertMonitor::diagnosisOf(const std::string& job) const
{
    const std::string name = printable(job);
    const std::lock_guard lock(mutex_);
    const auto known = jobs_.find(name);
    Diagnosis own = known != jobs_.end() ? known->second.diagnosis : Diagnosis{"Starting"};
    own.incidents = incidentsOfJob(name, shown_.incidents);
    own.alertTarget = shown_.alertTarget;
    own.alertProblem = shown_.alertProblem;
    return own;
}

std::string AlertMonitor::jobName() const
{
    if (!settings_.jobName.empty()) return settings_.jobName;
    const std::filesystem::path path = job_.substr(0, job_.find_last_not_of('/') + 1);
    return printable(path.filename().string());
}

StrandThread& AlertMonitor::sender() { return sender_ ? *sender_ : sender_.emplace("fs-notify"); }

void AlertMonitor::notify()
{
    if (delivery_.isUnderWay || strand_.now() < delivery_.nextAttempt) return;
    while (const std::optional<Incident> next = book_.nextNotification(strand_.wallNow())) {
        if (!settings_.notifies()) {
            book_.noteNotified(next->id, next->revision);
            continue;
        }
        delivery_.isUnderWay = true;
        return sender().post([this, incident = *next, settings = settings_, job = jobName()] {
            const Status sent =
                sendNotification(settings, notificationOf(job, incident), isCancelled_);
            strand_.post([this, incident, sent] { delivered(incident, sent); });
        });
    }
}

void AlertMonitor::delivered(const Incident& incident, const Status& outcome)
{
    delivery_.isUnderWay = false;
    if (outcome.ok()) {
        delivery_ = {};
        book_.noteNotified(incident.id, incident.revision);
        notify();
        return publish();
    }
    const std::string problem = outcome.error().message;
    if (std::exchange(delivery_.problem, problem) != problem && log_)
        log_(LogLevel::kWarning, "alerts: " + problem + "; the notification is repeated");
    delivery_.pause = std::clamp(2 * delivery_.pause, kRetryPauseMin, kRetryPauseMax);
    delivery_.nextAttempt = strand_.now() + delivery_.pause;
    publish();
}

void AlertMonitor::sendTest(Done done)
{
    strand_.post([this, done = std::move(done)] {
        if (!settings_.notifies())
            return done(Error{Errc::kInvalid, "send a test alert: nobody is notified"}.withAdvice(
                "set --alert-to, or alert-to in the settings of a cluster"));
        sender().post([this, done, settings = settings_, job = jobName()] {
            const Status sent = sendNotification(settings, testNotificationOf(job), isCancelled_);
            if (!sent.ok()) return done(sent.error());
            done("the test alert was delivered to " + settings.targetName());
        });
    });
}

void AlertMonitor::finish()
{
    for (Nanos left = kFinishTakesMax; left > Nanos{0}; left -= kFinishPoll) {
        std::promise<bool> isUnderWay;
        strand_.post([&] { isUnderWay.set_value(delivery_.isUnderWay); });
        if (!isUnderWay.get_future().get()) return;
        std::this_thread::sleep_for(kFinishPoll);
    }
}

}  // namespace foreshard

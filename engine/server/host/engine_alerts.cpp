#include "engine/server/host/engine_alerts.h"

#include "engine/common/base/report_rest.h"
#include "engine/common/env/real/time_account.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/server/alerts/alert_monitor.h"
#include "engine/server/diagnosis/lag_cause.h"

namespace foreshard {
namespace {

constexpr Nanos kLookEvery = 1s;
constexpr Nanos kUnresponsiveAfter = 10s;
// An earlier failure is reported to whoever has started the engine.
constexpr Nanos kUnattendedAfter = 60s;

Finding silenceOfControl(bool hasMembers)
{
    const ReadTime time = timeOfEngine();
    if (auto starved = time ? starvedMachine(time()) : std::nullopt) {
        starved->severity = EventSeverity::kError;
        return *starved;
    }
    if (hasMembers)
        return {finding::kNoQuorum, EventSeverity::kError, "the control log has no quorum",
                "start a majority of its members"};
    return {finding::kUnresponsive, EventSeverity::kError, "the engine does not respond",
            "check its disk, then restart it"};
}

}  // namespace

EngineAlerts::EngineAlerts(const AlertSettings& settings, ControlOptions& control)
    : monitor_(std::make_unique<AlertMonitor>(control.dataDirectory, settings, control.log)),
      dataDirectory_(control.dataDirectory),
      notifies_(settings.notifies()),
      hasMembers_(control.members > 1)
{
    control.diagnosis = std::bind_front(&AlertMonitor::diagnosis, monitor_.get());
    control.onLoadHistory = std::bind_front(&AlertMonitor::setLoadHistory, monitor_.get());
    control.testAlert = std::bind_front(&AlertMonitor::sendTest, monitor_.get());
}

EngineAlerts::~EngineAlerts() = default;

void EngineAlerts::start(EngineParts& parts)
{
    answeredAt_ = startedAt_ = monitor_->strand().now();
    parts_ = &parts;
    monitor_->strand().postAfter(kLookEvery, [this] { look(); });
}

void EngineAlerts::look()
{
    EngineParts* const parts = parts_;
    if (parts == nullptr) return;
    StrandThread& strand = monitor_->strand();
    strand.postAfter(kLookEvery, [this] { look(); });
    if (const Nanos silence = strand.now() - std::max(answeredAt_.load(), nextLookAt_.load());
        silence > kUnresponsiveAfter) {
        Finding finding = silenceOfControl(hasMembers_);
        finding.sinceMs = strand.wallNow() - silence / 1ms;
        monitor_->observeSilence(std::move(finding), dataDirectory_, true);
    }
    parts->controlSeats()->post([this, &strand](ControlDriver& control) {
        const Instant began = strand.now();
        if (began < nextLookAt_.load()) return;
        ClusterSnapshot status = control.snapshot();
        const Instant now = answeredAt_ = strand.now();
        nextLookAt_ = now + restAfterReport(status.shards.size(), now - began);
        // stop() decides whether a failure is an incident.
        if (status.state != EngineState::kFailed) monitor_->observe(std::move(status));
    });
}

void EngineAlerts::stop(const Status& outcome)
{
    if (parts_.exchange(nullptr) == nullptr) return;
    if (!outcome.ok() && (notifies_ || monitor_->strand().now() - startedAt_ >= kUnattendedAfter)) {
        ClusterSnapshot failed;
        failed.wallMs = monitor_->strand().wallNow();
        failed.state = EngineState::kFailed;
        failed.failure = outcome.error().message;
        failed.dataDirectory = dataDirectory_;
        monitor_->observe(std::move(failed));
    }
    monitor_->finish();
}

}  // namespace foreshard

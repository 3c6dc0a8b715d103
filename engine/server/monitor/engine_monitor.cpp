#include "engine/server/monitor/engine_monitor.h"

#include "engine/server/host/program_paths.h"
#include "engine/server/report/report_json.h"
#include "engine/dataflow/edge/edge_probe.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cstdlib>
#include <systemd/sd-daemon.h>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kPauseAtStart = 50ms;
constexpr Nanos kPause = 1s;
constexpr Nanos kPauseMax = 10s;
// A snapshot of very many shards keeps control busy: it rests so many times as long.
constexpr int kRestFactor = 20;
constexpr int kLooksPerWatchdog = 4;
constexpr std::size_t kStatusBytesMax = 512;  // systemd drops a message of more than 4096

// The variables stay in the environment, for a start in place. Nobody need listen.
void notify(const std::string& message) { ::sd_notify(0, message.c_str()); }

Nanos watchdogOfService()
{
    std::uint64_t micros = 0;
    if (::sd_watchdog_enabled(0, &micros) <= 0) return {};
    constexpr std::uint64_t kHourMicros = 3'600'000'000;
    return std::chrono::microseconds(std::min(micros, kHourMicros));
}

std::string statusOf(const ClusterSnapshot& snapshot)
{
    if (snapshot.seq == 0) return "waiting for a quorum of the control log";
    if (!snapshot.source.problem.empty()) return snapshot.source.problem;
    if (!snapshot.sink.problem.empty()) return snapshot.sink.problem;
    return summaryLine(snapshot);
}

void notifyStatus(const std::string& text)
{
    notify("STATUS=" + printable(text.substr(0, kStatusBytesMax)));
}

}  // namespace

std::unique_ptr<EngineMonitor> EngineMonitor::start(EngineHost& engine, MetricsServer* metrics)
{
    if (metrics == nullptr && std::getenv("NOTIFY_SOCKET") == nullptr) return nullptr;
    return std::make_unique<EngineMonitor>(engine, metrics);
}

EngineMonitor::EngineMonitor(EngineHost& engine, MetricsServer* metrics)
    : engine_(engine), metrics_(metrics), process_{programVersion()}, watchdog_(watchdogOfService())
{
    process_.startedMs = process_.heartbeatMs = strand_.wallNow();
    const Status opened = engine_.network().open(
        kEdgeProbe, strand_, [this](const std::string&, const Bytes&) { onEdgeAnswer(); });
    if (!opened.ok())
        engine_.note(EventSeverity::kError, EventCode::kMonitorFailed,
                     opened.error().during("monitor the edge").message);
    strand_.post([this] { look(); });
}

EngineMonitor::~EngineMonitor()
{
    strand_.stop();
    engine_.network().close(kEdgeProbe);
    const Status outcome = engine_.outcome();
    notifyStatus(outcome.ok() ? statusOf(engine_.snapshot()) : outcome.error().message);
    if (outcome.ok() && !ready_) notify("READY=1");  // else a very short run counts as failed
    if (!stopping_) notify("STOPPING=1");
}

void EngineMonitor::look()
{
    const Instant began = strand_.now();
    const ClusterSnapshot snapshot = engine_.snapshot();  // waits for the strand of control
    const Nanos took = strand_.now() - began;
    engine_.network().send(kEdgeProbe, "edge", "");
    process_.state = engine_.state();
    if (metrics_ != nullptr) {
        if (snapshot.seq != 0) metrics_->leaderHeard();
        process_.stats = readProcessStats();
        metrics_->publish(metricsPage(process_, snapshot));
    }
    const Nanos pause = ready_ ? std::clamp(took * kRestFactor, kPause, kPauseMax) : kPauseAtStart;
    tellService(snapshot);
    strand_.postAfter(watchdog_ > 0s ? std::min(pause, watchdog_ / kLooksPerWatchdog) : pause,
                      [this] { look(); });
}

void EngineMonitor::tellService(const ClusterSnapshot& snapshot)
{
    notifyStatus(statusOf(snapshot));
    const EngineState state = process_.state;
    const bool runs = state != EngineState::kStarting && state != EngineState::kFailed;
    if (runs && !std::exchange(ready_, true)) notify("READY=1");
    // A stop has a time limit; to work off a source that has ended has none.
    const bool stops = state == EngineState::kDraining && !snapshot.source.end;
    if (stops && !std::exchange(stopping_, true)) notify("STOPPING=1");
}

void EngineMonitor::onEdgeAnswer()
{
    process_.heartbeatMs = strand_.wallNow();
    if (watchdog_ > 0s) notify("WATCHDOG=1");
}

}  // namespace foreshard

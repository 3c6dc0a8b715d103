#include "engine/control/scaling/capacity_keeper.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/wire/codec.h"
#include "engine/control/memory/load_archive.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {
namespace {

constexpr Nanos kStoreTotalsEvery = 60s;
constexpr std::size_t kUnsentRepliesMax = 64;

std::int64_t onCapacityClock(Nanos real, double speed)
{
    return static_cast<std::int64_t>(toSeconds(real) * speed * 1000);
}

CapacityCore::Options capacityOptions(const CapacityKeeper::Options& options, double speed)
{
    CapacityCore::Options result{.settings = options.settings, .nodesMax = options.nodesMax};
    if (options.provisionDelay >= 1ms)
        result.assumedLeadMs = onCapacityClock(options.provisionDelay, speed);
    return result;
}

CapacityState loadCapacityState(const BlobStore& blobs, std::string& problem)
{
    const BytesView stored = blobs.get(kCapacityStateKey);
    if (stored.empty()) return {};
    Result<CapacityState> state = decodeCapacityState(stored);
    if (state.ok()) return *std::move(state);
    problem = state.error().during("read the stored autoscaling settings").message;
    return {};
}

}  // namespace

CapacityKeeper::CapacityKeeper(LoadArchive& archive, const Options& options)
    : archive_(archive),
      core_(capacityOptions(options, archive.speed()),
            loadCapacityState(archive.blobs(), unreadable_)),
      client_(options.firstId)
{
}

CapacityInputs CapacityKeeper::inputs(Instant now, const Observed& observed)
{
    const PoolStatus& pool = observed.pool;
    const double speed = archive_.speed();
    if (!began_) began_ = storedAt_ = now;
    // Records that arrive while the clock is paused belong to no minute.
    const auto counts = archive_.clock().isPaused() ? LateCounter::Counts{} : observed.counts;
    return {.nowMs = archive_.nowMs(),
            .steadyMs = onCapacityClock(now - *began_, speed),
            .speed = speed,
            .load = observed.load,
            .knownWork = observed.knownWork * speed,
            .live = pool.live,
            .starting = pool.starting,
            .draining = pool.draining,
            .leadMs = pool.lead ? onCapacityClock(*pool.lead, speed) : 0,
            .records = counts.records,
            .lateRecords = counts.late,
            .historyRevision = archive_.revision()};
}

void CapacityKeeper::tick(Instant now, const Observed& observed, bool ending, Effects& effects)
{
    if (!replies_.empty() && !archive_.blobs().isWriting(kCapacityStateKey)) {
        for (auto& [to, reply] : std::exchange(replies_, {})) {
            if (archive_.blobs().isFailing()) {
                reply.ok = false;
                reply.code = Errc::kIo;
                reply.message =
                    "store the change: the control log is not writable, so a restart "
                    "or an election may undo it: see `events`";
            }
            effects.send(to, std::move(reply));
        }
    }
    if (!unreadable_.empty()) {
        effects.say(EventSeverity::kWarning, EventCode::kAutoscaleChanged,
                    std::exchange(unreadable_, {}));
    }
    if (std::exchange(ending_, ending) && ending) return;

    core_.tick(inputs(now, observed), archive_.series(),
               client_.advice(archive_.minute(), archive_.speed()), effects);
    if (!core_.advice().curve.empty()) lastForecast_ = core_.advice();
    const CapacityState& state = core_.state();
    const bool totalsDue = state.settings.mode != AutoscaleMode::kOff
                           && (ending || now - storedAt_ >= kStoreTotalsEvery);
    if (core_.takeChanged() || totalsDue) {
        store();
        storedAt_ = now;
    }
}

std::optional<CapacityRequest> CapacityKeeper::request(Instant now)
{
    return client_.request(now, archive_.series(), archive_.revision(), core_.terms());
}

void CapacityKeeper::store()
{
    archive_.blobs().put(kCapacityStateKey, encodeCapacityState(core_.state()));
}

bool CapacityKeeper::handles(const Command& command)
{
    return std::holds_alternative<AutoscaleCommand>(command.body)
           || std::holds_alternative<ExpectCommand>(command.body);
}

void CapacityKeeper::take(const std::string& from, const Command& command, Effects& effects)
{
    FS_CHECK(handles(command));
    const auto refuse = [&](const Error& error) {
        effects.send(from, refused(archive_.state().assignment, command, error));
    };
    if (ending_) return refuse(errorOf(ErrorReason::kEngineStopping));
    if (!began_) return refuse(errorOf(ErrorReason::kEngineStarting));
    if (replies_.size() >= kUnsentRepliesMax)
        return refuse(
            {Errc::kBusy, "earlier changes are waiting for the disk: try again in a moment"});
    const auto* change = std::get_if<AutoscaleCommand>(&command.body);
    if (change != nullptr && (change->pausesClock || change->resumesClock)) {
        const Status status = archive_.pauseClock(change->pausesClock, command.dryRun);
        if (!status.ok()) return refuse(status.error());
        return effects.send(from, accepted(archive_.state().assignment, command, {}));
    }
    const auto* expect = std::get_if<ExpectCommand>(&command.body);
    Result<std::string> text =
        expect != nullptr
            ? core_.take(*expect, command.dryRun, effects)
            : core_.take(std::get<AutoscaleCommand>(command.body), command.dryRun, effects);
    if (!text.ok()) return refuse(text.error());
    if (command.dryRun)
        return effects.send(from,
                            accepted(archive_.state().assignment, command, "dry run: " + *text));
    if (core_.takeChanged() || archive_.blobs().isFailing()) store();
    replies_.emplace_back(from, accepted(archive_.state().assignment, command, *text));
}

CapacitySnapshot CapacityKeeper::snapshot() const
{
    CapacitySnapshot shown = core_.snapshot();
    shown.historyMinutes = static_cast<Minute>(archive_.series().minutes.size());
    shown.clockPaused = archive_.clock().isPaused();
    if (shown.nowMs != 0 && !shown.clockPaused) shown.wallMs = archive_.clock().wallAt(shown.nowMs);
    // On a compressed clock, advice expires during every refit of the model.
    const std::int64_t shownForMs = onCapacityClock(15s, shown.clockSpeed);
    if (shown.advice.curve.empty() && shown.nowMs < startOfMinute(lastForecast_.at) + shownForMs) {
        shown.advice.curve = lastForecast_.curve;
        shown.advice.rates = lastForecast_.rates;
    }
    shown.past = core_.trail().lastDay(archive_.series(), shown.actions);
    return shown;
}

}  // namespace foreshard

#include "engine/control/memory/load_archive.h"

#include "engine/common/base/error_catalog.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::int64_t kSampleSilenceMs = 5000;
constexpr Minute kShiftedBackfillMin = 60;  // a shorter one shows no season

LoadSeries requestedPart(const LoadSeries& series, const LoadHistoryCommand& request)
{
    const Minute first = std::clamp(request.first, series.first, series.end());
    const auto begin = series.minutes.begin() + (first - series.first);
    return {first, {begin, begin + std::clamp<Minute>(request.minutes, 0, series.end() - first)}};
}

}  // namespace

LoadArchive::LoadArchive(const ControlState& state, Options options)
    : state_(state),
      options_(std::move(options)),
      blobs_(state),
      history_(blobs_),
      clock_(options_.clock, wallAt({}), history_.storedEnd(), blobs_),
      nowMs_(clock_.at(wallAt({}))),
      recorder_(history_, nowMs_, kSampleSilenceMs * options_.clock.speed)
{
}

WallMillis LoadArchive::wallAt(Instant now) const
{
    return options_.wallNow ? options_.wallNow() : Nanos{now.nanos} / 1ms;
}

void LoadArchive::record(Instant now, const MinuteLoad& sample, const std::vector<BusyRange>& busy)
{
    now_ = now;
    nowMs_ = clock_.at(wallAt(now));
    recorder_.add(nowMs_, sample, busy);
}

void LoadArchive::advance(Instant now)
{
    now_ = now;
    nowMs_ = clock_.at(wallAt(now));
    recorder_.advance(nowMs_);
}

Status LoadArchive::pauseClock(bool paused, bool dryRun)
{
    if (options_.clock == CapacityClockSetting{}) {
        return Error{Errc::kInvalid,
                     "pause or resume the capacity clock: it is the wall clock: start a replay "
                     "with --capacity-clock"};
    }
    if (!dryRun) clock_.setPaused(paused, wallAt(now_), blobs_);
    return {};
}

void LoadArchive::flush(bool ending, Effects& effects)
{
    const std::pair current(revision(), series().end());
    if (options_.onChange && std::exchange(reported_, current) != current)
        options_.onChange(series());
    while (!replies_.empty() && blobs_.isWritten(replies_.front().ticket)) {
        CommandReply& reply = replies_.front().reply;
        if (blobs_.isFailing()) {
            reply.ok = false;
            reply.code = Errc::kIo;
            reply.message =
                "import the load history: the control log is not writable: see `events`";
        }
        effects.send(replies_.front().to, std::move(reply));
        replies_.pop_front();
    }
    if (ending && lastWrite_) return;
    const std::uint64_t ticket = blobs_.flush(effects);
    if (ending) lastWrite_ = ticket;
}

void LoadArchive::seedBackfill(LoadSeries loads, Effects& effects)
{
    const Minute shift = seasonalShift(loads.first, loads.end(), series().end());
    if (shift != 0 && std::ssize(loads.minutes) < kShiftedBackfillMin) return;
    loads.first += shift;
    const Minute taken = history_.seed(loads, MinuteOrigin::kBackfill);
    if (taken == 0) return;
    effects.say(EventSeverity::kInfo, EventCode::kLoadHistorySeeded,
                "the load history was seeded with " + std::to_string(taken)
                    + (taken == 1 ? " minute" : " minutes")
                    + " from the event times of the backfill");
}

bool LoadArchive::take(const EngineLife& life, const std::string& from, const Command& command,
                       Effects& effects)
{
    if (std::holds_alternative<SeedLoadCommand>(command.body)) {
        if (const Status status = checkSeed(life, command); !status.ok()) {
            const Error error = status.error().during("import the load history");
            effects.send(from, refused(state_.assignment, command, error));
        } else {
            seed(from, command, effects);
        }
        return true;
    }
    const auto* request = std::get_if<LoadHistoryCommand>(&command.body);
    if (request == nullptr) return false;
    CommandReply reply = accepted(state_.assignment, command, {});
    reply.series = requestedPart(series(), *request);
    effects.send(from, std::move(reply));
    return true;
}

Status LoadArchive::checkSeed(const EngineLife& life, const Command& command) const
{
    if (!life.ready || life.stopping || life.over || lastWrite_)
        return Error{Errc::kBusy, "the engine is starting or stopping: try again while it runs"};
    if (command.expectVersion != 0 && command.expectVersion != state_.assignment.version)
        return Error{Errc::kStale, "the shard map has changed: review the change and try again"};
    return {};
}

void LoadArchive::seed(const std::string& from, const Command& command, Effects& effects)
{
    const Minute taken = history_.seed(std::get<SeedLoadCommand>(command.body).series,
                                       MinuteOrigin::kImport, command.dryRun);
    const std::string text =
        "the load history was seeded with " + std::to_string(taken) + " minutes from a trace";
    if (taken > 0 && !command.dryRun)
        effects.say(EventSeverity::kInfo, EventCode::kLoadHistorySeeded, text);
    CommandReply reply =
        accepted(state_.assignment, command, command.dryRun ? "dry run: " + text : text);
    replies_.push_back({from, std::move(reply), blobs_.flush(effects)});
}

}  // namespace foreshard

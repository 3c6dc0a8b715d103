#include "engine/control/memory/load_memory.h"

#include "engine/control/view/command_reply.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::int64_t kEdgeSilenceMs = 5000;
constexpr Minute kShiftedBackfillMin = 60;  // a shorter one shows no season

// For a run that ends before LoadTracker has measured a cost.
double meanNanosPerRecord(const ControlView& view)
{
    double nanos = 0;
    for (const auto& [id, shard] : view.assignment.shards)
        if (const NodeShardReport* entry = view.reported(id))
            nanos += static_cast<double>(entry->busyNanos);
    return nanos / std::max(1.0, static_cast<double>(view.edge.report().source.recordsIn));
}

LoadSeries requestedPart(const LoadSeries& series, const LoadHistoryCommand& request)
{
    const Minute first = std::clamp(request.first, series.first, series.end());
    const auto begin = series.minutes.begin() + (first - series.first);
    return {first, {begin, begin + std::clamp<Minute>(request.minutes, 0, series.end() - first)}};
}

}  // namespace

LoadMemory::LoadMemory(const ControlView& view, const LoadTracker& loads, Options options)
    : view_(view),
      options_(std::move(options)),
      blobs_(view.state, options_.inCluster),
      history_(blobs_),
      clock_(options_.clock, wallAt({}), history_.storedEnd(), blobs_),
      nowMs_(clock_.at(wallAt({}))),
      meter_(view, loads, std::min<Nanos>(1s, Nanos{1min} / options_.clock.speed)),
      recorder_(history_, nowMs_, kEdgeSilenceMs * options_.clock.speed)
{
}

WallMillis LoadMemory::wallAt(Instant now) const
{
    return options_.wallNow ? options_.wallNow() : Nanos{now.nanos} / 1ms;
}

void LoadMemory::edgeHeard(Instant now, const EdgeReport& report)
{
    nowMs_ = clock_.at(wallAt(now));
    // Under backpressure, most ticks have offered load but no arrivals.
    const auto hasArrivals = [](const EdgeShardReport& one) { return one.tick.records > 0; };
    if (std::ranges::any_of(report.shards, hasArrivals)) busy_ = report.offer.busy;
    recorder_.add(nowMs_, meter_.take(now, report), busy_);
    const EventCounts& counts = report.offer.backfill;
    const bool valid = !counts.records.empty() && counts.first > 0 && isEventTime(counts.first);
    if (!std::exchange(backfillReported_, valid) && valid) backfill_ = counts;
}

void LoadMemory::tick(Instant now, bool ending, Effects& effects)
{
    nowMs_ = clock_.at(wallAt(now));
    recorder_.advance(nowMs_);
    if (!backfill_.records.empty()) seedFromBackfill(ending, effects);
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

void LoadMemory::seedFromBackfill(bool ending, Effects& effects)
{
    double nanos = meter_.nanosPerRecord();
    if (nanos <= 0 && !ending) return;
    if (nanos <= 0) nanos = meanNanosPerRecord(view_);
    const EventCounts counts = std::exchange(backfill_, {});
    // A faster clock compresses the records of a minute into less time.
    const double ppmPerRecord = nanos * speed() / 60e9 * kOneNode;
    if (clampPpm(std::ranges::max(counts.records) * ppmPerRecord) == 0) return;
    LoadSeries loads{counts.first, {}};
    for (const std::uint32_t records : counts.records)
        loads.minutes.push_back({clampPpm(records * ppmPerRecord)});
    const Minute shift = seasonalShift(loads.first, loads.end(), series().end());
    if (shift != 0 && std::ssize(loads.minutes) < kShiftedBackfillMin) return;
    loads.first += shift;
    const Minute taken = history_.seed(loads, MinuteOrigin::kBackfill);
    if (taken == 0) return;
    effects.say(EventSeverity::kInfo, EventCode::kLoadHistorySeeded,
                "the load history was seeded with " + std::to_string(taken)
                    + " minutes from the event times of the backfill");
}

bool LoadMemory::take(const EngineLife& life, const std::string& from, const Command& command,
                      Effects& effects)
{
    if (std::holds_alternative<SeedLoadCommand>(command.body)) {
        if (const Status status = checkSeed(life, command); !status.ok()) {
            const Error error = status.error().during("import the load history");
            effects.send(from, refused(view_.assignment, command, error));
        } else {
            seed(from, command, effects);
        }
        return true;
    }
    const auto* request = std::get_if<LoadHistoryCommand>(&command.body);
    if (request == nullptr) return false;
    CommandReply reply = accepted(view_.assignment, command, {});
    reply.series = requestedPart(series(), *request);
    effects.send(from, std::move(reply));
    return true;
}

Status LoadMemory::checkSeed(const EngineLife& life, const Command& command) const
{
    if (!life.ready || life.stopping || life.over || lastWrite_)
        return Error{Errc::kBusy, "the engine is starting or stopping: try again while it runs"};
    if (command.expectVersion != 0 && command.expectVersion != view_.assignment.version)
        return Error{Errc::kStale, "the shard map has changed: review the change and try again"};
    if (blobs_.mayWrite()) return {};
    return Error{Errc::kBusy,
                 "the cluster still writes data format 2: upgrade every machine first"};
}

void LoadMemory::seed(const std::string& from, const Command& command, Effects& effects)
{
    const Minute taken = history_.seed(std::get<SeedLoadCommand>(command.body).series,
                                       MinuteOrigin::kImport, command.dryRun);
    const std::string text =
        "the load history was seeded with " + std::to_string(taken) + " minutes from a trace";
    if (taken > 0 && !command.dryRun)
        effects.say(EventSeverity::kInfo, EventCode::kLoadHistorySeeded, text);
    CommandReply reply =
        accepted(view_.assignment, command, command.dryRun ? "dry run: " + text : text);
    replies_.push_back({from, std::move(reply), blobs_.flush(effects)});
}

}  // namespace foreshard

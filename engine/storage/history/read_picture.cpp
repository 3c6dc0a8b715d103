#include "engine/storage/history/read_picture.h"

#include "engine/storage/history/history_reader.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/sample_rows.h"

#include <algorithm>
#include <map>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kRowsMax = 4096;  // of each kind
constexpr std::size_t kMomentsMin = 6;

// Rows of a kind that have no detail are lines of the event log, and are skipped.
template <class T>
Status readEntries(HistoryReader& reader, const HistoryQuery& query,
                   Result<T> (*parse)(const HistoryRow&), std::vector<T>& entries)
{
    FS_TRY(const std::vector<HistoryRow> rows, reader.read(query));
    for (const HistoryRow& row : rows) {
        if (row.event.detail.empty()) continue;
        if (Result<T> entry = parse(row); entry.ok()) entries.push_back(std::move(*entry));
    }
    return {};
}

std::vector<MoveSnapshot> newestPhases(const std::vector<MoveSnapshot>& phases)
{
    std::map<std::tuple<PlanId, WallMillis, ShardId>, MoveSnapshot> newest;
    for (const MoveSnapshot& move : phases)
        newest[{move.plan, move.startedWallMs, move.shard}] = move;
    std::vector<MoveSnapshot> moves;
    moves.reserve(newest.size());
    for (const auto& [key, move] : newest)
        moves.push_back(move);
    return moves;
}

// `query` selects the events; the other lists take its period and limit.
template <class Lists>
Status readLists(HistoryReader& reader, const HistoryQuery& query, std::size_t checkpointsMax,
                 Lists& lists)
{
    FS_TRY(const std::vector<HistoryRow> rows, reader.read(query));
    for (const HistoryRow& row : rows) {
        const HistoryEvent& event = row.event;
        if (event.kind == EventKind::kCheckpoint && !event.detail.empty()) continue;
        // As in a cluster's status, so that a console recognizes the events that it has.
        const std::string by = event.actor.empty() ? "" : ", requested by " + event.actor;
        lists.events.push_back({static_cast<std::uint64_t>(row.id), event.wallMs, event.severity,
                                event.kind, event.text + by, event.code});
    }
    const auto of = [&query](const char* kind, std::size_t limit) {
        return HistoryQuery{kind, query.since, limit, query.until};
    };
    FS_TRY_STATUS(readEntries(reader, of("recovery", query.limit), recoveryOf, lists.recoveries));
    FS_TRY_STATUS(readEntries(reader, of("move", query.limit), moveOf, lists.moves));
    lists.moves = newestPhases(lists.moves);
    return readEntries(reader, of("checkpoint", checkpointsMax), checkpointOf, lists.checkpoints);
}

std::vector<SampleMoment> momentsAround(const std::vector<SampleMoment>& all, WallRange range,
                                        std::size_t count)
{
    std::vector<SampleMoment> chosen = busiestMoments(all, range, std::max(count, kMomentsMin) - 2);
    const auto first = std::ranges::lower_bound(all, range.fromMs, {}, &SampleMoment::wallMs);
    const auto after = std::ranges::upper_bound(all, range.toMs, {}, &SampleMoment::wallMs);
    if (first != all.begin()) chosen.insert(chosen.begin(), *std::prev(first));
    if (after != all.end()) chosen.push_back(*after);
    return chosen;
}

// How many moments fit into a reply.
Result<std::size_t> momentsThatFit(Sqlite& database, const std::string& id)
{
    FS_TRY(const std::int64_t count,
           database.number("SELECT count(DISTINCT " + id + ") FROM sample_" + id));
    return kPeriodSamplesMax / static_cast<std::size_t>(std::max<std::int64_t>(1, count));
}

// Earlier releases recorded no outages. Thinning widens the gaps between samples gradually, so a
// gap much wider than both its neighbours is an outage.
std::vector<Outage> inferredOutages(const std::vector<SampleMoment>& all, WallMillis untilMs)
{
    constexpr WallMillis kMuchWider = 5;
    const auto gapBefore = [&all](std::size_t i) {
        return i == 0 || i >= all.size() ? 0 : all[i].wallMs - all[i - 1].wallMs;
    };
    std::vector<Outage> outages;
    for (std::size_t i = 1; i < all.size() && all[i].wallMs <= untilMs; ++i) {
        const WallMillis usual = std::max(gapBefore(i - 1), gapBefore(i + 1));
        if (gapBefore(i) >= std::max(Outage::kSilenceMs, kMuchWider * usual))
            outages.push_back({all[i - 1].wallMs, all[i].wallMs});
    }
    return outages;
}

// The time of the last sample that an earlier release has written; 0 if there is none.
Result<WallMillis> endOfOldSamples(Sqlite& database)
{
    FS_TRY(const bool upgraded, database.hasColumn("sample_total", "lag"));
    return database.number(std::string("SELECT max(wall_ms) FROM sample_total")
                           + (upgraded ? " WHERE lag IS NULL" : ""));
}

Status addStoredOutages(Sqlite& database, std::vector<Outage>& outages)
{
    FS_TRY(const bool stored, database.hasColumn("outage", "kind"));
    if (!stored) return {};
    FS_TRY(SqliteStatement rows, database.prepare("SELECT from_ms, to_ms, kind FROM outage"));
    return rows.eachRow([&] {
        const auto kind = named<OutageKind>(rows.text(2)).value_or(OutageKind::kNotRecorded);
        outages.push_back({rows.number(0), rows.number(1), kind});
    });
}

Result<HistoryPeriod> readSamplesAndOutages(Sqlite& database, WallRange range, std::size_t count)
{
    FS_TRY(const std::vector<SampleMoment> all, readMoments(database));
    FS_TRY(const WallMillis oldUntilMs, endOfOldSamples(database));
    FS_TRY(const std::size_t ofNodes, momentsThatFit(database, "node"));
    FS_TRY(const std::size_t ofShards, momentsThatFit(database, "shard"));
    // The node loads of old samples are sums over their shards.
    if (oldUntilMs > 0 && oldUntilMs >= range.fromMs) count = std::min(count, ofShards);
    const auto moments = momentsAround(all, range, std::min({count, ofNodes, kPeriodMomentsMax}));
    FS_TRY(HistoryPeriod period,
           readSamples(database, moments, momentsAround(moments, range, ofShards)));
    period.outages = inferredOutages(all, oldUntilMs);
    FS_TRY_STATUS(addStoredOutages(database, period.outages));
    if (!moments.empty())
        range = {std::min(range.fromMs, moments.front().wallMs),
                 std::max(range.toMs, moments.back().wallMs)};
    std::erase_if(period.outages, [range](const Outage& one) {
        return one.toMs <= range.fromMs || one.fromMs >= range.toMs;
    });
    std::ranges::sort(period.outages, {}, &Outage::fromMs);
    return period;
}

}  // namespace

HistoryPicture readHistoryPicture(const std::string& path)
{
    HistoryPicture picture;
    const auto reader = HistoryReader::open(path);
    if (!reader.ok() || !readLists(**reader, {"", 0, kRowsMax}, kRowsMax, picture).ok())
        return picture;
    const auto newest = (*reader)->database().number("SELECT max(wall_ms) FROM sample_total");
    if (newest.ok()) picture.samplesUntilMs = *newest;
    const auto last = readSamples((*reader)->database(), {{picture.samplesUntilMs}}, {});
    if (last.ok() && !last->cluster.empty()) picture.stages = last->cluster.back().stages;
    return picture;
}

Result<HistoryPeriod> readHistoryPeriod(const std::string& path, const HistoryCommand& request)
{
    if (request.toMs < request.fromMs)
        return Error{Errc::kInvalid,
                     "read the history: the period ends before it begins: swap the two times"};
    FS_TRY(const auto reader, HistoryReader::open(path));
    // One transaction, because the writer may thin the samples between two statements.
    FS_TRY_STATUS(reader->database().execute("BEGIN"));
    FS_TRY(
        HistoryPeriod period,
        readSamplesAndOutages(reader->database(), {request.fromMs, request.toMs}, request.moments));
    FS_TRY_STATUS(reader->database().execute("COMMIT"));
    const HistoryQuery notable{"", request.fromMs, kPeriodRowsMax, request.toMs, {}, true};
    FS_TRY_STATUS(readLists(*reader, notable, kPeriodCheckpointsMax, period));
    // An earlier decision may still be in force.
    FS_TRY_STATUS(readEntries(*reader, {"decision", 0, kPeriodRowsMax, request.toMs}, decisionOf,
                              period.decisions));
    if (isWellFormed(period)) return period;
    return Error{Errc::kCorrupt, path + " contains invalid times: the file was modified: "
"restore it from a backup, or delete it"};
}

}  // namespace foreshard

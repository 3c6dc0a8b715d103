#include "engine/storage/history/sample_rows.h"

#include "engine/common/model/job/job.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

constexpr Ppm kHotPpm = 100'000;  // the hottest key is not stored below this share
constexpr double kPpmPerMille = 1000;

struct SampleColumn {
    std::string name;
    std::string type = "INTEGER";
};

struct SampleLayout {
    std::string table;
    std::vector<SampleColumn> columns;  // in the order in which rows are written and read
};

SampleLayout layoutOfTotals()
{
    return {"sample_total",
            {{"wall_ms"},
             {"records_applied"},
             {"records_per_second", "REAL"},
             {"bytes_per_second", "REAL"},
             {"box_bytes"},
             {"disk_free_bytes"},
             {"latency_p99_us"},
             {"latency_p50_us"},
             {"lag"},
             {"source_lag"},
             {"buffered_bytes"},
             {"recovery_ms"},
             {"term"},
             {"leader"},
             {"commit_index"},
             {"next_offset"},
             {"records_filtered"},
             {"stream_time_ms"},
             {"operators", "TEXT"},
             {"read_per_second"},
             {"written_per_second"},
             {"lag_ms"},
             {"unread_records"},
             {"source_blocked_ppm"},
             {"shards_blocked"},
             {"stages", "TEXT"},
             {"partitions", "TEXT"},
             {"silent_members", "TEXT"},
             {"records_in"},
             {"records_rejected"},
             {"sink_rows"},
             {"checkpoints"},
             {"checkpoint_bytes"},
             {"recoveries"},
             {"moves"}}};
}

SampleLayout layoutOf(SampleTable table)
{
    switch (table) {
        case SampleTable::kShard:
            return {"sample_shard",
                    {{"wall_ms"},
                     {"shard"},
                     {"node"},
                     {"predicted", "REAL"},
                     {"actual", "REAL"},
                     {"interval_ms"},
                     {"lag"},
                     {"buffered_bytes"},
                     {"buffered_records"},
                     {"hottest_key", "TEXT"},
                     {"hottest_share", "REAL"},
                     {"p10_ppm"},
                     {"p90_ppm"},
                     {"load_class"},
                     {"state"},
                     {"records_per_second"},
                     {"bytes_per_second"},
                     {"recovery_ms"},
                     {"stage"}}};
        case SampleTable::kNode:
            return {"sample_node",
                    {{"wall_ms"},
                     {"node"},
                     {"cpu", "REAL"},
                     {"rss_bytes"},
                     {"state"},
                     {"load_ppm"},
                     {"predicted_ppm"}}};
        case SampleTable::kTotal:
            return layoutOfTotals();
    }
    return {};
}

template <class... Numbers>
void bindIntegers(SqliteStatement& row, Numbers... numbers)
{
    (row.bind(static_cast<std::int64_t>(numbers)), ...);
}

// Reads the columns of a row from left to right. A null leaves the target unchanged.
class ColumnCursor {
public:
    explicit ColumnCursor(const SqliteStatement& row) : row_(row) {}

    template <class... Targets>
    void read(Targets&... targets)
    {
        ((row_.isNull(next_) ? void() : assign(targets), ++next_), ...);
    }
    Ppm perMille() { return clampPpm(std::round(row_.real(next_++) * kPpmPerMille)); }
    void skip(int columns) { next_ += columns; }

private:
    template <class T>
    void assign(T& target) const
    {
        if constexpr (std::is_enum_v<T>)
            target = static_cast<T>(
                std::clamp<std::int64_t>(row_.number(next_), 0, std::ssize(kNames<T>) - 1));
        else
            target = static_cast<T>(row_.number(next_));
    }
    template <class T>
    void assign(std::optional<T>& target) const
    {
        assign(target.emplace());
    }
    void assign(std::string& target) const { target = row_.text(next_); }

    const SqliteStatement& row_;
    int next_ = 0;
};

std::string operatorsJson(const std::vector<OperatorSample>& operators)
{
    auto json = nlohmann::json::array();
    for (const auto& [watermarkMs, lagMs, of] : operators)
        json.push_back({watermarkMs, lagMs, of.open, of.closed, of.late, of.dropped, of.bytes});
    return json.dump();
}

std::vector<OperatorSample> operatorsOfJson(const std::string& text)
{
    std::vector<OperatorSample> operators;
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (!json.is_array() || json.size() > Job::kOperatorsMax) return {};
    const auto isInteger = [](const nlohmann::json& one) { return one.is_number_integer(); };
    for (const auto& one : json) {
        if (!one.is_array() || one.size() < 7 || !std::all_of(one.begin(), one.end(), isInteger))
            return {};
        const auto count = [&one](std::size_t i) { return one[i].get<std::uint64_t>(); };
        operators.push_back({one[0].get<std::int64_t>(),
                             one[1].get<std::int64_t>(),
                             {count(2), count(3), count(4), count(5), count(6)}});
    }
    return operators;
}

std::string stagesJson(const std::vector<StageSample>& stages)
{
    if (stages.empty()) return {};
    auto json = nlohmann::json::array();
    for (const StageSample& one : stages) {
        const StageFigures& of = one.figures;
        json.push_back({of.firstError,
                        of.rowsIn,
                        of.rowsOut,
                        of.late,
                        of.unmatched,
                        of.valueErrors,
                        of.stateEntries,
                        of.stateBytes,
                        std::llround(one.rowsInPerSecond),
                        std::llround(one.rowsOutPerSecond),
                        one.watermarkMs,
                        one.latencyMicros,
                        one.backpressure,
                        one.load,
                        one.shards,
                        of.steps.offered,
                        of.steps.added,
                        of.steps.dropped,
                        of.applied,
                        of.deferred,
                        of.skipped,
                        of.held,
                        of.released,
                        of.outputsDropped});
    }
    return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::vector<StageSample> stagesOfJson(const std::string& text)
{
    constexpr std::size_t kStagesMax = 512;
    if (text.empty()) return {};
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (!json.is_array() || json.size() > kStagesMax) return {};
    std::vector<StageSample> stages;
    const auto isInteger = [](const nlohmann::json& one) { return one.is_number_integer(); };
    for (const auto& cells : json) {
        if (!cells.is_array() || cells.size() < 15 || !cells[0].is_string()
            || !std::all_of(cells.begin() + 1, cells.end(), isInteger))
            return {};
        std::size_t next = 0;
        const auto read = [&](auto&... targets) { (cells[next++].get_to(targets), ...); };
        StageSample& one = stages.emplace_back();
        StageFigures& of = one.figures;
        read(of.firstError, of.rowsIn, of.rowsOut, of.late, of.unmatched, of.valueErrors,
             of.stateEntries, of.stateBytes, one.rowsInPerSecond, one.rowsOutPerSecond,
             one.watermarkMs, one.latencyMicros, one.backpressure, one.load, one.shards);
        if (cells.size() < 24) continue;
        read(of.steps.offered, of.steps.added, of.steps.dropped, of.applied, of.deferred,
             of.skipped, of.held, of.released, of.outputsDropped);
    }
    return stages;
}

std::string partitionsJson(const std::vector<PartitionSample>& partitions)
{
    if (partitions.empty()) return {};
    auto json = nlohmann::json::array();
    for (const PartitionSample& one : partitions)
        json.push_back({one.node, static_cast<int>(one.state), one.load,
                        std::llround(one.recordsPerSecond), one.lagRecords, one.lagMs});
    return json.dump();
}

bool isListOfIntegers(const nlohmann::json& json)
{
    return json.is_array() && std::all_of(json.begin(), json.end(), [](const nlohmann::json& one) {
               return one.is_number_integer();
           });
}

std::vector<PartitionSample> partitionsOfJson(const std::string& text)
{
    if (text.empty()) return {};
    std::vector<PartitionSample> partitions;
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (!json.is_array()) return {};
    for (const auto& cells : json) {
        if (!isListOfIntegers(cells) || cells.size() < 6
            || cells[1].get<std::size_t>() >= kNames<PartitionState>.size())
            return {};
        partitions.push_back({cells[0].get<std::int32_t>(), cells[1].get<PartitionState>(),
                              cells[2].get<Ppm>(), cells[3].get<float>(),
                              cells[4].get<std::uint64_t>(), cells[5].get<std::int64_t>()});
    }
    return partitions;
}

std::vector<std::uint32_t> membersOfJson(const std::string& text)
{
    if (text.empty()) return {};
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (!isListOfIntegers(json)) return {};
    return json.get<std::vector<std::uint32_t>>();
}

Status eachSampleRow(Sqlite& database, SampleTable table, const std::vector<SampleMoment>& moments,
                     const std::function<void(ColumnCursor)>& take)
{
    if (moments.empty()) return {};
    const SampleLayout layout = layoutOf(table);
    std::string sql = "SELECT ";
    for (const SampleColumn& column : layout.columns) {
        FS_TRY(const bool exists, database.hasColumn(layout.table, column.name));
        sql.append(exists ? column.name : "NULL").append(",");
    }
    sql.pop_back();
    sql += " FROM " + layout.table + " WHERE wall_ms BETWEEN ? AND ? AND wall_ms IN (";
    for (const SampleMoment& moment : moments)
        sql.append(std::to_string(moment.wallMs)).append(",");
    sql.back() = ')';
    FS_TRY(SqliteStatement rows, database.prepare(sql));
    rows.bind(moments.front().wallMs).bind(moments.back().wallMs);
    return rows.eachRow([&] { take(ColumnCursor(rows)); });
}

void readTotal(HistoryPeriod& period, ColumnCursor row)
{
    ClusterSample& one = period.cluster.emplace_back();
    std::string operators;
    CounterSample counters;
    row.read(one.wallMs, counters.recordsApplied);
    row.read(one.recordsPerSecond, one.bytesPerSecond);
    row.skip(2);
    row.read(one.latency.p99, one.latency.p50, one.behind, one.sourceLag, one.bufferedBytes,
             one.awayMs, one.term, one.leader, one.commit, one.nextOffset, one.recordsFiltered,
             one.streamTimeMs, operators);
    one.operators = operatorsOfJson(operators);
    FlowSnapshot& flow = one.flow;
    row.read(flow.readPerSecond, flow.writtenPerSecond, flow.lagMs, flow.unreadRecords,
             flow.sourceBlocked, flow.shardsBlocked);
    std::string stages;
    row.read(stages);
    one.stages = stagesOfJson(stages);
    flow.unappliedRecords = one.behind;
    flow.measured = !operators.empty();  // both are missing in the rows of earlier releases
    std::optional<std::string> partitions;
    std::string silent;
    row.read(partitions, silent, counters.recordsIn, counters.recordsRejected, counters.sinkRows,
             counters.checkpoints, counters.checkpointBytes, counters.recoveries, counters.moves);
    if (!partitions) return;
    one.partitions = partitionsOfJson(*partitions);
    one.silentMembers = membersOfJson(silent);
    one.counters = counters;
    one.checkpoints = counters.checkpoints;
}

void readNode(HistoryPeriod& period, ColumnCursor row)
{
    NodeSample one;
    NodeId id;
    row.read(one.wallMs, id.value);
    one.cpu = row.perMille();
    row.skip(1);
    row.read(one.state, one.load, one.predicted);
    period.nodes[id].push_back(one);
}

void readShard(HistoryPeriod& period, ColumnCursor row)
{
    LoadSample one;
    ShardId id;
    row.read(one.wallMs, id.value, one.node.value);
    one.predicted = one.p10 = one.p90 = row.perMille();
    one.actual = row.perMille();
    row.read(one.intervalMs, one.behind, one.bufferedBytes, one.bufferedRecords);
    row.skip(2);
    row.read(one.p10, one.p90, one.loadClass, one.state, one.recordsPerSecond, one.bytesPerSecond,
             one.recoveryEstimateMs, one.stage);
    period.shards[id].push_back(one);
}

// Rows are in the order of writing, which differs from time order if the clock was set back.
template <class Sample>
void orderByTime(std::vector<Sample>& samples)
{
    if (!std::ranges::is_sorted(samples, {}, &Sample::wallMs))
        std::ranges::sort(samples, {}, &Sample::wallMs);
    samples.erase(
        std::unique(samples.begin(), samples.end(),
                    [](const Sample& a, const Sample& b) { return a.wallMs == b.wallMs; }),
        samples.end());
}

template <class Sample>
Sample* sampleWithTime(std::vector<Sample>& samples, WallMillis at)
{
    const auto found = std::ranges::lower_bound(samples, at, {}, &Sample::wallMs);
    return found != samples.end() && found->wallMs == at ? &*found : nullptr;
}

// Earlier releases stored neither a shard's state nor the sums over shards.
void addToSums(const LoadSample& shard, HistoryPeriod& period)
{
    if (shard.state) return;
    if (NodeSample* node = sampleWithTime(period.nodes[shard.node], shard.wallMs)) {
        node->load = clampPpm(static_cast<double>(node->load) + shard.actual);
        node->predicted = clampPpm(static_cast<double>(node->predicted) + shard.predicted);
    }
    if (ClusterSample* total = sampleWithTime(period.cluster, shard.wallMs)) {
        total->behind += shard.behind;
        total->bufferedBytes += shard.bufferedBytes;
    }
}

}  // namespace

Status createSampleTables(Sqlite& database)
{
    for (const SampleTable table : {SampleTable::kShard, SampleTable::kNode, SampleTable::kTotal}) {
        const SampleLayout layout = layoutOf(table);
        std::string sql =
            "CREATE TABLE IF NOT EXISTS " + layout.table + "(id INTEGER PRIMARY KEY AUTOINCREMENT";
        for (const SampleColumn& column : layout.columns)
            sql.append(", ").append(column.name).append(" ").append(column.type);
        FS_TRY_STATUS(database.execute(sql.append(")")));
        for (const SampleColumn& column : layout.columns) {
            FS_TRY(const bool exists, database.hasColumn(layout.table, column.name));
            if (exists) continue;
            FS_TRY_STATUS(database.execute("ALTER TABLE " + layout.table + " ADD COLUMN "
                                           + column.name + " " + column.type));
        }
    }
    return {};
}

Result<SqliteStatement> prepareInsert(Sqlite& database, SampleTable table)
{
    const SampleLayout layout = layoutOf(table);
    std::string names;
    std::string marks;
    for (const SampleColumn& column : layout.columns) {
        names.append(column.name).append(",");
        marks += "?,";
    }
    names.back() = marks.back() = ')';
    return database.prepare("INSERT INTO " + layout.table + "(" + names + " VALUES(" + marks);
}

Status insertSample(SqliteStatement& insert, WallMillis wallMs, const ShardSnapshot& shard)
{
    const LoadSample one = sampleOf(wallMs, shard);
    bindIntegers(insert, wallMs, shard.id.value, one.node.value);
    insert.bind(one.predicted / kPpmPerMille).bind(one.actual / kPpmPerMille);
    bindIntegers(insert, one.intervalMs, one.behind, one.bufferedBytes, one.bufferedRecords);
    if (shard.hottestShare >= kHotPpm)
        insert.bind(shard.hottestKey).bind(shard.hottestShare / kPpmPerMille);
    else
        insert.bindNull().bindNull();
    bindIntegers(insert, one.p10, one.p90, shard.loadClass, shard.state,
                 std::llround(one.recordsPerSecond), std::llround(one.bytesPerSecond),
                 one.recoveryEstimateMs, shard.stage);
    return insert.run();
}

Status insertSample(SqliteStatement& insert, WallMillis wallMs, const NodeSnapshot& node)
{
    bindIntegers(insert, wallMs, node.id.value);
    insert.bind(node.cpu / kPpmPerMille);
    bindIntegers(insert, node.rssBytes, node.state, node.load, node.predicted);
    return insert.run();
}

Status insertSample(SqliteStatement& insert, const ClusterSnapshot& snapshot)
{
    const ClusterSample one = sampleOf(snapshot);
    bindIntegers(insert, one.wallMs, snapshot.recordsApplied);
    insert.bind(one.recordsPerSecond).bind(one.bytesPerSecond);
    bindIntegers(insert, snapshot.boxBytes, snapshot.diskFreeBytes, one.latency.p99,
                 one.latency.p50, one.behind, one.sourceLag, one.bufferedBytes, one.awayMs,
                 one.term, one.leader, one.commit, one.nextOffset, one.recordsFiltered,
                 one.streamTimeMs);
    const std::string operators = operatorsJson(one.operators);
    insert.bind(operators);
    const FlowSnapshot& flow = one.flow;
    bindIntegers(insert, std::llround(flow.readPerSecond), std::llround(flow.writtenPerSecond),
                 flow.lagMs, flow.unreadRecords, flow.sourceBlocked, flow.shardsBlocked);
    const std::string stages = stagesJson(one.stages);
    const std::string partitions = partitionsJson(one.partitions);
    const std::string silent =
        one.silentMembers.empty() ? std::string() : nlohmann::json(one.silentMembers).dump();
    insert.bind(stages).bind(partitions).bind(silent);
    const CounterSample sums = one.counters.value_or(CounterSample{});
    bindIntegers(insert, sums.recordsIn, sums.recordsRejected, sums.sinkRows, sums.checkpoints,
                 sums.checkpointBytes, sums.recoveries, sums.moves);
    return insert.run();
}

Result<std::vector<SampleMoment>> readMoments(Sqlite& database)
{
    FS_TRY(const bool hasLag, database.hasColumn("sample_total", "unread_records"));
    const std::string lag = hasLag ? "lag + unread_records" : "0";
    FS_TRY(SqliteStatement rows,
           database.prepare("SELECT wall_ms, records_per_second, " + lag + " FROM sample_total"));
    std::vector<SampleMoment> moments;
    FS_TRY_STATUS(rows.eachRow([&] {
        moments.push_back({rows.number(0), rows.real(1) + rows.real(2)});
    }));
    orderByTime(moments);
    return moments;
}

Result<HistoryPeriod> readSamples(Sqlite& database, const std::vector<SampleMoment>& moments,
                                  const std::vector<SampleMoment>& shardMoments)
{
    HistoryPeriod period;
    const auto into = [&period](auto read) { return std::bind_front(read, std::ref(period)); };
    FS_TRY_STATUS(eachSampleRow(database, SampleTable::kTotal, moments, into(readTotal)));
    FS_TRY_STATUS(eachSampleRow(database, SampleTable::kNode, moments, into(readNode)));
    FS_TRY_STATUS(eachSampleRow(database, SampleTable::kShard, shardMoments, into(readShard)));
    orderByTime(period.cluster);
    for (auto& [id, samples] : period.nodes)
        orderByTime(samples);
    for (auto& [id, samples] : period.shards) {
        orderByTime(samples);
        for (const LoadSample& sample : samples)
            addToSums(sample, period);
    }
    for (const auto& [id, samples] : period.nodes) {
        for (const NodeSample& node : samples) {
            ClusterSample* total = sampleWithTime(period.cluster, node.wallMs);
            if (total == nullptr) continue;
            total->load = clampPpm(static_cast<double>(total->load) + node.load);
            total->nodesUp += node.state == NodeState::kUp ? 1 : 0;
        }
    }
    return period;
}

}  // namespace foreshard

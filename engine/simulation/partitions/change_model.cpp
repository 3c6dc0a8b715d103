#include "engine/simulation/partitions/change_model.h"

#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/sql/compile.h"

#include <nlohmann/json.hpp>

namespace foreshard::sim {
namespace {

constexpr std::int32_t kChangingInputs = 4;

std::uint64_t offsetIn(const InputPosition& position, const PartitionId& input)
{
    const auto found = position.find(input);
    return found == position.end() ? 0 : found->second;
}

}  // namespace

StreamSchema changingSchema(const Thresholds& thresholds)
{
    std::string text =
        "SET dialect = 'flink';"
        "CREATE TABLE t (n BIGINT, k BIGINT, v BIGINT) WITH (uri = 'csv:t');";
    for (std::size_t i = 0; i < thresholds.size(); ++i) {
        text.append("CREATE MATERIALIZED VIEW ").append(kChangingOutputs.at(i));
        text += i == kKeyedOutput ? " AS SELECT k, count(*) AS c, sum(n) AS s" : " AS SELECT n";
        text += " FROM t WHERE v >= " + std::to_string(thresholds.at(i));
        text += i == kKeyedOutput ? " GROUP BY k;" : ";";
    }
    std::vector<NamedSource> sources(1);
    sources.front().uri = "kafka:broker:9092/t?format=json";
    return sql::schemaOfPlan(
        sql::compileSql(text, {.inherited = {.onError = sql::OnError::kSkip}}).value(), sources);
}

TopicJob drawChangingJob(SplitMix64& random, Nanos length)
{
    constexpr std::uint64_t kKeys = 5;
    TopicJob job;
    job.text = "three outputs with thresholds";
    job.settings = "12";
    job.schema = changingSchema(kFirstThresholds);
    const auto add = [&job](Instant at, std::uint64_t input, std::uint64_t key,
                            std::uint64_t value) {
        const nlohmann::json row = {{"n", ++job.records}, {"k", key}, {"v", value}};
        job.topics[{"t", static_cast<std::int32_t>(input % kChangingInputs)}].push_back(
            {at, row.dump()});
    };
    for (Instant at = World::kStart; at < World::kStart + length;
         at = at + 1ms * random.below(2500)) {
        for (std::uint64_t burst = 1 + random.below(8); burst > 0; --burst) {
            const std::array drawn = {random.next(), random.below(kKeys), random.below(100)};
            add(at, drawn[0], drawn[1], drawn[2]);
        }
    }
    // Every key and input partition ends with a row that passes all thresholds.
    for (std::uint64_t key = 0; key < kKeys; ++key)
        add(World::kStart + length, key, key, 100);
    return job;
}

void OutputHistory::continueWith(std::int64_t threshold, const InputPosition& end,
                                 InputPosition from)
{
    spans_.back().to = end;
    spans_.push_back({threshold, std::move(from)});
}

RowCounts OutputHistory::rows(const Topics& topics, bool isKeyed,
                              const std::optional<InputPosition>& end) const
{
    RowCounts rows;
    std::map<std::int64_t, std::pair<std::int64_t, std::int64_t>> groups;
    for (const Span& span : spans_) {
        const std::optional<InputPosition>& to = span.to ? span.to : end;
        for (const auto& [input, log] : topics) {
            for (auto i = offsetIn(span.from, input); i < (to ? offsetIn(*to, input) : log.size());
                 ++i) {
                const nlohmann::json row = nlohmann::json::parse(log.at(i).value);
                if (row["v"] < span.threshold) continue;
                auto& [count, sum] = groups[row["k"].get<std::int64_t>()];
                ++count;
                sum += row["n"].get<std::int64_t>();
                ++rows[row["n"].dump() + ','];
            }
        }
    }
    if (!isKeyed) return rows;
    rows.clear();
    for (const auto& [key, totals] : groups)
        ++rows[std::to_string(key) + ',' + std::to_string(totals.first) + ','
               + std::to_string(totals.second) + ','];
    return rows;
}

}  // namespace foreshard::sim

#include "engine/simulation/partitions/topic_job.h"

#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/table/plan_schema.h"

namespace foreshard::sim {
namespace {

// The views hide the closing rows.
constexpr const char* kTopicTables = R"(
CREATE TABLE ta (k TEXT, g BIGINT, v BIGINT, t TIMESTAMP,
    WATERMARK FOR t AS t - INTERVAL '5' SECOND) WITH (uri = 'csv:a');
CREATE TABLE tb (k TEXT, g BIGINT, v BIGINT, t TIMESTAMP,
    WATERMARK FOR t AS t - INTERVAL '9' SECOND) WITH (uri = 'csv:b');
CREATE TABLE versions (k TEXT, g BIGINT PRIMARY KEY, v BIGINT, t TIMESTAMP,
    WATERMARK FOR t AS t - INTERVAL '9' SECOND) WITH (uri = 'csv:versions');
CREATE VIEW a AS SELECT * FROM ta WHERE g >= 0;
CREATE VIEW b AS SELECT * FROM tb WHERE g >= 0;
)";
constexpr std::int64_t kClosingGroup = -1;

class TopicProducer {
public:
    TopicProducer(SplitMix64& random, TopicJob& job) : random_(random), job_(job) {}

    // Returns the topic's URI.
    std::string addTopic(std::uint32_t partitions)
    {
        Topic topic{"t" + std::to_string(topics_.size()), partitions, random_.chance(500),
                    random_.chance(500)};
        if (random_.chance(400)) topic.inputs *= 2;
        if (random_.chance(200)) topic.inputs = 1 + static_cast<std::uint32_t>(random_.below(5));
        topic.keyed = topic.keyed && job_.input == JobInput::kAnyTopics;
        topic.csv = topic.csv && job_.input != JobInput::kProducers;
        std::string uri = "kafka:broker:9092/" + topic.name
                          + (topic.csv ? "?format=csv&columns=k,g,v,t" : "?format=json");
        if (topic.keyed)
            uri +=
                "&partitioned-by=k&partitioner=murmur2&partitions=" + std::to_string(topic.inputs);
        if (job_.input == JobInput::kProducers) uri = "zmq:ipc://simulated";
        job_.text += ' ' + uri + " (" + std::to_string(topic.inputs) + " inputs)";
        topics_.push_back(topic);
        return uri;
    }

    // No row is late, because the disorder stays below every watermark delay.
    std::vector<DrawnRow> produce(Nanos length)
    {
        const std::int64_t keys = 1 + below(random_.chance(300) ? 200 : 20);
        std::int64_t nowMs = 1'699'900'000'000;
        for (; at_ < World::kStart + length; at_ = at_ + 1ms * below(600)) {
            for (std::int64_t burst = 1 + below(16); burst > 0; --burst) {
                nowMs += 500 * below(random_.chance(5) ? 100 : 3);
                const DrawnRow row{random_.below(topics_.size()),
                                   'k' + std::to_string(below(1 + below(keys))), below(6),
                                   below(100), nowMs - 500 * below(8)};
                const Topic& topic = topics_[row.table];
                const Bytes key = topic.keyed ? row.k : std::to_string(random_.next());
                add(inputOfKey(topic.name, key, topic.inputs), row);
            }
        }
        for (std::size_t table = 0; table < topics_.size(); ++table)
            close(table, nowMs + 300'000);
        for (auto& [input, log] : job_.topics)
            if (random_.chance(250)) stall(log);
        return std::move(rows_);
    }

private:
    struct Topic {
        std::string name;
        std::uint32_t inputs = 1;
        bool keyed = false;
        bool csv = false;
    };

    std::int64_t below(std::int64_t bound)
    {
        return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(bound)));
    }

    void add(const PartitionId& input, const DrawnRow& row)
    {
        const std::string g = std::to_string(row.g);
        const std::string v = std::to_string(row.v);
        const std::string t = isoMoment(row.t);
        std::vector<TopicMessage>& log = job_.topics[input];
        if (random_.chance(10)) log.push_back({at_, "{neither,CSV,nor,JSON,at,all"});
        log.push_back({at_, topics_[row.table].csv
                                ? row.k + ',' + g + ',' + v + ',' + t
                                : R"({"k":")" + row.k + R"(","g":)" + g + R"(,"v":)" + v
                                      + R"(,"t":")" + t + "\"}"});
        rows_.push_back(row);
        ++job_.records;
    }

    // The stall ends before any input can have been quiet for TimeRules::kDefaultHoldMs.
    void stall(std::vector<TopicMessage>& log)
    {
        const Instant from = World::kStart + 1ms * below(3000);
        const Instant until = from + 1ms * below(5000);
        for (TopicMessage& message : log)
            if (message.at >= from) message.at = std::max(message.at, until);
    }

    void close(std::size_t table, std::int64_t timeMs)
    {
        const Topic& topic = topics_[table];
        std::set<PartitionId> closed;
        // An input that stays quiet has to follow the others.
        if (topic.inputs > 1 && random_.chance(150)) {
            const PartitionId quiet = inputOfKey(topic.name, "k0", topic.inputs);
            if (job_.topics.contains(quiet)) closed.insert(quiet);
        }
        for (int i = 0; closed.size() < topic.inputs; ++i) {
            const DrawnRow row{table, 'z' + std::to_string(i), kClosingGroup, 1, timeMs};
            const PartitionId input = inputOfKey(topic.name, row.k, topic.inputs);
            if (closed.insert(input).second) add(input, row);
        }
    }

    SplitMix64& random_;
    TopicJob& job_;
    std::vector<Topic> topics_;
    std::vector<DrawnRow> rows_;
    Instant at_ = World::kStart;
};

TopicJob drawSqlJob(SplitMix64& random, std::uint32_t partitions, Nanos length, JobInput input)
{
    TopicJob job;
    job.input = input;
    const bool isPushed = input == JobInput::kProducers;
    DrawnPlans plans;
    const sql::Plan& plan = plans.running;
    // A job has at most one source for producers.
    while (plan.sources.empty() || (isPushed && plan.sources.size() > 1)) {
        job.text = drawView(random, random.chance(450) && !isPushed);
        plans = planDrawn(kTopicTables + drawHelpers(random) + job.text);
    }
    TopicProducer producer(random, job);
    std::vector<NamedSource> sources(plan.sources.size());
    for (NamedSource& source : sources)
        source.uri = producer.addTopic(partitions);
    job.schema = sql::schemaOfPlan(plan, sources);
    job.results = job.outputs = referenceOf(plans.reference, producer.produce(length));
    if (plan.outputs.front().retracts) job.sinkRows = TopicJob::SinkRows::kChanges;
    return job;
}

TopicJob drawFlagsJob(SplitMix64& random, std::uint32_t partitions, Nanos length, JobInput input)
{
    TopicJob job;
    job.input = input;
    const bool hasWindows = !random.chance(500) && input != JobInput::kProducers;
    const auto sizeMs = static_cast<std::int64_t>(hasWindows ? 1000U << random.below(5) : 0);
    job.text = sizeMs == 0 ? "aggregate"
                           : "window:tumbling?lateness=5s&size=" + std::to_string(sizeMs) + "ms";
    job.sinkRows =
        sizeMs == 0 ? TopicJob::SinkRows::kKeyAndCount : TopicJob::SinkRows::kKeyAndCells;
    StreamSchema& schema = job.schema;
    schema.operators = {{job.text}};
    schema.keyField = "k";
    schema.timeField = "t";
    schema.aggregates = "count,sum(v)";
    schema.dialect = {kCurrentRulesWord};
    if (random.chance(300)) schema.where = "v < 80";
    TopicProducer producer(random, job);
    schema.source = producer.addTopic(partitions);
    std::map<std::pair<std::string, std::string>, std::pair<std::int64_t, std::int64_t>> groups;
    for (const DrawnRow& row : producer.produce(length)) {
        if (!schema.where.empty() && row.v >= 80) continue;
        const std::int64_t start = sizeMs == 0 ? 0 : row.t - row.t % sizeMs;
        const std::string window = isoMoment(start) + ',' + isoMoment(start + sizeMs) + ',';
        auto& [count, sum] = groups[{row.k + ',', sizeMs == 0 ? "" : window}];
        ++count;
        sum += row.v;
        if (sizeMs == 0) ++job.outputs[row.k + ',' + std::to_string(count) + ','];
    }
    for (const auto& [group, totals] : groups) {
        const std::string cells =
            group.second + std::to_string(totals.first) + ',' + std::to_string(totals.second) + ',';
        ++job.results[group.first + cells];
        if (sizeMs > 0 && group.first.front() == 'k')
            ++job.outputs[group.first + "final," + cells + ','];
    }
    return job;
}

}  // namespace

TopicJob drawTopicJob(SplitMix64& random, std::uint32_t partitions, Nanos length, JobInput input)
{
    return (random.chance(600) ? drawSqlJob : drawFlagsJob)(random, partitions, length, input);
}

}  // namespace foreshard::sim

#pragma once
// KafkaAdmin does all of a Kafka source but fetching: it finds partitions and their bounds, and
// commits the group's offsets. It has a client of its own, so that no answer waits behind messages.
// It is no member of the group: its partitions are fixed by its share. On the feed's thread.
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/kafka/kafka_retention.h"

#include <map>
#include <memory>
#include <set>

namespace re2 {
class RE2;
}

namespace foreshard {

// Of one request.
inline constexpr int kKafkaPatienceMs = 2000;

struct KafkaSurvey {
    std::set<PartitionId> listed;
    bool listIsWhole = true;
    bool hasTopics = false;                   // even if the share has none of their partitions
    std::map<PartitionId, LogBounds> bounds;  // of those whose leader has answered
    std::vector<PartitionId> moved;           // to another leader, since the previous survey
    // The first. kNotFound: no such topic; kInvalid: not allowed; kUnavailable.
    std::optional<Error> trouble;

    bool isWhole() const { return listIsWhole && bounds.size() == listed.size(); }
};

// Which offset is reported as the end of a partition.
enum class KafkaEnd : std::uint8_t {
    kReadable,  // the last stable offset, unless the source reads uncommitted messages
    kHighWatermark
};

class KafkaAdmin {
public:
    // `options` outlives it. kInvalid: a setting, the pattern.
    static Result<std::unique_ptr<KafkaAdmin>> open(const FeedOptions& options, KafkaEnd end);
    ~KafkaAdmin();

    rd_kafka_t* client() const { return client_->get(); }
    // Waits for each topic and each leader.
    KafkaSurvey survey();
    // Where each ends now; nothing: its leader, or another one, does not say.
    std::vector<std::optional<std::uint64_t>> askEnds(const std::vector<PartitionId>& ids);
    MessageRetention retention(const KafkaSurvey& found) { return retention_->of(found.listed); }
    const KafkaRetention& topicSettings() const { return *retention_; }
    // As Feed::confirm().
    void commit(const Bytes& cursor, bool last);
    // Why the last commit has failed; empty: it has not.
    const std::string& commitTrouble() const { return commitTrouble_; }

private:
    using ByLeader = std::map<std::int32_t, std::vector<PartitionId>>;

    explicit KafkaAdmin(const FeedOptions& options);
    // Null: all topics. False: no broker answers.
    bool list(rd_kafka_topic_t* topic, ByLeader& leaders, KafkaSurvey& out);
    void askBounds(std::int32_t leader, const std::vector<PartitionId>& ids, KafkaSurvey& out);
    Error silence(const std::string& who, rd_kafka_resp_err_t error);
    void sendCommit(const Bytes& cursor);
    void hearCommits(int patienceMs);

    const FeedOptions& options_;
    std::unique_ptr<const re2::RE2> pattern_;
    std::unique_ptr<KafkaClient> client_;
    std::vector<KafkaTopic> topics_;
    std::map<PartitionId, std::int32_t> leaders_;
    KafkaQueue answers_;
    std::optional<KafkaRetention> retention_;
    std::optional<Error> cause_;  // of the silence; the library says it only once
    Bytes committed_;             // or on its way
    int commitsOpen_ = 0;
    FeedClock::time_point nextCommit_;
    std::string commitTrouble_;
};

}  // namespace foreshard

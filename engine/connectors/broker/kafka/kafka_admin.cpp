#include "engine/connectors/broker/kafka/kafka_admin.h"

#include "engine/connectors/format/readable.h"

#include <re2/re2.h>
#include <span>
#include <utility>

namespace foreshard {
namespace {

constexpr rd_kafka_resp_err_t kFine = RD_KAFKA_RESP_ERR_NO_ERROR;
constexpr Nanos kCommitEvery = 500ms;
// librdkafka asks the broker that it used last for metadata, even if that broker hangs, until a
// request reaches this timeout and the connection is closed.
constexpr int kSocketTimeoutMs = 3 * kKafkaPatienceMs;

template <class T>
std::span<const T> spanOf(const T* items, int count)
{
    return {items, static_cast<std::size_t>(count)};
}

void note(KafkaSurvey& survey, const Error& trouble)
{
    if (!survey.trouble) survey.trouble = trouble;
}

void noteTopicError(const rd_kafka_metadata_topic& topic, KafkaSurvey& out)
{
    const std::string what = "topic " + PartitionId{topic.topic}.name() + " cannot be read: ";
    if (topic.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
        return note(out,
                    {Errc::kNotFound, what + "it does not exist: check its name, or create it"});
    out.listIsWhole = false;
    const bool refused = topic.err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED
                         || topic.err == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
    note(out, {refused ? Errc::kInvalid : Errc::kUnavailable,
               what + rd_kafka_err2str(topic.err)
                   + (refused ? ": check its name and this user's permissions" : ": retrying")});
}

// With an unsuitable count, reading stops instead of rejecting most records as misplaced.
bool checkPartitionCount(const rd_kafka_metadata_topic& topic, const FeedOptions& options,
                         KafkaSurvey& out)
{
    const Partitioning& declared = options.partitioning;
    const std::uint32_t partitions = options.share.count;
    Partitioning actual = declared;
    actual.inputs = static_cast<std::uint32_t>(topic.partition_cnt);
    if (partitions == 0 || declared.field.empty() || areCoPartitioned(declared, actual, partitions))
        return true;
    const std::string count = std::to_string(actual.inputs);
    const bool mayGrow = declared.modulus(partitions) == partitions;
    out.listIsWhole = false;
    note(out,
         {Errc::kUnavailable,
          "topic " + PartitionId{topic.topic}.name() + " cannot be read: it has " + count
              + " partitions, but partitioned-by needs " + (mayGrow ? "a multiple of " : "")
              + std::to_string(declared.modulus(partitions))
              + (mayGrow ? ": add partitions, or" : ":")
              + " create a new cluster with partitions=" + count + " or without partitioned-by"});
    return false;
}

// Asks for the offset that `which` stands for.
KafkaPartitions listOf(const std::vector<PartitionId>& ids, std::int64_t which)
{
    KafkaPartitions list(rd_kafka_topic_partition_list_new(static_cast<int>(ids.size())));
    for (const PartitionId& id : ids)
        rd_kafka_topic_partition_list_add(list.get(), id.topic.c_str(), id.number)->offset = which;
    return list;
}

}  // namespace

KafkaAdmin::KafkaAdmin(const FeedOptions& options) : options_(options) {}
KafkaAdmin::~KafkaAdmin() = default;

Result<std::unique_ptr<KafkaAdmin>> KafkaAdmin::open(const FeedOptions& options, KafkaEnd end)
{
    std::unique_ptr<KafkaAdmin> admin(new KafkaAdmin(options));
    admin->pattern_ = std::make_unique<re2::RE2>(options.topicPattern, re2::RE2::Quiet);
    if (!admin->pattern_->ok())
        return Error{Errc::kInvalid,
                     "the topic pattern is invalid: " + readable(admin->pattern_->error())
                         + ": see RE2's syntax"};
    BrokerAddress address = options.address;
    if (!options.group.empty()) address.settings["group.id"] = options.group;
    if (end == KafkaEnd::kHighWatermark) address.settings["isolation.level"] = "read_uncommitted";
    // It talks to every leader anyway, and so finds the group's coordinator without a pause.
    const KafkaRole role{RD_KAFKA_CONSUMER,
                         {{"group.id", "foreshard"},
                          {"enable.sparse.connections", "false"},
                          {"socket.timeout.ms", std::to_string(kSocketTimeoutMs)}},
                         {{"enable.auto.commit", "false"}}};
    FS_TRY(admin->client_, KafkaClient::open(address, role));
    rd_kafka_t* client = admin->client_->get();
    admin->retention_.emplace(client);
    admin->answers_.reset(rd_kafka_queue_new(client));
    for (const std::string& name : options.topics) {
        if (admin->topics_.emplace_back(rd_kafka_topic_new(client, name.c_str(), nullptr)))
            continue;
        return Error{Errc::kInvalid,
                     "topic " + name + " cannot be read: " + rd_kafka_err2str(rd_kafka_last_error())
                         + ": check the settings"};
    }
    return admin;
}

KafkaSurvey KafkaAdmin::survey()
{
    KafkaSurvey out;
    ByLeader leaders;
    if (topics_.empty() && list(nullptr, leaders, out) && !out.hasTopics)
        note(out,
             {Errc::kNotFound,
              "there is nothing to read: no topic matches the pattern: check it, or create one"});
    for (const KafkaTopic& topic : topics_)
        if (!list(topic.get(), leaders, out)) return out;
    for (const auto& [leader, ids] : leaders) {
        if (leader >= 0)
            askBounds(leader, ids, out);
        else
            note(
                out,
                {Errc::kUnavailable,
                 ids.front().name()
                     + " has no leader: the cluster is rebalancing or has lost a broker: waiting"});
    }
    if (!out.isWhole()) return out;
    rd_kafka_poll(client_->get(), 0);
    client_->takeTrouble();
    cause_.reset();
    return out;
}

bool KafkaAdmin::list(rd_kafka_topic_t* topic, ByLeader& leaders, KafkaSurvey& out)
{
    KafkaMetadata metadata;
    const rd_kafka_resp_err_t error = rd_kafka_metadata(client_->get(), topic == nullptr ? 1 : 0,
                                                        topic, Into(metadata), kKafkaPatienceMs);
    if (error != kFine) {
        out.listIsWhole = false;
        note(out, silence("Kafka at " + serverList(options_.address), error));
        return false;
    }
    for (const rd_kafka_metadata_topic& one : spanOf(metadata->topics, metadata->topic_cnt)) {
        const bool internal = std::string_view(one.topic).starts_with("__");
        if (topic == nullptr && (internal || !re2::RE2::PartialMatch(one.topic, *pattern_)))
            continue;
        if (one.err != kFine) {
            noteTopicError(one, out);
            continue;
        }
        out.hasTopics = true;
        if (!checkPartitionCount(one, options_, out)) continue;
        for (const auto& partition : spanOf(one.partitions, one.partition_cnt)) {
            if (!options_.reads({one.topic, partition.id},
                                static_cast<std::uint32_t>(partition.id)))
                continue;
            out.listed.insert({one.topic, partition.id});
            leaders[partition.leader].push_back({one.topic, partition.id});
        }
    }
    return true;
}

void KafkaAdmin::askBounds(std::int32_t leader, const std::vector<PartitionId>& ids,
                           KafkaSurvey& out)
{
    for (const PartitionId& id : ids)
        if (std::exchange(leaders_.try_emplace(id, leader).first->second, leader) != leader)
            out.moved.push_back(id);
    const KafkaPartitions firsts = listOf(ids, RD_KAFKA_OFFSET_BEGINNING);
    const KafkaPartitions ends = listOf(ids, RD_KAFKA_OFFSET_END);
    for (auto* list : {firsts.get(), ends.get()}) {
        const auto error = rd_kafka_offsets_for_times(client_->get(), list, kKafkaPatienceMs);
        if (error != kFine) return note(out, silence("the leader of " + ids.front().name(), error));
    }
    for (std::size_t i = 0; i < ids.size(); ++i) {
        const std::int64_t first = firsts->elems[i].offset;
        const std::int64_t end = ends->elems[i].offset;
        if (first < 0 || end < first)
            note(out,
                 silence("the leader of " + ids[i].name(), RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE));
        else
            out.bounds[ids[i]] = {static_cast<std::uint64_t>(first),
                                  static_cast<std::uint64_t>(end)};
    }
}

std::vector<std::optional<std::uint64_t>> KafkaAdmin::askEnds(const std::vector<PartitionId>& ids)
{
    std::vector<std::optional<std::uint64_t>> ends(ids.size());
    const KafkaPartitions list = listOf(ids, RD_KAFKA_OFFSET_END);
    if (ids.empty()
        || rd_kafka_offsets_for_times(client_->get(), list.get(), kKafkaPatienceMs) != kFine)
        return ends;
    for (std::size_t i = 0; i < ids.size(); ++i)
        if (list->elems[i].offset >= 0) ends[i] = static_cast<std::uint64_t>(list->elems[i].offset);
    return ends;
}

Error KafkaAdmin::silence(const std::string& who, rd_kafka_resp_err_t error)
{
    rd_kafka_poll(client_->get(), 0);
    if (std::optional<Error> cause = client_->takeTrouble()) cause_ = std::move(cause);
    if (cause_ && cause_->code == Errc::kInvalid)
        return {Errc::kInvalid, who + " cannot be used: " + cause_->message
                                    + ": check the settings security.protocol, sasl.* and ssl.*"
                                    + client_->loginAdvice()};
    return {Errc::kUnavailable,
            who + " is not responding: " + (cause_ ? cause_->message : rd_kafka_err2str(error))
                + client_->loginAdvice() + ": waiting"};
}

void KafkaAdmin::commit(const Bytes& cursor, bool last)
{
    hearCommits(0);
    if (!last && (commitsOpen_ > 0 || FeedClock::now() < nextCommit_)) return;
    if (!cursor.empty() && cursor != committed_) sendCommit(cursor);
    if (last) hearCommits(kKafkaPatienceMs);
}

void KafkaAdmin::sendCommit(const Bytes& cursor)
{
    nextCommit_ = FeedClock::now() + kCommitEvery;
    committed_ = cursor;
    const KafkaPartitions list(rd_kafka_topic_partition_list_new(0));
    std::vector<LogPartition> partitions = decodeCursor(cursor).value();
    std::erase_if(partitions, [](const LogPartition& one) { return one.place.missing; });
    for (const LogPartition& one : partitions)
        rd_kafka_topic_partition_list_add(list.get(), one.id.topic.c_str(), one.id.number)->offset =
            static_cast<std::int64_t>(one.place.next);
    if (list->cnt > 0
        && rd_kafka_commit_queue(client_->get(), list.get(), answers_.get(), nullptr, nullptr)
               == kFine)
        ++commitsOpen_;
}

void KafkaAdmin::hearCommits(int patienceMs)
{
    for (; commitsOpen_ > 0; --commitsOpen_) {
        const KafkaEvent answer(rd_kafka_queue_poll(answers_.get(), patienceMs));
        if (!answer) return;
        const rd_kafka_resp_err_t error = rd_kafka_event_error(answer.get());
        commitTrouble_.clear();
        if (error == kFine) continue;
        committed_.clear();
        commitTrouble_ =
            std::string("reading continues, but the group's offsets are not committed: ")
            + rd_kafka_err2str(error)
            + ": if this persists, set a group=NAME that no other program uses";
    }
}

}  // namespace foreshard

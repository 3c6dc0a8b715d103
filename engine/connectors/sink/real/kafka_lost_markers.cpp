#include "engine/connectors/sink/real/kafka_lost_markers.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr int kRequestMs = 30'000;
constexpr int kQueueWaitMs = 100;

struct StoredMessage {
    const UnstableRange* range = nullptr;
    std::int64_t offset = 0;
    std::optional<std::string> key;
    std::optional<std::string> value;
    std::string transaction;
    std::string rows;
};
using Messages = std::vector<StoredMessage>;

Status check(rd_kafka_resp_err_t code)
{
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    return Error{Errc::kUnavailable,
                 std::string(rd_kafka_err2str(code))
                     + ": check that the brokers are running, and that the sink's user may read "
                       "its topic"};
}

Status check(rd_kafka_error_t* error)
{
    return check(rd_kafka_error_code(KafkaError(error).get()));
}

Error outdated()
{
    return {Errc::kUnavailable, "a broker sent outdated offsets: its leader changed: retrying"};
}

std::optional<std::string> copyOf(const void* data, std::size_t size)
{
    if (data == nullptr) return std::nullopt;
    return std::string(static_cast<const char*>(data), size);
}

std::string headerOf(const rd_kafka_message_t& message, const char* name)
{
    rd_kafka_headers_t* headers = nullptr;
    const void* value = nullptr;
    std::size_t size = 0;
    if (rd_kafka_message_headers(&message, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR)
        rd_kafka_header_get_last(headers, name, &value, &size);
    return copyOf(value, size).value_or("");
}

// Appends the messages of the transactions that `isWanted` selects.
template <class Predicate>
Status read(KafkaClient& reader, const UnstableRange& range, Predicate isWanted, Messages& found)
{
    const KafkaTopic topic(rd_kafka_topic_new(reader.get(), range.topic.c_str(), nullptr));
    if (!topic || rd_kafka_consume_start(topic.get(), range.partition, range.begin) != 0)
        return check(rd_kafka_last_error());
    rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
    for (;;) {
        const KafkaMessage message(rd_kafka_consume(topic.get(), range.partition, kRequestMs));
        code = message ? message->err : RD_KAFKA_RESP_ERR__TIMED_OUT;
        if (code != RD_KAFKA_RESP_ERR_NO_ERROR || message->offset >= range.end) break;
        std::string transaction = headerOf(*message, kTransactionHeader);
        if (!isWanted(transaction)) continue;
        found.push_back({&range, message->offset, copyOf(message->key, message->key_len),
                         copyOf(message->payload, message->len), std::move(transaction),
                         headerOf(*message, kRowsHeader)});
    }
    rd_kafka_consume_stop(topic.get(), range.partition);
    return code == RD_KAFKA_RESP_ERR__PARTITION_EOF ? Status() : check(code);
}

Status send(rd_kafka_t* producer, StoredMessage message)
{
    KafkaHeaders headers(rd_kafka_headers_new(2));
    for (const auto& [name, text] :
         {std::pair(kTransactionHeader, message.transaction), std::pair(kRowsHeader, message.rows)})
        if (!text.empty()) rd_kafka_header_add(headers.get(), name, -1, text.c_str(), -1);
    const auto part = [](rd_kafka_vtype_t type, std::optional<std::string>& text) {
        return rd_kafka_vu_t{type,
                             {.mem = {text ? text->data() : nullptr, text ? text->size() : 0}}};
    };
    const std::array<rd_kafka_vu_t, 6> parts = {{
        {RD_KAFKA_VTYPE_TOPIC, {.cstr = message.range->topic.c_str()}},
        {RD_KAFKA_VTYPE_PARTITION, {.i32 = message.range->partition}},
        {RD_KAFKA_VTYPE_MSGFLAGS, {.i = RD_KAFKA_MSG_F_COPY}},
        part(RD_KAFKA_VTYPE_KEY, message.key),
        part(RD_KAFKA_VTYPE_VALUE, message.value),
        {RD_KAFKA_VTYPE_HEADERS, {.headers = headers.get()}},
    }};
    for (int waitedMs = 0;; waitedMs += kQueueWaitMs) {
        const KafkaError error(rd_kafka_produceva(producer, parts.data(), parts.size()));
        const rd_kafka_resp_err_t code = rd_kafka_error_code(error.get());
        if (code == RD_KAFKA_RESP_ERR_NO_ERROR) std::ignore = headers.release();
        if (code != RD_KAFKA_RESP_ERR__QUEUE_FULL || waitedMs >= kRequestMs) return check(code);
        rd_kafka_poll(producer, kQueueWaitMs);
    }
}

// A partition gets a marker only from a transaction that writes to it. The copy has no
// transaction header, so a later repair ignores it.
Status sendPlaceholder(rd_kafka_t* producer, StoredMessage message)
{
    message.transaction.clear();
    message.rows.clear();
    return send(producer, std::move(message));
}

// If some partitions got their markers, the outcome is decided but unknown.
Status checkComplete(const Messages& progress, const Messages& rows)
{
    std::size_t expected = 0;
    bool isKnown = true;
    for (const StoredMessage& one : progress) {
        std::size_t count = 0;
        std::from_chars(one.rows.data(), one.rows.data() + one.rows.size(), count);
        expected += count;
        isKnown = isKnown && !one.rows.empty();
    }
    if (isKnown && rows.size() == expected) return {};
    return Error{Errc::kUnavailable,
                 "only some of its partitions have their markers, so its outcome is unknown: if "
                 "this persists, write the outputs to a new topic with `foreshard resink`"};
}

Status abortOriginals(rd_kafka_t* producer, const StoredMessage& progress, const Messages& rows)
{
    FS_TRY_STATUS(check(rd_kafka_begin_transaction(producer)));
    // Only the current leader acknowledges a write. If that write directly follows the progress,
    // the marker is really missing.
    FS_TRY_STATUS(sendPlaceholder(producer, progress));
    FS_TRY_STATUS(check(rd_kafka_flush(producer, kRequestMs)));
    std::int64_t begin = 0;
    std::int64_t end = 0;
    FS_TRY_STATUS(check(rd_kafka_query_watermark_offsets(producer, progress.range->topic.c_str(), 0,
                                                         &begin, &end, kRequestMs)));
    if (end != progress.range->end + 1) return outdated();

    std::set<int> partitions;
    for (const StoredMessage& row : rows)
        if (partitions.insert(row.range->partition).second)
            FS_TRY_STATUS(sendPlaceholder(producer, row));
    FS_TRY_STATUS(check(rd_kafka_flush(producer, kRequestMs)));
    return check(rd_kafka_abort_transaction(producer, kRequestMs));
}

Status commitCopies(rd_kafka_t* producer, const Messages& progress, const Messages& rows)
{
    FS_TRY_STATUS(check(rd_kafka_begin_transaction(producer)));
    for (const Messages* const messages : {&rows, &progress}) {
        for (const StoredMessage& message : *messages)
            FS_TRY_STATUS(send(producer, message));
        FS_TRY_STATUS(check(rd_kafka_flush(producer, kRequestMs)));
    }
    return check(rd_kafka_commit_transaction(producer, kRequestMs));
}

}  // namespace

Status repeatUnmarkedTransactions(const BrokerAddress& address, rd_kafka_t* producer,
                                  const UnstableRange& progress,
                                  std::span<const UnstableRange> rows)
{
    BrokerAddress uncommitted = address;
    uncommitted.settings["isolation.level"] = "read_uncommitted";
    const KafkaRole role{RD_KAFKA_CONSUMER,
                         {{"fetch.wait.max.ms", "10"}},
                         {{"enable.partition.eof", "true"},
                          {"allow.auto.create.topics", "false"},
                          {"auto.offset.reset", "error"}}};
    FS_TRY(const std::unique_ptr<KafkaClient> reader, KafkaClient::open(uncommitted, role));

    Messages progressMessages;
    FS_TRY_STATUS(read(
        *reader, progress, [](const std::string&) { return true; }, progressMessages));
    if (progressMessages.empty() || progressMessages.back().offset + 1 != progress.end)
        return outdated();
    const StoredMessage last = progressMessages.back();
    std::erase_if(progressMessages, [](const auto& one) { return one.transaction.empty(); });

    const auto isUnmarked = [&progressMessages](const std::string& transaction) {
        return std::ranges::count(progressMessages, transaction, &StoredMessage::transaction) > 0;
    };
    Messages rowMessages;
    for (const UnstableRange& range : rows)
        FS_TRY_STATUS(read(*reader, range, isUnmarked, rowMessages));
    FS_TRY_STATUS(checkComplete(progressMessages, rowMessages));
    FS_TRY_STATUS(abortOriginals(producer, last, rowMessages));
    return commitCopies(producer, progressMessages, rowMessages);
}

}  // namespace foreshard

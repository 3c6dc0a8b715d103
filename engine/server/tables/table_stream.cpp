#include "engine/server/tables/table_stream.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/nats/shared_nats.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/tokens.h"
#include "engine/server/tables/commit_log.h"
#include "engine/server/tables/stream_files.h"

namespace foreshard {
namespace {

constexpr char kTableStreamOwner[] = "table";
constexpr std::size_t kTableReadBytes = 1U << 20U;
constexpr Nanos kTableReadWait = 200ms;
constexpr Nanos kTableReaderKept = 5s;
// Only the newest is read.
constexpr std::int64_t kKeptCommitRecords = 100;
// What the broker adds to a message: its header, and in the store also its subject and checksum.
constexpr std::size_t kHeaderBytesMax = 64;
constexpr std::size_t kStoredOverheadBytes = 140;
// A smaller write wastes little if the broker refuses its end.
constexpr std::size_t kUncheckedWriteBytes = 32U << 10U;

jetstream::StreamSpec tableStreamOf(const BrokerAddress& address, std::uint64_t id)
{
    return logStreamOf(address, kTableStreamOwner, std::to_string(id));
}

Error brokerIsFull(const std::string& cause)
{
    return sql::withState(sql::SqlState::kDiskFull,
                          Error{Errc::kNoSpace, "the broker is full: " + cause}.withAdvice(
                              "raise its storage limit, free space, or drop a table"));
}

Error exceedsLimit(const std::string& limit, std::int64_t bytes)
{
    return Error{Errc::kBusy,
                 "a row exceeds the broker's " + limit + " of " + std::to_string(bytes) + " bytes"}
        .withAdvice("raise " + limit + " to at least 256KB, or shorten the row");
}

class JetStreamTable final : public TableStream {
public:
    JetStreamTable(std::shared_ptr<SharedNats> nats, std::shared_ptr<BrokerLogs> logs,
                   std::string name, const std::string& brokerStore)
        : nats_(std::move(nats)),
          logs_(std::move(logs)),
          name_(std::move(name)),
          spec_(logStreamOf(nats_->address(), kTableStreamOwner, name_)),
          files_(brokerStore, spec_.name)
    {
    }

    Status create() override
    {
        FS_TRY_STATUS(connect());
        jetstream::StreamSpec spec = spec_;
        spec.subjects += ".*";
        if (name_ == kCommitLogName) spec.keepNewest = kKeptCommitRecords;
        ElectionWatch elections;
        const Status created =
            createLogStream(nats_->address(), link_->jetStream(), spec, elections);
        if (created.ok()) return sync();
        const bool isRefused = created.error().reason == ErrorReason::kBrokerRefused;
        return isRefused ? created.error().withCode(Errc::kBusy) : created;
    }

    Result<std::uint64_t> end() override
    {
        // The server removes an unused consumer, and a read would take a second to notice that.
        if (readAt_ && NatsLink::Clock::now() - *readAt_ > kTableReaderKept) {
            log_ = logs_->open(name_);
            readAt_.reset();
        }
        FS_TRY(const LogExtent extent, log_->extent());
        if (extent.first == 0) return extent.end;
        return sql::withState(
            sql::SqlState::kDataCorrupted,
            Error{Errc::kGap, "stream " + spec_.name + " has lost its first messages"}.withAdvice(
                "drop the table, and restore it from a backup"));
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from) override
    {
        readAt_ = NatsLink::Clock::now();
        return log_->read(from, kTableReadBytes, kTableReadWait);
    }

    Result<Bytes> messageAt(std::uint64_t position) override
    {
        FS_TRY_STATUS(connect());
        NatsMessage message;
        FS_TRY_STATUS(check(js_GetMsg(Into(message), link_->jetStream(), spec_.name.c_str(),
                                      position + 1, nullptr, nullptr)));
        return Bytes(jetstream::payloadOf(message));
    }

    Result<LogMessage> newestOf(std::uint64_t key) override
    {
        FS_TRY_STATUS(connect());
        NatsMessage message;
        FS_TRY_STATUS(
            check(jetstream::lastMessage(message, link_->jetStream(), spec_.name, subjectOf(key))));
        if (!message) return LogMessage();
        return LogMessage{natsMsg_GetSequence(message.get()) - 1,
                          Bytes(jetstream::payloadOf(message))};
    }

    Status checkRoom(std::span<const Bytes> messages, std::size_t extraBytes) override
    {
        FS_TRY_STATUS(connect());
        std::uint64_t needed = 0;
        std::size_t largest = 0;
        for (const Bytes& message : messages) {
            needed += message.size() + extraBytes + kStoredOverheadBytes;
            largest = std::max(largest, message.size() + extraBytes + kHeaderBytesMax);
        }
        const std::int64_t payloadMax = natsConnection_GetMaxPayload(link_->connection());
        if (payloadMax > 0 && std::cmp_greater(largest, payloadMax))
            return exceedsLimit("max_payload", payloadMax);
        if (needed <= kUncheckedWriteBytes) return {};
        JetStreamInfo info;
        FS_TRY_STATUS(check(leaderStreamInfo(info, link_->jetStream(), spec_.name)));
        const jsStreamConfig& config = *info->Config;
        const std::string need = "the write needs about " + std::to_string(needed) + " bytes, and ";
        if (config.MaxBytes > 0 && std::cmp_greater(info->State.Bytes + needed, config.MaxBytes))
            return brokerIsFull(need + "stream " + spec_.name + " has used "
                                + std::to_string(info->State.Bytes) + " of its max_bytes of "
                                + std::to_string(config.MaxBytes));
        return {};
    }

    Status sync() override
    {
        const bool asks = jetstream::syncsOnRequest(nats_->address());
        if (asks) FS_TRY_STATUS(connect());
        const Status synced =
            asks ? jetstream::syncStream(link_->connection(), nats_->address(), spec_.name)
                 : files_.sync();
        if (synced.ok()) return {};
        return sql::withState(
            sql::SqlState::kIoError,
            synced.error().withCode(Errc::kReadOnly).during("sync the private broker"));
    }

    Result<std::size_t> append(std::uint64_t end, std::span<const Bytes> messages,
                               std::uint64_t key) override
    {
        FS_TRY_STATUS(connect());
        const std::uint64_t first = std::exchange(requests_, requests_ + messages.size());
        for (std::size_t i = 0; i < messages.size(); ++i) {
            const std::string to = replies_->replySubject(first + i);
            NatsMessage message;
            FS_TRY_STATUS(
                check(natsMsg_Create(Into(message), subjectOf(key).c_str(), to.c_str(),
                                     messages[i].data(), static_cast<int>(messages[i].size()))));
            // Replicas that have caught up disagree on a message id, but not on a sequence.
            FS_TRY_STATUS(setHeader(message, "Nats-Expected-Last-Sequence", end + i));
            FS_TRY_STATUS(check(natsConnection_PublishMsg(link_->connection(), message.get())));
        }
        return awaitReplies(first, end, messages.size());
    }

private:
    std::string subjectOf(std::uint64_t key) const
    {
        return spec_.subjects + '.' + std::to_string(key);
    }

    Status connect()
    {
        FS_TRY(std::shared_ptr<NatsLink> link, nats_->link());
        if (replies_ && link_ == link) return {};
        replies_.reset();
        link_ = std::move(link);
        return check(replies_.emplace(*link_).subscribeToReplies());
    }

    Status setHeader(const NatsMessage& message, const char* name, std::uint64_t value)
    {
        return check(natsMsgHeader_Set(message.get(), name, std::to_string(value).c_str()));
    }

    Error failed(const std::string& reason)
    {
        link_->failed();
        replies_.reset();
        return Error{Errc::kUnavailable, "stream " + spec_.name + " is unavailable: " + reason}
            .withAdvice("check that most NATS servers are running and have free space");
    }
    Status check(natsStatus status)
    {
        if (status == NATS_MAX_PAYLOAD)
            return exceedsLimit("max_payload", natsConnection_GetMaxPayload(link_->connection()));
        return status == NATS_OK ? Status{} : failed(natsReason(status));
    }

    Error refusalIn(const NatsMessage& reply, std::uint64_t code)
    {
        const std::string cause = "stream " + spec_.name + ": " + jetstream::refusalOf(reply);
        if (jetstream::isFull(reply)) return brokerIsFull(cause);
        if (code != JSStreamMessageExceedsMaximumErr) return failed(jetstream::refusalOf(reply));
        return Error{Errc::kBusy, cause}.withAdvice("raise the stream's max_msg_size");
    }

    Result<std::size_t> awaitReplies(std::uint64_t first, std::uint64_t end, std::size_t count)
    {
        std::size_t stored = count;
        for (std::size_t answered = 0; answered < count;) {
            NatsMessage reply;
            FS_TRY_STATUS(check(replies_->next(reply, kNatsPatience)));
            const std::uint64_t i = replies_->requestOf(reply).value_or(first - 1) - first;
            if (i >= count) continue;
            ++answered;
            const std::uint64_t code =
                jetstream::leadingNumber(jetstream::memberOf(reply, "error.err_code"));
            if (jetstream::acknowledgedSequence(reply) == end + i + 1) continue;
            if (code != JSStreamWrongLastSequenceErr) return refusalIn(reply, code);
            stored = std::min<std::size_t>(stored, i);
        }
        link_->succeeded();
        return stored;
    }

    std::shared_ptr<SharedNats> nats_;
    std::shared_ptr<BrokerLogs> logs_;
    std::string name_;
    std::unique_ptr<BrokerLog> log_ = logs_->open(name_);
    std::optional<NatsLink::Clock::time_point> readAt_;  // with log_
    jetstream::StreamSpec spec_;
    StreamFiles files_;
    std::shared_ptr<NatsLink> link_;
    std::optional<NatsMailbox> replies_;
    std::uint64_t requests_ = 1;
};

class JetStreamTables final : public TableStreams {
public:
    JetStreamTables(BrokerAddress written, const BrokerAddress& complete, std::string brokerStore)
        : written_(std::move(written)),
          brokerStore_(std::move(brokerStore)),
          nats_(std::make_shared<SharedNats>(complete)),
          logs_(jetStreamLogs(complete, kTableStreamOwner))
    {
    }

    std::unique_ptr<TableStream> streamOf(std::uint64_t id) override
    {
        return std::make_unique<JetStreamTable>(nats_, logs_, std::to_string(id), brokerStore_);
    }

    std::unique_ptr<TableStream> commitStream() override
    {
        return std::make_unique<JetStreamTable>(nats_, logs_, kCommitLogName, brokerStore_);
    }

    std::string sourceOptions(std::uint64_t id) const override
    {
        std::string text = "connector = 'nats', 'whole-writes' = 'true'";
        const auto add = [&text](const std::string& name, const std::string& value) {
            if (!value.empty()) text += ", " + inQuotes(name, '\'') + " = " + inQuotes(value, '\'');
        };
        add("url", serverList(written_));
        add("stream", tableStreamOf(written_, id).name);
        add("settings", written_.settingsFile);
        for (const auto& [name, value] : written_.settings)
            add("properties." + name, value);
        return text;
    }

    Status remove(std::uint64_t id) override
    {
        FS_TRY(const std::shared_ptr<NatsLink> link, nats_->link());
        FS_TRY_STATUS(jetstream::deleteStream(link->client(), tableStreamOf(written_, id).name));
        CommitLog log(commitStream());
        const MayWait always = [] { return Status{}; };
        FS_TRY_STATUS(log.refresh(always));
        FS_TRY_STATUS(
            log.amend([id](CommitRecord& record) { return record.tables.erase(id) > 0; }, always));
        return {};
    }

private:
    BrokerAddress written_;  // without the lines of its settings file
    std::string brokerStore_;
    std::shared_ptr<SharedNats> nats_;
    std::shared_ptr<BrokerLogs> logs_;
};

}  // namespace

Result<std::shared_ptr<TableStreams>> TableStreams::open(const std::string& replica,
                                                         const std::string& brokerStore)
{
    const Error otherBroker =
        Error{Errc::kUnsupported, "a table without a connector needs a cluster on JetStream"}
            .withAdvice(
                "create the table WITH (connector = 'kafka', ...), and produce to its topic");
    if (!replica.starts_with("jetstream:")) return otherBroker;
    FS_TRY(const BrokerAddress written, parseInternalAddress(replica, otherBroker));
    FS_TRY(const BrokerAddress complete, withSettingsFile(written));
    return {std::make_shared<JetStreamTables>(written, complete, brokerStore)};
}

}  // namespace foreshard

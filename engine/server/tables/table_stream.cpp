#include "engine/server/tables/table_stream.h"

#include "engine/common/env/real/system_random.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/nats/shared_nats.h"
#include "engine/query/sql/tokens.h"

namespace foreshard {
namespace {

constexpr char kTableStreamOwner[] = "table";
constexpr std::size_t kTableReadBytes = 1U << 20U;
constexpr Nanos kTableReadWait = 200ms;
constexpr Nanos kTableReaderKept = 5s;

jetstream::StreamSpec tableStreamOf(const BrokerAddress& address, std::uint64_t id)
{
    return logStreamOf(address, kTableStreamOwner, std::to_string(id));
}

class JetStreamTable final : public TableStream {
public:
    JetStreamTable(std::shared_ptr<SharedNats> nats, std::shared_ptr<BrokerLogs> logs,
                   std::uint64_t id)
        : nats_(std::move(nats)),
          logs_(std::move(logs)),
          name_(std::to_string(id)),
          spec_(tableStreamOf(nats_->address(), id))
    {
    }

    Status create() override
    {
        FS_TRY_STATUS(connect());
        jetstream::StreamSpec spec = spec_;
        spec.subjects += ".*";
        ElectionWatch elections;
        return createLogStream(nats_->address(), link_->jetStream(), spec, elections);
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
        return Error{Errc::kCorrupt, "stream " + spec_.name + " has lost its first messages"};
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
        jsErrCode code{};
        const natsStatus status =
            js_GetLastMsg(Into(message), link_->jetStream(), spec_.name.c_str(),
                          subjectOf(key).c_str(), nullptr, &code);
        if (code == JSNoMessageFoundErr) return LogMessage();
        FS_TRY_STATUS(check(status));
        return LogMessage{natsMsg_GetSequence(message.get()) - 1,
                          Bytes(jetstream::payloadOf(message))};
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
            // A sequence would also match after a message of another writer.
            FS_TRY_STATUS(i == 0 ? setHeader(message, "Nats-Expected-Last-Sequence", end)
                                 : setHeader(message, "Nats-Expected-Last-Msg-Id", first + i - 1));
            if (i + 1 < messages.size())
                FS_TRY_STATUS(setHeader(message, "Nats-Msg-Id", first + i));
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
        return status == NATS_OK ? Status{} : failed(natsReason(status));
    }

    Result<std::size_t> awaitReplies(std::uint64_t first, std::uint64_t end, std::size_t count)
    {
        std::size_t stored = 0;
        for (std::size_t answered = 0; answered < count;) {
            NatsMessage reply;
            FS_TRY_STATUS(check(replies_->next(reply, kNatsPatience)));
            const std::uint64_t i = replies_->requestOf(reply).value_or(first - 1) - first;
            if (i >= count) continue;
            ++answered;
            const std::uint64_t code =
                jetstream::leadingNumber(jetstream::memberOf(reply, "error.err_code"));
            if (jetstream::acknowledgedSequence(reply) == end + i + 1)
                stored = std::max<std::size_t>(stored, i + 1);
            else if (code != JSStreamWrongLastSequenceErr && code != JSStreamWrongLastMsgIDErr)
                return failed(jetstream::refusalOf(reply));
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
    std::shared_ptr<NatsLink> link_;
    std::optional<NatsMailbox> replies_;
    std::uint64_t requests_ = SystemRandom().next() >> 1U;  // also the ids of the messages
};

class JetStreamTables final : public TableStreams {
public:
    JetStreamTables(BrokerAddress written, const BrokerAddress& complete)
        : written_(std::move(written)),
          nats_(std::make_shared<SharedNats>(complete)),
          logs_(jetStreamLogs(complete, kTableStreamOwner))
    {
    }

    std::unique_ptr<TableStream> streamOf(std::uint64_t id) override
    {
        return std::make_unique<JetStreamTable>(nats_, logs_, id);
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
        return jetstream::deleteStream(link->client(), tableStreamOf(written_, id).name);
    }

private:
    BrokerAddress written_;  // without the lines of its settings file
    std::shared_ptr<SharedNats> nats_;
    std::shared_ptr<BrokerLogs> logs_;
};

}  // namespace

Result<std::shared_ptr<TableStreams>> TableStreams::open(const std::string& replica)
{
    const Error otherBroker =
        Error{Errc::kUnsupported, "a table without a connector needs a cluster on JetStream"}
            .withAdvice(
                "create the table WITH (connector = 'kafka', ...), and produce to its topic");
    if (!replica.starts_with("jetstream:")) return otherBroker;
    FS_TRY(const BrokerAddress written, parseInternalAddress(replica, otherBroker));
    FS_TRY(const BrokerAddress complete, withSettingsFile(written));
    return {std::make_shared<JetStreamTables>(written, complete)};
}

}  // namespace foreshard

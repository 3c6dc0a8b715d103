#include "engine/connectors/sink/real/nats_store.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/nats/nats_client.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/commit_plan.h"
#include "engine/connectors/sink/real/oversized_rows.h"
#include "engine/connectors/sink/row_text.h"

#include <algorithm>
#include <sstream>
#include <thread>
#include <utility>

namespace foreshard {
namespace {

constexpr const char* kBucket = "foreshard";
constexpr const char* kBucketStream = "KV_foreshard";
constexpr const char* kBucketSubjects = "$KV.foreshard.";
constexpr const char* kHeader = "Foreshard-Behind";
constexpr const char* kSequence = "sequence";  // the mark of the last message
constexpr std::size_t kUnansweredMax = 1000;
constexpr std::size_t kPlanFramesMax = 256;  // a plan has to fit into a message

// The end of an id. The same id in two attempts would let the messages of one follow those of the
// other.
std::string attemptOf(const StoreProgress& progress)
{
    return '@' + std::to_string(progress.writer) + '.' + std::to_string(progress.commits);
}

std::string headerOf(natsMsg* message, const char* name)
{
    const char* value = nullptr;
    natsMsgHeader_Get(message, name, &value);
    return value == nullptr ? "" : value;
}

bool isTooLarge(natsStatus status, jsErrCode code)
{
    return status == NATS_MAX_PAYLOAD || code == JSStreamMessageExceedsMaximumErr;
}

Status natsOutcome(const NatsClient& client, natsStatus status, jsErrCode code)
{
    if (status == NATS_OK) return {};
    if (isTooLarge(status, code))
        return OversizedRows::refusal(
            "raise max_payload of the server or max_msg_size of the stream");
    if (code == JSStreamNameExistErr)
        return Error{Errc::kInvalid,
                     "a stream with that name has other subjects: create a stream for this subject "
                     "yourself, or use another subject"};
    return Error{Errc::kUnavailable,
        natsReason(status, client)
        + ": JetStream is unavailable: check that it is running and has free space, and this "
          "user's permissions"};
}

Error lost()
{
    return Error{Errc::kGap,
                 std::string("acknowledged messages are missing: the stream was deleted or "
                             "purged, or the server lost them: purge it, and ")
                     + kResinkAdvice,
                 ErrorReason::kNeedsResink};
}

class NatsStore final : public Store {
public:
    explicit NatsStore(BrokerAddress address) : address_(std::move(address)) {}

    Status connect() override
    {
        bucket_.reset();
        client_.jetStream.reset();
        FS_TRY(client_, connectNats(address_));
        return {};
    }

    // Asks the bucket's leader. kvStore_Get() asks any replica, which may be behind.
    Result<std::string> read() override
    {
        revision_ = 0;
        natsStatus status = js_KeyValue(Into(bucket_), jetStream(), kBucket);
        JetStreamInfo info;
        if (status == NATS_OK) status = leaderStreamInfo(info, jetStream(), kBucketStream);
        NatsMessage entry;
        if (status == NATS_OK) status = getLast(entry, *info, kBucketSubjects + address_.target);
        if (status == NATS_NOT_FOUND) return std::string();
        FS_TRY_STATUS(outcome(status));
        revision_ = natsMsg_GetSequence(entry.get());
        // The marker of a deleted key is empty.
        return std::string(BytesView(natsMsg_GetData(entry.get()),
                                     static_cast<std::size_t>(natsMsg_GetDataLength(entry.get()))));
    }

    Status fence() override { return {}; }

    Status checkMayBegin() override
    {
        FS_TRY_STATUS(findStream());
        if (!stream_) return {};
        FS_TRY_STATUS(findLast());
        if (last_ != 0)
            return Error{Errc::kInvalid,
                         "the subject already has messages: outputs would be duplicated or mixed "
                         "with others: purge it, or use another subject"};
        return {};
    }

    Status begin(Clearing /*clearing*/) override
    {
        FS_TRY_STATUS(findStream());
        if (!stream_) FS_TRY_STATUS(createStream());
        FS_TRY_STATUS(checkMayBegin());
        if (bucket_) return {};
        kvConfig config;
        kvConfig_Init(&config);
        config.Bucket = kBucket;
        config.Replicas = static_cast<int>(stream_->Config->Replicas);
        return outcome(js_CreateKeyValue(Into(bucket_), jetStream(), &config));
    }

    Status compare(StoreProgress& progress) override
    {
        const StoreProgress stored = progress;
        Status status = compareOnce(progress);
        if (status.ok() || status.error().code != Errc::kGap || !isReplicated()) return status;
        std::this_thread::sleep_for(kNatsLeaderCatchUp);
        progress = stored;
        return compareOnce(progress);
    }

    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override
    {
        while (!batches.empty()) {
            const auto some = batches.first(std::min(batches.size(), kPlanFramesMax));
            StoreProgress before = progress;
            before.frames = frames_;
            CommitPlan::note(before, some, std::max(last_, stream_->State.LastSeq));
            FS_TRY_STATUS(save(before));
            lastId_.clear();
            unanswered_ = sent_ = 0;
            for (const OutputBatch& batch : some) {
                FS_TRY(const bool isAsPlanned,
                       publishFrame(batch, progress, &batch == &some.back()));
                if (!progress.marks.contains(partMark(batch.shard))) {
                    frames_[batch.shard] = batch.n;
                    batches = batches.subspan(1);
                }
                if (!isAsPlanned) break;
            }
        }
        frames_ = progress.frames;
        return save(progress);
    }

    std::vector<std::string> takeWarnings() override
    {
        return oversized_.takeWarnings(refusedKeys() + " in the key-value bucket " + kBucket);
    }

private:
    std::string refusedKeys() const { return address_.target + "/refused/"; }
    Status outcome(natsStatus status, jsErrCode code = {}) const
    {
        return natsOutcome(client_, status, code);
    }
    jsCtx* jetStream() const { return client_.jetStream.get(); }
    const char* subject() const { return address_.target.c_str(); }
    bool isReplicated() const { return stream_ && stream_->Config->Replicas > 1; }
    // The stream has no other subject.
    bool isAlone() const
    {
        return stream_->Config->SubjectsLen == 1 && address_.target == *stream_->Config->Subjects;
    }

    Status compareOnce(StoreProgress& progress)
    {
        FS_TRY_STATUS(findStream());
        if (!stream_) return lost();
        FS_TRY_STATUS(findLast());
        const CommitPlan plan = CommitPlan::takeFrom(progress);
        if (last_ == 0)
            FS_TRY_STATUS(catchUpUnseen(progress, plan));
        else
            FS_TRY_STATUS(last_ < progress.marks[kSequence] ? lost() : catchUp(progress, plan));
        frames_ = progress.frames;
        return {};
    }

    Status save(const StoreProgress& progress)
    {
        const std::string text = progressText(progress);
        const auto size = static_cast<int>(text.size());
        if (revision_ == 0)
            return outcome(kvStore_Create(&revision_, bucket_.get(), subject(), text.data(), size));
        return outcome(
            kvStore_Update(&revision_, bucket_.get(), subject(), text.data(), size, revision_));
    }

    // Its limits may remove the subject's older messages; with `all`, the last one too.
    bool mayRemove(bool all) const
    {
        const jsStreamConfig& limits = *stream_->Config;
        const bool bounded = limits.MaxMsgs > 0 || limits.MaxBytes > 0;
        return limits.MaxAge > 0
               || (all ? bounded && !isAlone() : bounded || limits.MaxMsgsPerSubject > 0);
    }

    Status findStream()
    {
        stream_.reset();
        jsOptions options;
        jsOptions_Init(&options);
        options.Stream.Info.SubjectsFilter = subject();
        Handle<jsStreamNamesList, jsStreamNamesList_Destroy> names;
        const natsStatus status = js_StreamNames(Into(names), jetStream(), &options, nullptr);
        if (status == NATS_NOT_FOUND) return {};
        FS_TRY_STATUS(outcome(status));
        if (names->Count == 0) return {};
        FS_TRY_STATUS(outcome(leaderStreamInfo(stream_, jetStream(), *names->List)));
        if (stream_->Config->Retention == js_LimitsPolicy) return {};
        return Error{Errc::kInvalid,
            "stream " + printable(*names->List)
            + " deletes consumed messages: the sink could not resume after a crash: use a "
              "stream with the retention `limits`"};
    }

    Status createStream()
    {
        std::string name = address_.target;
        std::replace(name.begin(), name.end(), '.', '_');
        const char* subjects = subject();
        jsStreamConfig config;
        jsStreamConfig_Init(&config);
        config.Name = name.c_str();
        config.Subjects = &subjects;
        config.SubjectsLen = 1;
        // The server keeps each id in memory for so long.
        config.Duplicates = Nanos{10s}.count();
        jsErrCode code{};
        natsStatus status = NATS_OK;
        // Servers refuse replicas with many codes: no cluster, too few peers, account limits.
        for (const std::int64_t replicas : {3, 2, 1}) {
            config.Replicas = replicas;
            code = {};
            status = js_AddStream(Into(stream_), jetStream(), &config, nullptr, &code);
            if (status == NATS_OK || code == jsErrCode{} || code == JSClusterNotAvailErr) break;
        }
        return outcome(status, code).during("create stream " + name);
    }

    natsStatus getLast(NatsMessage& message, const jsStreamInfo& stream,
                       const std::string& ofSubject) const
    {
        // nats-server 2.9.10 crashes if asked for a message of a stream that it is still creating.
        if (stream.State.LastSeq == 0) return NATS_NOT_FOUND;
        return js_GetLastMsg(Into(message), jetStream(), stream.Config->Name, ofSubject.c_str(),
                             nullptr, nullptr);
    }

    Status findLast()
    {
        NatsMessage message;
        const natsStatus status = getLast(message, *stream_, address_.target);
        last_ = status == NATS_OK ? natsMsg_GetSequence(message.get()) : 0;
        return status == NATS_NOT_FOUND ? Status{} : outcome(status);
    }

    // The subject has no message left.
    Status catchUpUnseen(StoreProgress& progress, const CommitPlan& plan)
    {
        std::uint64_t& noted = progress.marks[kSequence];
        const std::uint64_t end = stream_->State.LastSeq;
        if (!mayRemove(true) || end < noted) return noted == 0 ? Status{} : lost();
        const bool noneArrived = plan.rows() == 0 || stream_->State.FirstSeq <= plan.end() + 1;
        if (noneArrived) return isAlone() && noted != 0 && end != noted ? lost() : Status{};
        if (refusedAt_ == revision_)
            plan.advance(progress, sent_);
        else if (isAlone() && end - plan.end() <= plan.rows())
            plan.advance(progress, end - plan.end());
        else if (!address_.options.contains(kOnDoubt))
            return Error{Errc::kGap,
                "it is unknown how many of " + std::to_string(plan.rows())
                + " rows were published: their commit was interrupted, and the stream has since "
                  "deleted them: add on-doubt=repeat to the sink to publish them again"};
        noted = end;
        return {};
    }

    // Goes back frame by frame, to where the progress ends or the stream begins.
    Status catchUp(StoreProgress& progress, const CommitPlan& plan)
    {
        std::map<ShardId, SinkRow> newest;
        std::optional<std::uint64_t> rowsBefore;  // the oldest frame seen, if that is of the plan
        for (std::uint64_t at = last_; at > progress.marks[kSequence];) {
            NatsMessage message;
            const natsStatus status =
                js_GetMsg(Into(message), jetStream(), stream_->Config->Name, at, nullptr, nullptr);
            if (status == NATS_NOT_FOUND && mayRemove(false)) {
                if (at == last_) return outcome(status);  // it has expired just now: look again
                if (!rowsBefore) return lost();
                plan.advance(progress, *rowsBefore);
                break;
            }
            FS_TRY_STATUS(status == NATS_NOT_FOUND ? lost() : outcome(status));
            std::uint64_t stream = 0;
            std::uint64_t behind = 0;
            std::istringstream(headerOf(message.get(), kHeader)) >> stream >> behind;
            const BytesView line(natsMsg_GetData(message.get()),
                                 static_cast<std::size_t>(natsMsg_GetDataLength(message.get())));
            const Result<SinkRow> row = readRow(SinkFormat::kJsonl, Bytes(line) + '\n');
            if (!row.ok() || stream != progress.stream || behind >= at)
                return Error{Errc::kCorrupt,
                    "message " + std::to_string(at)
                    + " is not an output of this data directory: another program publishes to "
                      "the subject: remove that message, or purge the subject "
                      "and " + kResinkAdvice, ErrorReason::kNeedsResink};
            const bool planned =
                headerOf(message.get(), "Nats-Msg-Id").ends_with(attemptOf(progress));
            rowsBefore = planned ? plan.rowsBefore(row->shard, row->n) : std::nullopt;
            newest.emplace(row->shard, *row);
            if (row->i == row->of)
                progress.frames[row->shard] = std::max(progress.frames[row->shard], row->n);
            at = behind;
        }
        for (const auto& [shard, row] : newest) {
            progress.marks.erase(partMark(shard));
            if (row.i < row.of) progress.marks[partMark(shard)] = row.i;
        }
        progress.marks[kSequence] = last_;
        return {};
    }

    // False: a row was set aside. A plan counts messages, so the remaining rows need a new one.
    Result<bool> publishFrame(const OutputBatch& batch, StoreProgress& progress, bool isLast)
    {
        FS_TRY(const Bytes text, rowsText(SinkFormat::kJsonl, batch));
        const std::vector<BytesView> lines = splitAt(text, '\n');
        const std::string behind = std::to_string(progress.stream) + ' ' + std::to_string(last_);
        const std::string frame =
            std::to_string(batch.shard.value) + '.' + std::to_string(batch.n) + '.';
        const std::string attempt = attemptOf(progress);
        const auto part = progress.marks.extract(partMark(batch.shard));
        if (part && part.mapped() >= batch.rows) return lost();
        for (std::uint64_t i = part ? part.mapped() : 0; i < batch.rows; ++i) {
            NatsMessage message;
            FS_TRY_STATUS(outcome(natsMsg_Create(Into(message), subject(), nullptr, lines[i].data(),
                                                 static_cast<int>(lines[i].size()))));
            FS_TRY_STATUS(outcome(natsMsgHeader_Set(message.get(), kHeader, behind.c_str())));
            FS_TRY(const bool fits,
                   publish(message.get(), (frame + std::to_string(i + 1)).append(attempt),
                           (isLast && i + 1 == batch.rows) || mayBeTooLarge(lines[i])));
            if (!fits) {
                FS_TRY_STATUS(setAside(batch, i, lines[i], progress));
                return false;
            }
            ++sent_;
        }
        progress.marks[kSequence] = last_;
        return true;
    }

    std::size_t payloadBytesMax() const
    {
        return static_cast<std::size_t>(natsConnection_GetMaxPayload(client_.connection.get()));
    }

    bool mayBeTooLarge(BytesView row) const
    {
        const std::size_t bytes = row.size() + OversizedRows::kOverheadBytes;
        const std::int32_t limit = stream_->Config->MaxMsgSize;
        return oversized_.areSetAside()
               && (bytes > payloadBytesMax() || (limit > 0 && std::cmp_greater(bytes, limit)));
    }

    Status setAside(const OutputBatch& batch, std::size_t i, BytesView row, StoreProgress& progress)
    {
        const auto put = [&](const std::string& name, BytesView piece) {
            const std::string key = refusedKeys() + std::to_string(progress.stream) + '-' + name;
            return outcome(kvStore_Put(nullptr, bucket_.get(), key.c_str(), piece.data(),
                                       static_cast<int>(piece.size())));
        };
        FS_TRY_STATUS(oversized_.setAside(batch, i, row, payloadBytesMax(), put));
        if (i + 1 < batch.rows) progress.marks[partMark(batch.shard)] = i + 1;
        progress.marks[kSequence] = last_;
        if (unanswered_ == 0) return {};
        // A refusal does not acknowledge the earlier messages of a chain.
        NatsMessage newest;
        FS_TRY_STATUS(outcome(js_GetMsg(Into(newest), jetStream(), stream_->Config->Name, last_,
                                        nullptr, nullptr)));
        return outcome(headerOf(newest.get(), "Nats-Msg-Id") == lastId_ ? NATS_OK : NATS_MISMATCH);
    }

    // In a chain, the acknowledgement of a message is that of all before it. Messages of other
    // subjects would break a chain: there each one is waited for. False: it is to be set aside.
    Result<bool> publish(natsMsg* message, std::string id, bool waits)
    {
        const auto set = [this, message](const char* name, const std::string& value) {
            return outcome(natsMsgHeader_Set(message, name, value.c_str()));
        };
        // Each replica checks the last message id itself, and forgets it if it restarts after the
        // duplicate window. It would then refuse the rest of the chain and diverge permanently.
        const bool chained = !lastId_.empty() && isAlone() && !isReplicated();
        FS_TRY_STATUS(set("Nats-Msg-Id", id));
        FS_TRY_STATUS(
            set(chained ? "Nats-Expected-Last-Sequence" : "Nats-Expected-Last-Subject-Sequence",
                std::to_string(last_)));
        if (chained) FS_TRY_STATUS(set("Nats-Expected-Last-Msg-Id", lastId_));
        if (chained && !waits && ++unanswered_ < kUnansweredMax) {
            lastId_ = std::move(id);
            ++last_;
            FS_TRY_STATUS(outcome(natsConnection_PublishMsg(client_.connection.get(), message)));
            return true;
        }
        JetStreamAck ack;
        jsErrCode code{};
        const natsStatus status = js_PublishMsg(Into(ack), jetStream(), message, nullptr, &code);
        if (!chained && code == JSStreamWrongLastSequenceErr) refusedAt_ = revision_;
        if (isTooLarge(status, code) && oversized_.areSetAside()) return false;
        FS_TRY_STATUS(outcome(status, code));
        lastId_ = std::move(id);
        last_ = ack->Sequence;
        unanswered_ = 0;
        return true;
    }

    BrokerAddress address_;
    OversizedRows oversized_{address_};
    NatsClient client_;
    Handle<kvStore, kvStore_Destroy> bucket_;
    JetStreamInfo stream_;
    std::uint64_t revision_ = 0;  // of the progress; 0: there is none
    std::uint64_t last_ = 0;      // sequence of the subject's last message; 0: it has none
    std::string lastId_;          // of that, if this commit has sent it
    std::size_t unanswered_ = 0;
    ShardFrames frames_;           // that are published
    std::uint64_t sent_ = 0;       // rows of the last plan
    std::uint64_t refusedAt_ = 0;  // revision of a plan of which just `sent_` rows have arrived
};

}  // namespace

std::unique_ptr<Store> natsStore(BrokerAddress address)
{
    return std::make_unique<NatsStore>(std::move(address));
}

}  // namespace foreshard

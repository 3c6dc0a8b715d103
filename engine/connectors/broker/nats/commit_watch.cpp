#include "engine/connectors/broker/nats/commit_watch.h"

#include "engine/connectors/broker/nats/jetstream_api.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kCommitPauseMin = 1ms;
constexpr Nanos kCommitPauseMax = 250ms;

}  // namespace

CommitWatch::CommitWatch(const NatsClient& client, std::string stream)
    : client_(client),
      stream_(std::move(stream)),
      sight_{jetstream::leadingNumber(stream_.substr(stream_.rfind('_') + 1))}
{
}

Error CommitWatch::trouble(const std::string& why) const
{
    return {Errc::kUnavailable, "stream " + stream_ + " cannot be read: " + why + ": retrying"};
}

Result<std::uint64_t> CommitWatch::end()
{
    JetStreamInfo info;
    const natsStatus status = leaderStreamInfo(info, client_.jetStream.get(), stream_);
    if (status != NATS_OK) return trouble(natsReason(status, client_));
    return info->State.LastSeq;
}

Result<Bytes> CommitWatch::messageAt(std::uint64_t position)
{
    NatsMessage message;
    const natsStatus status = js_GetMsg(Into(message), client_.jetStream.get(), stream_.c_str(),
                                        position + 1, nullptr, nullptr);
    if (status != NATS_OK) return trouble(natsReason(status, client_));
    return Bytes(jetstream::payloadOf(message));
}

Result<bool> CommitWatch::ask()
{
    const std::string log = stream_.substr(0, stream_.rfind('_') + 1) + kCommitLogName;
    NatsMessage message;
    const natsStatus status = jetstream::lastMessage(message, client_.jetStream.get(), log, ">");
    if (status != NATS_OK) return trouble("its commit log: " + natsReason(status, client_));
    FS_TRY(CommitRecord record,
           CommitRecord::decode(message ? natsMsg_GetSequence(message.get()) : 0,
                                jetstream::payloadOf(message)));
    if (sight_.record && record.number < sight_.record->number) return false;
    FS_TRY(const std::optional<TableState> state, stateOfTable(record, sight_.table, *this));
    if (!state) return false;
    if (state->hasLostRows) return lostTableRows();
    sight_ = {sight_.table, std::make_shared<const CommitRecord>(std::move(record)), *state};
    return true;
}

Status CommitWatch::open(std::uint64_t taken)
{
    FS_TRY(const bool isCurrent, ask());
    // A new leader of the log may report an old end.
    if (!isCurrent || sight_.state.end < taken)
        return trouble("its commit log is behind; if that lasts, " + lostTableRows().message);
    if (taken == 0) return {};
    FS_TRY(const Bytes last, messageAt(taken - 1));
    FS_TRY(const bool isKept, isCommitted(WriteMark::of(last), sight_.state, *this));
    return isKept ? Status{} : lostTableRows();
}

std::optional<Nanos> CommitWatch::timeToAsk() const
{
    if (delivered_ <= sight_.state.decided) return std::nullopt;
    return std::max<Nanos>(askAt_ - Clock::now(), 0ns);
}

Result<std::vector<NatsDelivery>> CommitWatch::decide(std::vector<NatsDelivery> arrived)
{
    std::vector<NatsDelivery> out;
    const auto take = [&out](NatsDelivery one, bool isCommitted) {
        out.emplace_back(std::move(one)).isAbandoned = !isCommitted;
    };
    for (NatsDelivery& one : arrived) {
        const WriteMark mark = WriteMark::of(jetstream::payloadOf(one.message));
        delivered_ = one.sequence;
        writes_.add(delivered_ - 1, mark, std::move(one), take);
        pause_ = 0ns;
        askAt_ = {};
    }
    if (timeToAsk() == 0ns) {
        FS_TRY_STATUS(ask());
        pause_ = std::clamp(pause_ * 3 / 2, kCommitPauseMin, kCommitPauseMax);
        askAt_ = Clock::now() + pause_;
    }
    if (delivered_ >= sight_.state.decided)
        writes_.decide(sight_.state.decided, sight_.state.total, take);
    return out;
}

}  // namespace foreshard

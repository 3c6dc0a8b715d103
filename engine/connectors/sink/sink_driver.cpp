#include "engine/connectors/sink/sink_driver.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/wire/codec.h"

#include <utility>

namespace foreshard {
namespace {

constexpr const char* kName = "sink";
constexpr Nanos kProgressEvery = 1s;

}  // namespace

SinkDriver::SinkDriver(Env& env, Options options) : env_(env), options_(std::move(options)) {}

SinkDriver::~SinkDriver() { env_.network.close(kName); }

Status SinkDriver::start()
{
    const SinkTarget::Events events{[this] { confirmDurable(); },
                                    [this](const Error& error) { fail(error); }};
    FS_TRY(target_, options_.open ? options_.open(env_, events)
                                  : FileTarget::open(env_, options_.file, {}, events));
    FS_TRY_STATUS(env_.network.open(
        kName, env_.strand,
        [this](const std::string& from, const Bytes& message) { onMessage(from, message); }));
    tick();
    return {};
}

Status SinkDriver::checkAgainst(const BoxEnds& ends)
{
    boxEnds_.emplace();
    for (const BoxEnd& end : ends) {
        boxEnds_->emplace(end.shard, end.n);
        FS_TRY_STATUS(checkNotAhead(end.shard));
    }
    return checkOnceOpen();
}

Status SinkDriver::checkOnceOpen()
{
    // Shard numbers rise by one, so lost splits have used the next ones.
    constexpr std::uint32_t kLostShardsMax = 1024;
    if (!options_.onChecked || !boxEnds_ || !target_->isOpen()) return {};
    for (const auto& [shard, end] : *boxEnds_)
        FS_TRY_STATUS(checkNotAhead(shard));
    for (std::uint32_t i = 0; i < kLostShardsMax; ++i)
        FS_TRY_STATUS(checkNotAhead(ShardId{options_.nextShard.value + i}));
    std::exchange(options_.onChecked, {})();
    return {};
}

Status SinkDriver::checkNotAhead(ShardId shard) const
{
    if (!boxEnds_ || waiting_.contains(shard)) return {};
    const FrameNo has = target_->furthest(shard);
    const FrameNo end = frameOf(*boxEnds_, shard);
    if (has <= end) return {};
    return Error{Errc::kGap,
                 "sink " + target_->name() + " has the outputs of " + nameOf(shard)
                     + " up to frame " + std::to_string(has)
                     + ", but the buffer boxes end at frame " + std::to_string(end)
                     + ": the data directory is an older copy or has lost its newest records, so "
                       "the sink would miss outputs: " + kResinkAdvice, ErrorReason::kNeedsResink};
}

void SinkDriver::failAhead(const Error& error)
{
    // The engine stops with the error even if the marker cannot be written.
    if (!options_.aheadMarker.empty())
        static_cast<void>(env_.disk.writeWhole(options_.aheadMarker, error.message));
    fail(error);
}

void SinkDriver::onMessage(const std::string& from, const Bytes& message)
{
    if (const auto description = unpackDescription(message)) return target_->describe(*description);
    const Result<Message> decoded = decode(message);
    if (!decoded.ok() || failed_) return;  // the sender repeats what it needs an answer to
    if (const auto* batch = std::get_if<OutputBatch>(&*decoded)) onBatch(from, *batch);
    if (std::holds_alternative<SinkAsk>(*decoded)) onAsk(from);
}

void SinkDriver::onAsk(const std::string& from)
{
    const SinkStatus status = target_->status();
    // The engine relies on the answer and may end on it: it asks again until the rows are all
    // there. Of a problem it has to hear all the same.
    if (!target_->whole() && status.problem.empty()) return;
    if (const Status there = target_->stillThere(); !there.ok())
        return fail(there.error().during("sink " + target_->name()));
    env_.network.send(kName, from, encode(status));
}

void SinkDriver::fail(const Error& error)
{
    if (!failed_) options_.onFailure(error);
    failed_ = true;
}

Status SinkDriver::check(const SinkTarget& target, const OutputBatch& batch)
{
    const std::uint64_t stream = target.status().stream;
    if (stream != 0 && stream != batch.stream) {
        return Error{Errc::kInvalid, "sink " + target.name()
                                         + " contains the outputs of another data directory: "
                                           "the outputs would be mixed: use a separate sink for "
                                           "this one"};
    }
    if (stream != 0 && target.columns() != batch.columns) {
        return Error{
            Errc::kInvalid,
            "sink " + target.name()
                + " contains rows with different columns: the rows would be mixed: use a "
                  "separate sink for these rows"};
    }
    return checkHolds(batch.shard, target.has(batch.shard), batch.floor)
        .during("sink " + target.name());
}

void SinkDriver::onBatch(const std::string& from, const OutputBatch& batch)
{
    Waiting to{from, batch.node, batch.epoch, batch.n, target_->partFor(batch.columns)};
    if (to.target == nullptr) return answer(batch.shard, to);
    SinkTarget& target = *to.target;
    if (!target.isOpen()) return;
    to.confirmed = target.durable(batch.shard);
    if (const Status status = check(target, batch); !status.ok())
        return answer(batch.shard, to, status);
    if (const Status status = checkNotAhead(batch.shard); !status.ok())
        return failAhead(status.error());
    if (target.status().stream == 0) {
        const Status bound = target.bind(batch.stream, batch.columns);
        const bool noSpace = !bound.ok() && bound.error().code == Errc::kNoSpace;
        if (noSpace) return;  // the batch is sent again
        if (!bound.ok()) return fail(bound.error());
    }
    if (!target.admits(batch.shard, batch.epoch)) return;  // of an earlier owner
    const FrameNo has = target.has(batch.shard);
    waiting_[batch.shard] = to;
    // A repeated batch, or one is missing before it: the answer tells the sender where to go on.
    if (batch.n <= has || batch.previous > has) return answer(batch.shard, to);
    if (target.bytesUnderWay() > kUnderWayMax) return;
    target.append(batch);
    target.endRound();
}

void SinkDriver::answer(ShardId shard, const Waiting& to, const Status& status)
{
    OutputTaken taken{{shard, to.epoch}, to.node, to.confirmed, {}};
    if (!status.ok()) taken.failure = status.error();
    env_.network.send(kName, to.from, encode(taken));
}

void SinkDriver::confirmDurable()
{
    if (const Status checked = checkOnceOpen(); !checked.ok()) return fail(checked.error());
    for (auto& [shard, to] : waiting_) {
        const FrameNo durable = to.target->durable(shard);
        if (durable == to.confirmed) continue;
        to.confirmed = durable;
        answer(shard, to);
    }
}

void SinkDriver::sayProblem()
{
    const std::string problem = target_->status().problem;
    if (std::exchange(saidProblem_, problem) == problem || !options_.log) return;
    options_.log(problem.empty() ? LogLevel::kInfo : LogLevel::kWarning,
                 problem.empty() ? target_->relief() : problem);
}

void SinkDriver::tick()
{
    if (const Status status = target_->tick(); !status.ok())
        return fail(status.error().during("sink " + target_->name()));
    if (const Status checked = checkOnceOpen(); !checked.ok()) return fail(checked.error());
    sayProblem();
    env_.strand.postAfter(kProgressEvery, lifetime_.guard([this] { tick(); }));
}

}  // namespace foreshard

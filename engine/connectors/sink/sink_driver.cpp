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
                       "the sink would miss outputs: " + kResinkAdvice
                     + "; --sink selects one of several sinks", ErrorReason::kNeedsResink};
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
    Result<Message> decoded = decode(message);
    if (!decoded.ok() || failed_) return;  // the sender repeats what it needs an answer to
    if (auto* batch = std::get_if<OutputBatch>(&*decoded)) onBatch(from, std::move(*batch));
    if (auto* round = std::get_if<OutputRound>(&*decoded)) {
        RoundGate& gate = gates_[round->stage];
        gate.add(std::move(*round));
        confirmDurable();
    }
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

void SinkDriver::onBatch(const std::string& from, OutputBatch batch)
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
    const ShardId shard = batch.shard;
    RoundGate* const gate = batch.roundStage == 0 ? nullptr : &gates_[batch.roundStage];
    const FrameNo has = std::max(target.has(shard), gate != nullptr ? gate->newest(shard) : 0);
    Waiting& sender = waiting_[shard];
    const bool confirms = to.confirmed != sender.confirmed;
    to.gate = gate;
    to.held = std::min(sender.held, has);
    sender = std::move(to);
    // A repeated batch, or one is missing before it: the answer tells the sender where to go on.
    if (batch.n <= has || batch.previous > has) return answer(shard, sender);
    const bool isFull = target.bytesUnderWay() > kUnderWayMax;
    if (gate == nullptr) {
        if (isFull) return;
        target.append(batch);
        return target.endRound();
    }
    if (!isFull || gate->bytes() <= kUnderWayMax) gate->add(std::move(batch), target);
    releaseRounds();
    if (grantCredit(shard, sender) || confirms) answer(shard, sender);
}

void SinkDriver::releaseRounds()
{
    // A target may report durable rows while it takes a round.
    if (failed_ || std::exchange(isReleasing_, true)) return;
    for (auto& [stage, gate] : gates_) {
        const SinkTarget* const target = gate.target();
        if (target == nullptr || !target->isOpen() || target->bytesUnderWay() > kUnderWayMax)
            continue;
        if (gate.release() || !options_.log) continue;
        options_.log(LogLevel::kWarning,
                     {LogTopic::kSink,
                      "sink " + target->name() + " commits one change in parts: it exceeds "
                          + std::to_string(RoundGate::kRoundBytesMax >> 20U)
                          + " MiB: readers see a consistent result again after the last part"});
    }
    isReleasing_ = false;
}

bool SinkDriver::grantCredit(ShardId shard, Waiting& to)
{
    if (to.gate == nullptr || to.target->bytesUnderWay() > kUnderWayMax / 2) return false;
    const FrameNo before = to.held;
    to.held = std::max(before, to.gate->credit(shard));
    return to.held > before;
}

void SinkDriver::answer(ShardId shard, const Waiting& to, const Status& status)
{
    OutputTaken taken{{shard, to.epoch}, to.node, to.confirmed, {}, to.held};
    if (!status.ok()) taken.failure = status.error();
    env_.network.send(kName, to.from, encode(taken));
}

void SinkDriver::confirmDurable()
{
    if (const Status checked = checkOnceOpen(); !checked.ok()) return fail(checked.error());
    releaseRounds();
    for (auto& [shard, to] : waiting_) {
        const FrameNo durable = to.target->durable(shard);
        if (!grantCredit(shard, to) && durable == to.confirmed) continue;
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
    // A sender that hears nothing assumes that the sink has lost what it held.
    for (const auto& [shard, to] : waiting_)
        if (to.held > to.confirmed) answer(shard, to);
    env_.strand.postAfter(kProgressEvery, lifetime_.guard([this] { tick(); }));
}

}  // namespace foreshard

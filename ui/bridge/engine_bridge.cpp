#include "ui/bridge/engine_bridge.h"

#include "engine/common/base/error_catalog.h"
#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/future_picture.h"
#include "ui/bridge/past_picture.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/theme/formatting.h"

#include <QDateTime>
#include <QDeadlineTimer>
#include <QMetaObject>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <utility>
#include <variant>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kLookForAnswers{250};

qint64 nowMs() { return QDeadlineTimer::current().deadline(); }

SnapshotPtr narrowedTo(std::uint32_t partition, const ClusterSnapshot& whole)
{
    auto part = std::make_shared<ClusterSnapshot>(whole);
    const auto isOther = [=](ShardId shard) { return partitionOfShard(shard) != partition; };
    const auto isOfOther = [&](const auto& row) { return isOther(row.shard); };
    std::erase_if(part->shards, [&](const ShardSnapshot& shard) { return isOther(shard.id); });
    std::erase_if(part->checkpoints, isOfOther);
    std::erase_if(part->moves, isOfOther);
    std::erase_if(part->recoveries, isOfOther);
    std::erase_if(part->savepoints, [&](const auto& one) { return isOfOther(one.checkpoint); });
    return part;
}

}  // namespace

// Shared with the link's callback. `pending` is set by the first wake-up and cleared before the
// bridge looks, so a wake-up that comes during the look is not lost.
struct EngineBridge::Waker {
    std::atomic<bool> pending{false};
};

EngineBridge::EngineBridge(EngineLink& link, QObject* parent)
    : SharedSelection(parent), link_(link), waker_(std::make_shared<Waker>())
{
    link_.setListener([this, waker = waker_] {
        if (waker->pending.exchange(true)) return;
        QMetaObject::invokeMethod(
            this, [this] { take(); }, Qt::QueuedConnection);
    });
    takeLink();
    connect(&time_, &TimeRange::momentWanted, this, &EngineBridge::rewind);
    connect(&time_, &TimeRange::changed, this, [this] {
        if (!shown_) return;
        const SnapshotPtr then = rewound_ ? pictureAt(history_, *newest_, shown_->wallMs) : nullptr;
        moment_.figuresMs = 0;
        showNow(then ? then : wholeSnapshot());
    });
    connect(&time_, &TimeRange::futureWanted, this, [this](WallMillis at) {
        constexpr WallMillis kLeadMs = 3000;
        if (!newest_ || sight_ != EngineSight::kLive) return setPaused(false);
        const WallMillis aheadMs = std::min(at, forecastEnd(*newest_)) - newest_->wallMs;
        if (aheadMs <= 0) return setPaused(false);
        time_.release();
        rewound_ = false;
        moment_ = {true, true, newest_->wallMs + aheadMs, std::min(aheadMs, kLeadMs)};
        showNow(newest_);
        Q_EMIT pausedChanged(true);
    });
    connect(&patience_, &QTimer::timeout, this, &EngineBridge::take);
    // Wake-ups before the bridge listened are lost, so it looks once by itself.
    QMetaObject::invokeMethod(
        this, [this] { take(); }, Qt::QueuedConnection);
}

EngineBridge::~EngineBridge() { link_.setListener({}); }

void EngineBridge::take()
{
    waker_->pending = false;
    takeLink();
    takeSnapshot();
    time_.takeHistory();
    for (const auto& reply : link_.takeReplies()) {
        commands_->answered(reply);
        Q_EMIT replyArrived(reply);
    }
    for (const CommandReply& silence : commands_->overdue(nowMs()))
        Q_EMIT replyArrived(silence);
    if (newest_)
        for (const CommandReply& proof : commands_->proven(*newest_))
            Q_EMIT replyArrived(proof);
    if (commands_->waiting() == 0) patience_.stop();
}

void EngineBridge::takeSnapshot()
{
    SnapshotPtr latest = link_.latest();
    if (!latest || latest == newest_) return;
    const bool replaced = newest_ && newest_->dataDirectory != latest->dataDirectory;
    if (replaced) {
        history_.clear();
        moment_.figuresMs = 0;
    }
    // Shard and checkpoint numbers start again with each generation of a job.
    const bool renumbered = newest_ && newest_->job.generation != latest->job.generation;
    const bool wasSkewed = newest_ && isSkewed(newest_->protocol);
    newest_ = std::move(latest);
    sinceNewest_.start();
    ++snapshotsSeen_;
    if (const auto past = link_.takePast(); !past.empty()) history_.merge(periodOf(past));
    if (sight_ == EngineSight::kLive)
        history_.add(*newest_);
    else
        history_.addWithoutSamples(*newest_);
    time_.advance(*newest_);
    if (moment_.future && forecastEnd(*newest_) <= newest_->wallMs) setPaused(false);
    if (!moment_.paused || moment_.future) showNow(newest_);
    if (replaced || partitionFilter() >= newest_->partitions.size())
        setPartitionFilter(kNoPartition);
    if (isSkewed(newest_->protocol) != wasSkewed) Q_EMIT linkChanged();
    if (!replaced && !renumbered) return;
    clearSelection();
    setPaused(false);
    Q_EMIT clusterReplaced();
}

void EngineBridge::showNow(SnapshotPtr snapshot)
{
    constexpr WallMillis kReadableMs = 400;
    const bool news = !shown_ || shown_->state != snapshot->state;
    shown_ = std::move(snapshot);
    if (moment_.future) {
        const WallMillis at = std::max(moment_.futureMs, newest_->wallMs + moment_.leadMs);
        shown_ = std::make_shared<const ClusterSnapshot>(
            futurePicture(*newest_, std::min(at, forecastEnd(*newest_))));
    }
    moment_.whole = partitionFilter() == kNoPartition ? nullptr : shown_;
    if (moment_.whole) shown_ = narrowedTo(partitionFilter(), *moment_.whole);
    Q_EMIT snapshotChanged(shown_);
    if (!news && std::abs(newest_->wallMs - moment_.figuresMs) < kReadableMs) return;
    moment_.figuresMs = newest_->wallMs;
    Q_EMIT figuresChanged();
}

void EngineBridge::showFiltered()
{
    moment_.figuresMs = 0;
    if (shown_) showNow(wholeSnapshot());
}

void EngineBridge::takeLink()
{
    access_.readOnly = access_.readOnly || link_.readOnly();
    const LinkState state = link_.state();
    const QString description = engineText(link_.description());
    const EngineSight sight = link_.sight();
    const QString endpoint = plainText(link_.liveEndpoint());
    if (state == linkState_ && description == linkDescription_ && sight == sight_
        && endpoint == liveEndpoint_)
        return;
    linkState_ = state;
    sight_ = sight;
    if (!rewound_) shownSight_ = sight;
    liveEndpoint_ = endpoint;
    linkDescription_ = description;
    Q_EMIT linkChanged();
}

qint64 EngineBridge::dataAgeMs() const
{
    if (!sinceNewest_.isValid()) return -1;
    if (sight_ == EngineSight::kLive) return sinceNewest_.elapsed();
    return std::max<qint64>(0, QDateTime::currentMSecsSinceEpoch() - newest_->wallMs);
}

void EngineBridge::setPaused(bool paused)
{
    if (!paused) time_.release();
    if (paused == moment_.paused) return;
    if (paused && newest_) time_.hold(time_.chosen().toMs);
    moment_.paused = paused;
    rewound_ = moment_.future = false;
    shownSight_ = sight_;
    Q_EMIT pausedChanged(moment_.paused);
    if (moment_.paused || wholeSnapshot() == newest_) return;
    moment_.figuresMs = 0;
    showNow(newest_);
}

void EngineBridge::rewind(WallMillis at)
{
    if (!newest_) return;
    if (at >= newest_->wallMs) return setPaused(false);
    SnapshotPtr then = pictureAt(history_, *newest_, at);
    if (time_.hold(at)) return;
    if (!then) {
        if (!moment_.paused && !time_.isAbsolute()) time_.release();
        return;
    }
    moment_.future = false;
    moment_.paused = rewound_ = true;
    shownSight_ = EngineSight::kLive;
    shown_ = then;
    Q_EMIT pausedChanged(true);
    moment_.figuresMs = 0;
    showNow(std::move(then));
}

std::uint64_t EngineBridge::send(CommandBody body, const QString& text, const Sending& how)
{
    const SnapshotPtr now = newest_ ? newest_ : std::make_shared<ClusterSnapshot>();
    const std::optional<Change> change = describeChange(body, *now);
    const bool asks = !change;
    const WallMillis wallMs = newest_ ? newest_->wallMs + sinceNewest_.elapsed() : 0;
    SentCommand sent{0, text, wallMs, nowMs(), asks, now->raft.commit};
    if (change && text.isEmpty()) sent.text = change->title;
    if (const auto* move = std::get_if<MoveCommand>(&body)) sent.move = *move;
    const auto refuse = [&](ErrorReason reason) -> std::uint64_t {
        Q_EMIT replyArrived(commands_->refused(sent, errorOf(reason)));
        return 0;
    };
    const bool lost = linkState_ == LinkState::kLost;
    if (how.preview && lost) return 0;
    if (lost)
        return refuse(ErrorReason::kNotConnected);
    const bool failed = newest_ && newest_->state == EngineState::kFailed;
    if (failed && !asks && how.preview) return 0;
    if (failed && !asks)
        return refuse(ErrorReason::kEngineFailed);
    if (newest_ && isSkewed(newest_->protocol) && !asks) {
        if (how.preview) return 0;
        return refuse(ErrorReason::kOtherProtocol);
    }
    if (rewound_ && !how.preview && !asks)
        return refuse(ErrorReason::kShowingThePast);
    if (change && !how.preview) {
        const GateVerdict verdict = judgeChange(access_, withWarning(*change, how.warning));
        if (verdict == GateVerdict::kRefuse)
            return refuse(ErrorReason::kReadOnlyConsole);
        if (verdict == GateVerdict::kAsk && !how.confirmed) {
            askBeforeSending(*this, {body}, text, how);
            return 0;
        }
        setPaused(false);
    }
    Command command;
    command.dryRun = how.preview;
    command.expectVersion = how.expectVersion;
    command.job = how.job;
    command.body = std::move(body);
    sent.id = link_.send(std::move(command));
    if (how.preview) {
        commands_->sentPreview(sent.id);
        return sent.id;
    }
    if (sent.id == 0)
        return refuse(ErrorReason::kQueueFull);
    commands_->sent(sent);
    patience_.start(kLookForAnswers);
    if (how.onSent) how.onSent(sent.id);
    return sent.id;
}

Condition conditionOf(const EngineBridge& bridge)
{
    return conditionOf({bridge.linkState(), bridge.newestSight(), bridge.dataAgeMs()},
                       bridge.newest().get(), bridge.history());
}

}  // namespace foreshard::ui

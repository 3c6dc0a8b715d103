#pragma once
// The widgets' door to the engine: turns the link's wake-ups into signals on the Qt thread, keeps
// the history and the selection all views share, and sends commands. Wake-ups are coalesced: any
// number of them between two turns of the event loop gives one snapshotChanged().
// Qt thread only, but for the link's wake-up. The link must outlive the bridge.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/common/model/version_skew.h"
#include "ui/bridge/commands/change_gate.h"
#include "ui/bridge/commands/command_ledger.h"
#include "ui/bridge/health/condition.h"
#include "ui/bridge/engine_link.h"
#include "ui/bridge/insight.h"
#include "ui/bridge/shared_selection.h"
#include "ui/bridge/snapshot_history.h"
#include "ui/bridge/time_range.h"

#include <QElapsedTimer>
#include <QObject>
#include <QTimer>

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace foreshard::ui {

using SnapshotPtr = std::shared_ptr<const ClusterSnapshot>;

struct ConsoleHooks;

struct Sending {
    bool preview = false;        // only asks what it would do; the answer carries the forecast
    LogIndex expectVersion = 0;  // only if the shard map is still at this version; 0: any
    bool confirmed = false;      // the user has agreed to its cost, in a question or a draft
    QString warning = {};        // replaces the gate's own, where the caller knows more
    // Gets the command's id when it is sent: at once, or after the user has confirmed it.
    std::function<void(std::uint64_t id)> onSent = {};
    std::string job = {};  // see Command::job; empty: the job that is shown
};

class EngineBridge final : public SharedSelection {
    Q_OBJECT

public:
    explicit EngineBridge(EngineLink& link, QObject* parent = nullptr);
    ~EngineBridge() override;

    // What the views show; null before the first one. While paused, the one paused at.
    const SnapshotPtr& snapshot() const { return shown_; }
    // What came last, also while another moment is shown, and what it is a picture of. Null before
    // the first.
    const SnapshotPtr& newest() const { return newest_; }
    EngineSight newestSight() const { return sight_; }
    // With a partition filter, snapshot() lists only that partition's shards, checkpoints, moves,
    // recoveries and savepoints. wholeSnapshot(), newest() and history() are never narrowed.
    const SnapshotPtr& wholeSnapshot() const { return moment_.whole ? moment_.whole : shown_; }
    // The period that all pages show.
    TimeRange& time() { return time_; }
    const TimeRange& time() const { return time_; }
    // Covers at least time().chosen(). Grows while paused too.
    const SnapshotHistory& history() const { return history_; }

    // What others work out for the widgets; filled in by whoever builds the bridge.
    Insight& insight() { return insight_; }
    // Set by the console before it builds the widgets; may be null. See console_hooks.h.
    std::shared_ptr<const ConsoleHooks>& hooks() { return hooks_; }

    // Changes must go through send().
    EngineLink& link() const { return link_; }
    LinkState linkState() const { return linkState_; }
    QString linkDescription() const { return linkDescription_; }
    // Can something be changed now? Not while nobody hears it, nor from a picture of the past,
    // nor in an engine of another protocol.
    bool takesCommands() const
    {
        return !access_.readOnly && !rewound_ && linkState_ != LinkState::kLost
               && (!newest_
                   || (newest_->state != EngineState::kFailed && !isSkewed(newest_->protocol)));
    }
    bool readOnly() const { return access_.readOnly; }
    Access& access() { return access_; }

    // What is shown is a picture of. Not live: its loads, rates and times are not known. Those of a
    // past moment are, also of files.
    EngineSight sight() const { return shownSight_; }
    bool live() const { return shownSight_ == EngineSight::kLive; }

    // Where the engine can be watched that runs on a directory which is only looked at.
    const QString& liveEndpoint() const { return liveEndpoint_; }

    // Milliseconds since the newest snapshot arrived, when not live since the moment it shows;
    // -1 before the first.
    qint64 dataAgeMs() const;
    std::uint64_t snapshotsSeen() const { return snapshotsSeen_; }

    // One moment is shown by all views: the newest, one that somebody has held, or a past one.
    bool paused() const { return moment_.paused; }
    bool rewound() const { return rewound_; }
    // snapshot() is a forecast. The console then counts as paused, but not as rewound.
    bool showsFuture() const { return moment_.future; }
    // The time of the snapshot that a visible view has offered to skip; see paced_redraw.h.
    WallMillis& skippedMs() { return moment_.skippedMs; }

    // Returns the command's id; its answer comes as replyArrived() with that id: kTimeout when
    // none came in time, which a late one may still correct. What cannot be sent has the id 0, and
    // its refusal comes at once. Sending ends a pause: nobody should act on an old picture.
    // A change passes the gate, and has the id 0 while the gate asks the user. `text`
    // names the command in the ledger; empty: the gate's title does. See shard_commands.h.
    std::uint64_t send(CommandBody body, const QString& text, const Sending& how = {});
    // All that were sent, with what they asked for and what became of them.
    CommandLedger& commands() const { return *commands_; }

public Q_SLOTS:
    // False: the newest moment again, also from a past one.
    void setPaused(bool paused);
    // Shows how all was at `at`, as far as that is remembered.
    void rewind(foreshard::WallMillis at);

Q_SIGNALS:
    void snapshotChanged(std::shared_ptr<const foreshard::ClusterSnapshot> snapshot);
    // The same, as often as somebody can read numbers; at once when it is about another moment.
    void figuresChanged();
    void replyArrived(const foreshard::CommandReply& reply);
    void linkChanged();
    // An engine with another data directory has answered: nothing that was asked or found holds.
    void clusterReplaced();
    void pausedChanged(bool paused);

private:
    struct Waker;

    void take();
    void takeSnapshot();
    void showNow(SnapshotPtr snapshot);
    void showFiltered() override;
    void takeLink();

    EngineLink& link_;
    std::shared_ptr<Waker> waker_;
    SnapshotPtr newest_;
    SnapshotPtr shown_;
    SnapshotHistory history_;
    TimeRange time_{link_, history_};
    Insight insight_;
    LinkState linkState_ = LinkState::kConnecting;
    QString linkDescription_;
    EngineSight sight_ = EngineSight::kLive;
    EngineSight shownSight_ = EngineSight::kLive;
    QString liveEndpoint_;
    QElapsedTimer sinceNewest_;
    std::uint64_t snapshotsSeen_ = 0;
    struct {
        bool paused = false;
        bool future = false;
        WallMillis futureMs = 0;
        WallMillis leadMs = 0;     // the future moment stays at least this far ahead
        WallMillis figuresMs = 0;  // of the newest snapshot at the last figuresChanged()
        SnapshotPtr whole = {};    // null unless shown_ is narrowed
        WallMillis skippedMs = 0;
    } moment_;
    bool rewound_ = false;
    Access access_;
    std::shared_ptr<const ConsoleHooks> hooks_;
    std::unique_ptr<CommandLedger> commands_ = std::make_unique<CommandLedger>();
    QTimer patience_;
};

// How it stands with what came last.
Condition conditionOf(const EngineBridge& bridge);

}  // namespace foreshard::ui

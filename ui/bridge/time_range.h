#pragma once
// TimeRange is the period that all pages show, and loads that period from the engine into the
// console's history. Qt thread only; the link does the reading.
#include "ui/bridge/engine_link.h"
#include "ui/bridge/snapshot_history.h"

#include <QObject>

#include <optional>

namespace foreshard::ui {

class TimeRange final : public QObject {
    Q_OBJECT

public:
    static constexpr WallMillis kMinuteMs = 60'000;
    static constexpr WallMillis kDefaultMs = 5 * kMinuteMs;

    // Borrows both.
    TimeRange(EngineLink& link, SnapshotHistory& history) : link_(link), history_(history) {}

    // Slides while live, and stands still while paused or rewound. Never extends into the future.
    WallRange chosen() const;
    // What a page draws: chosen(), without the time before the history begins.
    WallRange visible() const;
    // The length of the sliding range, also while an absolute range replaces it.
    WallMillis spanMs() const { return spanMs_; }
    bool isAbsolute() const { return absolute_.has_value(); }
    bool loading() const { return loading_; }
    // Why the history could not be read; empty if it could.
    const QString& problem() const { return problem_; }

    // Shows the last `spanMs`, live.
    void showLast(WallMillis spanMs);
    // Shows an absolute range and rewinds to its end. Returning to live restores the sliding range.
    void zoom(WallRange range);
    // Shows the forecast for `at` in all pages.
    void showFuture(WallMillis at) { Q_EMIT futureWanted(at); }

    // The rest is for the bridge.
    void advance(const ClusterSnapshot& newest);
    // Stops sliding, and moves the range if it does not contain `at`. Returns true if the history
    // around `at` is being loaded for that reason; momentWanted() follows.
    bool hold(WallMillis at);
    void release();
    void takeHistory();

Q_SIGNALS:
    // Another range was chosen, or its history has arrived. Not emitted for sliding.
    void changed();
    void momentWanted(foreshard::WallMillis at);
    void futureWanted(foreshard::WallMillis at);

private:
    void load(WallRange range);
    void reload();

    EngineLink& link_;
    SnapshotHistory& history_;
    WallMillis nowMs_ = 0;
    WallMillis spanMs_ = kDefaultMs;
    std::optional<WallRange> absolute_;
    std::optional<WallMillis> heldEndMs_;
    std::optional<WallMillis> wantedMs_;       // shown when the history has arrived
    std::optional<std::uint64_t> generation_;  // of the history, when it was last loaded
    std::optional<WallMillis> reloadAtMs_;
    bool loading_ = false;
    QString problem_;
};

}  // namespace foreshard::ui

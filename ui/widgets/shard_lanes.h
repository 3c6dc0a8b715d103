#pragma once
// A panel with a lane for each shard over the time up to the moment that is shown. Of more shards
// than it has room for, it shows those around the selected one. A click selects.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QFrame>

#include <span>

namespace foreshard::ui {

class ShardLanes final : public QFrame {
    Q_OBJECT

public:
    enum class Kind : std::uint8_t {
        kOwner,  // which node had it, in the chosen time range
        kReplay  // records since its checkpoint, in the last half minute
    };
    // Of a page, in pixels: below it, its tables need all the room.
    static constexpr int kPageHeightMin = 680;

    ShardLanes(Kind kind, EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void showEvent(QShowEvent* event) override;

private:
    void refresh();
    QRect plot() const;
    WallRange range() const;
    std::span<const ShardSnapshot> shards() const;
    std::uint64_t mostToReplay() const;
    void paintWords(QPainter& painter, std::uint64_t most) const;
    void paintOwners(QPainter& painter, ShardId shard, const QRect& lane) const;
    void paintReplay(QPainter& painter, ShardId shard, const QRect& lane, std::uint64_t most) const;

    Kind kind_;
    EngineBridge& bridge_;
    const Theme& theme_;
};

}  // namespace foreshard::ui

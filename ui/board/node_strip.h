#pragma once
// All nodes on one line, under a board that has no room for all of their columns: a press goes to a
// node's column, and shards can be dropped here.
#include "engine/common/model/status/snapshot.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <optional>
#include <vector>

namespace foreshard::ui {

class NodeStrip final : public QWidget {
    Q_OBJECT

public:
    static constexpr int kHeight = 34;

    explicit NodeStrip(const Theme& theme, QWidget* parent = nullptr);

    void show(const ClusterSnapshot& snapshot);
    // Where what is dragged would land.
    void setTarget(std::optional<NodeId> target);
    std::optional<NodeId> nodeAt(QPointF at) const;
    QRectF tileOf(NodeId node) const;

Q_SIGNALS:
    void nodePressed(foreshard::NodeId node);

protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;

private:
    QRectF tile(std::size_t index) const;

    const Theme& theme_;
    std::vector<NodeSnapshot> nodes_;  // with their loads as shares of their capacity
    std::vector<QString> names_;
    std::optional<NodeId> target_;
};

}  // namespace foreshard::ui

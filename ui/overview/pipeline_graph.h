#pragma once
// PipelineGraph draws the stages of a SQL job from left to right, each after those that feed it.
// It takes the height that its cards need. The cards of a large graph are compact, and it scrolls
// sideways only if even those do not fit.
#include "ui/overview/stage_card.h"

#include <QPainterPath>
#include <QScrollArea>

namespace foreshard::ui {

class PipelineGraph final : public QScrollArea {
    Q_OBJECT

public:
    PipelineGraph(const Theme& theme, QWidget* parent);

    void setNodes(std::vector<PipelineNode> nodes);

Q_SIGNALS:
    void viewWanted(const QString& name, const QString& cardTitle);

protected:
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    struct Link {
        std::size_t from = 0;
        QPainterPath path;
    };

    void arrange();
    // These return the height used so far.
    int placeCards(int cardWidth, int gap);
    int routeLinks(int bottom, int gap);
    void paintLinks() const;

    const Theme& theme_;
    std::vector<PipelineNode> nodes_;
    std::vector<StageCard*> cards_;
    std::vector<Link> links_;
    bool compact_ = false;  // stays until the width or the stages change, so that cards rest
};

}  // namespace foreshard::ui

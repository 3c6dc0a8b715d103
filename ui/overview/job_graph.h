#pragma once
// JobGraph arranges the source, the operators and the sink from left to right, and draws the
// links between them. It takes the height that its cards need.
#include "ui/overview/stage_card.h"

#include <QWidget>

#include <vector>

namespace foreshard::ui {

class JobGraph final : public QWidget {
    Q_OBJECT

public:
    JobGraph(const Theme& theme, QWidget* parent);

    void setStages(JobStages stages);

Q_SIGNALS:
    void viewWanted(const QString& name);

protected:
    void resizeEvent(QResizeEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

private:
    StageCard* addCard();
    void arrange();
    // Connects every operator with `end`, which is the source or the sink.
    void paintLink(QPainter& painter, const StageLink& link, const StageCard& end) const;

    const Theme& theme_;
    JobStages stages_;
    StageCard* source_ = nullptr;
    std::vector<StageCard*> operators_;  // the unused ones are hidden
    StageCard* sink_ = nullptr;
};

}  // namespace foreshard::ui

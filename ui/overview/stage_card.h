#pragma once
// StageCard draws one stage of the job graph. It is a button that leads to the details.
#include "ui/overview/job_stages.h"
#include "ui/theme/theme.h"

#include <QAbstractButton>

#include <vector>

namespace foreshard::ui {

class StageCard final : public QAbstractButton {
    Q_OBJECT

public:
    StageCard(const Theme& theme, QWidget* parent);

    void setStage(const JobStage& stage);
    // A compact card has only its title, its rate, its time, warnings and the link to its SQL.
    void setCompact(bool compact);
    const JobStage& stage() const { return whole_; }
    // Texts and figures wrap into further rows instead of being cut.
    int heightForWidth(int width) const override;

Q_SIGNALS:
    void lineWanted(std::uint32_t line);

protected:
    void mousePressEvent(QMouseEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

private:
    QFont titleFont(int width) const;
    int headHeight(int width) const;
    std::vector<QRect> figureRects(int width) const;
    void paintHead(QPainter& painter) const;

    const Theme& theme_;
    JobStage whole_;
    JobStage stage_;  // as drawn
    bool compact_ = false;
};

}  // namespace foreshard::ui

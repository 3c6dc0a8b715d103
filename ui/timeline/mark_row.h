#pragma once
// The timeline's event row. Each label is a button, so keyboards and screen readers reach it.
#include "ui/bridge/cluster_marks.h"
#include "ui/theme/theme.h"
#include "ui/timeline/mark_layout.h"
#include "ui/timeline/timeline_coordinates.h"

#include <QWidget>

namespace foreshard::ui {

class MarkButton;

QColor inkOf(MarkKind kind, const Tokens& tokens);

class MarkRow final : public QWidget {
    Q_OBJECT
public:
    static constexpr int kLineHeight = 20;

    // Borrows `time`, whose strip this widget spans.
    MarkRow(const Theme& theme, const TimelineCoordinates& time, QWidget* parent);

    void setMarks(std::vector<ClusterMark> marks);
    // Call when the time axis has changed.
    void arrange();
    // The mark that was clicked, followed by those that share its label.
    const std::vector<ClusterMark>& chosen() const { return chosen_; }
    void clearChoice();

Q_SIGNALS:
    void choiceChanged();

protected:
    void paintEvent(QPaintEvent* event) override;

private:
    void choose(std::size_t label);

    const Theme& theme_;
    const TimelineCoordinates& time_;
    std::vector<ClusterMark> marks_;  // in the order of precedence
    std::vector<PlacedMark> placed_;  // by time, with indices of marks_
    std::vector<MarkButton*> buttons_;
    std::vector<ClusterMark> chosen_;
};

}  // namespace foreshard::ui

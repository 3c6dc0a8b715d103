#pragma once
// Everything known of the chosen checkpoint, or of a marked area: names left, values right,
// copyable as text, and what can be done with a checkpoint.
#include "engine/common/model/checkpoint.h"
#include "ui/bridge/cluster_marks.h"
#include "ui/models/checkpoint_status.h"
#include "ui/theme/theme.h"
#include "ui/timeline/timeline_rows.h"

#include <QFrame>
#include <QVector>

#include <utility>

class QGridLayout;
class QLabel;
class QPushButton;

namespace foreshard::ui {

class TimelineDetails final : public QFrame {
    Q_OBJECT
public:
    explicit TimelineDetails(const Theme& theme, QWidget* parent = nullptr);

    // `before`: the one of the same kind before it, which it is compared with, if there is one.
    void show(const CheckpointInfo& info, const CheckpointInfo* before,
              const ClusterSnapshot& newest);
    void show(const TimelineArea& area, const AreaSummary& sum, const ClusterSnapshot& newest);
    // Explains the first mark, and lists the others.
    void show(const std::vector<ClusterMark>& marks);
    // Offers only what the engine would accept for the checkpoint.
    void setStatus(CheckpointStatus status, bool takesCommands);

Q_SIGNALS:
    void momentWanted();   // all views at the moment of the checkpoint
    void recordsWanted();  // where its newest record is
    void restoreWanted();
    void pinWanted();
    void areaWanted();  // the marked time alone

private:
    using Facts = QVector<std::pair<QString, QString>>;
    void showFacts(const QString& title, const Facts& facts);
    QPushButton* addAct(const QString& text, const QString& tip, void (TimelineDetails::*wanted)());
    void applyTheme();
    void copy() const;

    const Theme& theme_;
    QLabel* title_;
    QWidget* facts_;
    QGridLayout* grid_;
    QWidget* acts_;      // with a checkpoint
    QPushButton* zoom_;  // with an area or a mark
    QPushButton* restore_ = nullptr;
    QPushButton* pin_ = nullptr;
    QLabel* status_ = nullptr;
    QString text_;
};

}  // namespace foreshard::ui

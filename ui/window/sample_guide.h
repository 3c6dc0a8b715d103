#pragma once
// SampleGuide is the strip above the pages that explains the sample, step by step.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/sample_story.h"
#include "ui/theme/theme.h"

#include <QFrame>

class QLabel;
class QPushButton;

namespace foreshard::ui {

class SampleGuide final : public QFrame {
    Q_OBJECT

public:
    SampleGuide(EngineBridge& bridge, const SampleStory& story, const Theme& theme,
                QWidget* parent);

private:
    void refresh();
    // Null until the sample has found it.
    const ShardSnapshot* hotShard() const;

    EngineBridge& bridge_;
    const SampleStory& story_;
    QLabel* title_;
    QLabel* text_;
    QPushButton* kill_ = nullptr;
    QPushButton* again_ = nullptr;
};

}  // namespace foreshard::ui

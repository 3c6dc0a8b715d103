#pragma once
// DiagnosisBanner opens the Overview with the engine's sentence, the remedy, and where the time
// goes. It is hidden for a moment without a diagnosis.
#include "ui/bridge/health/alert_watch.h"
#include "ui/theme/theme.h"

#include <QFrame>

class QLabel;
class QPushButton;

namespace foreshard::ui {

class DiagnosisBanner final : public QFrame {
    Q_OBJECT

public:
    DiagnosisBanner(const EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // REQUIRES: the bridge has a snapshot.
    void refresh(const HealthLimits& limits);

Q_SIGNALS:
    void jumpWanted(const foreshard::ui::Target& target);

private:
    void showSentence(const QString& text, HealthTone tone);

    const EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* sentence_;
    QLabel* details_;
    QPushButton* remedy_;
    Finding finding_;  // that the button is for
};

}  // namespace foreshard::ui

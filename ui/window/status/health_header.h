#pragma once
// What stands at the top of every page: how it is with the engine, and its health as a sentence.
// Each part of the sentence is a button that leads to its cause; what is wrong comes first.
#include "ui/bridge/health/alert_watch.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/health.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <vector>

class QLabel;
class QToolButton;

namespace foreshard::ui {

class HealthHeader final : public QWidget {
    Q_OBJECT

public:
    HealthHeader(EngineBridge& bridge, const AlertWatch& alerts, const Theme& theme,
                 QWidget* parent = nullptr);
    void refresh();
    void applyTheme();
    // Of the parts that are shown, in their order.
    QString sentence() const;

Q_SIGNALS:
    void jumpWanted(const foreshard::ui::Target& target);

protected:
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    std::vector<HealthPart> partsNow() const;
    void showState();
    void showParts(std::vector<HealthPart> parts);
    void fit();
    QString figures() const;
    QString timeText() const;

    EngineBridge& bridge_;
    const AlertWatch& alerts_;
    const Theme& theme_;
    QLabel* state_ = nullptr;
    QLabel* time_ = nullptr;
    QLabel* figures_ = nullptr;
    QWidget* line_ = nullptr;  // with the buttons
    std::vector<QToolButton*> buttons_;
    std::vector<HealthPart> parts_;
};

}  // namespace foreshard::ui

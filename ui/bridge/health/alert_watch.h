#pragma once
// Looks at what comes from the engine, also while another moment is shown, and says when something
// is wrong that was not before. Qt thread only; the bridge outlives it.
#include "ui/bridge/health/alert_book.h"
#include "ui/bridge/engine_bridge.h"

#include <QObject>

namespace foreshard::ui {

class AlertWatch final : public QObject {
    Q_OBJECT

public:
    explicit AlertWatch(const EngineBridge& bridge, QObject* parent = nullptr);

    // Call a few times a second.
    void look();
    AlertBook& book() { return book_; }
    const AlertBook& book() const { return book_; }
    const HealthLimits& limits() const { return limits_; }
    void setLimits(const HealthLimits& limits);
    // The time of the newest snapshot.
    WallMillis nowMs() const;
    // Those that nobody has taken note of.
    std::size_t loud() const;

Q_SIGNALS:
    void raised(const foreshard::ui::Alert& alert);
    void limitsChanged(const foreshard::ui::HealthLimits& limits);

private:
    const EngineBridge& bridge_;
    AlertBook book_;
    HealthLimits limits_;
};

}  // namespace foreshard::ui

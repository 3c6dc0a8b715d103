#include "ui/widgets/wheel_guard.h"

#include <QCoreApplication>
#include <QEvent>

namespace foreshard::ui {
namespace {

class WheelGuard final : public QObject {
public:
    using QObject::QObject;

    bool eventFilter(QObject* watched, QEvent* event) override
    {
        if (event->type() != QEvent::Wheel) return false;
        const bool holdsValue = watched->inherits("QComboBox") || watched->inherits("QSlider")
                                || watched->inherits("QAbstractSpinBox");
        if (holdsValue) event->ignore();
        return holdsValue;
    }
};

}  // namespace

void installWheelGuard()
{
    const QString name = QStringLiteral("wheelGuard");
    QCoreApplication* application = QCoreApplication::instance();
    if (application->findChild<QObject*>(name, Qt::FindDirectChildrenOnly) != nullptr) return;
    auto* guard = new WheelGuard(application);
    guard->setObjectName(name);
    application->installEventFilter(guard);
}

}  // namespace foreshard::ui

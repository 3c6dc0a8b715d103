#include "ui/window/status/desktop_notice.h"

#include <QDBusConnection>
#include <QDBusMessage>
#include <QVariantMap>

namespace foreshard::ui {

void showDesktopNotice(const QString& title, const QString& text)
{
    const QDBusConnection bus = QDBusConnection::sessionBus();
    if (!bus.isConnected()) return;
    const QString service = QStringLiteral("org.freedesktop.Notifications");
    QDBusMessage call =
        QDBusMessage::createMethodCall(service, QStringLiteral("/org/freedesktop/Notifications"),
                                       service, QStringLiteral("Notify"));
    constexpr std::uint32_t kNoneBefore = 0;
    constexpr int kUsualTime = -1;
    // The body may be read as markup.
    call << QStringLiteral("Foreshard") << kNoneBefore << QString() << title << text.toHtmlEscaped()
         << QStringList() << QVariantMap() << kUsualTime;
    bus.send(call);
}

}  // namespace foreshard::ui

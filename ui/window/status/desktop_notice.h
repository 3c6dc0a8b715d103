#pragma once
// A notice on the desktop, through the freedesktop.org notification service. Without one nothing
// happens, and nobody waits for it.
#include <QString>

namespace foreshard::ui {

void showDesktopNotice(const QString& title, const QString& text);

}  // namespace foreshard::ui

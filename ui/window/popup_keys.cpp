#include "ui/window/popup_keys.h"

#include <QApplication>
#include <QKeyEvent>
#include <QMenu>

namespace foreshard::ui {

PopupKeys::PopupKeys(QObject* parent) : QObject(parent) { qApp->installEventFilter(this); }

bool PopupKeys::eventFilter(QObject* watched, QEvent* event)
{
    if (event->type() != QEvent::ShortcutOverride || QApplication::activePopupWidget() == nullptr)
        return QObject::eventFilter(watched, event);
    // A list handles these keys in this event.
    const int key = static_cast<QKeyEvent*>(event)->key();
    const bool chooses = key == Qt::Key_Return || key == Qt::Key_Enter || key == Qt::Key_Space
                         || key == Qt::Key_Select || key == Qt::Key_Escape;
    if (chooses && qobject_cast<QMenu*>(QApplication::activePopupWidget()) == nullptr)
        return QObject::eventFilter(watched, event);
    event->accept();
    return true;
}

}  // namespace foreshard::ui

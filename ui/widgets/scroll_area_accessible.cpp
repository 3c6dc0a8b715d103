#include "ui/widgets/scroll_area_accessible.h"

#include <QAccessibleWidget>
#include <QWidget>

namespace foreshard::ui {
namespace {

// Qt asks for each class of the object in turn, beginning with the most derived one.
QAccessibleInterface* makeScrollAreaInterface(const QString& className, QObject* object)
{
    if (className != u"QScrollArea" && className != u"QAbstractScrollArea") return nullptr;
    return new QAccessibleWidget(qobject_cast<QWidget*>(object), QAccessible::Client);
}

}  // namespace

void installScrollAreaAccessibility() { QAccessible::installFactory(makeScrollAreaInterface); }

}  // namespace foreshard::ui

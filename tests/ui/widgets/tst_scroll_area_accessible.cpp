// What a screen reader gets from a scroll area that changes while it is being read.
#include "ui/widgets/scroll_area_accessible.h"

#include <QAccessible>
#include <QGraphicsView>
#include <QScrollArea>
#include <QScrollBar>
#include <QTableView>
#include <QTest>

using namespace foreshard::ui;

namespace {

// A screen reader counts the children first, and asks for each of them later.
void readChildrenAfterHidingTheBar(QAbstractScrollArea& area)
{
    area.setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOn);
    area.show();
    const QAccessibleInterface* accessible = QAccessible::queryAccessibleInterface(&area);
    const int count = accessible->childCount();
    QVERIFY(count >= 2);

    area.setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);

    QCOMPARE(accessible->childCount(), count);
    for (int index = 0; index < count; ++index)
        QCOMPARE(accessible->child(index)->object()->parent(), &area);
    QVERIFY(accessible->child(count) == nullptr);
}

}  // namespace

class ScrollAreaAccessibleTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { installScrollAreaAccessibility(); }

    void scrollArea_keepsItsChildren_whenItsBarIsHidden()
    {
        QScrollArea area;
        readChildrenAfterHidingTheBar(area);
    }

    void graphicsView_keepsItsChildren_whenItsBarIsHidden()
    {
        QGraphicsView view;
        readChildrenAfterHidingTheBar(view);
    }

    void table_keepsItsOwnInterface()
    {
        QTableView table;
        QCOMPARE(QAccessible::queryAccessibleInterface(&table)->role(), QAccessible::Table);
    }
};

QTEST_MAIN(ScrollAreaAccessibleTest)
#include "tst_scroll_area_accessible.moc"

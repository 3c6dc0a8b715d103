#include "engine/common/base/letter_case.h"

#include <QtTest>

using namespace foreshard;

class LetterCaseTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void conversion_changesOnlyAsciiLetters()
    {
        QCOMPARE(lowerCase("@AZ[`az{ Ä"), "@az[`az{ Ä");
        QCOMPARE(upperCase("@AZ[`az{ ä"), "@AZ[`AZ{ ä");
    }

    void names_thatDifferOnlyInCase_areTheSame()
    {
        QVERIFY(sameName("Order_ID", "order_id"));
        QVERIFY(!sameName("order", "orders"));
        QVERIFY(!sameName("[", "{"));
    }
};

QTEST_APPLESS_MAIN(LetterCaseTest)
#include "tst_letter_case.moc"

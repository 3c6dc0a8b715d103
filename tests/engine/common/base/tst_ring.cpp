#include "engine/common/base/ring.h"

#include <QtTest>

using namespace foreshard;

class RingTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void push_whenItIsFull_takesThePlaceOfTheOldest()
    {
        Ring<int> ring(3);
        for (int value = 1; value <= 7; ++value) {
            ring.push(value);
            const int kept = std::min(value, 3);
            QCOMPARE(ring.size(), static_cast<std::size_t>(kept));
            QCOMPARE(ring.isFull(), kept == 3);
            QCOMPARE(ring.oldest(), value - kept + 1);
            for (int ago = 0; ago < kept; ++ago)
                QCOMPARE(ring.ago(static_cast<std::size_t>(ago)), value - ago);
        }
    }
};

QTEST_GUILESS_MAIN(RingTest)
#include "tst_ring.moc"

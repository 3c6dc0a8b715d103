#include "engine/storage/journal/segment_tail.h"

#include <QtTest>

using namespace foreshard;

class SegmentTailTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void openedFile_isProvenToItsEnd()
    {
        SegmentTail tail;
        tail.adopt(7, 64);
        QCOMPARE(tail.salt(), std::uint64_t{7});
        QVERIFY(tail.isProven());
    }

    void mark_tellsItsPlaceAndHowFarTheFileWasDurable()
    {
        SegmentTail tail;
        tail.adopt(7, 64);
        const SegmentMark mark = tail.mark(164, 64, 9);
        QCOMPARE(mark.position, std::uint64_t{164});
        QCOMPARE(mark.durable, std::uint64_t{64});
        QCOMPARE(mark.salt, std::uint64_t{7});
        QCOMPARE(mark.durableBatch, std::uint64_t{9});
    }

    void lastAppend_isProvenByAMarkAloneBehindIt()
    {
        SegmentTail tail;
        tail.adopt(7, 64);
        tail.mark(64, 64, 0);
        tail.envelopesEnd(164);
        QVERIFY(!tail.isProven());  // the only mark was written before it was durable
        tail.mark(164, 164, 0);
        QVERIFY(tail.isProven());
    }
};

QTEST_GUILESS_MAIN(SegmentTailTest)
#include "tst_segment_tail.moc"

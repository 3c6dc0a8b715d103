#include "engine/simulation/raft/raft_world.h"

#include <QtTest>

using namespace foreshard;

class RaftWorldTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everySeed_keepsWhatMustHold();
    void sameSeed_isTheSameRun();
};

void RaftWorldTest::everySeed_keepsWhatMustHold()
{
    std::uint64_t changes = 0;
    std::uint64_t elections = 0;
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
        const RaftWorld::Outcome outcome = RaftWorld(seed).run();
        QVERIFY2(outcome.broken.empty(),
                 ("seed " + std::to_string(seed) + ": " + outcome.broken).c_str());
        changes += outcome.memberChanges;
        elections += outcome.elections;
    }
    QVERIFY(changes > 500 && elections > 3000);  // it was no calm sea
}

void RaftWorldTest::sameSeed_isTheSameRun()
{
    const RaftWorld::Outcome first = RaftWorld(42).run();
    const RaftWorld::Outcome second = RaftWorld(42).run();
    QCOMPARE(first.messages, second.messages);
    QCOMPARE(first.committed, second.committed);
}

QTEST_APPLESS_MAIN(RaftWorldTest)
#include "tst_raft_world.moc"

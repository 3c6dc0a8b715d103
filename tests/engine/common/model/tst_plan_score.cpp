#include "engine/common/model/plan_score.h"

#include <QtTest>

using namespace foreshard;

class PlanScoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void verdicts_areAddedUp()
    {
        ProposalSnapshot good;
        good.state = ProposalState::kGood;
        good.has = 500'000;
        good.without = 900'000;
        ProposalSnapshot vain;
        vain.state = ProposalState::kVain;
        vain.has = vain.without = 800'000;
        ProposalSnapshot open;
        open.idle = 900'000;
        QCOMPARE(
            describe(scoreOf({good, open, vain})),
            std::string("1 of the last 2 plans helped: the busiest node's load was 20 % lower"));
        std::swap(good.has, good.without);
        QVERIFY(describe(scoreOf({good})).find("40 % higher") != std::string::npos);
    }

    void withoutVerdicts_nothingIsSaid()
    {
        QVERIFY(describe(scoreOf({})).empty());
        QVERIFY(describe(scoreOf({ProposalSnapshot{}})).empty());
    }
};

QTEST_GUILESS_MAIN(PlanScoreTest)
#include "tst_plan_score.moc"

#include "engine/common/model/policy_text.h"

#include <QtTest>

using namespace foreshard;

class PolicyTextTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void policies_areReadAndWrittenAlike()
    {
        for (const char* text : {"classes", "fixed:300", "promise:1s", "promise:250ms",
                                 "promise:2s,5%,64MB", "promise:1s,0.5%", "target:5s",
                                 "target:250ms,5%,64MB"}) {
            const auto policy = parsePolicy(text);
            QVERIFY2(policy.ok(), text);
            QCOMPARE(textOf(*policy), std::string(text));
        }
        QCOMPARE(parsePolicy("promise")->backWithinMs, 1000U);
        QCOMPARE(parsePolicy("promise:1.5s")->backWithinMs, 1500U);
        QCOMPARE(parsePolicy("promise:8kB")->bufferedBytesMax, std::uint64_t{8000});
        QCOMPARE(parsePolicy("promise:1.5MiB")->bufferedBytesMax, std::uint64_t{3} << 19U);
        QCOMPARE(parsePolicy("promise:2m")->backWithinMs, 120'000U);
    }

    void others_areRefused_byName()
    {
        for (const char* text : {"", "fixed", "fixed:", "fixed:9", "fixed:300ms", "promise:",
                                 "promise:1", "promise:1s,", "promise:10ms", "promise:-1s",
                                 "promise:nan s", "promise:inf%", "promise:99%", "daily", "target",
                                 "target:", "target:5%", "target:0s"}) {
            const auto policy = parsePolicy(text, "policy");
            QVERIFY2(!policy.ok(), text);
            QCOMPARE(policy.error().code, Errc::kInvalid);
            QVERIFY(policy.error().message.starts_with(std::string("policy ") + text));
        }
    }
};

QTEST_GUILESS_MAIN(PolicyTextTest)
#include "tst_policy_text.moc"

#include "engine/forecast/predict/caged_model.h"
#include "engine/forecast/predict/features.h"

#include <QtTest>

#include <cmath>
#include <cstring>
#include <string>
#include <vector>

using namespace foreshard;

namespace {

const std::vector<float> kRow(kFeatureCount);

Bytes answerOf(const std::vector<float>& numbers)
{
    Bytes bytes = "+" + Bytes(numbers.size() * sizeof(float), '\0');
    std::memcpy(&bytes[1], numbers.data(), bytes.size() - 1);
    return bytes;
}

}  // namespace

class CagedModelTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void answers_thatMakeNoSense_areNoForecast()
    {
        Bytes next = "+";
        CagedModel model([&next](BytesView, Nanos) { return Result<Bytes>(next); }, "model");
        QVERIFY(model.load().ok());
        next = answerOf(std::vector<float>(kOutputCount, 1.5F));
        QCOMPARE(model.predict(kRow).value().size(), std::size_t{kOutputCount});
        std::vector<float> odd(kOutputCount, 1.5F);
        odd.back() = std::nanf("");
        for (const Bytes& bad : {Bytes(), Bytes("+"), Bytes("x"), answerOf(odd),
                                 answerOf(std::vector<float>(kOutputCount + 1, 1.5F))}) {
            next = bad;
            QVERIFY(!model.predict(kRow).ok());
        }
        next = "-\x1b[2Jgone";
        QVERIFY(model.predict(kRow).error().message.find('\x1b') == std::string::npos);
    }
    void lostModel_isLeftAlone_thenLoadedAgain()
    {
        bool lives = true;
        std::vector<char> asked;
        CagedModel model(
            [&](BytesView question, Nanos) -> Result<Bytes> {
                asked.push_back(question.front());
                if (!lives) return Error{Errc::kUnavailable, "no reply in time"};
                return question.front() == 'L' ? Bytes("+")
                                               : answerOf(std::vector<float>(kOutputCount, 1.0F));
            },
            "model");
        QVERIFY(model.load().ok());
        lives = false;
        QVERIFY(!model.predict(kRow).ok());
        lives = true;
        asked.clear();
        for (int i = 1; i < CagedModel::kRest; ++i)
            QVERIFY(!model.predict(kRow).ok());
        QVERIFY(asked.empty());
        QVERIFY(model.predict(kRow).ok());
        QCOMPARE(asked, (std::vector<char>{'L', 'P'}));
    }
};

QTEST_GUILESS_MAIN(CagedModelTest)
#include "tst_caged_model.moc"

// A model that is not the shipped one may use what a forecast needs and nothing else: the real
// program refuses it before it runs, and says what it found.
#include "tests/e2e/made_model.h"
#include "tests/e2e/program.h"

#include <QFile>
#include <QTemporaryDir>
#include <QtTest>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {
namespace {

struct HostileModel {
    const char* name;
    const char* line;
    const char* named;  // in the refusal
};

constexpr HostileModel kHostileModels[] = {
    {"prints", "print(x)", "prim::Print"},
    {"writes", "torch.save(x, self.path + '.written')", "aten::save"},
    {"reads", "x = x + torch.from_file('/etc/passwd', False, 8)", "aten::from_file"},
    {"rolls dice", "x = x + torch.rand([1])", "aten::rand"},
    {"loops while", "while bool(x.sum() == 0):\n        x = x * 2", "an unbounded loop"},
    {"counts far", "for i in range(10000000000):\n        x = x * 2", "an unbounded loop"},
    {"in a branch", "if x.size(0) > 99999:\n        for i in range(3):\n            print(x)",
     "prim::Print"},
    {"in a part, never called", "part: torch.save(x, 'written')", "aten::save"},
    {"while it is loaded", "setstate: torch.save(x, self.path + '.written')", "__setstate__"}};

constexpr const char* kUsualOperators =
    "h = torch.cat([x, x.relu_()], 1)\n"
    "    for i in range(x.size(0)):\n"
    "        h = torch.softplus(h) / 2.0\n"
    "    for i in range(3):\n"
    "        h = torch.tanh(h) * float(i)\n"
    "    best, order = torch.sort(h, 1)\n"
    "    assert best.dim() == 2, 'rows'";

}  // namespace

class ModelOperatorsTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void hostileModel_isRefusedByWhatItUses_data();
    void hostileModel_isRefusedByWhatItUses();
    void modelOfUsualOperators_isTaken();
    void engine_withAHostileModel_goesByTheMeasuredLoad();

private:
    QStringList predictor(const QString& model) const
    {
        return {u"predictor"_s, u"--listen"_s, u"ipc://"_s + folder_.filePath(u"p"_s), u"--model"_s,
                model};
    }
    QTemporaryDir folder_;
    QStringList models_;  // those of kHostileModels, then the one of usual operators
};

void ModelOperatorsTest::initTestCase()
{
    QStringList lines;
    for (const HostileModel& hostile : kHostileModels)
        lines << QString::fromLatin1(hostile.line);
    lines << QString::fromLatin1(kUsualOperators);
    models_ = makeModels(folder_.path(), lines);
    QVERIFY(!models_.isEmpty());
}

void ModelOperatorsTest::hostileModel_isRefusedByWhatItUses_data()
{
    QTest::addColumn<QString>("model");
    QTest::addColumn<QByteArray>("named");
    qsizetype index = 0;
    for (const HostileModel& hostile : kHostileModels)
        QTest::newRow(hostile.name) << models_.value(index++) << QByteArray(hostile.named);
}

void ModelOperatorsTest::hostileModel_isRefusedByWhatItUses()
{
    QFETCH(const QString, model);
    QFETCH(const QByteArray, named);
    QFile::remove(model + u".written"_s);  // saving a model runs some of it
    const Outcome outcome = runProgram(predictor(model));
    QVERIFY2(outcome.exitCode == 4 && outcome.signal == 0, qPrintable(described(outcome)));
    QCOMPARE(missingIn(outcome.err, {"made.pt", named}), QString());
    QVERIFY(!QFile::exists(model + u".written"_s));
}

void ModelOperatorsTest::modelOfUsualOperators_isTaken()
{
    RunningProgram program(predictor(models_.last()));
    const bool listens = program.waitForError("predictor is listening on", 60'000);
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
    QVERIFY2(listens, qPrintable(described(program.outcome())));
}

void ModelOperatorsTest::engine_withAHostileModel_goesByTheMeasuredLoad()
{
    const QString model = models_.first();
    const QString endpoint = u"ipc://"_s + folder_.filePath(u"engine"_s);
    RunningProgram program({u"run"_s, u"--source"_s, u"synth:mixed?rate=2000"_s, u"--data"_s,
                            folder_.filePath(u"data"_s), u"--model"_s, model, u"--verbose"_s,
                            u"--report"_s, folder_.filePath(u"report.json"_s), u"--listen"_s,
                            endpoint});
    QVERIFY(program.waitForError("it uses prim::Print, which is not allowed in a forecast model",
                                 60'000));
    QVERIFY(waitForInput(endpoint, 1000));
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
    QCOMPARE(program.outcome().exitCode, 0);
    const QJsonObject report = readJson(folder_.filePath(u"report.json"_s));
    const QString gate = report[u"predictor"_s][u"gate"_s].toString();
    QVERIFY2(gate.startsWith(u"reactive"_s) && gate.contains(u"prim::Print"_s), qPrintable(gate));
    QVERIFY(report[u"records_applied"_s].toInt() > 0);
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::ModelOperatorsTest)
#include "tst_model_operators.moc"

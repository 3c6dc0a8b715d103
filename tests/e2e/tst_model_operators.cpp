// A model that is not the shipped one may use what a forecast needs and nothing else: the real
// program refuses it before it runs, and says what it found.
#include "tests/e2e/made_model.h"
#include "tests/e2e/program.h"

#include <QFile>
#include <QTemporaryDir>
#include <QtTest>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {

class ModelOperatorsTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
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
};

void ModelOperatorsTest::hostileModel_isRefusedByWhatItUses_data()
{
    QTest::addColumn<QString>("line");
    QTest::addColumn<QByteArray>("named");
    const QString writes = u"torch.save(x, self.path + '.written')"_s;
    QTest::newRow("writes") << writes << QByteArray("aten::save");
    QTest::newRow("reads") << u"x = x + torch.from_file('/etc/passwd', False, 8)"_s
                           << QByteArray("aten::from_file");
    QTest::newRow("prints") << u"print(x)"_s << QByteArray("prim::Print");
    QTest::newRow("rolls dice") << u"x = x + torch.rand([1])"_s << QByteArray("aten::rand");
    QTest::newRow("loops while") << u"while bool(x.sum() == 0):\n        x = x * 2"_s
                                 << QByteArray("an unbounded loop");
    QTest::newRow("counts far") << u"for i in range(10000000000):\n        x = x * 2"_s
                                << QByteArray("an unbounded loop");
    QTest::newRow("in a branch")
        << u"if x.size(0) > 99999:\n        for i in range(3):\n            print(x)"_s
        << QByteArray("prim::Print");
    QTest::newRow("in a part, never called")
        << u"part: torch.save(x, 'written')"_s << QByteArray("aten::save");
    QTest::newRow("while it is loaded") << u"setstate: "_s + writes << QByteArray("__setstate__");
}

void ModelOperatorsTest::hostileModel_isRefusedByWhatItUses()
{
    QFETCH(const QString, line);
    QFETCH(const QByteArray, named);
    const QString model = makeModel(folder_.path(), line);
    QVERIFY(!model.isEmpty());
    QFile::remove(model + u".written"_s);  // saving a model runs some of it
    const Outcome outcome = runProgram(predictor(model));
    QVERIFY2(outcome.exitCode == 4 && outcome.signal == 0, qPrintable(described(outcome)));
    QCOMPARE(missingIn(outcome.err, {"made.pt", named}), QString());
    QVERIFY(!QFile::exists(model + u".written"_s));
}

void ModelOperatorsTest::modelOfUsualOperators_isTaken()
{
    const QString model = makeModel(folder_.path(),
                                    u"h = torch.cat([x, x.relu_()], 1)\n"
                                    "    for i in range(x.size(0)):\n"
                                    "        h = torch.softplus(h) / 2.0\n"
                                    "    for i in range(3):\n"
                                    "        h = torch.tanh(h) * float(i)\n"
                                    "    best, order = torch.sort(h, 1)\n"
                                    "    assert best.dim() == 2, 'rows'"_s);
    QVERIFY(!model.isEmpty());
    RunningProgram program(predictor(model));
    const bool listens = program.waitForError("predictor is listening on", 60'000);
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
    QVERIFY2(listens, qPrintable(described(program.outcome())));
}

void ModelOperatorsTest::engine_withAHostileModel_goesByTheMeasuredLoad()
{
    const QString model = makeModel(folder_.path(), u"print(x)"_s);
    QVERIFY(!model.isEmpty());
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

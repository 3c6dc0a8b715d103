// Models with a signature, and without: who made one is proven and named, and with --model-key
// nothing else is run.
#include "tests/e2e/made_model.h"
#include "tests/e2e/program.h"

#include <QFile>
#include <QTemporaryDir>
#include <QtTest>

using namespace Qt::StringLiterals;

namespace foreshard::e2e {

class ModelKeysTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase();
    void key_isItsOwnersAlone_andNeverReplaced();
    void signedModel_isNamedWithItsSigner();
    void modelWithoutTheRightSignature_isRefused();
    void shippedModel_needsNoSignature();
    void trainedModel_isSignedAtOnce();

private:
    QString at(const QString& name) const { return folder_.filePath(name); }
    QStringList engine(const QStringList& more) const
    {
        return QStringList{u"run"_s,    u"--source"_s, u"synth:mixed?rate=2000"_s,
                           u"--data"_s, at(u"data"_s), u"--verbose"_s}
               + more;
    }
    QStringList predictor(const QStringList& more) const
    {
        return QStringList{u"predictor"_s, u"--listen"_s, u"ipc://"_s + at(u"p"_s)} + more;
    }

    QTemporaryDir folder_;
    QString model_;
};

void ModelKeysTest::initTestCase()
{
    model_ = makeModel(folder_.path(), u"pass"_s);
    QVERIFY(!model_.isEmpty());
    for (const QString& name : {u"alice"_s, u"bob"_s}) {
        const Outcome made =
            runProgram({u"keys"_s, u"new"_s, at(name), u"--name"_s, name + u" & sons"_s});
        QVERIFY2(made.exitCode == 0, qPrintable(described(made)));
    }
}

void ModelKeysTest::key_isItsOwnersAlone_andNeverReplaced()
{
    const QFileDevice::Permissions others = QFileDevice::ReadGroup | QFileDevice::WriteGroup
                                            | QFileDevice::ReadOther | QFileDevice::WriteOther;
    QVERIFY(!(QFile::permissions(at(u"alice/signing.key"_s)) & others));
    const Outcome again = runProgram({u"keys"_s, u"new"_s, at(u"alice"_s)});
    QCOMPARE(again.exitCode, 5);
    QCOMPARE(missingIn(again.err, {"alice/signing.key exists"}), QString());
}

void ModelKeysTest::signedModel_isNamedWithItsSigner()
{
    const Outcome made = runProgram(
        {u"predict"_s, u"sign"_s, u"--model"_s, model_, u"--key"_s, at(u"alice/signing.key"_s)});
    QVERIFY2(made.exitCode == 0, qPrintable(described(made)));
    QFile config(at(u"run.toml"_s));
    QVERIFY(config.open(QIODevice::WriteOnly));
    config.write("[run]\nmodel-key = [\"" + at(u"bob/signing.pub"_s).toUtf8() + "\", \""
                 + at(u"alice/signing.pub"_s).toUtf8() + "\"]\n");
    config.close();
    RunningProgram program(engine({u"--model"_s, model_, u"--config"_s, config.fileName()}));
    QVERIFY(program.waitForError("ready model=shard_predictor 3, signed by alice & sons", 60'000));
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
    QCOMPARE(program.outcome().exitCode, 0);
}

void ModelKeysTest::modelWithoutTheRightSignature_isRefused()
{
    const QStringList keyed{u"--model"_s, model_, u"--model-key"_s, at(u"bob/signing.pub"_s)};
    for (const QStringList& words : {engine(keyed), predictor(keyed)}) {
        const Outcome outcome = runProgram(words);
        QCOMPARE(outcome.exitCode, 2);
        QCOMPARE(missingIn(outcome.err, {"made.sig", "not trusted here"}), QString());
    }
    QVERIFY(QFile::rename(at(u"made.sig"_s), at(u"kept.sig"_s)));
    const Outcome bare = runProgram(engine(keyed));
    QCOMPARE(bare.exitCode, 2);
    QCOMPARE(missingIn(bare.err, {"is not signed"}), QString());
    QFile model(model_);
    QVERIFY(model.open(QIODevice::Append) && model.write("x") == 1);
    model.close();
    const Outcome damaged = runProgram(engine(keyed));
    QCOMPARE(damaged.exitCode, 2);
    QCOMPARE(missingIn(damaged.err, {"does not match its manifest"}), QString());
    const Outcome there = runProgram(engine(
        {u"--predictor"_s, u"ipc://"_s + at(u"p"_s), u"--model-key"_s, at(u"bob/signing.pub"_s)}));
    QCOMPARE(there.exitCode, 2);
    QCOMPARE(missingIn(there.err, {"pass the key to `foreshard predictor`"}), QString());
}

void ModelKeysTest::shippedModel_needsNoSignature()
{
    RunningProgram program(predictor({u"--model-key"_s, at(u"bob/signing.pub"_s)}));
    QVERIFY(program.waitForError("predictor is listening on", 60'000));
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
    QCOMPARE(program.outcome().exitCode, 0);
}

void ModelKeysTest::trainedModel_isSignedAtOnce()
{
    const QStringList words{u"predict"_s, u"train"_s,      u"--epochs"_s, u"1"_s,
                            u"--out"_s,   at(u"own.pt"_s), u"--key"_s};
    const Outcome refused = runProgram(words + QStringList{at(u"nowhere.key"_s)});
    QCOMPARE(refused.exitCode, 1);
    QCOMPARE(missingIn(refused.err, {"--key", "nowhere.key"}), QString());
    RunningProgram training(words + QStringList{at(u"alice/signing.key"_s)});
    QVERIFY(training.waitForEnd(1'000'000));
    QCOMPARE(training.outcome().exitCode, 0);
    RunningProgram program(
        predictor({u"--model"_s, at(u"own.pt"_s), u"--model-key"_s, at(u"alice/signing.pub"_s)}));
    QVERIFY(program.waitForError("predictor is listening on", 60'000));
    program.terminate();
    QVERIFY(program.waitForEnd(20'000));
}

}  // namespace foreshard::e2e

QTEST_GUILESS_MAIN(foreshard::e2e::ModelKeysTest)
#include "tst_model_keys.moc"

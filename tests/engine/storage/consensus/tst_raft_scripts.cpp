// Plays the recorded scripts. FORESHARD_RECORD=1 records them anew: read the difference then.
#include "engine/common/base/mutant.h"
#include "tests/engine/storage/consensus/raft_script.h"

#include <QDir>
#include <QFile>
#include <QtTest>

#include <sys/wait.h>
#include <unistd.h>

using namespace foreshard;
using namespace foreshard::test;

namespace {

QDir scripts()
{
    return QDir(QStringLiteral(FORESHARD_SOURCE_DIR "/tests/engine/storage/consensus/scripts"));
}

QByteArray contentOf(const QString& name)
{
    QFile file(scripts().filePath(name));
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

bool playsAsRecorded(const QString& name)
{
    const std::string recorded = contentOf(name).toStdString();
    return RaftScript::play(recorded) == recorded;
}

// In a process of its own, as a planted bug may end it.
bool isNoticed(Mutant mutant)
{
    const pid_t child = fork();
    if (child == 0) {
        selectMutant(mutant);
        bool same = true;
        for (const QString& name : scripts().entryList(QDir::Files))
            same = same && playsAsRecorded(name);
        _exit(same ? 0 : 1);
    }
    int status = 0;
    waitpid(child, &status, 0);
    return status != 0;
}

}  // namespace

class RaftScriptsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void script_playsAsRecorded_data();
    void script_playsAsRecorded();
    void plantedBug_changesAScript_data();
    void plantedBug_changesAScript();
};

void RaftScriptsTest::script_playsAsRecorded_data()
{
    QTest::addColumn<QString>("name");
    for (const QString& name : scripts().entryList(QDir::Files))
        QTest::newRow(qPrintable(name)) << name;
}

void RaftScriptsTest::script_playsAsRecorded()
{
    QFETCH(QString, name);
    const QByteArray recorded = contentOf(name);
    QVERIFY(!recorded.isEmpty());
    const auto played = QByteArray::fromStdString(RaftScript::play(recorded.toStdString()));
    if (qEnvironmentVariableIsSet("FORESHARD_RECORD")) {
        QFile file(scripts().filePath(name));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(played);
        return;
    }
    const QList<QByteArray> lines = played.split('\n');
    const QList<QByteArray> expected = recorded.split('\n');
    for (qsizetype i = 0; i < std::min(lines.size(), expected.size()); ++i)
        QCOMPARE(lines[i], expected[i]);
    QCOMPARE(lines.size(), expected.size());
}

void RaftScriptsTest::plantedBug_changesAScript_data()
{
    QTest::addColumn<int>("mutant");
    for (const MutantName& entry : kRaftMutantNames)
        QTest::newRow(entry.name.data()) << static_cast<int>(entry.mutant);
}

void RaftScriptsTest::plantedBug_changesAScript()
{
    if (!kMutantsBuilt) QSKIP("no planted bugs in this build: ./dev mutants has them");
    QFETCH(int, mutant);
    QVERIFY(isNoticed(static_cast<Mutant>(mutant)));
}

QTEST_GUILESS_MAIN(RaftScriptsTest)
#include "tst_raft_scripts.moc"

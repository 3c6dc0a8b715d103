#include "app/cli/run/run_progress.h"

#include <QTemporaryFile>
#include <QtTest>

using namespace foreshard;

namespace {

// What a run shows a second after its first look.
class Run {
public:
    explicit Run(const std::string& source)
        : progress_(source,
                    {[this](std::string_view text) { shown_ = text; }, [this] { return now_; }})
    {
    }
    ClusterSnapshot snapshot;
    std::string look()
    {
        now_ = now_ + 1s;
        progress_.look(snapshot);
        return shown_;
    }

private:
    Instant now_;
    std::string shown_;
    RunProgress progress_;
};

bool has(const std::string& text, const std::string& words)
{
    return text.find(words) != std::string::npos;
}

class RunProgressTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void records_thatWereReadAndNotApplied_areNotDone()
    {
        Run run("synth:mixed?count=1000");
        QVERIFY(run.look().empty());  // nothing was read yet
        run.snapshot.source.recordsIn = run.snapshot.source.nextOffset = 1000;
        run.snapshot.source.end = true;
        run.snapshot.recordsApplied = 250;
        QVERIFY2(has(run.look(), "run: 25 %, 250 of 1000 records"), run.look().c_str());
    }

    void run_thatGoesOn_beginsWhereItWas()
    {
        Run run("synth:mixed?count=1000");
        run.snapshot.recordsApplied = 800;
        run.look();
        run.snapshot.source.startOffset = 800;
        run.snapshot.source.nextOffset = 900;
        run.snapshot.source.recordsIn = 100;
        run.snapshot.recordsApplied = 850;
        QVERIFY2(has(run.look(), "run: 85 %"), run.look().c_str());
    }

    void file_countsInBytes()
    {
        QTemporaryFile file;
        QVERIFY(file.open());
        file.write(QByteArray(5000, 'x'));
        file.flush();
        Run run("lines:" + file.fileName().toStdString());
        run.look();
        run.snapshot.source.recordsIn = run.snapshot.source.nextOffset = 100;
        run.snapshot.source.bytesIn = 1000;
        run.snapshot.recordsApplied = 100;
        QVERIFY2(has(run.look(), "run: 20 %, 1.0 of 5.0 kB"), run.look().c_str());
    }

    void source_withoutAKnownEnd_hasNoShare()
    {
        Run run("-");
        run.look();
        run.snapshot.source.recordsIn = run.snapshot.source.nextOffset = 100;
        run.snapshot.recordsApplied = 100;
        QVERIFY2(has(run.look(), "run: 100 records,"), run.look().c_str());
        QVERIFY(!has(run.look(), "%"));
    }
};

}  // namespace

QTEST_GUILESS_MAIN(RunProgressTest)
#include "tst_run_progress.moc"

// SQL jobs in the console: real engines, and the pages that show stages.
#include "app/console/jobs/job_directory.h"
#include "app/console/jobs/local_jobs.h"
#include "app/links/archive_link.h"
#include "app/links/console_insight.h"
#include "app/links/result_rows.h"
#include "tests/support/console_bench.h"
#include "tests/support/job_watchdog.h"
#include "tests/support/shown_words.h"
#include "ui/board/board_view.h"
#include "ui/board/shard_board.h"
#include "ui/overview/job_stages.h"
#include "ui/overview/stage_card.h"
#include "ui/views/correlation_view.h"
#include "ui/views/operators_view.h"

#include <QAbstractItemView>
#include <QAction>
#include <QComboBox>
#include <QTabBar>
#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

using Texts = std::vector<std::vector<std::string>>;

bool soon(const std::function<bool()>& condition) { return QTest::qWaitFor(condition, 90'000); }

bool says(const QWidget& widget, const char* text)
{
    return soon([&] { return showsText(widget, QLatin1String(text)); });
}

struct SqlDesk {
    QTemporaryDir folder;
    test::JobWatchdog watchdog{folder.path()};
    Theme theme;
    LocalJobs jobs{{folder.path(), QStringLiteral(FORESHARD_BIN_DIR "/foreshard")}};
    std::string table =
        "CREATE TABLE t (k TEXT, amount BIGINT) WITH (uri = 'csv:" + at("t.csv") + "');\n";
    JobDraft draft{.text = "[run]\npredictor = \"off\"\nnodes = 1\nshards = 2\n",
                   .name = "Sums",
                   .data = at("d")};
    SavedCluster entry;

    explicit SqlDesk(const QByteArray& rows = "k,amount\na,1\nb,3\na,2\n")
    {
        QFile file(QString::fromStdString(at("t.csv")));
        FS_CHECK(file.open(QIODevice::WriteOnly) && file.write(rows) == rows.size());
    }
    ~SqlDesk() { stops(); }

    std::string at(const char* name) const { return folder.path().toStdString() + '/' + name; }
    bool starts(JobNeed expected)
    {
        const Result<JobPlan> plan = jobs.plan(draft, false)({});
        if (!plan.ok()) qWarning("%s", plan.error().message.c_str());
        if (!plan.ok() || plan->need != expected) return false;
        entry = *jobs.save(draft);
        draft = *jobs.load(entry);
        return jobs.start(entry.where, *plan).ok()
               && soon([&] { return jobs.status(entry).state == JobState::kRunning; });
    }
    bool stops()
    {
        return jobs.stop(entry.where).ok() && soon([&] { return !jobs.status(entry).active(); });
    }
    bool shows(const ResultQuestion& question, const Texts& rows) const
    {
        return soon([&] {
            const auto answer = readResultRows(draft.data, question);
            return answer.ok() && answer->rows == rows;
        });
    }
};

// Shard 0 logs the source, odd shards count, and the others join the counts with the source.
void addStages(ClusterSnapshot& snapshot)
{
    snapshot.stages.resize(2);
    snapshot.stages[0].name = "counts";
    snapshot.stages[0].inputs = {{"t", 0}};
    snapshot.stages[0].figures = {.valueErrors = 3, .firstError = "division by zero"};
    snapshot.stages[1].name = "joined";
    snapshot.stages[1].inputs = {{"t", 0}, {"counts", 1}};
    snapshot.stages[1].output = "result";
    for (ShardSnapshot& shard : snapshot.shards)
        shard.stage = shard.id.value == 0 ? 0 : 2 - shard.id.value % 2;
}

}  // namespace

class SqlConsoleTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void password_ofATable_isNotSaved()
    {
        SqlDesk desk;
        desk.draft.query = desk.table + "CREATE TABLE n (k TEXT) WITH (connector = 'postgres', ";
        desk.draft.query += "password = 'sesame', url = 'host=" + desk.at("") + "');";
        desk.draft.query += "SELECT t.k FROM t JOIN n ON n.k = t.k";
        QVERIFY(desk.jobs.save(desk.draft).error().message.find("~/.pgpass") != std::string::npos);
    }

    void job_startsIsReprocessedAndResumes_andARecordCanBeFollowed()
    {
        SqlDesk desk;
        desk.draft.query = desk.table + "CREATE MATERIALIZED VIEW sums AS\n";
        desk.draft.query += "SELECT k, sum(amount) AS total FROM t GROUP BY k;\n";
        desk.draft.sinks = {"jsonl:" + desk.at("out")};
        QVERIFY(desk.starts(JobNeed::kStart) && desk.shows({}, {{"a", "3"}, {"b", "3"}}));
        desk.draft.sinks[0] += "?view=sums";
        desk.draft.query +=
            "CREATE MATERIALIZED VIEW ties AS SELECT total, count(*) FROM sums GROUP BY total;";
        QVERIFY(desk.starts(JobNeed::kApply) && desk.shows({.name = "ties"}, {{"3", "2"}}));
        desk.draft.query.insert(desk.draft.query.find("count(*)"), "2 * ");
        QVERIFY(desk.starts(JobNeed::kReprocess) && desk.shows({.name = "ties"}, {{"3", "4"}}));
        QVERIFY(desk.stops() && desk.shows({.words = "=b"}, {{"b", "3"}}));
        QCOMPARE(draftOfDirectory(desk.draft.data)->query, desk.draft.query);
        desk.draft.background = false;
        QVERIFY(desk.starts(JobNeed::kResume) && desk.stops());

        const auto link = ArchiveLink::open(desk.draft.data);
        EngineBridge bridge(**link);
        bridge.insight() = consoleInsight(desk.draft.data);
        QVERIFY(soon([&] { return bridge.newest() != nullptr; }));
        CorrelationView view(bridge, desk.theme);
        view.searchOffset(2);
        QVERIFY(soon([&] { return view.findChild<StageCard*>() != nullptr; }));
        QCOMPARE(view.findChild<StageCard*>()->stage().title, QStringLiteral("t: t.csv line 3"));
        QVERIFY(view.findChildren<StageCard*>().back()->stage().title.startsWith(u"View "));
    }

    void directory_ofAnInsert_resumesWithoutASecondSink()
    {
        SqlDesk desk;
        desk.draft.query = desk.table + "CREATE TABLE o (k TEXT) WITH (uri = 'csv:" + desk.at("o");
        desk.draft.query += "'); INSERT INTO o SELECT k FROM t";
        QVERIFY(desk.starts(JobNeed::kStart) && desk.stops());
        const JobDraft stored = *draftOfDirectory(desk.draft.data);
        QVERIFY(stored.sinks.empty() && stored.query == desk.draft.query);
    }

    void graph_placesAStageAfterItsInputs()
    {
        ClusterSnapshot snapshot;
        addStages(snapshot);
        snapshot.sink.uri = "csv:out";
        const std::vector<PipelineNode> nodes = pipelineNodesOf(snapshot, StageMoment::kNow);
        QCOMPARE(nodes.at(2).inputs, (std::vector<std::size_t>{0, 1}));
        QCOMPARE(nodes.at(2).column, 2);
        QCOMPARE(nodes.at(3).inputs, std::vector<std::size_t>{2});
        QVERIFY(stageText(nodes[1].card).contains(u"Errors: 3"));
    }

    void graph_namesTheInputOfConstantRows()
    {
        ClusterSnapshot snapshot;
        addStages(snapshot);
        snapshot.stages.front().inputs.clear();
        snapshot.stages.front().output.clear();
        const std::vector<PipelineNode> nodes = pipelineNodesOf(snapshot, StageMoment::kNow);
        QVERIFY(stageText(nodes.at(1).card).contains(u"from VALUES"));
    }

    void operatorsPage_namesTheFirstValueError()
    {
        ConsoleBench bench;
        bench.link.setEdit(addStages);
        bench.run(2);
        OperatorsView view(bench.bridge, bench.theme);
        view.show();
        QVERIFY(says(view, "3 (division by zero)"));
    }

    void board_filtersByStage_andRefusesAMergeAcrossStages()
    {
        ConsoleBench bench;
        bench.link.setEdit(addStages);
        BoardView view(bench.bridge, bench.theme);
        view.show();
        bench.run(2);
        bench.bridge.selectShards({ShardId{1}, ShardId{2}}, ShardId{1});
        view.findChild<QAction*>(QStringLiteral("boardMerge"))->trigger();
        QVERIFY(says(view, "Only shards of the same stage") && bench.link.sent().empty());
        for (auto* box : view.findChildren<QComboBox*>())
            box->setCurrentText(QStringLiteral("result: joined"));
        QCOMPARE(view.findChild<ShardBoard*>()->shownShards().size(), 7U);
    }
};

QTEST_MAIN(SqlConsoleTest)
#include "tst_sql_console.moc"

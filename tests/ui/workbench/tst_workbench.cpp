// The workbench as a user operates it, over real files, nats-server and engines.
#include "app/console/jobs/local_jobs.h"
#include "app/links/network_link.h"
#include "engine/connectors/sink/real/sqlite_connection.h"
#include "tests/support/fake_jobs.h"
#include "tests/support/job_watchdog.h"
#include "tests/support/shown_words.h"
#include "tests/ui/workbench/sql_folder.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/handbook.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/workbench.h"

#include <QApplication>
#include <QComboBox>
#include <QCompleter>
#include <QLineEdit>
#include <QMenu>
#include <QPushButton>
#include <QSettings>
#include <QSignalSpy>
#include <QTableView>
#include <QTest>
#include <QTextBrowser>
#include <QTreeWidget>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

constexpr char kSmallEngine[] = "[run]\npredictor = \"off\"\nnodes = 1\nshards = 2\n";

struct Bench : test::SqlFolder {
    Theme theme;
    test::JobWatchdog watchdog{folder.path()};
    FakeJobs fake;
    LocalJobs jobs{{folder.path(), QStringLiteral(FORESHARD_BIN_DIR "/foreshard")}};
    std::unique_ptr<EngineLink> link;
    WorkbenchHost host{sql};
    std::optional<Workbench> page;

    ~Bench()
    {
        for (const JobStatus& job : jobs.jobs())
            if (jobs.stop(job.entry.where).ok())
                soon([&] { return !jobs.status(job.entry).active(); });
    }
    void open(JobService& service, const JobDraft& draft = {})
    {
        page.emplace(theme, service, host, nullptr);
        page->resize(1050, 740);
        page->edit(draft);
        page->show();
    }
    bool soon(const std::function<bool()>& condition) const
    {
        if (QTest::qWaitFor(condition, 90'000)) return true;
        for (const QLabel* label : page->findChildren<QLabel*>())
            if (label->isVisible()) qWarning() << label->text();
        qWarning("%s", page->draft().query.c_str());
        return false;
    }
    // Of an open dialog, if that has one.
    template <class Widget>
    Widget& control(const char* name) const
    {
        const QWidget* dialog = QApplication::activeModalWidget();
        for (auto* one : (dialog != nullptr ? dialog : &*page)->findChildren<Widget*>())
            if (one->accessibleName() == QLatin1String(name)) return *one;
        qFatal("no control is called %s", name);
    }
    void type(const char* name, const std::string& text) const
    {
        control<QLineEdit>(name).setText(QString::fromStdString(text));
    }
    void choose(const char* name, const char* text) const
    {
        control<QComboBox>(name).setCurrentText(QLatin1String(text));
    }
    QPushButton* button(const char* text) const
    {
        for (auto* one : page->findChildren<QPushButton*>())
            if (one->isVisible() && one->isEnabled()
                && one->text().remove(u'\u2026') == QLatin1String(text))
                return one;
        return nullptr;
    }
    bool offers(const char* text) const
    {
        return soon([&] { return button(text) != nullptr; });
    }
    bool press(const char* text) const
    {
        if (!offers(text)) return false;
        button(text)->click();
        return true;
    }
    bool says(const std::string& text) const
    {
        return soon([&] { return showsText(*page, QString::fromStdString(text)); });
    }
    bool doubleClick(const char* text, qsizetype nth = 0) const
    {
        const auto& tree = control<QTreeWidget>("Catalog");
        const auto items = [&] { return tree.findItems(QLatin1String(text), Qt::MatchRecursive); };
        if (!soon([&] { return items().size() > nth; })) return false;
        const QPoint at = tree.visualItemRect(items().at(nth)).center();
        QTest::mouseClick(tree.viewport(), Qt::LeftButton, {}, at);
        QTest::mouseDClick(tree.viewport(), Qt::LeftButton, {}, at);
        return true;
    }
    void trigger(const char* text) const
    {
        for (QMenu* menu : page->findChildren<QMenu*>()) {
            for (QAction* action : menu->actions())
                if (action->text() == QLatin1String(text)) action->trigger();
            menu->close();
        }
    }
    bool submit(const char* text) const
    {
        return press(text) && soon([] { return QApplication::activeModalWidget() == nullptr; });
    }
    void ask(const char* select) const
    {
        auto& scratch = control<SqlEditor>("Ad hoc query");
        control<QTabWidget>("Parts of the job").setCurrentWidget(&scratch);
        scratch.replaceText(QLatin1String(select));
        QTest::keyClick(&scratch, Qt::Key_Return, Qt::ControlModifier);
    }
    // The last cell of the first row.
    bool shows(const char* text) const
    {
        const QAbstractItemModel* rows = control<QTableView>("Rows of the query").model();
        return soon([&] {
            return rows->index(0, rows->columnCount() - 1).data().toString() == QLatin1String(text);
        });
    }
    bool runs()
    {
        return soon(
            [this] { return !jobs.jobs().empty() && jobs.jobs()[0].state == JobState::kRunning; });
    }
    void offerRunningJob()
    {
        host.asker = [this](const SavedCluster& job) {
            const std::string endpoint = jobs.status(job).endpoint;
            if (!link && !endpoint.empty()) link = NetworkLink::remote(endpoint, true, {}).value();
            return link ? link->asker() : AskEngine();
        };
    }
};

std::string resultRows(std::size_t count)
{
    return "Result rows: " + formatCount(count).toStdString() + ',';
}

}  // namespace

class WorkbenchTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase()
    {
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, settings_.path());
    }

    void dailyCount_ofAnUnsortedFile_reachesSqliteWhole_withTheSuggestedSettings()
    {
        Bench b;
        const test::Reviews reviews(4000);
        b.offerRunningJob();
        b.open(b.jobs, {.text = kSmallEngine});
        QVERIFY(b.press("Add file"));
        b.type("Path", b.append("reviews.csv", reviews.csv));
        QVERIFY(b.submit("Test and add") && b.doubleClick("reviews.csv")
                && b.says("The watermark waits"));
        QVERIFY(b.press("Build a query") && b.offers("Write SQL"));
        b.type("Group by", "vendorId");
        b.type("Window size", "1d");
        b.choose("Sink", "SQLite");
        b.type("Sink path", b.at("out.db"));
        QVERIFY(b.submit("Write SQL") && b.says(resultRows(reviews.vendorDays.size())));
        QVERIFY(b.press("Save and start") && b.runs() && !b.page->isModified());
        QVERIFY(b.soon([&] {
            const auto sink = sqliteConnection(b.at("out.db"), SqliteAccess::kRead);
            if (!sink->connect().ok()) return false;
            const auto found =
                sink->run({"SELECT count(*) || ' ' || sum(count) FROM reviews_summary"});
            return found.ok() && *found == std::to_string(reviews.vendorDays.size()) + " 4000";
        }));

        QVERIFY(b.doubleClick("reviews_summary", 1) && b.says("of the running job's views"));
        b.ask(
            "SELECT sum(count) FROM reviews_summary WHERE window_start < TIMESTAMP '2005-06-01 "
            "00:00:00'");
        QVERIFY(b.says("Result rows: 1.") && b.shows("1"));
        b.ask("SELECT (sum(count) / 16000 * 100)::int FROM reviews_summary");
        QVERIFY(b.shows("25"));
        b.ask("SELECT * FROM reviews_sumary");
        QVERIFY(b.says("Line 1, column 15"));

        const AskEngine smallReplies = [ask = b.link->asker()](Command command,
                                                               std::chrono::milliseconds patience) {
            auto& question = std::get<ResultsCommand>(command.body);
            if (question.limit == ResultsCommand::kAll) question.bytesMax = 100;
            return ask(command, patience);
        };
        const PreparedQuery cut = b.sql->prepareOnViews("TABLE reviews_summary", smallReplies);
        QVERIFY(cut.query && cut.query(0)->coverage == QueryRows::Coverage::kPartOfViews);
    }

    void streams_areListed_joinedByTheForm_followed_andDeployed()
    {
        const test::NatsServer server;
        test::publishTo(
            server, "ORDERS",
            {R"({"id":1,"ts":"2024-01-01T10:00:01Z"})", R"({"id":2,"ts":"2024-01-01T10:00:02Z"})"});
        test::publishTo(server, "PAYMENTS", {R"({"order_id":1,"ts":1704103203000})"});
        Bench b;
        std::string deployed;
        b.host.clusters = [] {
            return std::vector{SavedCluster{ClusterKind::kConnect, QStringLiteral("ipc://c"),
                                            QStringLiteral("shop")}};
        };
        b.host.deploy = [&](const SavedCluster&, const JobDraft& job, std::uint32_t, QWidget*,
                            const WorkbenchHost::Deployed& done) {
            done(std::exchange(deployed, job.query).empty() ? Error{Errc::kBusy, "no leader yet"}
                                                            : Result<bool>(true));
        };
        b.open(b.fake);
        QVERIFY(b.press("Add server"));
        b.choose("Server type", "NATS JetStream");
        b.type("Server address", "127.0.0.1:" + std::to_string(server.port));
        QVERIFY(b.submit("Test and add") && b.doubleClick("ORDERS") && b.says("Rows of orders"));
        QVERIFY(b.doubleClick("PAYMENTS") && b.says("Rows of payments"));
        QVERIFY(b.press("Build a query") && b.offers("Write SQL"));
        b.choose("Join with", "payments");
        b.type("Filter", "nothing > 1");
        QVERIFY(b.press("Write SQL") && b.says("'nothing'"));
        b.type("Filter", "");
        QVERIFY(b.submit("Write SQL") && b.says("Input: all 3 rows") && b.shows("1"));
        test::publishTo(server, "PAYMENTS", {R"({"order_id":2,"ts":1704103204000})"});
        QVERIFY(b.says("Input: all 4 rows") && b.shows("2"));
        b.choose("Run on", "shop");
        QVERIFY(b.press("Deploy") && b.says("no leader yet") && b.page->isModified());
        QVERIFY(b.press("Deploy") && !b.page->isModified() && b.fake.calls.isEmpty());
        QVERIFY(deployed.starts_with("SET dialect = 'postgresql';\n\nCREATE TABLE orders"));
        QVERIFY(deployed.find("ts TIMESTAMPTZ") != std::string::npos);
        QVERIFY(deployed.find("JOIN tumble(payments") != std::string::npos);
    }

    void removedServer_isReadOnlyOnRequest()
    {
        const test::NatsServer server;
        test::publishTo(server, "CHANGES", {R"({"op":"c","source":{},"after":{"n":7}})"});
        Bench b;
        const std::string address =
            b.sql->add("nats:" + test::urlOf(server.port) + "/any")->address;
        b.open(b.fake, {.query = b.sql->declare({address, "CHANGES"}, {})->statement});
        QVERIFY(b.shows("7") && b.page->draft().query.find("'debezium'") != std::string::npos);
        auto& tree = b.control<QTreeWidget>("Catalog");
        Q_EMIT tree.customContextMenuRequested(tree.visualItemRect(tree.topLevelItem(0)).center());
        b.trigger("Remove from the catalog");
        b.ask("SELECT n + 1 FROM changes");
        QVERIFY(b.says("not contacted") && b.press("Connect and read") && b.shows("8"));
    }

    void lateRowsAndOpenWindows_areReported_andRepairedWithOneClick()
    {
        Bench b;
        const test::Reviews reviews(500);
        b.fake.need = {};
        b.open(b.fake, {.query = "CREATE TABLE r (vendorId INT, date TIMESTAMP, WATERMARK FOR date "
                                 "AS date - INTERVAL '5' SECOND) WITH (path = '"
                                 + b.append("r.csv", reviews.csv)
                                 + "'); SELECT count(*) FROM tumble(r, date, INTERVAL '1' DAY) "
                                   "GROUP BY vendorId, window_start, window_end"});
        QVERIFY(b.says("Late rows") && b.press("Save and start")
                && b.says("will be missing from the results"));
        QVERIFY(b.press("Cancel") && b.fake.calls.isEmpty());
        QVERIFY(b.press("Include late rows") && b.press("Close when idle"));
        QVERIFY(b.says(resultRows(reviews.vendorDays.size())));
        QVERIFY(!showsText(*b.page, QStringLiteral("\u25B3")));
    }

    void adHocQuery_readsTheEditorsViews_andIsNoPartOfTheJob()
    {
        Bench b;
        b.open(b.fake, {.query = b.table()
                                 + "CREATE MATERIALIZED VIEW v AS SELECT k, sum(amount) AS s FROM "
                                   "t GROUP BY k; SELECT k FROM t"});
        b.ask("SELECT 0;\nSELECT sum(s) FROM v");
        QVERIFY(b.shows("6"));
        b.append("t.csv", "c,4\n");
        QVERIFY(b.shows("10") && b.says("Input: all 4 rows") && !b.page->isModified());
        b.ask("SELECT 0;\nSELECT nothing FROM v");
        QVERIFY(b.says("Line 2, column 8"));
    }

    void newJob_showsTheFirstSteps()
    {
        Bench b;
        b.open(b.jobs, {.text = kSmallEngine});
        QVERIFY(b.says("1. Add a file or a server"));
    }

    void flagJob_withoutRows_answersAQueryOnItsNumbers()
    {
        Bench b;
        b.offerRunningJob();
        b.open(b.jobs, {.text = kSmallEngine,
                        .name = "Empty",
                        .sources = {"csv:" + b.append("f.csv", "k,t\n")},
                        .job = {.key = "k",
                                .time = "t",
                                .aggregates = "count",
                                .operation = "daily=window:tumbling?size=1d"}});
        QVERIFY(b.press("Save and start") && b.runs() && b.doubleClick("daily"));
        b.ask("SELECT coalesce(sum(count), 7) FROM daily");
        QVERIFY(b.shows("7"));
    }

    void flagJob_isPreviewedAndQueried_andItsDirectoryResumes()
    {
        Bench b;
        b.offerRunningJob();
        b.open(b.jobs,
               {.text = kSmallEngine,
                .name = "Flags",
                .sources = {"csv:"
                            + b.append("f.csv", "k,t\na,2020-03-02 10:00\na,2020-03-01 10:00\n")},
                .job = {.key = "k",
                        .time = "t",
                        .aggregates = "count",
                        .operation = "daily=window:tumbling?size=1d"}});
        QVERIFY(b.press("Include late rows") && b.says(resultRows(2)));
        QVERIFY(b.press("Save and start") && b.runs() && b.doubleClick("daily"));
        b.ask("SELECT sum(count) FROM daily WHERE key = 'a'");
        QVERIFY(b.shows("2"));
        const JobStatus job = b.jobs.jobs().at(0);
        QVERIFY(b.jobs.stop(job.entry.where).ok() && b.offers("Save and resume")
                && QFile::remove(job.entry.where));
        const SavedCluster directory{ClusterKind::kOpen, QString::fromStdString(job.data)};
        saveCluster(directory);
        QVERIFY(b.page->edit(*b.jobs.load(directory), directory));
        QVERIFY(b.says("continues from its current position") && b.press("Save")
                && b.says("The job is saved"));
        QVERIFY(savedClusters().empty());
        b.trigger("Copy to a SQL job");
        QVERIFY(b.soon([&] { return b.page->draft().usesSql(); }) && b.says(resultRows(2)));
        QVERIFY(b.page->draft().file.isEmpty() && b.page->draft().data != job.data);
    }

    void job_keepsWhatTheUserDoesNotTouch()
    {
        Bench b;
        JobDraft job = b.fake.job;
        job.sources = {"a=csv:/a.csv", "b=jsonl:/b"};
        job.sinks = {"sqlite:/o.db?table=t&form=log", "postgresql://h/d?table=t"};
        job.dialect = {"delimiter=,", "null=NA", "null=-", "max-future=off"};
        job.job.operation = "a=lua:/x.lua\nb=topk?of=n&k=2";
        job.job.lets = {"x=1 +\n2"};
        job.value = "n";
        job.rate = "250";
        job.follow = job.untilEnd = job.guarded = true;
        job.background = false;
        b.open(b.fake, job);
        QCOMPARE(b.page->draft(), job);
        job = {.file = job.file,
               .name = "a",
               .data = "/d",
               .sqlFile = b.append("job.sql", "SELECT 1;\r\n")};
        QVERIFY(b.page->edit(job));
        QCOMPARE(b.page->draft(), job);
    }

    void text_isMarkedAsOutdated_afterARollback()
    {
        Bench b;
        std::uint32_t version = 2;
        b.host.version = [&version](const SavedCluster&) { return version; };
        b.open(b.fake, b.fake.job);
        QVERIFY(!showsText(*b.page, QStringLiteral("since changed")));
        b.fake.job.text += "\nnodes = 2";
        QVERIFY(b.says("The job has since changed"));
        QVERIFY(b.page->edit({.query = "SELECT 2"},
                             SavedCluster{ClusterKind::kConnect, QStringLiteral("ipc://c")}));
        QVERIFY(!showsText(*b.page, QStringLiteral("since changed")));
        version = 3;
        QVERIFY(b.says("changed to version 3"));
    }

    void clusterJob_keepsItsRelativePaths_andItsEditorKeepsTheFocus()
    {
        Bench b;
        std::uint32_t version = 2;
        std::pair<std::string, std::uint32_t> sent;
        WorkbenchHost::Deployed finish;
        b.host.version = [&version](const SavedCluster&) { return version; };
        b.host.deploy = [&](const SavedCluster&, const JobDraft& job, std::uint32_t edited,
                            QWidget*, const WorkbenchHost::Deployed& done) {
            sent = {job.query, edited};
            finish = done;
        };
        b.open(b.fake);
        const std::string sql = b.table()
                                + "CREATE TABLE o (n BIGINT) WITH (path = 'o.csv');"
                                  "INSERT INTO o SELECT 1 FROM t";
        QVERIFY(b.page->edit({.query = sql},
                             SavedCluster{ClusterKind::kConnect, QStringLiteral("ipc://c")}));
        const QSignalSpy leaves(&*b.page, &Workbench::deployed);
        version = 3;

        QVERIFY(b.press("Deploy"));
        QCOMPARE(sent, std::pair(sql, 2U));
        b.ask("SELECT 1");
        finish(true);

        QCOMPARE(leaves.size(), 0);
        QVERIFY(b.press("Deploy"));
        finish(true);
        QCOMPARE(leaves.size(), 1);
    }

    void tabKey_followsTheLayout()
    {
        Bench b;
        b.open(b.fake, b.fake.job);
        QVERIFY(QTest::qWaitForWindowActive(&*b.page));
        b.button("Add source")->setFocus();
        QTest::keyClick(b.page->focusWidget(), Qt::Key_Tab);
        QCOMPARE(b.page->focusWidget()->accessibleName(), QStringLiteral("Filter"));
    }

    void edit_saysThatReprocessingIsNeeded_andAsksBeforeIt()
    {
        Bench b;
        b.fake.state.state = JobState::kRunning;
        b.open(b.fake, b.fake.job);
        QVERIFY(b.says("No reprocessing is needed"));
        b.fake.need = {JobNeed::kReprocess, true};
        b.type("Aggregates", "max(n)");
        QVERIFY(b.says("Reprocessing is needed"));
        QVERIFY(b.press("Save and restart") && b.says("Retention has deleted")
                && b.fake.calls.isEmpty());
        QVERIFY(b.press("Reprocess"));
        QCOMPARE(b.fake.calls.join(u' '), QStringLiteral("save reprocess"));
    }

    void guardedJobAsks_andAReadOnlyConsoleCannotSave()
    {
        Bench b;
        const JobDraft job{.guarded = true, .query = b.table() + "SELECT sum(amount) FROM t"};
        b.open(b.fake, job);
        QVERIFY(b.press("Save") && b.says("Save the job t?") && b.press("Cancel")
                && b.fake.calls.isEmpty());
        b.host.readOnly = true;
        b.open(b.fake, job);
        QVERIFY(b.shows("6") && b.button("Save") == nullptr
                && b.button("Save and start") == nullptr);
    }

    void unsavedText_isLostOnlyAfterAQuestion()
    {
        Bench b;
        b.open(b.fake);
        QVERIFY(!b.page->isModified() && b.page->confirmDiscard());
        b.control<SqlEditor>("SQL statements").replaceText(QStringLiteral("-- mine"));
        const auto answer = [&b](const char* text) {
            QTimer::singleShot(0, &*b.page, [&b, text] { b.press(text); });
        };
        QVERIFY(b.page->edit({}, SavedCluster{ClusterKind::kConnect, QStringLiteral("ipc://c")}));
        QVERIFY(b.offers("Deploy"));
        answer("Keep editing");
        QVERIFY(!b.page->edit({}) && b.page->draft().query == "-- mine");
        answer("Discard");
        QVERIFY(b.page->edit({}) && b.page->draft().query == "SET dialect = 'postgresql';\n\n");
        b.ask("SELECT 1");
        answer("Keep editing");
        QVERIFY(!b.page->confirmDiscard());
    }

    void editor_marksTheError_completesTheName_andOpensTheReference()
    {
        Bench b;
        b.open(b.fake, {.query = "CREATE TABLE t (amount INT) WITH (uri = 'csv:missing.csv'); "
                                 "SELECT '\u00FC' AS u FROM t WHERE 1 < am + 1"});
        QVERIFY(b.says("Line 1, column ") && b.button("Save") == nullptr
                && b.press("Go to the error"));
        auto* editor = &b.control<SqlEditor>("SQL statements");
        QCOMPARE(editor->textCursor().selectedText(), QStringLiteral("am"));
        QTest::keyClicks(editor, QStringLiteral("amo"));
        QTest::keyClick(editor->findChild<QCompleter*>()->popup(), Qt::Key_Tab);
        QVERIFY(editor->sql().endsWith(u"1 < amount + 1"));
        QVERIFY(b.soon([&] { return editor->extraSelections().isEmpty(); }));
        QTest::keyClick(editor, Qt::Key_F1);
        const auto* text = b.page->findChild<Handbook*>()->findChild<QTextBrowser*>();
        QVERIFY(text->isVisible() && text->toPlainText().startsWith(u"Queries"));
    }

private:
    QTemporaryDir settings_;
};

QTEST_MAIN(WorkbenchTest)
#include "tst_workbench.moc"

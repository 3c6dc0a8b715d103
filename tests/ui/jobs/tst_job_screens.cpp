// The Job menu, addresses and the export, over a fake job service.
#include "tests/support/console_bench.h"
#include "tests/support/fake_jobs.h"
#include "tests/support/shown_words.h"
#include "ui/start/form_parts.h"
#include "ui/start/job_bar.h"
#include "ui/start/job_texts.h"
#include "ui/views/result_texts.h"
#include "ui/views/results_view.h"
#include "ui/window/cluster_window.h"
#include "ui/window/command_palette.h"
#include "ui/window/status/standing.h"
#include "ui/workbench/connector_address.h"

#include <QComboBox>
#include <QListWidget>
#include <QMessageBox>
#include <QProgressBar>
#include <QSettings>
#include <QTableView>
#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

template <class Condition>
bool soon(Condition condition)
{
    return QTest::qWaitFor(condition, 30'000);
}

// Null unless it can be pressed.
QPushButton* button(const QWidget& parent, const char* start)
{
    for (auto* one : parent.findChildren<QPushButton*>())
        if (one->isVisible() && one->isEnabled()
            && one->text().remove(u'\u2026') == QLatin1String(start))
            return one;
    return nullptr;
}

bool press(const QWidget& parent, const char* text)
{
    if (!soon([&] { return button(parent, text) != nullptr; })) return false;
    button(parent, text)->click();
    return true;
}

bool says(const QWidget& widget, const char* text)
{
    return soon([&] { return showsText(widget, QLatin1String(text)); });
}

struct Screens {
    Theme theme;
    FakeJobs jobs;
    std::unique_ptr<QDialog> shown;

    // The job's bar, and a button for each action.
    QDialog& page(bool readOnly = false)
    {
        auto made = std::make_unique<QDialog>();
        auto* actions = new JobActions({theme, jobs, readOnly}, {}, made.get());
        actions->setTarget(jobs.state);
        (new JobBar(*actions, made.get()))->showStatus(jobs.state);
        for (QAction* action : actions->findChildren<QAction*>())
            makeActionButton(action, made.get());
        QObject::connect(actions, &JobActions::noted, new QLabel(made.get()), &QLabel::setText);
        return show(std::move(made));
    }
    template <class Dialog>
    Dialog& show(std::unique_ptr<Dialog> dialog)
    {
        shown = std::move(dialog);
        shown->show();
        return static_cast<Dialog&>(*shown);
    }
};

}  // namespace

class JobScreensTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void init()
    {
        settings_.emplace();
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, settings_->path());
    }

    void lag_isATime_orElseTheUnreadInput()
    {
        ClusterSnapshot live;
        live.source.sight = {{}, "messages", {}, 1, 17};
        QCOMPARE(sourceLagText(live), QStringLiteral("17 messages"));
        live.flow.measured = true;
        live.flow.lagMs = 300;
        QCOMPARE(sourceLagText(live), QStringLiteral("0.3 s"));
    }

    void resume_ofADamagedJob_showsTheErrorOnce()
    {
        Screens s;
        s.jobs.damaged = true;
        s.jobs.state.state = JobState::kFailed;
        s.jobs.state.error = "line 3 is invalid";
        const QDialog& page = s.page();
        QVERIFY(press(page, "Resume") && says(page, "Fix the error shown above"));
        QCOMPARE(std::ranges::count(
                     page.findChildren<QLabel*>(), true,
                     [](const QLabel* one) { return one->text().contains(u"line 3 is invalid"); }),
                 1);
    }

    void news_ofAMove_namesTheShardOnce()
    {
        const QString asked = QStringLiteral("Move shard 10 to node 1");
        QCOMPARE(replyNewsText(asked, QStringLiteral("shard 10: node 0 to node 1, replaying 7")),
                 QStringLiteral("Move shard 10 to node 1: replaying 7"));
        QCOMPARE(replyNewsText(QStringLiteral("Move shard 0.5 to m1"),
                               QStringLiteral("shard 0.5: m0 to m1, replaying 7")),
                 QStringLiteral("Move shard 0.5 to m1: replaying 7"));
        QVERIFY(replyNewsText(asked, QStringLiteral("shard 1: busy")).endsWith(u"shard 1: busy"));
    }

    void readOnlyConsole_offersNoChange()
    {
        Screens s;
        const QDialog& page = s.page(true);
        for (const char* change : {"New job", "Resume", "Edit", "Duplicate", "Delete"})
            QVERIFY2(button(page, change) == nullptr, change);
        QVERIFY(press(page, "Copy as command"));
    }

    void guardedJob_resumesOnlyAfterAConfirmation()
    {
        Screens s;
        s.jobs.job.guarded = true;
        const QDialog& page = s.page();
        QVERIFY(press(page, "Resume") && says(page, "Start the job orders?"));
        QVERIFY(s.jobs.calls.isEmpty());
        QVERIFY(press(page, "Start"));
        QCOMPARE(s.jobs.calls, {QStringLiteral("start")});
    }

    void deletion_namesTheDataThatIsLost_andCanBeCancelled()
    {
        Screens s;
        s.jobs.job.createdData = s.jobs.job.data;
        const QDialog& page = s.page();
        QVERIFY(press(page, "Delete") && says(page, "/data/orders are deleted")
                && press(page, "Cancel"));
        QVERIFY(s.jobs.calls.isEmpty());
    }

    void duplicate_hasItsOwnNameFileAndData()
    {
        Screens s;
        JobDraft copy;
        connect(s.page().findChild<JobActions*>(), &JobActions::editRequested, this,
                [&copy](const JobDraft& draft) { copy = draft; });
        QVERIFY(press(*s.shown, "Duplicate"));
        QVERIFY(copy.file.isEmpty() && copy.data.empty() && copy.job == s.jobs.job.job);
        QCOMPARE(copy.name, "orders copy");
    }

    void bar_offersResume_andShowsErrorsAndProgress()
    {
        Screens s;
        QWidget window;
        JobActions actions({s.theme, s.jobs}, {}, &window);
        JobBar bar(actions, &window);
        window.show();
        const JobStatus directory{{ClusterKind::kOpen, QStringLiteral("/d")}, JobState::kStopped};
        actions.setTarget(directory);
        bar.showStatus(directory);
        QVERIFY(button(bar, "Resume") != nullptr);
        bar.showStatus({s.jobs.state.entry, JobState::kFailed, 0, "full: use another --data"});
        QVERIFY(says(bar, "full: use another data directory"));
        bar.showStatus({s.jobs.state.entry, JobState::kReprocessing, 40});
        QCOMPARE(bar.findChild<QProgressBar*>()->value(), 40);
        bar.showStatus({s.jobs.state.entry, JobState::kRunning});
        QVERIFY(bar.isHidden());
    }

    void palette_findsStopSinkAndKafka_andNoPause()
    {
        ConsoleBench bench;
        FakeJobs jobs;
        MainWindow window(bench.bridge, bench.theme, {.persist = false});
        JobActions actions({bench.theme, jobs}, {}, &window);
        actions.setTarget({jobs.state.entry, JobState::kRunning});
        window.insertMenu(actions.makeMenu());
        window.openPalette();
        const auto first = [palette = window.findChild<CommandPalette*>()](const char* word) {
            palette->findChild<QLineEdit*>()->setText(QLatin1String(word));
            return palette->findChild<QListWidget*>()->model()->index(0, 0).data().toString();
        };
        QCOMPARE(first("stop"), actions.action(JobAct::kStop)->text());
        QCOMPARE(first("sink"), actions.action(JobAct::kEdit)->text());
        QCOMPARE(first("kafka"), actions.action(JobAct::kNew)->text());
        QVERIFY(!first("pause").startsWith(u"Pause"));
        QVERIFY(first("freeze view").startsWith(u"Freeze view"));
    }

    void login_isEncodedInTheAddress()
    {
        ConnectorAddress address = splitAddress(
            ConnectorRole::kSource, QStringLiteral("nats:nats://h:1/ORDERS?start=latest"));
        QCOMPARE(address.target, QStringLiteral("ORDERS"));
        address.user = QStringLiteral("ann");
        address.password = QStringLiteral("a&b?%");
        const QString uri = joinAddress(ConnectorRole::kSource, address);
        QVERIFY(uri.endsWith(u"/ORDERS?start=latest&auth.user=ann&auth.password=a%26b%3F%25"));
        QCOMPARE(splitAddress(ConnectorRole::kSource, uri), address);
    }

    void results_areRoundedForReading_exceptKeysAndWholeNumbers()
    {
        ResultRows rows;
        rows.rows = {{"1.234567", "3.3333333333333335", "1234567.25", "0.000123456",
                      "9007199254740993", ""}};
        rows.headers.resize(6);
        rows.kinds.assign(6, ColumnKind::kNumber);
        rows.kinds.front() = ColumnKind::kText;
        QCOMPARE(textsOf(rows).rows.at(0).join(u' '),
                 QStringLiteral("1.234567 3.3333 1234567.25 0.0001235 9007199254740993 "));
    }

    void exportOfAllRows_ignoresTheSearch()
    {
        ConsoleBench bench;
        bench.bridge.insight().results = [](const ResultQuestion&) {
            return [](const WorkWatch&) { return Result<ResultRows>(ResultRows{}); };
        };
        bench.bridge.insight().exportResults = [](const ResultQuestion& question,
                                                  const std::string&) {
            return [question](const WorkWatch&) {
                return Result<std::size_t>(question.words.empty() ? 900U : 1U);
            };
        };
        ResultsView view(bench.bridge, bench.theme);
        view.search(QStringLiteral("ann"));
        QVERIFY(says(view, "0 of 0 rows"));
        view.exportAll(QStringLiteral("all.csv"));
        QVERIFY(says(view, "all.csv (rows: 900)"));
    }

private:
    std::optional<QTemporaryDir> settings_;
};

QTEST_MAIN(JobScreensTest)
#include "tst_job_screens.moc"

// Managing a job from its window.
#include "tests/support/fake_jobs.h"
#include "ui/deploy/deploy_dialog.h"
#include "ui/deploy/line_diff.h"
#include "ui/deploy/versions_view.h"
#include "ui/start/job_bar.h"
#include "ui/window/main_window.h"

#include <QCheckBox>
#include <QLabel>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QTableView>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

constexpr int kScreenPatienceMs = 30'000;

struct JobLink final : EngineLink {
    ClusterSnapshot status;
    LinkState connection = LinkState::kConnected;
    JobReport plan{.state = JobTaskState::kDone, .plan = {JobMethod::kStart}};
    JobVersions versions;
    std::vector<ManageJobCommand> sent;
    std::function<void()> listener;

    void setListener(std::function<void()> wake) override { listener = std::move(wake); }
    SnapshotPtr latest() const override { return std::make_shared<ClusterSnapshot>(status); }
    std::uint64_t send(Command command) override
    {
        if (const auto* manage = std::get_if<ManageJobCommand>(&command.body))
            sent.push_back(*manage);
        return sent.size() + 1;
    }
    std::vector<CommandReply> takeReplies() override { return {}; }
    AskEngine asker() override
    {
        return [report = plan, list = versions](const Command& command, std::chrono::milliseconds) {
            CommandReply reply;
            reply.job = command.dryRun ? encodeFields(report) : encodeFields(list);
            return Result<CommandReply>(reply);
        };
    }
    LinkState state() const override { return connection; }
    std::string description() const override { return "cluster"; }
    bool readOnly() const override { return false; }
};

struct JobWindow {
    Theme theme;
    JobLink link;
    EngineBridge bridge{link};
    FakeJobs jobs;
    JobStatus target{{ClusterKind::kConnect, QStringLiteral("ipc://cluster")}};
    MainWindow window{bridge, theme, {.startView = QStringLiteral("versions"), .persist = false}};
    JobActions actions;
    JobBar bar{actions, &window};
    std::optional<Result<bool>> deployed;

    explicit JobWindow(JobPhase phase, Access access = {})
        : actions({theme, jobs}, std::move(access), &window)
    {
        if (phase != JobPhase::kUnmanaged) actions.stopThrough(bridge);
        if (phase >= JobPhase::kRunning)
            link.versions = {{1, 0, "ann", {}, 2, "SELECT\nsum(x)"},
                             {2, 0, "bob", {}, 2, "SELECT\nmax(x)"}};
        link.status.state = EngineState::kRunning;
        link.status.job = {phase, static_cast<std::uint32_t>(link.versions.size()), 2};
        window.addToolBar(&bar);
        window.show();
    }

    bool until(const std::function<bool()>& isSo)
    {
        const auto step = [&] {
            ++link.status.seq;
            link.status.wallMs += 10;
            link.listener();
            actions.setTarget(target);
            bar.showStatus(target);
            return isSo();
        };
        return QTest::qWaitFor(step, kScreenPatienceMs);
    }
    QPushButton* button(QStringView text) const
    {
        for (QPushButton* one : window.findChildren<QPushButton*>())
            if (one->text() == text && one->isVisible() && one->isEnabled()) return one;
        return nullptr;
    }
    bool click(QStringView text)
    {
        if (!until([&] { return button(text) != nullptr; })) return false;
        button(text)->click();
        return true;
    }
    bool shows(QStringView text)
    {
        return until([&] {
            return std::ranges::any_of(window.findChildren<QLabel*>(), [text](const QLabel* one) {
                return one->isVisible() && one->text().contains(text);
            });
        });
    }
    void deploy()
    {
        actions.deploy({.query = "SELECT 1"}, 0, &window,
                       [this](const Result<bool>& outcome) { deployed = outcome; });
    }
    VersionsView& versions() const { return *window.findChild<VersionsView*>(); }
};

}  // namespace

class DeployScreensTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void clusterWithoutJob_getsOne_throughALostConnection()
    {
        JobWindow w(JobPhase::kNoJob);
        connect(&w.actions, &JobActions::editRequested, &w.window, [&w] { w.deploy(); });
        QVERIFY(w.shows(u"no job yet") && w.click(u"Write a job\u2026"));
        QVERIFY(w.shows(u"starts the job") && w.link.sent.empty() && w.click(u"Deploy"));
        QCOMPARE(w.link.sent.at(0).sql, "SELECT 1");

        w.link.connection = LinkState::kLost;
        QVERIFY(w.shows(u"cluster to switch") && !w.deployed);
        w.link.connection = LinkState::kConnected;
        w.link.status.job = {JobPhase::kRunning, 1, 2};
        w.link.status.job.task = {w.link.sent.at(0).task, JobAction::kDeploy, JobTaskState::kDone};

        QVERIFY(w.until([&] { return w.deployed && w.button(u"Pause") != nullptr; }));
        QVERIFY(w.actions.action(JobAct::kRescale)->isEnabled());
        QVERIFY(w.deployed.value().value());
    }

    void errorInTheSql_returnsWithItsPosition()
    {
        JobWindow w(JobPhase::kRunning);
        w.link.plan = {0, JobTaskState::kFailed, "no such column", Errc::kInvalid, {3, 7}};

        w.deploy();

        QVERIFY(w.until([&] { return w.deployed.has_value(); }) && w.link.sent.empty());
        QCOMPARE(w.deployed.value().error().position.column, 7U);
    }

    void partialRollback_warnsFirst_andShowsItsFailure()
    {
        JobWindow w(JobPhase::kRunning);
        w.link.plan.plan = {JobMethod::kReprocess, true, true};
        QVERIFY(w.shows(u"compared with version 1") && w.button(u"Roll back\u2026") == nullptr);
        QCOMPARE(w.versions().findChild<QPlainTextEdit*>()->toPlainText(),
                 u"  SELECT\n- sum(x)\n+ max(x)");

        w.versions().findChild<QTableView*>()->selectRow(1);
        QVERIFY(w.click(u"Roll back\u2026") && w.shows(u"no longer be retained"));
        const auto* plan = w.window.findChild<DeployDialog*>()->findChild<QPlainTextEdit*>();
        QVERIFY(w.until([plan] { return plan->toPlainText().endsWith(u"- max(x)\n+ sum(x)"); }));
        QVERIFY(w.click(u"Roll back"));

        const ManageJobCommand sent = w.link.sent.at(0);
        QVERIFY(sent.version == 1 && sent.fromVersion == 2 && sent.acceptPartial);
        w.link.status.job.task = {sent.task, sent.action, JobTaskState::kFailed,
                                  {},        {},          "disk full"};
        QVERIFY(w.shows(u"Disk full") && w.click(u"Close") && w.shows(u"Not completed: disk full"));
    }

    void lossFoundDuringTheChange_isReviewed_andCanBeAccepted()
    {
        JobWindow w(JobPhase::kRunning);
        w.link.plan.plan = {JobMethod::kReprocess, true, false};
        w.deploy();
        QVERIFY(w.click(u"Deploy") && !w.link.sent.at(0).acceptPartial);

        w.link.status.job.task = {.id = w.link.sent.at(0).task,
                                  .state = JobTaskState::kFailed,
                                  .text = "sink csv:a would receive only new outputs",
                                  .needsPartial = true};

        QVERIFY(w.shows(u"no longer be retained") && !w.deployed);
        const auto* plan = w.window.findChild<DeployDialog*>()->findChild<QPlainTextEdit*>();
        QVERIFY(plan->toPlainText().contains(u"sink csv:a would receive only new outputs"));
        QVERIFY(w.click(u"Deploy") && w.link.sent.at(1).acceptPartial);
        QVERIFY(w.link.sent.at(1).task != w.link.sent.at(0).task);
    }

    void changeThatATopicRefuses_canApplyFromNowOn()
    {
        JobWindow w(JobPhase::kRunning);
        w.link.plan = {0, JobTaskState::kFailed, "use another topic", Errc::kUnsupported};
        w.deploy();
        QVERIFY(w.shows(u"another topic") && w.button(u"Deploy") == nullptr && !w.deployed);

        w.link.plan = {.state = JobTaskState::kDone, .plan = {JobMethod::kContinue}};
        w.window.findChild<DeployDialog*>()->findChild<QCheckBox*>()->click();

        QVERIFY(w.shows(u"only to new input") && w.click(u"Deploy"));
        QCOMPARE(w.link.sent.at(0).method, static_cast<std::uint32_t>(JobMethod::kContinue));
        QVERIFY(!w.link.sent.at(0).reprocess);
    }

    void guardedConsole_asksBeforeResuming()
    {
        std::function<void()> agree;
        JobWindow w(JobPhase::kStopped,
                    {false, true, [&agree](const DescribeChange&, std::function<void()> apply) {
                         agree = std::move(apply);
                     }});

        QVERIFY(w.shows(u"is paused") && w.click(u"Resume") && w.link.sent.empty() && agree);
        agree();

        QCOMPARE(w.link.sent.at(0).action, JobAction::kResume);
    }

    void readOnlyConsole_listsVersions_andChangesNothing()
    {
        JobWindow w(JobPhase::kRunning, {.readOnly = true});
        QVERIFY(w.shows(u"compared with version 1"));

        w.deploy();

        QCOMPARE(w.deployed.value().error().code, Errc::kReadOnly);
        QVERIFY(w.button(u"Pause") == nullptr && w.button(u"Edit this version\u2026") == nullptr);
    }

    void localJob_rollsBack_andReportsARestart()
    {
        JobWindow w(JobPhase::kUnmanaged);
        w.jobs.history = {{{.number = 1, .sql = "old"}, {.query = "old"}},
                          {{.number = 2, .sql = "new"}, {.query = "new"}}};
        w.jobs.need = {JobNeed::kReprocess};
        w.target = {.entry = w.jobs.state.entry, .state = JobState::kRunning, .restarts = 1};
        QVERIFY(w.shows(u"restarted automatically"));

        w.versions().findChild<QTableView*>()->selectRow(1);
        QVERIFY(w.click(u"Roll back\u2026") && w.click(u"Roll back"));

        QCOMPARE(w.jobs.calls.join(u' '), u"save reprocess");
        QCOMPARE(w.jobs.job.query, "old");
    }

    void diffOfLongTexts_hasEveryLine()
    {
        const QString lines = QStringLiteral("x\n").repeated(5000);
        QCOMPARE(diffLines(lines + u'a', lines + u'b').mid(4999).join(u','), u"  x,- a,+ b");
    }
};

QTEST_MAIN(DeployScreensTest)
#include "tst_deploy_screens.moc"

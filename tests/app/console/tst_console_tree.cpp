// The tree, New cluster, invitations and the Machines tab, with real processes.
#include "app/console/clusters/connections.h"
#include "engine/cluster/membership/client_invitations.h"
#include "engine/common/base/hex.h"
#include "engine/server/host/kept_log.h"
#include "engine/server/local_cluster/local_broker.h"
#include "engine/server/machine/token.h"
#include "tests/app/console/console_rig.h"
#include "ui/cluster/machine_rows.h"
#include "ui/widgets/handbook.h"
#include "ui/window/command_palette.h"
#include "ui/workbench/workbench.h"

#include <QClipboard>
#include <QComboBox>
#include <QDirIterator>
#include <QListWidget>
#include <QPlainTextEdit>
#include <QSpinBox>
#include <QTableView>

using namespace foreshard;
using namespace foreshard::ui;
using test::ConsoleRig;
using test::eventually;

namespace {

// Empty without a connection.
std::string leaderOf(const EngineBridge& bridge)
{
    if (!bridge.newest() || bridge.linkState() != LinkState::kConnected) return {};
    for (const MachineSnapshot& machine : bridge.newest()->machines)
        if (machine.leads) return machine.name;
    return {};
}

bool connects(ConsoleRig& rig, const SavedCluster& cluster, const std::string& deadMachine = {})
{
    return eventually([&] {
        const std::string leader = leaderOf(rig.bridge(cluster));
        return !leader.empty() && leader != deadMachine;
    });
}

bool createCluster(ConsoleRig& rig, int machines)
{
    if (!rig.press("New cluster")) return false;
    rig.control<QSpinBox>("Machines").setValue(machines);
    return rig.press("Create") && rig.says("has no job yet")
           && rig.button("Write its job") != nullptr && rig.press("Close")
           && connects(rig, rig.localCluster());
}

QTableView& selectMachine(ConsoleRig& rig, int row)
{
    rig.window().current()->showView(u"machines"_qs);
    auto& table = rig.control<QTableView>("Machines of the cluster");
    table.selectRow(row);
    return table;
}

bool killFirstMachine(ConsoleRig& rig)
{
    selectMachine(rig, 0);
    return rig.press("Kill") && rig.press("Kill the machine")
           && eventually([&] { return rig.button("Start") != nullptr; });
}

bool logSays(ConsoleRig& rig, const QString& text)
{
    const auto& log = rig.control<QPlainTextEdit>("Log");
    return eventually([&] {
        return (log.toPlainText().isEmpty() ? log.placeholderText() : log.toPlainText())
            .contains(text);
    });
}

Result<CommandReply> ask(const EngineBridge& bridge, CommandBody body)
{
    Command command;
    command.body = std::move(body);
    return bridge.link().asker()(command, 60s);
}

// Kills its process at the end.
struct Server : QProcess {
    ~Server() override
    {
        kill();
        waitForFinished();
    }
};

}  // namespace

class ConsoleTreeTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void helpKey_onTheWelcomePage_opensTheHandbook()
    {
        ConsoleRig rig;
        rig.window().activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(&rig.window()));
        QTest::keyClick(&rig.window(), Qt::Key_F1);
        QVERIFY(rig.window().findChild<ui::Handbook*>() != nullptr);
    }

    void savedConnection_isListedEditedAndRemoved()
    {
        ConsoleRig rig;
        SavedCluster prod{ClusterKind::kConnect, u"ipc://"_qs + rig.home.filePath(u"a"_qs),
                          u"prod"_qs, ClusterMode::kGuarded, ClusterColour::kProduction};
        saveCluster(prod);
        QVERIFY(rig.treeSays(prod, "No answer"));
        rig.click(prod);
        QVERIFY(rig.says("Nothing listens") && rig.press("Edit the connection"));
        rig.type("Name", prod.name = u"orders"_qs);
        QVERIFY(rig.press("Connect"));
        QVERIFY(savedClusters() == std::vector{prod} && rig.bridge(prod).access().guarded);
        QTest::keyClick(&rig.window().tree(), Qt::Key_Delete);
        QVERIFY(savedClusters().empty() && rig.says("Welcome to Foreshard"));
    }

    void recentFile_opensInTheWorkbench_andStartsNothing()
    {
        ConsoleRig rig;
        const SavedCluster file{ClusterKind::kStream, u"[\"csv:/orders.csv\"]"_qs};
        saveCluster(file);
        rig.click(file);
        const auto* workbench = rig.window().findChild<Workbench*>();
        QVERIFY(workbench != nullptr && workbench->isVisible());
        QCOMPARE(workbench->draft().sources.at(0), "csv:/orders.csv");
        QVERIFY(LocalJobs({rig.home.path(), rig.program}).jobs().empty());
    }

    void firstJob_opensOnTheOverview_whateverPageWasLeft()
    {
        ConsoleRig rig;
        rig.reopen(SavedCluster{ClusterKind::kConnect, u"ipc://"_qs + rig.home.filePath(u"a"_qs)});
        rig.window().current()->showView(u"raft"_qs);
        rig.window().close();
        rig.reopen();
        QCOMPARE(rig.window().current()->currentView(), u"raft"_qs);
        const auto job = LocalJobs({rig.home.path(), rig.program})
                             .save({.name = "orders",
                                    .data = rig.home.path().toStdString() + "/data",
                                    .sources = {"csv:/orders.csv"},
                                    .job = {.key = "k"}});
        QVERIFY(job.ok());
        rig.reopen(*job);
        QCOMPARE(rig.window().current()->currentView(), u"overview"_qs);
    }

    void singleProcess_showsItsUsage_andThePaletteFindsItsLog()
    {
        ConsoleRig rig;
        const SavedCluster engine{ClusterKind::kConnect, u"ipc://"_qs + rig.home.filePath(u"s"_qs)};
        QFile input(rig.home.filePath(u"in.csv"_qs));
        QVERIFY(input.open(QIODevice::WriteOnly) && input.write("k\na\n") > 0 && input.flush());
        Server process;
        process.start(rig.program,
                      u"run --source csv:%1 --key k --predictor off --data %1.d --listen %2"_qs
                          .arg(input.fileName(), engine.where)
                          .split(u' '));
        saveCluster(engine);
        QVERIFY(rig.treeSays(engine, "rec/s") && rig.treeSays(engine, "Lag"));
        rig.click(engine);
        QVERIFY(eventually([&] { return rig.bridge(engine).newest() != nullptr; }));
        rig.window().current()->openPalette();
        auto* search = rig.window().findChild<CommandPalette*>()->findChild<QLineEdit*>();
        search->setText(u"log"_qs);
        QTest::keyClick(search, Qt::Key_Return);
        QVERIFY(rig.says("Process: CPU") && logSays(rig, u" INFO "_qs));
        QVERIFY(rig.bridge(engine).newest()->usage.memoryBytes > 1'000'000);
        rig.type("Filter the log", u"no such words"_qs);
        QVERIFY(logSays(rig, u"No line matches"_qs));
    }

    void localCluster_survivesItsFirstMachine_andOutlivesTheConsole()
    {
        ConsoleRig rig;
        const SavedCluster cluster = rig.localCluster();
        QVERIFY(createCluster(rig, 4) && rig.treeSays(cluster, "no job yet"));
        const SavedCluster socket{ClusterKind::kConnect,
                                  u"ipc://%1/m0/ctl.sock"_qs.arg(cluster.where)};
        rig.reopen(socket);
        QVERIFY(connects(rig, socket));
        const QAbstractItemModel* rows = selectMachine(rig, 3).model();
        QVERIFY(logSays(rig, u"m3 has roles node"_qs) && rig.says("m3: CPU"));
        QVERIFY(rows->index(3, MachineRow::kMemory).data().toString().endsWith(u"MB"));
        QVERIFY(killFirstMachine(rig) && connects(rig, socket, "m0"));
        rig.reopen();
        QVERIFY(connects(rig, socket, "m0"));
        selectMachine(rig, 0);
        QVERIFY(logSays(rig, u"m0 has roles"_qs));
        QVERIFY(rig.press("Start") && rig.says("m0: CPU"));
    }

    void localCluster_isStoppedStartedAndDeleted_throughTheGate()
    {
        ConsoleRig rig;
        const SavedCluster cluster = rig.localCluster();
        QVERIFY(createCluster(rig, 1));
        rig.reopen({}, true);
        QVERIFY(!rig.choose(cluster, "Stop the cluster") && !rig.choose(cluster, "Delete"));
        QVERIFY(connects(rig, cluster));
        selectMachine(rig, 0);
        QVERIFY(rig.button("Kill") == nullptr);
        rig.reopen();
        QVERIFY(rig.choose(cluster, "Stop the cluster") && rig.press("Stop"));
        QVERIFY(rig.says("The cluster is stopped") && rig.choose(cluster, "Guarded"));
        QVERIFY(rig.press("Start the cluster") && rig.says("Start the cluster local?"));
        QVERIFY(rig.press("Start") && connects(rig, cluster) && rig.treeSays(cluster, "no job"));
        const QDir folder(cluster.where);
        const QSet<QString> kept{u"notes.txt"_qs, u"m0/out.db"_qs, u"m0/backups/1.sql"_qs};
        QVERIFY(folder.mkpath(u"m0/backups"_qs));
        for (const QString& name : kept)
            QVERIFY(QFile(folder.filePath(name)).open(QIODevice::WriteOnly));
        QVERIFY(rig.choose(cluster, "Delete the cluster") && rig.press("Cancel"));
        QVERIFY(rig.choose(cluster, "Delete the cluster") && rig.press("Delete"));
        QVERIFY(rig.says("Welcome to Foreshard"));
        QSet<QString> left;
        for (QDirIterator files(cluster.where, QDir::Files | QDir::System,
                                QDirIterator::Subdirectories);
             files.hasNext();)
            left << folder.relativeFilePath(files.next());
        QCOMPARE(left, kept);
        QVERIFY(eventually([&] { return rig.window().tree().itemOf(cluster) == nullptr; }));
    }

    void invitation_connectsToAllMachines_inItsRole_untilItIsRevoked()
    {
        ConsoleRig rig;
        const SavedCluster cluster = rig.localCluster();
        QVERIFY(createCluster(rig, 3));
        selectMachine(rig, 0);
        QVERIFY(rig.press("Invite"));
        rig.type("Invited person", u"ann"_qs);
        QVERIFY(rig.press("Create invitation") && rig.press("Copy invitation")
                && rig.press("Close"));
        const QString invitation = QGuiApplication::clipboard()->text();
        const auto address =
            QString::fromStdString(rig.bridge(cluster).newest()->machines[0].address);
        rig.window().consoleActions().connectTo->trigger();
        rig.type("Engine address", u"tcp://"_qs + address);
        QVERIFY(rig.press("Test") && rig.says("needs an invitation"));
        rig.type("Invitation", invitation.chopped(1));
        QVERIFY(rig.press("Connect") && rig.says("invalid or incomplete"));
        rig.type("Invitation", invitation);
        QVERIFY(rig.press("Test") && rig.says("Machines: 3") && rig.press("Connect"));
        SavedCluster invited = savedClusters().at(0);
        invited.name = u"prod"_qs;
        invited.colour = ClusterColour::kProduction;
        saveCluster(invited);
        rig.window().consoleActions().connectTo->trigger();
        rig.type("Invitation", invitation);
        QVERIFY(rig.press("Connect") && savedClusters().at(0) == invited);
        QVERIFY(connects(rig, invited) && rig.bridge(invited).readOnly());
        QCOMPARE(ask(rig.bridge(invited), MachineLogCommand{"m1"}).error().code, Errc::kReadOnly);
        QCOMPARE(ask(rig.bridge(invited), InvitationCommand{"bob"}).error().code, Errc::kReadOnly);
        const QStringList search{u"-rlD"_qs, u"skip"_qs, u"--exclude=invitation"_qs,
                                 invitation.section(QLatin1Char(','), 3, 3), rig.home.path()};
        QVERIFY2(QProcess::execute(u"grep"_qs, search) > 0, "the secret is stored only once");
        rig.click(cluster);
        QVERIFY(killFirstMachine(rig) && connects(rig, invited, "m0"));
        const QString invite = u"cluster invite --data %1/m1"_qs.arg(cluster.where);
        QCOMPARE(rig.run(invite), u"viewer   ann"_qs);
        rig.run(invite + u" ann --revoke"_qs);
        QVERIFY(eventually([&] { return rig.bridge(invited).linkState() == LinkState::kLost; }));
        rig.click(invited);
        QVERIFY(rig.says("the invitation was revoked"));
        rig.reopen(invited);
        QVERIFY(rig.says("the invitation was revoked"));
    }

    void clusterOnSeveralComputers_ticksOffItsArrivals_andLearnsTheirAddresses()
    {
        ConsoleRig rig;
        const std::array ports{ReservedPort::reserve(), ReservedPort::reserve(),
                               ReservedPort::reserve(), ReservedPort::reserve()};
        const auto address = [&](std::size_t i) {
            return QString::fromStdString(ports[i]->address);
        };
        std::array<Server, 3> servers;
        servers[0].start(QString::fromStdString(findNatsServer({}).value()),
                         u"-js -a 127.0.0.1 -p %1 -sd %2"_qs
                             .arg(address(3).section(QLatin1Char(':'), 1), rig.home.path())
                             .split(u' '));
        QVERIFY(rig.press("New cluster") && rig.press("On several computers"));
        rig.type("Broker", u"nats://"_qs + address(3));
        rig.type("Address of this computer", u"no-port"_qs);
        QVERIFY(rig.press("Create") && rig.says("cannot connect to this address"));
        rig.type("Address of this computer", address(0));
        QVERIFY(rig.press("Create") && rig.says("run its command"));
        for (const std::size_t i : {1U, 2U}) {
            QVERIFY(rig.press("Copy command"));
            QString script = u"PATH=" FORESHARD_BIN_DIR " ADDRESS=%1\n"_qs.arg(address(i))
                             + QGuiApplication::clipboard()->text();
            script.replace(u"foreshard serve"_qs, u"exec foreshard serve"_qs);
            servers[i].setWorkingDirectory(rig.home.path());
            servers[i].start(u"sh"_qs, {u"-c"_qs, script});
            const auto* row =
                rig.control<QListWidget>("Machines of the cluster").item(static_cast<int>(i));
            QVERIFY(eventually([&] { return row->text().contains(u"is running on"); }));
        }
        const SavedCluster cluster = rig.localCluster();
        QVERIFY(rig.says("has no job yet") && rig.press("Close"));
        QVERIFY(eventually([&] {
            return resolveConnection(cluster, {}).where.contains(address(2))
                   && std::ranges::count(rig.bridge(cluster).newest()->raft.members,
                                         RaftRole::kFollower, &RaftMemberSnapshot::role)
                          == 2;
        }));
        selectMachine(rig, 0);
        QVERIFY(rig.press("Kill") && rig.press("Kill the machine") && connects(rig, cluster, "m0"));
        QVERIFY(ask(rig.bridge(cluster), MachineLogCommand{"m2"}).ok());
    }

    void invitation_ofVersion1_staysReadable()
    {
        const std::string text = "fsi1,7,1," + std::string(64, 'a') + ',' + std::string(64, 'b')
                                 + "@127.0.0.1:7400,885978340";
        const Result<ConsoleInvitation> parsed = parseInvitation(text);
        QVERIFY(parsed.ok() && parsed->isOperator);
        QCOMPARE(parsed->cluster.machines.at(0).address, "127.0.0.1:7400");
        QCOMPARE(invitationText(*parsed), text);
        QVERIFY(!parseToken(text).ok());
    }

    void invitations_needANewName_andAreBounded()
    {
        Roster roster;
        const auto invite = [&roster](const std::string& name) {
            return changeClients(roster, {name, toHex(newCurvePair().open)}).ok();
        };
        QVERIFY(invite("ann") && !invite("ann") && !invite("a b") && !invite(" a") && !invite(""));
        for (std::size_t i = 0; i < kClientInvitationsMax; ++i)
            invite(std::to_string(i));
        QCOMPARE(roster.clients.size(), kClientInvitationsMax);
    }

    void keptLog_isBounded_andKeepsTheNewestLines()
    {
        const QTemporaryDir folder;
        const std::string path = folder.path().toStdString();
        LogSink log = keepLogInFile(path, {}, [](LogLevel, LogLine) {});
        const auto fromMemory = keepLogInMemory(log);
        for (int i = 1; i <= 900; ++i)
            log(LogLevel::kInfo, std::string(1900, 'x') + " Line " + std::to_string(i));
        log = {};  // waits for the writer
        for (const Bytes& kept : {fromMemory({{}, {}, 1000}), readKeptLog(path, {{}, {}, 1000})})
            QVERIFY(kept.ends_with("Line 900\n") && kept.size() <= 2 * kKeptLogBytes);
        QCOMPARE(std::ranges::count(readKeptLog(path, {{}, "line 89"}), '\n'), 10);
    }
};

QTEST_MAIN(ConsoleTreeTest)
#include "tst_console_tree.moc"

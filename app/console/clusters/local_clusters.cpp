#include "app/console/clusters/local_clusters.h"

#include "app/console/clusters/connections.h"
#include "app/console/clusters/local_machines.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/server/provision/child_process.h"

#include <QDir>
#include <QRegularExpression>
#include <QTemporaryDir>

#include <fcntl.h>
#include <filesystem>

namespace foreshard {
namespace {

// What a cluster creates, besides backups. A name that is missing here is left behind.
constexpr char kMachineFiles[] =
    "FORMAT LOCK LEFT DRILL ask.sock ctl.sock control raft roster member.begun joining "
    "stream.partitioned partitions generations log.ends next next.lock tasks provisioner "
    "history.sqlite history.sqlite-shm history.sqlite-wal machine.log machine.log.1 "
    "next.generation predictor.log keys incidents incidents.unreadable jobs";
// The mark of a cluster's folder comes last, so that an interrupted deletion can be repeated.
constexpr char kClusterFiles[] =
    "nats nats.conf nats.pid nats.log nats.log.1 checkpoints console operators pgpass layout "
    "up.lock";

// Also deletes the folder if it is then empty.
Status deleteNamed(const std::string& folder, const QString& names)
{
    for (const QString& name : names.split(QLatin1Char(' '))) {
        const std::string path = folder + '/' + name.toStdString();
        std::error_code error;
        std::filesystem::remove_all(path, error);
        if (error) return posixError(error.value(), "delete", path);
    }
    ::rmdir(folder.c_str());
    return {};
}

Status deleteOwnFiles(const LocalFolder& folder)
{
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index) {
        const MachineFolder machine = folder.machine(index);
        if (!QFileInfo::exists(QString::fromStdString(machine.keys().secretFile()))) continue;
        const QString name = QString::fromStdString(LocalFolder::machineName(index));
        FS_TRY_STATUS(deleteNamed(folder.path, QStringLiteral("%1.log %1.log.1").arg(name)));
        FS_TRY_STATUS(deleteNamed(machine.path, QLatin1String(kMachineFiles)));
    }
    return deleteNamed(folder.path, QLatin1String(kClusterFiles));
}

}  // namespace

// Runs the commands of one task, on that task's thread.
class LocalClusters::Runner {
public:
    Runner(std::string program, LocalFolder folder, std::stop_token quitting)
        : program_(std::move(program)), folder_(std::move(folder)), quitting_(std::move(quitting))
    {
    }

    Outcome onCluster(std::vector<std::string> words) const
    {
        words.insert(words.end(), {"--data", folder_.path});
        FS_TRY_STATUS(runProgram(std::move(words)));
        return std::string();
    }

    Outcome create(const ui::NewCluster& wanted) const
    {
        Outcome outcome =
            wanted.address.empty()
                ? onCluster({"start", "--no-job", "--machines", std::to_string(wanted.machines)})
                : createFirstMachine(wanted);
        // The cluster is usable either way, and the board shows the mode.
        if (outcome.ok())
            static_cast<void>(runProgram(
                {"ctl", "--connect", folder_.machine(0).localEndpoint(), "balance", "auto"}));
        // The name stays free for the next attempt.
        if (!outcome.ok() && !folder_.hasJoined(0) && !quitting_.stop_requested())
            static_cast<void>(remove());
        return outcome;
    }

    Outcome remove() const
    {
        FS_TRY(const bool isInUse, folder_.isInUse());  // refuses a folder that is not a cluster's
        if (isInUse) FS_TRY_STATUS(onCluster({"stop"}));
        FS_TRY_STATUS(deleteOwnFiles(folder_));
        return std::string();
    }

private:
    Outcome run(std::vector<std::string> words, const std::string& data) const
    {
        words.insert(words.begin(), "cluster");
        words.insert(words.end(), {"--data", data});
        return runProgram(std::move(words));
    }

    // Returns the last line of the output, which after a failure is the error.
    Outcome runProgram(std::vector<std::string> words) const
    {
        words.insert(words.begin(), program_);
        const QTemporaryDir scratch;  // private, because the output may be a secret
        if (!scratch.isValid()) return Error{Errc::kIo, scratch.errorString().toStdString()};
        const std::string log = scratch.path().toStdString() + "/output";
        FS_TRY(const UniqueFd nothing, openFile("/dev/null", O_RDONLY, "open"));
        FS_TRY(const auto child, ChildProcess::startSession(std::move(words), nothing, log));
        child->release();
        while (!child->wait(50ms))
            if (quitting_.stop_requested())
                return Error{Errc::kUnavailable, "the console has quit"};
        FS_TRY(const Bytes output, PosixDisk().readWhole(log));
        QString line = QString::fromStdString(output).trimmed().section(u'\n', -1);
        if (child->succeeded()) return line.toStdString();
        line.remove(QRegularExpression(QStringLiteral("^foreshard: ")));
        return Error{Errc::kUnavailable,
                     line.isEmpty() ? "foreshard " + child->exitText() : line.toStdString()};
    }

    // The folder is that of a local cluster with one machine, so `start` and `stop` manage it.
    Outcome createFirstMachine(const ui::NewCluster& wanted) const
    {
        FS_TRY_STATUS(folder_.lock({1s, [](const std::string&) {}, [] { return false; }}));
        FS_TRY_STATUS(folder_.store({1, QDir::homePath().toStdString()}));
        const std::string data = folder_.machine(0).path;
        std::vector<std::string> words{"init", "--no-job", "--name=" + LocalFolder::machineName(0),
                                       "--address=" + wanted.address, "--replica=" + wanted.broker};
        if (!wanted.checkpoints.empty()) words.push_back("--checkpoints=" + wanted.checkpoints);
        FS_TRY(std::string token, run(std::move(words), data));
        if (Outcome started = onCluster({"start"}); !started.ok()) {
            // Its address cannot be changed, and it has neither a job nor other machines yet.
            if (!quitting_.stop_requested()) static_cast<void>(remove());
            return started;
        }
        FS_TRY(const std::string invitation, run({"invite", "creator", "--role=operator"}, data));
        FS_TRY_STATUS(storeInvitation(invitation, ownInvitationFolder(folder_)));
        return token;
    }

    std::string program_;
    LocalFolder folder_;
    std::stop_token quitting_;
};

LocalClusters::LocalClusters(QString root, const QString& program)
    : root_(std::move(root)), program_(program.toStdString())
{
}

LocalClusters::~LocalClusters() { quitting_.request_stop(); }

std::vector<ui::SavedCluster> LocalClusters::list() const
{
    std::vector<ui::SavedCluster> all;
    for (const QFileInfo& one : QDir(root_).entryInfoList(QDir::Dirs | QDir::NoDotAndDotDot))
        if (LocalFolder{one.filePath().toStdString()}.isInUse().ok())
            all.push_back({ui::ClusterKind::kLocalCluster, one.filePath(), one.fileName()});
    return all;
}

QString LocalClusters::unusedName(const QString& wanted) const
{
    QString name = wanted;
    for (int number = 2; QFileInfo::exists(QDir(root_).filePath(name)); ++number)
        name = wanted + u'-' + QString::number(number);
    return name;
}

ui::LocalClusterStatus LocalClusters::status(const LocalFolder& folder)
{
    Task& task = tasks_[folder.path];
    if (task.outcome.valid() && task.outcome.wait_for(0s) == std::future_status::ready) {
        const Outcome outcome = task.outcome.get();
        task.status = outcome.ok() ? ui::LocalClusterStatus{.joinToken = *outcome}
                                   : ui::LocalClusterStatus{.error = outcome.error().message};
    }
    ui::LocalClusterStatus now = task.status;
    if (QFileInfo::exists(QString::fromStdString(folder.brokerConfig())))
        now.broker = isServiceRunning(folder.brokerService());
    now.isDistributed = holdsInvitation(QString::fromStdString(ownInvitationFolder(folder)));
    for (std::uint32_t index = 0; folder.hasJoined(index); ++index) {
        ++now.machines;
        now.running += isServiceRunning(folder.machineService(index)) ? 1 : 0;
    }
    return now;
}

void LocalClusters::begin(const LocalFolder& folder, ui::ClusterTask kind,
                          std::function<Outcome(const Runner&)> work)
{
    if (status(folder).task != ui::ClusterTask::kNone) return;
    const auto run = [program = program_, folder, quitting = quitting_.get_token(),
                      work = std::move(work)] { return work(Runner(program, folder, quitting)); };
    tasks_[folder.path] = {{kind}, std::async(std::launch::async, run)};
}

Result<ui::SavedCluster> LocalClusters::create(const ui::NewCluster& wanted)
{
    const auto refusal = [](const QString& why) {
        return Error{Errc::kInvalid, why.toStdString()};
    };
    const QRegularExpression form(
        QRegularExpression::anchoredPattern(QString::fromLatin1(ui::kClusterNamePattern)));
    if (!form.match(wanted.name).hasMatch())
        return refusal(
            QObject::tr("A name has up to 32 letters, digits, hyphens and underscores."));
    for (const std::string& address : {wanted.broker, wanted.checkpoints})
        if (address.find('@') != std::string::npos
            || address.find("password=") != std::string::npos)
            return refusal(
                QObject::tr("Other users could read a password in an address. Put the "
                            "login into a settings file on each computer."));
    const QString path = QDir(root_).filePath(wanted.name);
    if (QFileInfo::exists(path))
        return refusal(QObject::tr("The folder %1 already exists. Choose another name.").arg(path));
    PosixDisk disk;
    disk.keepPrivate(root_.toStdString());
    FS_TRY_STATUS(disk.createDirectories(path.toStdString()));
    begin({path.toStdString()}, ui::ClusterTask::kStarting,
          [wanted](const Runner& runner) { return runner.create(wanted); });
    return ui::SavedCluster{ui::ClusterKind::kLocalCluster, path, wanted.name};
}

void LocalClusters::start(const LocalFolder& folder)
{
    begin(folder, ui::ClusterTask::kStarting, [](const Runner& runner) {
        return runner.onCluster({"start", "--keep-failing"});
    });
}

void LocalClusters::stop(const LocalFolder& folder)
{
    begin(folder, ui::ClusterTask::kStopping,
          [](const Runner& runner) { return runner.onCluster({"stop"}); });
}

void LocalClusters::remove(const LocalFolder& folder)
{
    begin(folder, ui::ClusterTask::kDeleting, &Runner::remove);
}

}  // namespace foreshard

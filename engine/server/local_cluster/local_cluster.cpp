#include "engine/server/local_cluster/local_cluster.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/server/deploy/task_folder.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/local_cluster/local_login.h"
#include "engine/server/local_cluster/readiness.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/services/launcher.h"

#include <filesystem>

namespace foreshard {
namespace {

constexpr std::uint32_t kVoters = 3;
constexpr Nanos kRequestTimeout = 1s;  // bounds the delay of Ctrl-C
// A cordoned machine gets no partitions, and one that has failed gets them only after a while.
constexpr Nanos kSpreadWait = 2s;

Status prepareFolder(const LocalFolder& folder, const NewLocalCluster& fresh,
                     const LocalControls& controls)
{
    // A `start` that was killed before it created the first machine may have left its broker.
    FS_TRY_STATUS(stopLocalCluster(folder, controls));
    std::error_code error;
    const std::string here = std::filesystem::current_path(error).string();
    if (error) return posixError(error.value(), "find", "the working directory");
    FS_TRY_STATUS(folder.store({fresh.machines, here}));
    if (fresh.broker) return writePrivate(folder.brokerConfig(), fresh.broker->configText());
    std::filesystem::remove(folder.brokerConfig(), error);
    return {};
}

class MachineStarter {
public:
    MachineStarter(const LocalFolder& folder, StoredLocalCluster stored, Launcher& launcher,
                   const LocalControls& controls)
        : folder_(folder), stored_(std::move(stored)), launcher_(launcher), controls_(controls)
    {
    }

    Result<MachineFolder> run()
    {
        FS_TRY_STATUS(prepareListeners());
        std::vector<std::uint32_t> newcomers;
        for (std::uint32_t index = 0; index < stored_.layout.machines; ++index) {
            const std::string name = LocalFolder::machineName(index);
            if (!folder_.hasJoined(index))
                newcomers.push_back(index);
            else if (const Machine* member = machineNamed(stored_.roster, name))
                FS_TRY_STATUS(serve(index, *member));
            else
                controls_.warn("machine " + name + " has left the cluster and is not started");
        }
        if (indexes_.empty())
            return Error{Errc::kInvalid, "all machines in " + folder_.path + " have left"}
                .withAdvice("pass another folder as --data");
        if (!newcomers.empty()) FS_TRY_STATUS(joinAll(newcomers));
        // The leader may still list a killed process as up, so every machine has to answer.
        for (const std::uint32_t index : indexes_)
            FS_TRY_STATUS(launcher_.await([&] { return checkStatus(index); }));
        // Only an address that has worked is kept for later starts.
        if (hasLogin() && httpAddress_ != login_.httpAddress) {
            login_.httpAddress = httpAddress_;
            FS_TRY_STATUS(login_.store(folder_));
        }
        return folder_.machine(indexes_.front());
    }

private:
    Status serve(std::uint32_t index, const Machine& member)
    {
        indexes_.push_back(index);
        members_.push_back(member);
        const LocalService service = folder_.machineService(index);
        FS_TRY(const std::optional<pid_t> running, service.runningProcess());
        if (running) return {};
        std::vector<std::string> command{commandLineProgram(), "serve", "--data",
                                         folder_.machine(index).path};
        // If machine 0 has left the cluster, the next one takes its addresses.
        addClientFlags(indexes_.size() == 1 ? 0 : index, command);
        const std::uint32_t machines = stored_.layout.machines;
        if (index == 0 && !stored_.roster.awaitsJob && !folder_.hasJoined(machines - 1))
            command.insert(command.end(), {"--await-machines", std::to_string(machines)});
        return launcher_.startMachine(service, std::move(command));
    }

    bool hasLogin() const { return !login_.address.empty(); }

    Status prepareListeners()
    {
        if (std::optional<LocalLogin> stored = LocalLogin::read(folder_))
            login_ = std::move(*stored);
        httpAddress_ = controls_.httpListen.empty() ? login_.httpAddress : controls_.httpListen;
        if (httpAddress_ == "off") httpAddress_.clear();
        for (std::uint32_t index = 0; index < stored_.layout.machines; ++index) {
            FS_TRY(const auto process, folder_.machineService(index).runningProcess());
            if (!process) continue;
            keepStoredListeners(index);
            return {};
        }
        FS_TRY(login_, LocalLogin::prepare(folder_, controls_.pgListen));
        return {};
    }

    // Machines that start beside running ones take the stored ports, so that clients find them all.
    void keepStoredListeners(std::uint32_t firstRunning)
    {
        const auto refuse = [&](const std::string& flag) {
            controls_.warn(flag + " is not applied: " + folder_.machineService(firstRunning).name
                           + " is already running: run `foreshard stop` first");
        };
        if (!controls_.pgListen.empty() && controls_.pgListen != login_.address)
            refuse("--pg-listen");
        const bool mayOpenHttp = hasLogin() && login_.httpAddress.empty() && firstRunning > 0;
        if (httpAddress_ == login_.httpAddress || mayOpenHttp) return;
        refuse("--http-listen");
        httpAddress_ = login_.httpAddress;
    }

    void addClientFlags(std::uint32_t index, std::vector<std::string>& command) const
    {
        if (!hasLogin()) return;
        command.insert(command.end(),
                       {"--pg-operators", LocalLogin::operatorsFile(folder_), "--pg-listen",
                        LocalLogin::addressOfMachine(login_.address, index)});
        if (!httpAddress_.empty())
            command.insert(command.end(),
                           {"--http-listen", LocalLogin::addressOfMachine(httpAddress_, index)});
    }

    // Asks the leader until it answers.
    template <class Answer>
    Result<Answer> request(const std::function<Result<Answer>()>& send)
    {
        std::optional<Answer> answer;
        const auto attempt = [&]() -> Status {
            const Result<Answer> reply = send();
            if (reply.ok()) {
                answer = *reply;
                return {};
            }
            if (reply.error().code != Errc::kTimeout) return reply.error();
            return Launcher::waitingFor(folder_.machineService(indexes_.front()),
                                        "no leader responds");
        };
        FS_TRY_STATUS(launcher_.await(attempt));
        return std::move(*answer);
    }

    Status joinAll(const std::vector<std::uint32_t>& newcomers)
    {
        FS_TRY(const MachineRoles voterRoles, parseRoles("edge,node"));
        const CurvePair pair = newCurvePair();
        const InviteAsked invitation{toHex(pair.open), voterRoles, controls_.timeout / 1ms};
        // After an interrupted start, a newcomer's roster may list keys that this machine lacks.
        const auto invite = [&, first = folder_.machine(indexes_.front())]() -> Result<Roster> {
            FS_TRY(const Membership own, first.read());
            return askLeader(first.keys(), own.roster, invitation, kRequestTimeout);
        };
        FS_TRY(const Roster roster, request<Roster>(invite));
        FS_TRY(const Token token, parseToken(tokenText(roster, pair.secret, voterRoles)));
        // Two voters would tolerate no more failures than one.
        const std::uint32_t voters = stored_.layout.machines >= kVoters ? kVoters : 1;
        for (const std::uint32_t index : newcomers) {
            Machine machine;
            machine.name = LocalFolder::machineName(index);
            machine.roles = index < voters ? voterRoles : bitOf(MachineRole::kNode);
            if (index < voters) {
                FS_TRY(ReservedPort port, ReservedPort::reserve());
                machine.address = ports_.emplace_back(std::move(port)).address;
            }
            const auto join = [&] {
                return joinCluster(folder_.machine(index), token, withHostDefaults(machine),
                                   kRequestTimeout);
            };
            FS_TRY(const Membership joined, request<Membership>(join));
            FS_TRY_STATUS(serve(index, joined.self));
        }
        return {};
    }

    Status noteProblem(const std::string& problem)
    {
        if (std::exchange(warned_, true)) return {};
        if (!controls_.keepsFailing && controls_.isPermanent && controls_.isPermanent(problem))
            return Error{Errc::kUnavailable, problem}.during("the cluster did not start");
        controls_.warn(problem);
        if (!controls_.keepsFailing)
            controls_.warn(
                "waiting until --timeout for the job to recover: Ctrl-C cancels the "
                "start, and --keep-failing would leave the cluster running");
        return {};
    }

    Status checkStatus(std::uint32_t index)
    {
        const LocalService asked = folder_.machineService(index);
        const Result<ClusterSnapshot> snapshot = askStatus(folder_.machine(index), kRequestTimeout);
        if (!snapshot.ok() && snapshot.error().code != Errc::kTimeout) return snapshot.error();
        if (!snapshot.ok()
            || (snapshot->partitions.empty() && snapshot->job.phase != JobPhase::kNoJob))
            return Launcher::waitingFor(asked, "no leader responds through " + asked.name);
        if (const auto obstacle = startObstacle(*snapshot, members_)) {
            spreadBy_.reset();
            if (obstacle->isProblem) FS_TRY_STATUS(noteProblem(obstacle->text));
            if (obstacle->isProblem && controls_.keepsFailing) return {};
            for (const std::uint32_t other : indexes_)
                if (LocalFolder::machineName(other) == obstacle->machine)
                    return Launcher::waitingFor(folder_.machineService(other), obstacle->text);
            return Launcher::waitingFor(asked, obstacle->text);
        }
        const auto now = std::chrono::steady_clock::now();
        if (!spreadBy_) spreadBy_ = now + kSpreadWait;
        if (now >= *spreadBy_ || arePartitionsSpread(*snapshot, members_)) return {};
        return Launcher::waitingFor(asked, "the partitions are not spread over the machines");
    }

    const LocalFolder& folder_;
    StoredLocalCluster stored_;
    Launcher& launcher_;
    const LocalControls& controls_;
    std::vector<std::uint32_t> indexes_;  // of the running machines
    std::vector<Machine> members_;        // the same machines
    std::vector<ReservedPort> ports_;
    LocalLogin login_;
    std::string httpAddress_;
    std::optional<std::chrono::steady_clock::time_point> spreadBy_;
    bool warned_ = false;
};

}  // namespace

Result<MachineFolder> startLocalCluster(const LocalFolder& folder, const NewLocalCluster* fresh,
                                        const std::string& natsServer,
                                        const LocalControls& controls)
{
    if (fresh != nullptr) FS_TRY_STATUS(prepareFolder(folder, *fresh, controls));
    FS_TRY_STATUS(folder.prepareBrokerStore());
    Launcher launcher(controls);
    FS_TRY_STATUS(startLocalBroker(folder, natsServer, launcher));
    if (fresh != nullptr) FS_TRY_STATUS(fresh->createFirstMachine());
    FS_TRY(std::optional<StoredLocalCluster> stored, folder.read());
    if (!stored)
        return Error{Errc::kNotFound, "the machines in " + folder.path + " were deleted"}
            .withAdvice("run the command again");
    const std::string& directory = stored->layout.workingDirectory;
    if (::chdir(directory.c_str()) != 0)
        controls.warn("the cluster was created in " + directory
                      + ", which is not accessible: relative paths start in the current folder");
    MachineStarter starter(folder, std::move(*stored), launcher, controls);
    Result<MachineFolder> machine = starter.run();
    if (machine.ok()) launcher.detach();
    return machine;
}

Result<std::size_t> stopLocalCluster(const LocalFolder& folder, const LocalControls& controls)
{
    std::vector<LocalService> services;
    services.reserve(LocalLayout::kMostMachines);
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index)
        services.push_back(folder.machineService(index));
    FS_TRY(const std::size_t machines, stopServices(services, controls));
    std::vector<LocalService> tasks;
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index)
        for (const TaskFolder& task : TaskFolder::allOf(folder.machine(index).path))
            tasks.push_back({"task " + std::to_string(task.task), task.lock(), task.log()});
    FS_TRY_STATUS(stopServices(tasks, controls));
    FS_TRY(const std::size_t brokers, stopServices({folder.brokerService()}, controls));
    return machines + brokers;
}

}  // namespace foreshard

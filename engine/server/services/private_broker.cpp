#include "engine/server/services/private_broker.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/files/directory_owner.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/connectors/broker/stream_settings.h"
#include "engine/server/services/broker_certificate.h"
#include "engine/server/services/launcher.h"
#include "engine/server/services/nats_server.h"
#include "engine/server/services/reserved_port.h"
#include "engine/server/services/sync_responder.h"

#include <atomic>
#include <charconv>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sys/file.h>
#include <sys/wait.h>
#include <thread>

namespace foreshard {
namespace {

constexpr const char* kBrokerNoteStamp = "foreshard private broker 1";
constexpr int kBrokerPortOffset = 1000;
constexpr int kHighestBrokerPort = 65'535;
constexpr Nanos kBrokerStartTimeout = 10min;  // it reads its streams first
constexpr Nanos kBrokerStopTimeout = 10s;
constexpr std::chrono::milliseconds kBrokerPoll = 100ms;
constexpr std::chrono::milliseconds kBrokerRetryPause = 500ms;

// Becomes nats-server, and ends it once no process has locked the file $0 for a second, which is
// enough for a restart in place. The kernel's parent-death signal would not survive one.
constexpr const char* kBrokerWatchdog = R"(
held() { flock -E 75 -w "$1" "$0" true; [ $? = 75 ]; }
(
    PATH=/usr/bin:/bin
    while kill -0 $$; do held 5 || { sleep 1; held 0; } || { kill $$; break; }; done
) 2>/dev/null &
exec "$@")";

struct BrokerFolder {
    explicit BrokerFolder(const std::string& dataDirectory)
        : path((std::filesystem::path(dataDirectory) / kPrivateBrokerFolder).string())
    {
    }

    std::string note() const { return path + "/address"; }
    std::string certificate() const { return path + "/server.pem"; }
    std::string holders() const { return path + "/holders"; }
    NatsServerFiles server() const
    {
        return {{"nats-server", path + "/nats.pid", path + "/nats.log"},
                path + "/nats.conf",
                path + "/nats"};
    }

    std::string path;
};

struct BrokerNote {
    std::string machineAddress;
    std::string uri;
    BrokerAddress parsed;
};

// Nothing if the folder has no broker.
Result<std::optional<BrokerNote>> readBrokerNote(const BrokerFolder& folder)
{
    std::error_code unknown;
    if (!std::filesystem::exists(folder.note(), unknown)) return std::optional<BrokerNote>();
    const Error damaged =
        Error{Errc::kCorrupt, folder.note() + " is unreadable, damaged or of a newer release"}
            .withAdvice("run the newest program as the directory's owner, or restore a backup");
    std::ifstream file(folder.note());
    std::string stamp;
    BrokerNote note;
    std::getline(file, stamp);
    file >> note.machineAddress >> note.uri;
    if (!file || stamp != kBrokerNoteStamp) return damaged;
    FS_TRY(note.parsed, parseInternalAddress(note.uri, damaged));
    return std::optional(std::move(note));
}

std::string hostPartOf(const std::string& address) { return address.substr(0, address.rfind(':')); }
std::string portPartOf(const std::string& address)
{
    return address.substr(address.rfind(':') + 1);
}

// No firewall needs to know a port on loopback, where several machines may have neighbouring ones.
Result<std::string> brokerAddressBeside(const std::string& machineAddress)
{
    const std::string host = hostPartOf(machineAddress);
    const std::string digits = portPartOf(machineAddress);
    std::uint16_t port = 0;
    const char* const end = digits.data() + digits.size();
    if (host == machineAddress || std::from_chars(digits.data(), end, port).ptr != end || port == 0)
        return Error{Errc::kInvalid, "the first machine has no valid address"}.withAdvice(
            "pass --address HOST:PORT");
    if (host.starts_with("127.") || host == "localhost" || host == "[::1]") {
        FS_TRY(const ReservedPort spare, ReservedPort::reserve());
        return host + ':' + portPartOf(spare.address);
    }
    const int above = port + kBrokerPortOffset;
    return host + ':'
           + std::to_string(above <= kHighestBrokerPort ? above : port - kBrokerPortOffset);
}

// As nats-server spells it.
std::string listeningHostOf(const std::string& address)
{
    std::string host = hostPartOf(address);
    std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
    return host == "*" ? "0.0.0.0" : host;
}

Result<UniqueFd> awaitBrokerLock(const std::string& path, int kind)
{
    FS_TRY(UniqueFd file, openPrivate(path, O_RDWR | O_CREAT, "open lock"));
    while (::flock(file.get(), kind) != 0)
        if (errno != EINTR) return posixError(errno, "lock", path);
    return file;
}

class SupervisedBroker final : public PrivateBroker {
public:
    SupervisedBroker(BrokerFolder folder, const BrokerAddress& address, const std::string& bind,
                     Warn warn)
        : folder_(std::move(folder)),
          files_(folder_.server()),
          host_(listeningHostOf(bind.empty() ? address.servers.front() : bind)),
          port_(portPartOf(address.servers.front())),
          warn_(warn ? std::move(warn) : Warn([](const std::string&) {})),
          responder_(address, files_.store)
    {
    }

    ~SupervisedBroker() override
    {
        stopping_ = true;
        if (thread_.joinable()) thread_.join();
        if (!hold_.valid() || ::flock(hold_.get(), LOCK_EX | LOCK_NB) != 0) return;
        // The group includes the watchdog.
        if (const auto running = files_.service.runningProcess(); running.ok() && *running)
            ::kill(-**running, SIGTERM);
        const auto stopped = stopServices({files_.service}, controls(kBrokerStopTimeout));
        if (!stopped.ok()) warn_(stopped.error().message);
        reap();
    }

    Status start()
    {
        FS_CHECK(!thread_.joinable());
        FS_TRY(hold_, awaitBrokerLock(folder_.holders(), LOCK_SH));
        FS_TRY_STATUS(ensureRunning());
        // The machine's own name may resolve only later, as that of a new pod does.
        if (const Status connected = responder_.connect(); !connected.ok())
            warnOnce(connected.error());
        thread_ = startHelperThread("fs-broker", [this] { supervise(); });
        return {};
    }

private:
    LocalControls controls(Nanos timeout) const
    {
        return {timeout, warn_, [this] { return stopping_.load(); }};
    }

    void reap()
    {
        if (process_) ::waitpid(*process_, nullptr, WNOHANG);
    }

    Status ensureRunning()
    {
        FS_TRY(const UniqueFd starting, awaitBrokerLock(folder_.path + "/starting", LOCK_EX));
        FS_TRY(std::optional<pid_t> running, files_.service.runningProcess());
        if (!running) {
            if (process_) warn_("the private broker has exited, and is started again");
            FS_TRY_STATUS(launch());
            FS_TRY(running, files_.service.runningProcess());
        }
        if (running != process_) reap();
        process_ = running;
        return {};
    }

    Status launch()
    {
        reap();
        process_.reset();
        FS_TRY(const std::string program, findNatsServer({}));
        Launcher launcher(controls(kBrokerStartTimeout));
        const std::string pem = folder_.certificate();
        FS_TRY_STATUS(
            startNatsServer(files_,
                            {"/bin/sh", "-c", kBrokerWatchdog, folder_.holders(), program, "--addr",
                             host_, "--port", port_, "--tls", "--tlscert", pem, "--tlskey", pem},
                            launcher)
                .during("start the private broker at " + host_ + ':' + port_));
        launcher.detach();
        return {};
    }

    void warnOnce(const Error& problem)
    {
        if (std::exchange(problem_, problem.message) != problem.message) warn_(problem.message);
    }

    // The responder loses its connection when the broker exits.
    void supervise()
    {
        while (!stopping_) {
            if (responder_.answer(kBrokerPoll).ok()) {
                problem_.clear();
                continue;
            }
            Status repaired = ensureRunning();
            if (repaired.ok()) repaired = responder_.connect();
            if (repaired.ok() || stopping_) continue;
            warnOnce(repaired.error());
            std::this_thread::sleep_for(kBrokerRetryPause);
        }
    }

    BrokerFolder folder_;
    NatsServerFiles files_;
    std::string host_;
    std::string port_;
    Warn warn_;
    SyncResponder responder_;
    UniqueFd hold_;                 // a shared lock of holders()
    std::optional<pid_t> process_;  // possibly a child
    std::string problem_;           // the last that was reported
    std::atomic<bool> stopping_ = false;
    std::thread thread_;
};

}  // namespace

Result<NewPrivateBroker> NewPrivateBroker::plan(const std::string& dataDirectory,
                                                const Machine& machine)
{
    FS_TRY_STATUS(findNatsServer({}));
    NewPrivateBroker broker;
    broker.machine_ = machine.name;
    broker.machineAddress_ = machine.address;
    FS_TRY(const std::optional<BrokerNote> note, readBrokerNote(BrokerFolder(dataDirectory)));
    if (note && note->machineAddress == machine.address) {
        broker.address_ = note->parsed.servers.front();
        broker.uri_ = note->uri;
        return broker;
    }
    FS_TRY(broker.address_, brokerAddressBeside(machine.address));
    FS_TRY(const BrokerCertificate made, BrokerCertificate::create());
    const NatsLogin login = NatsLogin::random();
    broker.uri_ = login.uriAt(broker.address_) + "?sync.files=true&tls.name="
                  + BrokerCertificate::kName + "&tls.pinned=" + toHex(made.certificate);
    broker.config_ = login.configText();
    broker.certificate_ = made.certificate + made.privateKey;
    return broker;
}

void NewPrivateBroker::nameIn(Roster& roster) const
{
    FS_CHECK(!machine_.empty());
    roster.replica = uri_;
    roster.brokerMachine = machine_;
    if (roster.checkpoints.empty()) roster.checkpoints = uri_;
}

Status NewPrivateBroker::store(const std::string& dataDirectory) const
{
    if (config_.empty()) return {};
    const BrokerFolder folder(dataDirectory);
    std::error_code error;
    if (std::filesystem::exists(dataDirectory + "/roster", error)
        && std::filesystem::exists(folder.note(), error)) {
        FS_TRY(const std::optional<BrokerNote> note, readBrokerNote(folder));
        if (note && note->uri == uri_) return {};
        return Error{Errc::kBusy, dataDirectory + " already has a cluster's broker"}.withAdvice(
            "pass an empty folder as --data");
    }
    PosixDisk disk;
    disk.keepPrivate(dataDirectory);
    FS_TRY_STATUS(disk.createDirectories(folder.server().store));
    // The note comes last: it says that the other files are complete and belong to it.
    std::filesystem::remove(folder.note(), error);
    FS_TRY_STATUS(writePrivate(folder.server().config, config_));
    FS_TRY_STATUS(writePrivate(folder.certificate(), certificate_));
    return writePrivate(
        folder.note(), std::string(kBrokerNoteStamp) + '\n' + machineAddress_ + '\n' + uri_ + '\n');
}

Result<std::unique_ptr<PrivateBroker>> PrivateBroker::keepRunning(const std::string& dataDirectory,
                                                                  const std::string& bind,
                                                                  Warn warn)
{
    const BrokerFolder folder(dataDirectory);
    FS_TRY(const std::optional<BrokerNote> note, readBrokerNote(folder));
    if (!note) return std::unique_ptr<PrivateBroker>();
    // The owner could not open the files that another user's server would write.
    if (const Status owned = checkDirectoryOwner(dataDirectory); !owned.ok()) {
        FS_TRY(const auto running, lockHolder(folder.server().service.lockFile));
        if (running) return std::unique_ptr<PrivateBroker>();
        return owned.error().during("use data directory " + dataDirectory);
    }
    auto broker = std::make_unique<SupervisedBroker>(folder, note->parsed, bind, std::move(warn));
    FS_TRY_STATUS(broker->start());
    return std::unique_ptr<PrivateBroker>(std::move(broker));
}

}  // namespace foreshard

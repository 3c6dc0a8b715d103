#include "app/bench/source_trial.h"
#include "engine/connectors/broker/nats/nats_client.h"
#include "engine/common/env/real/files/posix_disk.h"

#include <csignal>
#include <cstdlib>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr const char* kStream = "ROWS";  // and its subject
constexpr std::uint64_t kRowsAtOnce = 8192;
constexpr std::int64_t kPatienceMs = 60'000;

// Empty: there is none.
std::string findServer()
{
    const char* path = std::getenv("PATH");
    const std::string folders = std::string(path == nullptr ? "" : path) + ":/usr/sbin";
    for (const std::string_view folder : splitAt(folders, ':')) {
        std::string program = std::string(folder) + "/nats-server";
        if (::access(program.c_str(), X_OK) == 0) return program;
    }
    return {};
}

// Ends with its owner, also when that is killed.
class Server {
public:
    Server(const std::string& program, const Bench& bench) : folder_(bench.folder.path())
    {
        const std::string log = folder_ + "/nats.log";
        const pid_t parent = ::getpid();
        process_ = ::fork();
        if (process_ != 0) return;
        if (::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent)
            ::execl(program.c_str(), program.c_str(), "-js", "-a", "127.0.0.1", "-p", "-1", "-sd",
                    folder_.c_str(), "--ports_file_dir", folder_.c_str(), "-l", log.c_str(),
                    nullptr);
        ::_exit(1);
    }
    ~Server()
    {
        if (process_ < 0) return;
        ::kill(process_, SIGKILL);
        ::waitpid(process_, nullptr, 0);
    }
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    Result<std::string> waitForUrl() const
    {
        PosixDisk disk;
        const std::string path = folder_ + "/nats-server_" + std::to_string(process_) + ".ports";
        for (const Meter meter; meter.elapsedSeconds() < 30; std::this_thread::sleep_for(10ms)) {
            const Result<Bytes> ports = disk.readWhole(path);
            if (!ports.ok()) continue;
            for (const std::string_view text : splitAt(*ports, '"'))
                if (text.starts_with("nats://")) return std::string(text);
        }
        return Error{
            Errc::kUnavailable,
            "nats-server did not start: it may be too old: check the output of `nats-server -js`"};
    }

private:
    std::string folder_;
    pid_t process_ = -1;
};

Status fine(natsStatus status)
{
    if (status == NATS_OK) return {};
    return Error{Errc::kUnavailable,
                 "nats-server has failed: " + natsReason(status) + ": use fewer --rows"};
}

Status fill(const SourceTrial& trial, const BrokerAddress& address)
{
    FS_TRY(const NatsClient client, connectNats(address));
    jsStreamConfig config;
    jsStreamConfig_Init(&config);
    config.Name = kStream;
    FS_TRY_STATUS(fine(js_AddStream(nullptr, client.jetStream.get(), &config, nullptr, nullptr)));
    jsPubOptions patient;
    jsPubOptions_Init(&patient);
    patient.MaxWait = kPatienceMs;
    for (std::uint64_t i = 0; i < trial.rows(); ++i) {
        const BytesView row = trial.jsonRow(i);
        const int size = static_cast<int>(row.size());
        const bool awaited = (trial.rows() - 1 - i) % kRowsAtOnce == 0;
        FS_TRY_STATUS(fine(
            awaited ? js_Publish(nullptr, client.jetStream.get(), kStream, row.data(), size,
                                 &patient, nullptr)
                    : natsConnection_Publish(client.connection.get(), kStream, row.data(), size)));
    }
    return {};
}

Status consume(const SourceTrial& trial, const BrokerAddress& address, Tally& tally)
{
    FS_TRY(const NatsClient client, connectNats(address));
    jsSubOptions ordered;
    jsSubOptions_Init(&ordered);
    ordered.Ordered = true;
    NatsSubscription subscription;
    FS_TRY_STATUS(fine(js_SubscribeSync(Into(subscription), client.jetStream.get(), kStream,
                                        nullptr, &ordered, nullptr)));
    FS_TRY_STATUS(fine(natsSubscription_SetPendingLimits(subscription.get(), -1, -1)));
    for (std::uint64_t i = 0; i < trial.rows(); ++i) {
        NatsMessage message;
        FS_TRY_STATUS(
            fine(natsSubscription_NextMsg(Into(message), subscription.get(), kPatienceMs)));
        tally.addJson({natsMsg_GetData(message.get()),
                       static_cast<std::size_t>(natsMsg_GetDataLength(message.get()))});
    }
    return {};
}

Status compareOn(const Server& server, const SourceTrial& trial)
{
    FS_TRY(const std::string url, server.waitForUrl());
    const std::string uri = "nats:" + url + "/" + kStream;
    FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
    FS_TRY_STATUS(fill(trial, address));
    return trial.compare(
        "jetstream", [&](Tally& tally) { return consume(trial, address, tally); }, uri);
}

}  // namespace

Status benchJetStream(const SourceTrial& trial)
{
    const std::string program = findServer();
    if (program.empty()) {
        trial.bench.report.note(
            "jetstream is skipped: there is no nats-server in PATH or /usr/sbin");
        return {};
    }
    trial.bench.report.note(
        "jetstream: one JSON message per row, in the files of one nats-server, which counts as "
        "another program; jetstream_loop: natsSubscription_NextMsg() on the ordered consumer of "
        "libnats");
    FS_TRY_STATUS(compareOn(Server(program, trial.bench), trial));
    trial.bench.folder.drop(trial.bench.path("jetstream"));
    return {};
}

}  // namespace foreshard

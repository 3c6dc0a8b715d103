#include "engine/server/machine/log_service.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/wire/codec.h"
#include "engine/control/view/command_reply.h"
#include "engine/control/view/log_access.h"
#include "engine/server/host/kept_log.h"

namespace foreshard {
namespace {

constexpr char kLogRequestService[] = "log-request";
constexpr Nanos kLogReplyTimeout = 3s;
constexpr std::size_t kLogRequestsMax = 64;

class LogRelay final : public CoordinatorService {
public:
    explicit LogRelay(CoordinatorPort port) : port_(std::move(port)) {}

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const auto* const request = std::get_if<MachineLogCommand>(&command.body);
        if (request == nullptr) return false;
        FS_TRY_STATUS(checkMayReadLogs(client));
        if (machineNamed(port_.keeper.roster(), request->machine) == nullptr)
            return errorOf(ErrorReason::kNoSuchMachine);
        if (waiting_.size() >= kLogRequestsMax)
            return Error{Errc::kBusy, "read the log: too many requests are waiting: try again"};
        Command relayed = command;
        relayed.id = port_.env.random.next();
        waiting_[relayed.id] = {client, command, request->machine, port_.env.strand.now()};
        port_.services.send({request->machine}, kLogRequestService, encode(relayed));
        return true;
    }

    void tick() override
    {
        std::erase_if(waiting_, [this](const auto& entry) {
            const Request& request = entry.second;
            if (port_.env.strand.now() - request.since < kLogReplyTimeout) return false;
            const Error silent{Errc::kUnavailable, "read the log: machine " + request.machine
                                                       + " does not respond: see " + kMachineLogName
                                                       + " in its data directory"};
            port_.clients.send(request.client, refused({}, request.command, silent));
            return true;
        });
    }

    void complete(ClusterSnapshot& status) override { status.servesLogs = true; }

private:
    struct Request {
        std::string client;
        Command command;
        std::string machine;
        Instant since;
    };

    void takeReply(const ServicePeer& from, const SharedBytes& bytes)
    {
        Result<Message> message = decode(bytes);
        auto* const answer = message.ok() ? std::get_if<CommandReply>(&*message) : nullptr;
        if (answer == nullptr) return;
        const auto request = waiting_.find(answer->id);
        if (request == waiting_.end() || request->second.machine != from.machine) return;
        CommandReply reply = accepted({}, request->second.command, {});
        reply.log = std::move(answer->log);
        port_.clients.send(request->second.client, reply);
        waiting_.erase(request);
    }

    CoordinatorPort port_;
    std::map<std::uint64_t, Request> waiting_;
    std::shared_ptr<void> listener_ = port_.services.listen(
        kLogReplyService, port_.env.strand, std::bind_front(&LogRelay::takeReply, this));
};

struct LogReader {
    void read(const ServicePeer& leader, const SharedBytes& bytes)
    {
        --waiting;
        const Result<Message> message = decode(bytes);
        const auto* const command = message.ok() ? std::get_if<Command>(&*message) : nullptr;
        const auto* const request =
            command != nullptr ? std::get_if<MachineLogCommand>(&command->body) : nullptr;
        if (request == nullptr) return;
        CommandReply reply = accepted({}, *command, {});
        reply.log = readKeptLog(folder, *request);
        services->send(leader, kLogReplyService, encode(reply));
    }

    std::string folder;
    ServiceNetwork* services = nullptr;
    std::atomic<std::size_t> waiting{0};
    StrandThread strand{"fs-log-read"};
};

}  // namespace

std::unique_ptr<CoordinatorService> makeLogRelay(const CoordinatorPort& port)
{
    return std::make_unique<LogRelay>(port);
}

std::shared_ptr<void> serveMachineLog(const std::string& folder, const MachineDoor& door,
                                      ServiceNetwork& services, Strand& strand)
{
    const auto reader = std::make_shared<LogReader>();
    reader->folder = folder;
    reader->services = &services;
    const auto take = [reader, &door](const ServicePeer& from, const SharedBytes& bytes) {
        const Machine* const sender = machineNamed(door.roster(), from.machine);
        if (sender == nullptr || !sender->is(MachineRole::kControl)) return;
        if (reader->waiting >= kLogRequestsMax) return;
        ++reader->waiting;
        reader->strand.post(std::bind_front(&LogReader::read, reader.get(), from, bytes));
    };
    return services.listen(kLogRequestService, strand, take);
}

}  // namespace foreshard

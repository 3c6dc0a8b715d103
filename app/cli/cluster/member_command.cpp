// `foreshard member`: a member of the control log as a process of its own. It keeps a copy of the
// log and votes. Control itself is beside the engine's edge and nodes: a lead that falls to this
// member is handed on to the one there as soon as it has the whole log.
#include "app/cli/commands.h"
#include "app/settings/add_option.h"
#include "engine/storage/consensus/member_door.h"
#include "engine/storage/consensus/role_text.h"
#include "engine/storage/control_log/control_member.h"
#include "engine/job/directory/data_format.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint.h"

#include <atomic>
#include <future>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr MemberId kBesideEngine{0};
constexpr std::uint32_t kMembersMax = 5;

struct MemberFlags {
    WireSecurity security;
    std::string join;
    std::string data;
    std::uint32_t number = 0;
};

// "NUMBER COPY ENGINE", the engine's 0 until it has taken this member.
Status keepName(Disk& disk, const MemberFlags& flags, const MemberDoor::Names& names)
{
    return disk.writeWhole(DataDirectory(flags.data).memberNumber(),
                           std::to_string(flags.number) + ' '
                               + std::to_string(names.members.at(MemberId{flags.number})) + ' '
                               + std::to_string(names.engine));
}

Result<MemberDoor::Names> bindName(Disk& disk, const MemberFlags& flags, std::uint64_t copyIfNew)
{
    const DataDirectory data(flags.data);
    const Result<Bytes> kept = disk.readWhole(data.memberNumber());
    if (!kept.ok() && kept.error().code != Errc::kNotFound) return kept.error();
    MemberDoor::Names names;
    if (!kept.ok()) {
        FS_TRY(std::vector<std::string> files, disk.list(flags.data));
        std::erase(files, "LOCK");
        if (!files.empty())
            return Error{Errc::kInvalid, flags.data + " contains other files, such as "
                                             + files.front()
                                             + ": use a separate directory for this member"};
        names.members[MemberId{flags.number}] = copyIfNew;
        FS_TRY_STATUS(keepName(disk, flags, names));
        return names;
    }
    std::uint32_t number = 0;
    std::uint64_t copy = 0;
    std::istringstream words(*kept);
    if (!(words >> number >> copy >> names.engine) || copy == 0)
        return Error{Errc::kCorrupt, data.memberNumber() + " is damaged: restore it from a backup"};
    if (number != flags.number)
        return Error{Errc::kInvalid, flags.data + " belongs to member " + std::to_string(number)
                                         + ": start it with that --number, or use another --data"};
    names.members[MemberId{number}] = copy;
    return names;
}

// Lives on the strand of its Env.
class MemberSeat {
public:
    MemberSeat(Env& env, const MemberFlags& flags, const MemberDoor::Names& names)
        : env_(env), flags_(flags), names_(names)
    {
    }

    Status open()
    {
        const MemberId id{flags_.number};
        MemberDoor::Options door{.here = id, .members = kMembersMax, .through = "engine"};
        door.names = names_;
        door.keep = [this](const MemberDoor::Names& names) {
            return keepName(env_.disk, flags_, names);
        };
        door.refused = [this](const std::string& why) {
            if (!refused.exchange(true))
                say(nameOf(MemberId{flags_.number}) + " was refused: " + why);
        };
        door_ = std::make_unique<MemberDoor>(env_, std::move(door));
        FS_TRY_STATUS(door_->start());
        ControlMember::Options options{.dataDirectory = flags_.data, .raft = {}};
        options.raft.core.id = id;
        options.raft.core.seed = env_.random.next();
        options.raft.onRole = [id](const RoleChange& change) { say(describe(id, change)); };
        options.raft.onFailure = [this](const Error& error) {
            say(error.message);
            failed = true;
        };
        options.onLead = [this](bool leads) {
            leads_ = leads;
            env_.strand.post(lifetime_.guard([this] { handOver(); }));
        };
        FS_TRY(member_, ControlMember::open(env_, std::move(options)));
        return {};
    }

    std::atomic<bool> failed{false};
    std::atomic<bool> refused{false};

private:
    void handOver()
    {
        if (!leads_ || failed) return;
        // Refused, or without effect, until that member is there and has the whole log.
        static_cast<void>(member_->raft().handOver(kBesideEngine));
        env_.strand.postAfter(100ms, lifetime_.guard([this] { handOver(); }));
    }

    Env& env_;
    const MemberFlags& flags_;
    const MemberDoor::Names names_;
    std::unique_ptr<MemberDoor> door_;
    std::unique_ptr<ControlMember> member_;
    bool leads_ = false;
    Lifetime lifetime_;
};

Status serveMember(const MemberFlags& flags)
{
    FS_TRY_STATUS(checkEndpoint("--join", flags.join));
    PosixDisk disk;
    disk.keepPrivate(flags.data);
    FS_TRY_STATUS(disk.createDirectories(flags.data).during("use data directory " + flags.data));
    FS_TRY(const std::shared_ptr<void> lock,
           disk.lock(DataDirectory(flags.data).lock()).during("use data directory " + flags.data));
    FS_TRY_STATUS(checkDataFormat(disk, flags.data));
    SystemRandom random;
    FS_TRY(const MemberDoor::Names names, bindName(disk, flags, random.next() | 1U));
    FS_TRY_STATUS(checkMadeByThisVersion(disk, flags.data));
    FS_TRY_STATUS(stampDataFormat(disk, flags.data));
    disk.startThreads();
    ZmqNetwork network(flags.security);
    StrandThread strand("fs-member");
    Env env{strand, disk, network, random};
    MemberSeat seat(env, flags, names);
    std::promise<Status> opened;
    strand.post([&] { opened.set_value(seat.open()); });
    Status status = opened.get_future().get();
    if (status.ok()) status = network.dial(flags.join, "engine", MemberDoor::kName);
    if (status.ok()) say(nameOf(MemberId{flags.number}) + " of the control log at " + flags.join);
    while (status.ok() && !seat.failed && !seat.refused && waitForSignal(200) == 0) {
    }
    strand.stop();
    if (seat.refused) return Error{Errc::kBusy, "member: cannot continue"};
    if (!status.ok() || !seat.failed) return status;
    return Error{Errc::kIo, flags.data + ": this copy of the control log is no longer writable: "
                                         "check the disk and restart the member"};
}

}  // namespace

void addMemberCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<MemberFlags>();
    CLI::App* command = app.add_subcommand(
        "member", "run a member of an engine's control log as a separate process");
    addOption(*command, "--join ENDPOINT", flags->join, "the engine's --members-at endpoint")
        ->required();
    addDialOptions(*command, flags->security);
    command->add_option("--number", flags->number, "unique member number: 1, 2, ...")
        ->required()
        ->check(CLI::Range(1U, kMembersMax - 1));
    addOption(*command, "--data DIR", flags->data, "directory for this member's copy of the log")
        ->required();
    command->callback([flags, &exitCode] {
        blockSignals();
        const Status status = serveMember(*flags);
        exitCode = status.ok() ? 0 : reportError(status.error());
    });
}

}  // namespace foreshard

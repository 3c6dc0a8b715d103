#include "engine/server/machine/machine_folder.h"

#include "engine/cluster/membership/generation_change.h"
#include "engine/server/host/wire_keys.h"
#include "engine/common/base/hex.h"
#include "engine/cluster/etcd/etcd_mark.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/job/directory/data_format.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/job/migration/migration.h"

#include <array>
#include <unistd.h>

namespace foreshard {
namespace {

// Programs of format 2 ignore the format stamp and Roster::dataFormat, but refuse to start with a
// roster file of this envelope type. Its payload is that of WireType::kRoster.
constexpr std::uint16_t kGuardedRosterType = 141;
// The same for programs that cannot run partitions.
constexpr std::uint16_t kPartitionedRosterType = 142;

Bytes encodeRosterFile(const Roster& roster)
{
    const Bytes plain = encodeRoster(roster);
    return seal(isUndivided(roster) ? kGuardedRosterType : kPartitionedRosterType,
                openEnvelope(plain).value().payload);
}

Result<Roster> decodeRosterFile(BytesView file)
{
    const Result<EnvelopeView> envelope = openEnvelope(file);
    if (!envelope.ok()
        || (envelope->type != kGuardedRosterType && envelope->type != kPartitionedRosterType))
        return decodeRoster(file);
    return decodeRoster(seal(static_cast<std::uint16_t>(WireType::kRoster), envelope->payload));
}

// The mark is unreadable if root ran `cluster leave`.
bool hasLeft(const MachineFolder& folder) { return ::access(folder.leftMark().c_str(), F_OK) == 0; }

constexpr char kOwnLogFolder[] = "/machine";

Status copyFiles(Disk& disk, const DataDirectory& from, const DataDirectory& to)
{
    FS_TRY(const std::vector<std::string> names, disk.list(from.path()));
    if (!names.empty()) FS_TRY_STATUS(disk.createDirectories(to.path()));
    for (const std::string& name : names) {
        FS_TRY(const Bytes bytes, disk.readWhole(from.at(name)));
        FS_TRY_STATUS(disk.writeWhole(to.at(name), bytes));
    }
    return {};
}

std::string hostName()
{
    std::array<char, 256> name{};
    ::gethostname(name.data(), name.size() - 1);
    const std::string whole = name.data();
    return whole.substr(0, whole.find('.'));
}

}  // namespace

Machine withHostDefaults(Machine machine)
{
    if (machine.name.empty()) machine.name = hostName();
    if (machine.place.host.empty()) machine.place.host = hostName();
    return machine;
}

Result<std::string> MachineFolder::prepare() const
{
    PosixDisk disk;
    disk.keepPrivate(path);
    FS_TRY_STATUS(checkDataFormat(disk, path));
    FS_TRY(std::vector<std::string> names, disk.list(path).during("use data directory " + path));
    std::erase_if(names, [](const std::string& name) {
        return name == "keys" || name == "joining" || name == "broker" || name == "lost+found";
    });
    if (!names.empty()) {
        const bool member = disk.readWhole(rosterFile()).ok() && !hasLeft(*this);
        if (member)
            return Error{Errc::kBusy, path + " already belongs to a cluster: start it with "
                                             "`foreshard serve`, or use another --data"};
        return Error{Errc::kBusy, path + " contains other files, such as " + names.front()
                                      + ": use an empty directory for this machine"};
    }
    return ensureKey();
}

Result<std::string> MachineFolder::ensureKey() const
{
    PosixDisk disk;
    disk.keepPrivate(path);
    FS_TRY_STATUS(disk.createDirectories(keys().path).during("use data directory " + path));
    const Result<CurvePair> own = keys().ownKey();
    return own.ok() ? toHex(own->open) : makeCurveKey(keys());
}

Result<Membership> MachineFolder::read() const
{
    PosixDisk disk;
    FS_TRY_STATUS(checkDataFormat(disk, path));
    const Result<Bytes> sealed = disk.readWhole(rosterFile());
    if (!sealed.ok() && sealed.error().code == Errc::kNotFound)
        return Error{Errc::kInvalid, path + " does not belong to a cluster: run `foreshard "
                                            "cluster init` or `foreshard cluster join` with this "
                                            "--data first"};
    FS_TRY_STATUS(sealed);
    FS_TRY(Roster roster, decodeRosterFile(*sealed).during("read " + rosterFile()));
    FS_TRY_STATUS(checkReadsFormat(roster, path, kDataFormat));
    FS_TRY(const CurvePair own, keys().ownKey());
    const Machine* self = machineWithKey(roster, toHex(own.open));
    if (self == nullptr || hasLeft(*this))
        return Error{
            Errc::kInvalid,
            path
                + " belongs to a machine that has left its cluster: to rejoin, use an empty "
                  "--data"};
    const Machine machine = *self;
    return Membership{std::move(roster), machine};
}

std::string MachineFolder::jobAddress() const
{
    if (machinePath.empty()) return {};
    const Result<Membership> here = read();
    // No job has this address, whereas an empty one would be the deployed job's.
    return here.ok() ? jobAddressOf(here->roster.job) : "#";
}

Status MachineFolder::keep(const Roster& roster) const
{
    if (machinePath.empty()) FS_TRY_STATUS(allowMachines(keys(), keysOf(roster)));
    return writePrivate(rosterFile(), encodeRosterFile(roster));
}

std::string MachineFolder::logDirectory() const
{
    const std::string own = path + kOwnLogFolder;
    return ::access(own.c_str(), F_OK) == 0 ? own : path;
}

Status MachineFolder::separateLog() const
{
    const DataDirectory data = path;
    if (logDirectory() == path) {
        const std::string own = path + kOwnLogFolder;
        const DataDirectory staged = own + ".new";
        PosixDisk disk;
        disk.keepPrivate(path);
        FS_TRY_STATUS(removeTree(staged.path()));
        FS_TRY_STATUS(disk.createDirectories(staged.path()));
        FS_TRY_STATUS(copyFiles(disk, data.controlLog(), staged.controlLog()));
        FS_TRY_STATUS(copyFiles(disk, data.replication(), staged.replication()));
        const Result<Bytes> mark = disk.readWhole(etcdMarkPath(data));
        if (!mark.ok() && mark.error().code != Errc::kNotFound) return mark.error();
        if (mark.ok()) FS_TRY_STATUS(disk.writeWhole(etcdMarkPath(staged), *mark));
        if (::rename(staged.path().c_str(), own.c_str()) != 0)
            return posixError(errno, "rename", staged.path());
        FS_TRY_STATUS(disk.syncDirectory(path));
    }
    FS_TRY_STATUS(removeTree(data.replication()));
    return removeTree(etcdMarkPath(data));
}

std::string endpointOf(const KeyFolder& keys, const Machine& machine)
{
    std::string name = machine.name;
    if (const Result<AllowList> list = keys.allowed(); list.ok())
        for (const PeerKey& peer : list->peers)
            if (peer.key == machine.key) name = peer.name;  // see allowMachines()
    return "tcp://" + name + '@' + machine.address;
}

PeerRole peerRoleOf(const Machine& machine)
{
    return machine.is(MachineRole::kEdge) ? PeerRole::kEdge : PeerRole::kControl;
}

}  // namespace foreshard

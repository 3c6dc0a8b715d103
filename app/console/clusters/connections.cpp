#include "app/console/clusters/connections.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/token.h"

#include <QFileInfo>
#include <QObject>

namespace foreshard {
namespace {

std::string invitationFile(const std::string& folder) { return folder + "/invitation"; }

// The machines are named by their keys, so that a name keeps its meaning when the list changes.
Result<ConsoleInvitation> namedInvitation(const std::string& text)
{
    FS_TRY(ConsoleInvitation invitation, parseInvitation(text));
    for (Machine& machine : invitation.cluster.machines)
        machine.name = machine.key.substr(0, 8);
    return invitation;
}

Result<ConsoleInvitation> storedInvitation(const QString& keys)
{
    FS_TRY(const Bytes text, PosixDisk().readWhole(invitationFile(keys.toStdString())));
    return namedInvitation(text);
}

QStringList invitedEndpoints(const ConsoleInvitation& invitation)
{
    QStringList endpoints;
    for (const Machine& machine : invitation.cluster.machines)
        endpoints << QString::fromStdString("tcp://" + machine.name + '@' + machine.address);
    return endpoints;
}

// The other machines would admit the console only as a viewer.
QStringList controlSockets(const LocalFolder& folder)
{
    QStringList sockets;
    for (std::uint32_t index = 0; folder.hasJoined(index); ++index) {
        const MachineFolder machine = folder.machine(index);
        if (QFileInfo::exists(QString::fromStdString(machine.memberMark())))
            sockets << QString::fromStdString(machine.localEndpoint());
    }
    return sockets;
}

}  // namespace

std::optional<LocalFolder> localFolderOf(const ui::SavedCluster& entry)
{
    if (entry.kind == ui::ClusterKind::kLocalCluster) return LocalFolder{entry.where.toStdString()};
    if (entry.kind != ui::ClusterKind::kConnect || !entry.where.startsWith(u"ipc://"))
        return std::nullopt;
    const QString machine = QFileInfo(entry.where.section(QStringLiteral("://"), 1)).absolutePath();
    LocalFolder folder{QFileInfo(machine).absolutePath().toStdString()};
    for (std::uint32_t index = 0; folder.hasJoined(index); ++index)
        if (folder.machine(index).path == machine.toStdString() && folder.isInUse().ok())
            return folder;
    return std::nullopt;
}

std::string ownInvitationFolder(const LocalFolder& folder) { return folder.path + "/console"; }

ui::SavedCluster resolveConnection(const ui::SavedCluster& entry, const QString& defaultKeys)
{
    ui::SavedCluster resolved = entry;
    resolved.kind = ui::ClusterKind::kConnect;
    if (resolved.keys.isEmpty()) resolved.keys = defaultKeys;
    QStringList endpoints;
    if (const std::optional<LocalFolder> folder = localFolderOf(entry)) {
        endpoints = controlSockets(*folder);
        resolved.where = QString::fromStdString(folder->machine(0).localEndpoint());
        resolved.keys = QString::fromStdString(ownInvitationFolder(*folder));
    }
    if (holdsInvitation(resolved.keys))
        if (const auto invitation = storedInvitation(resolved.keys); invitation.ok())
            endpoints << invitedEndpoints(*invitation);
    if (!endpoints.isEmpty()) resolved.where = endpoints.join(u',');
    return resolved;
}

Status storeInvitation(const std::string& text, const std::string& folder)
{
    FS_TRY(const ConsoleInvitation invitation, namedInvitation(text));
    PosixDisk disk;
    disk.keepPrivate(folder);
    FS_TRY_STATUS(disk.createDirectories(folder));
    const KeyFolder keys{folder};
    FS_TRY_STATUS(writePrivate(keys.secretFile(), invitation.secret));
    FS_TRY_STATUS(allowMachines(keys, keysOf(invitation.cluster)));
    return writePrivate(invitationFile(folder), text);
}

Result<ui::SavedCluster> acceptInvitation(const std::string& text, ui::SavedCluster settings,
                                          const QString& root)
{
    FS_TRY(const ConsoleInvitation invitation, namedInvitation(text));
    settings.keys =
        QStringLiteral("%1/%2-%3")
            .arg(root, QString::number(invitation.cluster.cluster), QString::number(crc32c(text)));
    FS_TRY_STATUS(storeInvitation(text, settings.keys.toStdString()));
    settings.where = invitedEndpoints(invitation).join(u',');
    if (!invitation.isOperator) settings.mode = ui::ClusterMode::kReadOnly;
    if (settings.name.isEmpty())
        settings.name = QString::fromStdString(invitation.cluster.machines.front().address);
    return settings;
}

bool holdsInvitation(const QString& keys)
{
    return !keys.isEmpty()
           && QFileInfo::exists(QString::fromStdString(invitationFile(keys.toStdString())));
}

Status rememberMachines(const QString& keys, const ClusterSnapshot& snapshot)
{
    if (!holdsInvitation(keys)) return {};
    FS_TRY(ConsoleInvitation invitation, storedInvitation(keys));
    const std::string before = invitationText(invitation);
    invitation.cluster.machines.clear();
    for (const MachineSnapshot& seen : snapshot.machines) {
        if (seen.member < 0) continue;
        Machine& machine = invitation.cluster.machines.emplace_back();
        machine.key = seen.key;
        machine.address = seen.address;
        machine.roles = bitOf(MachineRole::kControl);
    }
    const std::string now = invitationText(invitation);
    return now == before ? Status{} : storeInvitation(now, keys.toStdString());
}

}  // namespace foreshard

#include "engine/server/host/wire_keys.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/files/private_file.h"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/stat.h>

namespace foreshard {
namespace {

// Of two changes at once, one would undo the other: perhaps a revocation.
Result<UniqueFd> lockList(const KeyFolder& folder)
{
    FS_TRY_STATUS(folder.ownKey());
    FS_TRY(UniqueFd file, openRegular(folder.secretFile(), O_RDONLY, "lock"));
    if (::flock(file.get(), LOCK_EX) != 0) return posixError(errno, "lock", folder.secretFile());
    return file;
}

// It stays readable for the service that owns the key, also when root changes it.
Status writeList(const KeyFolder& folder, const UniqueFd& key, const std::vector<PeerKey>& peers)
{
    std::string text;
    for (const PeerKey& peer : peers)
        text += lineOf(peer) + '\n';
    struct stat about {};
    if (::fstat(key.get(), &about) != 0) return posixError(errno, "read", folder.secretFile());
    return writePrivate(folder.allowFile(), text, about.st_uid);
}

Result<std::string> digitsOf(const std::string& key)
{
    if (fromHex(key).size() == kCurveKeyBytes) return key;
    FS_TRY(const UniqueFd file, openRegular(key, O_RDONLY, "read the public key"));
    FS_TRY(const Bytes text, readAt(file.get(), 0, 4 * kCurveKeyBytes, key));
    std::string digits = text.substr(0, text.find_first_of("\r\n"));
    if (fromHex(digits).size() == kCurveKeyBytes) return digits;
    return Error{Errc::kInvalid, key + " is not a public key for tcp: use the peer's curve.pub"};
}

}  // namespace

Result<std::string> makeCurveKey(const KeyFolder& folder)
{
    std::error_code unknown;
    if (std::filesystem::exists(std::filesystem::symlink_status(folder.secretFile(), unknown)))
        return Error{Errc::kBusy, folder.secretFile() + " exists: choose another folder"};
    const CurvePair pair = newCurvePair();
    FS_TRY_STATUS(writePrivate(folder.publicFile(), toHex(pair.open) + '\n'));
    FS_TRY_STATUS(writePrivate(folder.secretFile(), pair.secret));
    return toHex(pair.open);
}

Result<std::vector<PeerKey>> allowedKeys(const KeyFolder& folder)
{
    FS_TRY_STATUS(folder.ownKey());
    FS_TRY(const AllowList list, folder.allowed());
    FS_TRY_STATUS(list.damage);
    return list.peers;
}

Result<PeerKey> allowKey(const KeyFolder& folder, const std::string& role, const std::string& name,
                         const std::string& key)
{
    FS_TRY(const std::string digits, digitsOf(key));
    FS_TRY(const PeerKey peer,
           parsePeerKey(role + ' ' + name + ' ' + digits).during("allow " + name));
    FS_TRY(const UniqueFd lock, lockList(folder));
    FS_TRY(std::vector<PeerKey> peers, allowedKeys(folder));
    for (const PeerKey& other : peers)
        if ((other.name == peer.name) != (other.key == peer.key))
            return Error{Errc::kBusy, "allow " + describe(peer) + ": it conflicts with "
                                          + describe(other) + ": revoke that key first"};
    std::erase_if(peers, [&peer](const PeerKey& other) { return other.key == peer.key; });
    peers.push_back(peer);
    FS_TRY_STATUS(writeList(folder, lock, peers));
    return peer;
}

Status allowMachines(const KeyFolder& folder, std::vector<PeerKey> machines)
{
    FS_TRY(const UniqueFd lock, lockList(folder));
    FS_TRY(AllowList list, folder.allowed());
    std::vector<PeerKey>& peers = list.peers;
    std::erase_if(peers, [](const PeerKey& peer) {
        return peer.role == PeerRole::kControl || peer.role >= PeerRole::kEdge;
    });
    for (PeerKey& machine : machines) {
        const auto taken = [&] {
            return std::ranges::count(peers, machine.name, &PeerKey::name) > 0;
        };
        if (taken()) machine.name = "machine-" + machine.key.substr(0, kCurveKeyBytes);
        if (!taken() && std::ranges::count(peers, machine.key, &PeerKey::key) == 0)
            peers.push_back(machine);
    }
    return writeList(folder, lock, peers);
}

Result<PeerKey> revokeKey(const KeyFolder& folder, const std::string& name)
{
    FS_TRY(const UniqueFd lock, lockList(folder));
    FS_TRY(AllowList list, folder.allowed());
    std::vector<PeerKey>& peers = list.peers;
    const auto found = std::ranges::find(peers, name, &PeerKey::name);
    if (found == peers.end())
        return Error{Errc::kNotFound,
                     "revoke " + name + ": no key has this name: see `foreshard keys list`"};
    PeerKey peer = *found;
    peers.erase(found);
    FS_TRY_STATUS(writeList(folder, lock, peers));
    return peer;
}

}  // namespace foreshard

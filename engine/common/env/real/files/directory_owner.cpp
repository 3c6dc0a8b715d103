#include "engine/common/env/real/files/directory_owner.h"

#include "engine/common/env/real/unique_fd.h"
#include "engine/common/model/data_directory.h"

#include <cstdlib>
#include <fcntl.h>
#include <sys/stat.h>

namespace foreshard {
namespace {

// Some mounts, such as NFS with root_squash, assign root's files to another user.
bool newFilesBelongTo(const DataDirectory& data, uid_t owner)
{
    constexpr std::size_t kRandomLetters = 6;
    std::string path = data.at("owner.") + std::string(kRandomLetters, 'X');
    const UniqueFd probe(::mkostemp(path.data(), O_CLOEXEC));
    if (!probe.valid()) return false;
    struct stat info = {};
    const bool same = ::fstat(probe.get(), &info) == 0 && info.st_uid == owner;
    ::unlink(path.c_str());
    return same;
}

Error foreignDirectory(const DataDirectory& data, const struct stat& info)
{
    const std::string user = std::to_string(info.st_uid);
    return {Errc::kReadOnly,
            "its files belong to user " + user
                + ", who could not read the files that root writes: put `setpriv --reuid " + user
                + " --regid " + std::to_string(info.st_gid)
                + " --clear-groups` before the command, or stop the service and take the "
                  "directory over with `chown -R root "
                + data.at("") + "` (systemd returns a StateDirectory at the next start)"};
}

}  // namespace

Status checkDirectoryOwner(const std::string& directory)
{
    if (::geteuid() != 0) return {};
    const DataDirectory data = directory.substr(0, directory.find_last_not_of('/') + 1);
    // A backup may lack the lock file, and a machine has only its keys until it first runs.
    for (const std::string& path : {data.lock(), data.controlLog(), data.at("keys")}) {
        struct stat info = {};
        if (::lstat(path.c_str(), &info) != 0) continue;
        if (info.st_uid == 0 || newFilesBelongTo(data, info.st_uid)) return {};
        return foreignDirectory(data, info);
    }
    return {};
}

}  // namespace foreshard

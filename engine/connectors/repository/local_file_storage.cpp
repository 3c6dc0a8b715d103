#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/system_random.h"
#include "engine/connectors/repository/file_storage.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <set>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace foreshard {
namespace {

StoredFile storedFileOf(const std::string& path, const struct stat& info)
{
    const std::uint64_t nanos = static_cast<std::uint64_t>(info.st_mtim.tv_sec) * 1'000'000'000
                                + static_cast<std::uint64_t>(info.st_mtim.tv_nsec);
    return {path, static_cast<std::uint64_t>(info.st_size), static_cast<std::int64_t>(nanos),
            nanos ^ info.st_ino << 32U};
}

Result<bool> writeAndRename(const std::string& temporary, const std::string& path, BytesView bytes)
{
    FS_TRY(const UniqueFd fd, openRegular(temporary, O_WRONLY | O_CREAT | O_EXCL, "create"));
    FS_TRY_STATUS(writeAt(fd.get(), bytes, 0, temporary));
    FS_TRY_STATUS(syncData(fd.get(), temporary));
    // NFS has only link(), and some other file systems have only renameat2().
    const bool isNew =
        ::renameat2(AT_FDCWD, temporary.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) == 0
        || ((errno == EINVAL || errno == ENOSYS) && ::link(temporary.c_str(), path.c_str()) == 0);
    if (!isNew && errno != EEXIST) return posixError(errno, "create", path);
    FS_TRY_STATUS(syncFolder(folderOf(path)));
    return isNew;
}

Result<struct statx> folderStatus(const std::string& path, int flags = 0)
{
    struct statx info = {};
    if (::statx(AT_FDCWD, path.c_str(), flags, STATX_BASIC_STATS | STATX_MNT_ID, &info) != 0)
        return posixError(errno, "inspect", path);
    return info;
}

Status copyAccessLists(const std::string& model, const std::string& path)
{
    Bytes list(64U << 10U, '\0');
    for (const char* name : {"system.posix_acl_access", "system.posix_acl_default"}) {
        const ssize_t size = ::getxattr(model.c_str(), name, list.data(), list.size());
        if (size <= 0)
            ::removexattr(path.c_str(), name);
        else if (::setxattr(path.c_str(), name, list.data(), static_cast<std::size_t>(size), 0)
                 != 0)
            return posixError(errno, "set the permissions of", path);
    }
    return {};
}

class LocalFileStorage final : public FileStorage {
public:
    Result<std::vector<StoredFile>> list(const std::string& prefix, const Filter& filter) override
    {
        namespace fs = std::filesystem;
        std::vector<StoredFile> files;
        std::set<std::pair<dev_t, ino_t>> visited;  // symbolic links may form a cycle
        for (std::vector folders{prefix.substr(0, prefix.rfind('/') + 1)}; !folders.empty();) {
            const std::string folder = std::move(folders.back());
            folders.pop_back();
            std::error_code error;
            for (fs::directory_iterator entry(folder, error);
                 !error && entry != fs::directory_iterator{}; entry.increment(error)) {
                const std::string& path = entry->path().native();
                struct stat info = {};
                if (!path.starts_with(prefix) || ::stat(path.c_str(), &info) != 0) continue;
                if (filter && !filter(path, S_ISDIR(info.st_mode))) continue;
                if (S_ISREG(info.st_mode)) files.push_back(storedFileOf(path, info));
                if (S_ISDIR(info.st_mode) && visited.emplace(info.st_dev, info.st_ino).second)
                    folders.push_back(path);
            }
            if (error && error.value() != ENOENT) return posixError(error.value(), "list", folder);
        }
        return files;
    }

    Result<Range> read(const std::string& path, std::uint64_t position, std::size_t length) override
    {
        FS_TRY(const UniqueFd fd, openRegular(path, O_RDONLY, "open"));
        struct stat info = {};
        if (::fstat(fd.get(), &info) != 0) return posixError(errno, "read", path);
        const StoredFile file = storedFileOf(path, info);
        FS_TRY(Bytes bytes, readAt(fd.get(), position, std::min(length, file.size), path));
        return Range{std::move(bytes), file.version};
    }

    Result<bool> create(const std::string& path, const SharedBytes& content,
                        const std::string& scratch) override
    {
        if (::access(folderOf(path).c_str(), F_OK) != 0)
            FS_TRY_STATUS(PosixDisk().createDirectories(folderOf(path)));
        const std::string temporary = scratch + std::to_string(random_.next());
        Result<bool> created = writeAndRename(temporary, path, content);
        ::unlink(temporary.c_str());
        if (created.ok()) return created;
        // A new writer deletes the temporary files that it finds.
        const Errc code = created.error().code;
        const bool mayPass = code == Errc::kNoSpace || code == Errc::kNotFound;
        return created.error().withCode(mayPass ? Errc::kUnavailable : code);
    }

    Status remove(const std::vector<std::string>& paths) override
    {
        std::set<std::string> folders;
        for (const std::string& path : paths) {
            if (::unlink(path.c_str()) == 0)
                folders.insert(folderOf(path));
            else if (errno != ENOENT)
                return posixError(errno, "remove", path);
        }
        for (const std::string& folder : folders)
            FS_TRY_STATUS(syncFolder(folder));
        return {};
    }

private:
    SystemRandom random_;
};

}  // namespace

std::unique_ptr<FileStorage> localFileStorage() { return std::make_unique<LocalFileStorage>(); }

Status createFolderLike(const std::string& path, const std::string& model)
{
    FS_TRY(const struct statx wanted, folderStatus(model));
    FS_TRY(const struct statx parent, folderStatus(folderOf(path)));
    if (wanted.stx_mnt_id != parent.stx_mnt_id || wanted.stx_dev_major != parent.stx_dev_major
        || wanted.stx_dev_minor != parent.stx_dev_minor)
        return Error{Errc::kUnsupported, model + " is a mount point"};
    if (::mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST)
        return posixError(errno, "create", path);
    FS_TRY(const struct statx found, folderStatus(path, AT_SYMLINK_NOFOLLOW));
    if (!S_ISDIR(found.stx_mode)
        || (found.stx_uid != ::geteuid() && found.stx_uid != wanted.stx_uid))
        return Error{Errc::kUnsupported, path + " is not a folder of this user"};
    // Only root can also set the owner.
    const bool hasGroup = ::chown(path.c_str(), wanted.stx_uid, wanted.stx_gid) == 0
                          || ::chown(path.c_str(), found.stx_uid, wanted.stx_gid) == 0;
    FS_TRY_STATUS(copyAccessLists(model, path));
    const mode_t mode = wanted.stx_mode & (hasGroup ? ALLPERMS : S_IRWXU);
    if (found.stx_mode != wanted.stx_mode && ::chmod(path.c_str(), mode) != 0)
        return posixError(errno, "set the permissions of", path);
    return syncFolder(folderOf(path));
}

}  // namespace foreshard

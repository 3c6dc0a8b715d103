#include "engine/connectors/repository/folder_store.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace foreshard {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kUnfinished = ".tmp";

class FolderStore final : public ObjectStore {
public:
    explicit FolderStore(std::string folder) : folder_(std::move(folder)) {}

    Status put(const std::string& name, const Pieces& data) override
    {
        const std::string path = pathOf(name);
        const std::string unfinished = path + std::string(kUnfinished);
        Status status = write(unfinished, data);
        if (status.ok() && ::rename(unfinished.c_str(), path.c_str()) != 0)
            status = posixError(errno, "rename", unfinished);
        if (status.ok()) return syncFolder(folder_);
        ::unlink(unfinished.c_str());
        return status.error().code == Errc::kNotFound ? away() : status;
    }

    Result<Bytes> get(const std::string& name) override
    {
        const std::string path = pathOf(name);
        Result<UniqueFd> fd = openRegular(path, O_RDONLY, "open");
        if (!fd.ok() && fd.error().code == Errc::kNotFound) {
            // Opening the folder also makes NFS forget that it has not found the name.
            if (!isThere()) return away();
            fd = openRegular(path, O_RDONLY, "open");
            if (!fd.ok() && fd.error().code == Errc::kNotFound)
                return isThere() ? noSuchObject(path) : away();
        }
        if (!fd.ok()) return fd.error();
        FS_TRY(const std::uint64_t size, sizeOf(fd->get(), path));
        return readAt(fd->get(), 0, static_cast<std::size_t>(size), path);
    }

    Result<std::vector<std::string>> list() override
    {
        std::vector<std::string> names;
        std::error_code error;
        fs::directory_iterator entry(folder_, error);
        for (; !error && entry != fs::directory_iterator{}; entry.increment(error)) {
            std::string& name = names.emplace_back(entry->path().filename().string());
            if (name.ends_with(kUnfinished)) name.resize(name.size() - kUnfinished.size());
        }
        if (!error) return names;
        if (!isThere()) return away();
        return Error{Errc::kUnavailable, posixError(error.value(), "list", folder_).message};
    }

    Status remove(const std::string& name) override
    {
        for (const std::string& path : {pathOf(name), pathOf(name) + std::string(kUnfinished)}) {
            if (::unlink(path.c_str()) != 0 && errno != ENOENT)
                return posixError(errno, "remove", path);
        }
        return {};
    }

private:
    std::string pathOf(const std::string& name) const { return folder_ + "/" + name; }

    bool isThere() const
    {
        return UniqueFd(::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)).valid();
    }

    Error away() const
    {
        return {Errc::kUnavailable,
                "the folder " + folder_
                    + " cannot be opened: its file system is not mounted, or it was moved: "
                      "restore it; if it is lost permanently, create an empty one"};
    }

    static Status write(const std::string& path, const Pieces& data)
    {
        FS_TRY(const UniqueFd fd,
               openRegular(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, "create"));
        ::fchmod(fd.get(), S_IRUSR | S_IWUSR);  // not every shared file system has modes
        FS_TRY_STATUS(writeAllAt(fd.get(), data, 0, path));
        return syncData(fd.get(), path);
    }

    const std::string folder_;
};

}  // namespace

Status makeStoreFolder(const std::string& folder)
{
    PosixDisk disk;
    disk.keepPrivate(folder);
    return disk.createDirectories(folder);
}

Status deleteStoreFolder(const std::string& folder)
{
    std::error_code error;
    fs::remove_all(folder, error);
    return error ? Status{posixError(error.value(), "remove", folder)} : Status{};
}

MakeStore folderStore(const std::string& folder)
{
    return [folder](const std::atomic<bool>&) { return std::make_unique<FolderStore>(folder); };
}

}  // namespace foreshard

#include "engine/common/env/real/files/posix_file_tree.h"

#include "engine/common/env/real/files/cluster_folders.h"
#include "engine/common/env/real/files/posix_file_watch.h"
#include "engine/common/env/real/files/posix_input.h"
#include "engine/common/env/real/posix_io.h"

#include <fcntl.h>
#include <filesystem>
#include <glob.h>
#include <set>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace foreshard {
namespace {

namespace fs = std::filesystem;

// Wraps around for times that no clock has shown yet; it stays a sign of change.
std::int64_t nanosOf(const statx_timestamp& time)
{
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000
                                     + time.tv_nsec);
}

// Of the open file when `path` is empty. Nothing: it is no regular file, or gone.
std::optional<FileFacts> factsOf(int fd, const std::string& path)
{
    struct statx info = {};
    if (::statx(fd, path.c_str(), AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME, &info) != 0
        || !S_ISREG(info.stx_mode))
        return std::nullopt;
    const std::int64_t born = (info.stx_mask & STATX_BTIME) != 0 ? nanosOf(info.stx_btime) : 0;
    return FileFacts{path,
                     {makedev(info.stx_dev_major, info.stx_dev_minor), info.stx_ino, born},
                     info.stx_size,
                     nanosOf(info.stx_mtime)};
}

class PosixFileTree final : public FileTree, public FileNotifier {
public:
    Kind kindOf(const std::string& path) override
    {
        struct stat info = {};
        if (::stat(path.c_str(), &info) != 0) return Kind::kNothing;
        return S_ISREG(info.st_mode)   ? Kind::kFile
               : S_ISDIR(info.st_mode) ? Kind::kFolder
                                       : Kind::kOther;
    }

    Result<Listing> list(const std::string& folders) override
    {
        if (!events_) events_.emplace(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
        Listing listing;
        std::set<fs::path> targets;
        const std::set<fs::path> found = expand(folders);
        std::error_code unknown;
        if (!found.empty())
            listing.folders =
                (fs::weakly_canonical(fs::absolute(folders, unknown), unknown) / "").native();
        for (const fs::path& folder : found)
            FS_TRY_STATUS(add(folder, listing.files, &targets));
        // A link may lead into a folder that is not for listing.
        for (const fs::path& folder : targets)
            static_cast<void>(add(folder, listing.besideTargets, nullptr).ok());
        return listing;
    }

    Result<std::unique_ptr<Input>> open(const FileFacts& file) override
    {
        FS_TRY_STATUS(checkLocation(file.path));
        FS_TRY(UniqueFd fd, openFile(file.path, O_RDONLY | O_NONBLOCK, "open input"));
        const std::optional<FileFacts> facts = factsOf(fd.get(), {});
        if (!facts || facts->id != file.id) return posixError(ENOENT, "open input", file.path);
        return fileInput(file.path, std::move(fd));
    }

    bool changed() override
    {
        char events[64U << 10U];
        return events_ && ::read(events_->get(), events, sizeof events) > 0;
    }

    std::unique_ptr<Watch> watch(std::vector<std::string> paths,
                                 std::function<void()> notice) override
    {
        return watchPosixFiles(std::move(paths), std::move(notice));
    }

private:
    // The files of a set are usually in one folder, which is checked once. Of a backup's files,
    // only the scripts are private.
    Status checkLocation(const std::string& path)
    {
        std::error_code unknown;
        const fs::path real = fs::canonical(path, unknown);
        if (unknown || (real.parent_path() == allowedFolder_ && real.extension() != ".sql"))
            return {};
        FS_TRY_STATUS(refuseClusterFolder(path));
        allowedFolder_ = real.parent_path();
        return {};
    }

    std::set<fs::path> expand(const std::string& pattern)
    {
        std::error_code unknown;
        if (kindOf(pattern) == Kind::kFolder) return {fs::canonical(pattern, unknown)};
        std::set<fs::path> folders;
        glob_t found{};
        ::glob((pattern + '/').c_str(), GLOB_ONLYDIR, nullptr, &found);
        for (std::size_t i = 0; i < found.gl_pathc; ++i)
            folders.insert(fs::canonical(found.gl_pathv[i], unknown));
        ::globfree(&found);
        return folders;
    }

    Status add(const fs::path& folder, std::vector<FileFacts>& files, std::set<fs::path>* targets)
    {
        ::inotify_add_watch(events_->get(), folder.c_str(),
                            IN_CREATE | IN_DELETE | IN_MODIFY | IN_MOVE);
        std::error_code error;
        for (fs::directory_iterator entry(folder, error);
             !error && entry != fs::directory_iterator{}; entry.increment(error)) {
            std::optional<FileFacts> facts = factsOf(AT_FDCWD, entry->path().native());
            if (!facts) continue;
            files.push_back(std::move(*facts));
            std::error_code unknown;
            if (targets != nullptr && entry->is_symlink(unknown))
                targets->insert(fs::canonical(entry->path(), unknown).parent_path());
        }
        if (!error || error.value() == ENOENT || error.value() == ENOTDIR) return {};
        return posixError(error.value(), "list", folder);
    }

    std::optional<UniqueFd> events_;  // from the first listing on: a user may have few of them
    fs::path allowedFolder_;
};

}  // namespace

std::unique_ptr<FileTree> makePosixFileTree() { return std::make_unique<PosixFileTree>(); }

std::optional<FileFacts> posixFileFacts(const std::string& path) { return factsOf(AT_FDCWD, path); }

}  // namespace foreshard

#include "engine/common/env/real/files/file_shrinker.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/env/real/files/compressed_file.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <cstdio>
#include <exception>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <utility>

namespace foreshard {
namespace {

// Is `path` still the file that is open as `fd`?
bool isStill(const std::string& path, int fd)
{
    struct stat there = {};
    struct stat here = {};
    return ::stat(path.c_str(), &there) == 0 && ::fstat(fd, &here) == 0
           && there.st_ino == here.st_ino && there.st_dev == here.st_dev;
}

// The engine's own writes must not fail for want of the room that the second form takes meanwhile.
bool hasRoomFor(int fd, std::uint64_t bytes)
{
    struct statvfs info = {};
    return ::fstatvfs(fd, &info) == 0
           && static_cast<std::uint64_t>(info.f_bavail) * info.f_frsize > 2 * bytes;
}

void lowerPriority()
{
    constexpr int kLowest = 19;
    // On Linux 0 is the calling thread alone. A hint; its failure changes nothing.
    ::setpriority(PRIO_PROCESS, 0, kLowest);
}

}  // namespace

FileShrinker::~FileShrinker()
{
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
        current_.clear();
    }
    changed_.notify_one();
    if (thread_.joinable()) thread_.join();
}

void FileShrinker::ask(const std::string& path)
{
    const std::lock_guard lock(mutex_);
    if (queue_.size() >= kWaitingMax) return;
    try {
        if (!thread_.joinable()) thread_ = startHelperThread("fs-shrink", [this] { run(); });
        queue_.push_back(path);
    } catch (const std::exception&) {
        return;  // no thread to be had, or no memory: the file stays as it is
    }
    changed_.notify_one();
}

std::unique_lock<std::mutex> FileShrinker::leave(const std::string& path)
{
    std::unique_lock lock(mutex_);
    std::erase(queue_, path);
    if (current_ == path) current_.clear();
    return lock;
}

std::size_t FileShrinker::waiting() const
{
    const std::lock_guard lock(mutex_);
    return queue_.size() + (current_.empty() ? 0 : 1);
}

bool FileShrinker::wanted() const
{
    const std::lock_guard lock(mutex_);
    return !current_.empty();
}

void FileShrinker::run()
{
    lowerPriority();
    for (;;) {
        std::string path;
        {
            std::unique_lock lock(mutex_);
            current_.clear();
            changed_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
            if (stopping_) return;
            path = current_ = std::move(queue_.front());
            queue_.pop_front();
        }
        shrink(path);
    }
}

void FileShrinker::shrink(const std::string& path)
{
    const Result<UniqueFd> from = open_(path, O_RDONLY);
    if (!from.ok() || isCompressed(from->get())) return;
    // Not the name that PosixDisk::writeWhole() takes, which may be at work on the same file.
    const std::string temporary = path + ".zst.tmp";
    if (!writeCompressed(from->get(), path, temporary).ok()
        || !replace(path, from->get(), temporary)) {
        ::unlink(temporary.c_str());
        return;
    }
    crashPoint("rename.after");
    static_cast<void>(syncFolder(folderOf(path)));  // either form may be there after a power cut
}

bool FileShrinker::replace(const std::string& path, int from, const std::string& temporary)
{
    crashPoint("rename.before");
    const std::lock_guard lock(mutex_);
    return !current_.empty() && isStill(path, from)
           && ::rename(temporary.c_str(), path.c_str()) == 0;
}

Status FileShrinker::writeCompressed(int from, const std::string& path,
                                     const std::string& temporary)
{
    FS_TRY(const std::uint64_t before, sizeOf(from, path));
    if (!hasRoomFor(from, before)) return posixError(ENOSPC, "compress", path);
    FS_TRY(const UniqueFd to, open_(temporary, O_WRONLY | O_CREAT | O_TRUNC));
    FS_TRY(const std::uint64_t after,
           compressFile(from, to.get(), temporary, [this] { return wanted(); }));
    if (after >= before) return Error{Errc::kInvalid, path + " does not compress"};
    FS_TRY_STATUS(syncData(to.get(), temporary));
    // Neither form is read soon. A hint; its failure changes nothing.
    ::posix_fadvise(to.get(), 0, 0, POSIX_FADV_DONTNEED);
    return {};
}

}  // namespace foreshard

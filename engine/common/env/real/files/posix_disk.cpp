#include "engine/common/env/real/files/posix_disk.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/env/real/background_priority.h"
#include "engine/common/env/real/files/compressed_file.h"
#include "engine/common/env/real/files/directory_owner.h"
#include "engine/common/env/real/files/file_shrinker.h"
#include "engine/common/env/real/files/posix_file.h"
#include "engine/common/env/real/files/posix_input.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/strand_thread.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <system_error>
#include <utility>

namespace foreshard {
namespace {

constexpr mode_t kOwnerOnly = 0700;
constexpr mode_t kAnybody = 0777;  // less the umask

int flagsFor(OpenMode mode)
{
    switch (mode) {
        case OpenMode::kRead:
            return O_RDONLY;
        case OpenMode::kAppend:
            return O_RDWR;
        case OpenMode::kCreate:
            return O_RDWR | O_CREAT;
    }
    return O_RDONLY;
}

class LockHolder {
public:
    explicit LockHolder(UniqueFd fd) : fd_(std::move(fd)) {}
    // Unlocks explicitly: a forked child that still has the descriptor would keep the lock.
    ~LockHolder() { ::flock(fd_.get(), LOCK_UN); }
    LockHolder(const LockHolder&) = delete;
    LockHolder& operator=(const LockHolder&) = delete;

private:
    UniqueFd fd_;
};

// The error for a lock that somebody else has.
Error lockBusy(int fd, const std::string& path)
{
    return {Errc::kBusy, "lock " + path + ": held by " + lockHolderText(fd, path)
                             + ": stop that program or choose another folder"};
}

// Tries for a few moments: somebody may only be looking at the lock (lock_probe.h).
bool lockSoon(int fd)
{
    constexpr int kTries = 6;
    constexpr timespec kPause{0, 10'000'000};
    for (int i = 0; i < kTries; ++i) {
        if (::flock(fd, LOCK_EX | LOCK_NB) == 0) return true;
        if (errno != EWOULDBLOCK || i + 1 == kTries) return false;
        ::nanosleep(&kPause, nullptr);
    }
    return false;
}

// The blocks of a large deleted file. A disk that discards or thinly provisions blocks stalls in
// proportion to the rate at which they are freed, so that is spread over 20 s.
class DeletedFile {
public:
    // Call before the deletion. Null: the blocks are better freed at once.
    static std::shared_ptr<DeletedFile> hold(const std::string& path)
    {
        struct stat info = {};
        if (::lstat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode) || info.st_nlink != 1
            || static_cast<std::uint64_t>(info.st_size) < kBulkBytes)
            return nullptr;
        const auto file = std::make_shared<DeletedFile>();
        file->fd_ = UniqueFd(::open(path.c_str(), O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
        file->size_ = info.st_size;
        rlimit files{};
        const bool hasDescriptors = ::getrlimit(RLIMIT_NOFILE, &files) == 0
                                    && static_cast<rlim_t>(file->fd_.get()) < files.rlim_cur / 2;
        return hasDescriptors && file->hasRoom() ? file : nullptr;
    }

    static void free(const std::shared_ptr<DeletedFile>& file, Strand& strand,
                     int stepsLeft = kSteps)
    {
        if (stepsLeft == 0 || !file->hasRoom()) return;
        // A reader keeps the whole file until it closes it.
        if (file->isUnused() && ::ftruncate(file->fd_.get(), file->size_ / kSteps * stepsLeft) != 0)
            return;
        strand.postAfter(kStepEvery,
                         [file, &strand, stepsLeft] { free(file, strand, stepsLeft - 1); });
    }

private:
    static constexpr int kSteps = 100;
    static constexpr Nanos kStepEvery = 200ms;
    static constexpr std::uint64_t kRoomMin = 4ULL << 30U;

    bool hasRoom() const
    {
        struct statvfs disk = {};
        return ::fstatvfs(fd_.get(), &disk) == 0 && disk.f_bavail * disk.f_frsize >= kRoomMin;
    }

    // Only the sole user of a file gets a write lease. SIGURG is ignored if the lease is broken.
    bool isUnused() const
    {
        const int fd = fd_.get();
        struct stat info = {};
        return ::fstat(fd, &info) == 0 && info.st_nlink == 0 && ::fcntl(fd, F_SETSIG, SIGURG) == 0
               && ::fcntl(fd, F_SETLEASE, F_WRLCK) == 0 && ::fcntl(fd, F_SETLEASE, F_UNLCK) == 0;
    }

    UniqueFd fd_{-1};
    off_t size_ = 0;
};

// A shared folder such as /tmp, and one of another user, stay as they are. So does a folder on a
// file system without modes.
void closeToOthers(const std::string& folder)
{
    constexpr mode_t kOthers = 077;
    struct stat info = {};
    if (::stat(folder.c_str(), &info) != 0 || (info.st_mode & kOthers) == 0) return;
    if (info.st_uid == ::geteuid() && (info.st_mode & S_ISVTX) == 0)
        ::chmod(folder.c_str(), kOwnerOnly);
}

std::string normal(const std::string& path)
{
    return std::filesystem::path(path).lexically_normal().string();
}

}  // namespace

void PosixDisk::keepPrivate(std::string folder) { private_ = normal(folder + "/"); }

void PosixDisk::useRepository(std::shared_ptr<Repository> repository)
{
    repository_ = std::move(repository);
}

bool PosixDisk::isPrivate(const std::string& path) const
{
    return !private_.empty() && normal(path).starts_with(private_);
}

Result<UniqueFd> PosixDisk::openHere(const std::string& path, int flags,
                                     const std::string& what) const
{
    if (!isPrivate(path)) return openFile(path, flags, what);
    FS_TRY_STATUS(refuseLinks(private_, normal(path)));
    return openPrivate(path, flags, what);
}

PosixDisk::PosixDisk()
    : shrinker_(std::make_unique<FileShrinker>(
        [this](const std::string& path, int flags) { return openHere(path, flags, "compress"); }))
{
    for (std::size_t i = 0; i < kHelpers; ++i)
        helpers_[i] = std::make_shared<AppendHelper>("fs-disk-" + std::to_string(i));
}

void PosixDisk::startThreads()
{
    for (const auto& helper : helpers_)
        helper->start();
    startLater();
}

void PosixDisk::startLater()
{
    std::call_once(laterStarted_, [this] {
        later_ = std::make_unique<StrandThread>("fs-later");
        later_->post(useBackgroundPriority);
        work_ = std::make_unique<StrandThread>("fs-work");
    });
}

PosixDisk::~PosixDisk()
{
    endWork();
    if (later_) later_->stop();
    for (const auto& helper : helpers_)
        helper->stop();
}

Result<std::unique_ptr<File>> PosixDisk::open(const std::string& path, OpenMode mode)
{
    const auto openIt = [&] {
        return isPrivate(path) ? openHere(path, flagsFor(mode), "open")
                               : openRegular(path, flagsFor(mode), "open");
    };
    if (mode != OpenMode::kRead) static_cast<void>(shrinker_->leave(path));
    if (mode == OpenMode::kCreate) crashPoint("create.before");
    FS_TRY(UniqueFd fd, openIt());
    if (isCompressed(fd.get())) {
        if (mode == OpenMode::kRead) return CompressedFile::open(std::move(fd), path);
        FS_TRY(const Bytes content, readWhole(path));
        FS_TRY_STATUS(writeWhole(path, content));
        FS_TRY(fd, openIt());
    }
    if (mode == OpenMode::kCreate) crashPoint("create.after");
    FS_TRY(const std::uint64_t size, sizeOf(fd.get(), path));
    if (mode == OpenMode::kCreate) FS_TRY_STATUS(syncFolder(folderOf(path)));
    const std::size_t turn = filesOpened_.fetch_add(1, std::memory_order_relaxed);
    std::unique_ptr<File> file = std::make_unique<PosixFile>(
        std::make_shared<FileState>(path, std::move(fd), mode, size), helpers_[turn % kHelpers]);
    return file;
}

Result<std::unique_ptr<Input>> PosixDisk::openInput(const std::string& path)
{
    return openPosixInput(path);
}

Result<std::vector<std::string>> PosixDisk::list(const std::string& directory)
{
    std::vector<std::string> names;
    std::error_code error;
    std::filesystem::directory_iterator entry(directory, error);
    if (error == std::errc::no_such_file_or_directory) return names;
    while (!error && entry != std::filesystem::directory_iterator{}) {
        names.push_back(entry->path().filename().string());
        entry.increment(error);
    }
    if (error) return posixError(error.value(), "list", directory);
    std::sort(names.begin(), names.end());
    return names;
}

Status PosixDisk::createDirectories(const std::string& directory)
{
    namespace fs = std::filesystem;
    std::vector<fs::path> missing;
    std::error_code error;
    for (fs::path path = fs::path(directory).lexically_normal(); !path.empty();
         path = path.parent_path()) {
        if (fs::exists(path, error) || path == path.parent_path()) break;
        if (path.has_filename()) missing.push_back(path);
    }
    if (isPrivate(directory + "/")) {
        FS_TRY_STATUS(refuseLinks(private_, normal(directory + "/")));
        for (auto path = missing.rbegin(); path != missing.rend(); ++path) {
            const mode_t mode = isPrivate(path->string() + "/") ? kOwnerOnly : kAnybody;
            if (::mkdir(path->c_str(), mode) != 0 && errno != EEXIST)
                return posixError(errno, "create folder", path->string());
        }
    }
    fs::create_directories(directory, error);
    if (error) return posixError(error.value(), "create folder", directory);
    if (!fs::is_directory(directory, error)) return posixError(ENOTDIR, "create folder", directory);
    if (isPrivate(directory + "/")) {
        closeToOthers(private_);
        closeToOthers(directory);
    }
    if (!missing.empty()) crashPoint("folder.create.after");
    for (const fs::path& path : missing)
        FS_TRY_STATUS(syncFolder(folderOf(path.string())));
    return {};
}

Status PosixDisk::rename(const std::string& from, const std::string& to)
{
    if (::rename(from.c_str(), to.c_str()) != 0) return posixError(errno, "rename", from);
    return {};
}

Status PosixDisk::remove(const std::string& path)
{
    crashPoint("remove.before");
    const std::unique_lock alone = shrinker_->leave(path);
    const std::shared_ptr<DeletedFile> large = DeletedFile::hold(path);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return posixError(errno, "remove", path);
    if (large) {
        startLater();
        later_->post([large, &later = *later_] { DeletedFile::free(large, later); });
    }
    crashPoint("remove.after");
    return {};
}

Status PosixDisk::writeWhole(const std::string& path, BytesView data)
{
    const std::string temporary = path + ".tmp";
    const auto write = [&]() -> Status {
        FS_TRY(const UniqueFd fd, openHere(temporary, O_WRONLY | O_CREAT | O_TRUNC, "create"));
        FS_TRY_STATUS(data.size() < kBulkBytes ? writeAt(fd.get(), data, 0, temporary)
                                               : writeInSteps(fd.get(), {data}, 0, temporary));
        return syncData(fd.get(), temporary);
    };
    Status status = write();
    crashPoint("rename.before");
    if (status.ok()) {
        const std::unique_lock alone = shrinker_->leave(path);
        if (::rename(temporary.c_str(), path.c_str()) != 0)
            status = posixError(errno, "replace", path);
    }
    if (!status.ok()) {
        ::unlink(temporary.c_str());
        return status;
    }
    crashPoint("rename.after");
    return syncFolder(folderOf(path));
}

void PosixDisk::writeWholeLater(const std::string& path, std::function<Bytes()> make,
                                Strand& strand, File::Done done)
{
    startLater();
    later_->post([this, path, make = std::move(make), &strand, done = std::move(done)] {
        const Bytes data = make();
        strand.post(
            [done, status = data.empty() ? Status{} : writeWhole(path, data)] { done(status); });
    });
}

void PosixDisk::workLater(std::function<Then()> work, Strand& strand)
{
    startLater();
    work_->post([work = std::move(work), &strand] { strand.post(work()); });
}

void PosixDisk::endWork()
{
    if (work_) work_->stop();
}

Result<Bytes> PosixDisk::readWhole(const std::string& path)
{
    constexpr std::size_t kPieceMin = 64U << 10U;  // for files that report no size, as in /proc
    FS_TRY(UniqueFd fd, openHere(path, O_RDONLY, "open"));
    if (isCompressed(fd.get())) {
        FS_TRY(const std::unique_ptr<File> file, CompressedFile::open(std::move(fd), path));
        return file->read(0, file->size());
    }
    FS_TRY(const std::uint64_t size, sizeOf(fd.get(), path));
    FS_TRY(Bytes data, readAt(fd.get(), 0, static_cast<std::size_t>(size), path));
    for (;;) {
        FS_TRY(const Bytes more, readAt(fd.get(), data.size(), kPieceMin, path));
        if (more.empty()) return data;
        data += more;
    }
}

Status PosixDisk::syncDirectory(const std::string& directory) { return syncFolder(directory); }

Result<std::shared_ptr<void>> PosixDisk::lock(const std::string& path)
{
    // Every writer of a data directory takes its lock first.
    if (isPrivate(path)) FS_TRY_STATUS(checkDirectoryOwner(private_));
    FS_TRY(UniqueFd fd, openHere(path, O_RDWR | O_CREAT, "open lock"));
    if (!lockSoon(fd.get())) {
        if (errno == EWOULDBLOCK) return lockBusy(fd.get(), path);
        return posixError(errno, "lock", path);
    }
    if (::ftruncate(fd.get(), 0) != 0) return posixError(errno, "write lock", path);
    FS_TRY_STATUS(writeAt(fd.get(), std::to_string(::getpid()) + "\n", 0, path));
    return std::shared_ptr<void>(std::make_shared<LockHolder>(std::move(fd)));
}

Result<std::uint64_t> PosixDisk::freeBytes(const std::string& path)
{
    struct statvfs info = {};
    if (::statvfs(path.c_str(), &info) != 0) return posixError(errno, "check free space of", path);
    return static_cast<std::uint64_t>(info.f_bavail) * info.f_frsize;
}

void PosixDisk::shrink(const std::string& path) { shrinker_->ask(path); }

std::size_t PosixDisk::shrinking() const { return shrinker_->waiting(); }

}  // namespace foreshard

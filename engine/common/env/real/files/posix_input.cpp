#include "engine/common/env/real/files/posix_input.h"

#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/written_file.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <utility>

namespace foreshard {
namespace {

class FileInput final : public Input, public WrittenFile {
public:
    FileInput(std::string path, UniqueFd fd) : path_(std::move(path)), fd_(std::move(fd)) {}

    Result<Chunk> read(std::uint64_t position, std::size_t lengthMax) override
    {
        FS_TRY(Bytes data, readAt(fd_.get(), position, lengthMax, path_));
        const bool end = data.size() < lengthMax;
        return Chunk{std::move(data), end};
    }
    bool seekable() const override { return true; }
    std::uint64_t size() override
    {
        const Result<std::uint64_t> bytes = sizeOf(fd_.get(), path_);
        return bytes.ok() ? *bytes : 0;
    }
    bool moved() override
    {
        struct stat here = {};
        struct stat there = {};
        if (::fstat(fd_.get(), &here) != 0) return false;
        if (::stat(path_.c_str(), &there) != 0) return errno == ENOENT || errno == ENOTDIR;
        return here.st_dev != there.st_dev || here.st_ino != there.st_ino;
    }
    bool isAbandoned() override
    {
        constexpr std::time_t kQuietSeconds = 10;
        constexpr std::time_t kQuietSecondsIfUnknown = 60;
        constexpr off_t kBufferBytes = 512;
        const int fd = fd_.get();
        struct stat info = {};
        if (::fstat(fd, &info) != 0) return false;
        // A time in the future, as an archive from another time zone leaves it, says nothing.
        const std::time_t quiet = std::time(nullptr) - std::min(info.st_mtime, info.st_ctime);
        if (quiet < kQuietSeconds) return false;
        // A file without a writer gets a read lease. SIGURG is ignored if the lease is broken.
        if (::fcntl(fd, F_SETSIG, SIGURG) == 0 && ::fcntl(fd, F_SETLEASE, F_RDLCK) == 0)
            return ::fcntl(fd, F_SETLEASE, F_UNLCK) == 0;
        if (errno == EAGAIN && !isOnNetwork()) return false;
        // Another user's file allows no lease. A buffered writer stops at the end of a block.
        return quiet >= kQuietSecondsIfUnknown && info.st_size % kBufferBytes != 0;
    }

private:
    // These file systems also refuse a lease that their server has not delegated.
    bool isOnNetwork() const
    {
        struct statfs system = {};
        return ::fstatfs(fd_.get(), &system) == 0
               && (system.f_type == NFS_SUPER_MAGIC || system.f_type == SMB2_SUPER_MAGIC
                   || system.f_type == CIFS_SUPER_MAGIC);
    }

    std::string path_;
    UniqueFd fd_;
};

// What cannot be read at a position. `owner` is empty for standard input.
class PipeInput final : public Input {
public:
    PipeInput(std::string name, int fd, UniqueFd owner)
        : name_(std::move(name)), fd_(fd), owner_(std::move(owner))
    {
    }

    Result<Chunk> read(std::uint64_t /*position*/, std::size_t lengthMax) override
    {
        if (lengthMax == 0) return Chunk{};
        pollfd ready{fd_, POLLIN, 0};
        const int count = ::poll(&ready, 1, 0);
        if (count < 0 && errno != EINTR) return posixError(errno, "wait for", name_);
        if (count <= 0) return Chunk{};
        if ((ready.revents & POLLNVAL) != 0) return posixError(EBADF, "read", name_);
        Bytes data(lengthMax, '\0');
        const ssize_t length = ::read(fd_, data.data(), data.size());
        if (length < 0 && (errno == EINTR || errno == EAGAIN)) return Chunk{};
        if (length < 0) return posixError(errno, "read", name_);
        data.resize(static_cast<std::size_t>(length));
        return Chunk{std::move(data), length == 0};
    }
    bool seekable() const override { return false; }

private:
    std::string name_;
    int fd_;
    UniqueFd owner_;
};

}  // namespace

std::unique_ptr<Input> fileInput(const std::string& path, UniqueFd fd)
{
    // A hint for a larger read-ahead; its failure changes nothing.
    ::posix_fadvise(fd.get(), 0, 0, POSIX_FADV_SEQUENTIAL);
    return std::make_unique<FileInput>(path, std::move(fd));
}

Result<std::unique_ptr<Input>> openPosixInput(const std::string& path)
{
    if (path == "-") {
        struct stat info = {};
        if (::fstat(STDIN_FILENO, &info) != 0) return posixError(errno, "open", "standard input");
        if (S_ISDIR(info.st_mode)) return posixError(EISDIR, "open", "standard input");
        std::unique_ptr<Input> input =
            std::make_unique<PipeInput>("standard input", STDIN_FILENO, UniqueFd{});
        return input;
    }
    // Without O_NONBLOCK a FIFO would wait for its writer here.
    FS_TRY(UniqueFd fd, openFile(path, O_RDONLY | O_NONBLOCK, "open input"));
    struct stat info = {};
    if (::fstat(fd.get(), &info) != 0) return posixError(errno, "open input", path);
    std::unique_ptr<Input> input;
    if (S_ISREG(info.st_mode)) {
        input = std::make_unique<FileInput>(path, std::move(fd));
    } else {
        const int raw = fd.get();
        input = std::make_unique<PipeInput>(path, raw, std::move(fd));
    }
    return input;
}

}  // namespace foreshard

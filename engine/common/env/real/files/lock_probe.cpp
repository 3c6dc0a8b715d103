#include "engine/common/env/real/files/lock_probe.h"

#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>

namespace foreshard {

Result<std::optional<std::string>> lockHolder(const std::string& path)
{
    const Result<UniqueFd> fd = openFile(path, O_RDONLY, "check lock");
    if (!fd.ok() && fd.error().code == Errc::kNotFound) return std::optional<std::string>{};
    if (!fd.ok()) return fd.error();
    if (::flock(fd->get(), LOCK_SH | LOCK_NB) == 0) {
        ::flock(fd->get(), LOCK_UN);
        return std::optional<std::string>{};
    }
    if (errno != EWOULDBLOCK) return posixError(errno, "check lock", path);
    return std::optional<std::string>{lockHolderText(fd->get(), path)};
}

Status noteInLock(const std::string& path, const std::string& note)
{
    FS_TRY(const UniqueFd fd, openFile(path, O_WRONLY | O_APPEND, "write lock"));
    FS_TRY(const std::uint64_t end, sizeOf(fd.get(), path));
    return writeAt(fd.get(), note + "\n", end, path);
}

std::string lockNote(const std::string& path)
{
    constexpr std::size_t kLockTextMax = 4096;
    const Result<UniqueFd> fd = openFile(path, O_RDONLY, "check lock");
    if (!fd.ok()) return {};
    const Result<Bytes> text = readAt(fd->get(), 0, kLockTextMax, path);
    if (!text.ok()) return {};
    const std::size_t start = text->find('\n');
    const std::size_t end = start == Bytes::npos ? start : text->find('\n', start + 1);
    return end == Bytes::npos ? std::string() : text->substr(start + 1, end - start - 1);
}

}  // namespace foreshard

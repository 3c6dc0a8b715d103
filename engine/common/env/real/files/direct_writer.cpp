#include "engine/common/env/real/files/direct_writer.h"

#include "engine/common/base/piece_reader.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <memory>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr std::size_t kDirectPageBytes = 4096;

struct alignas(kDirectPageBytes) StagingBuffer {
    std::array<char, 1U << 20U> bytes;
};

}  // namespace

bool DirectWriter::isAvailable(int fd)
{
    if (!isRefused_ && direct_.get() < 0) {
        const std::string same = "/proc/self/fd/" + std::to_string(fd);
        direct_ = UniqueFd(::open(same.c_str(), O_WRONLY | O_DIRECT | O_CLOEXEC));
        isRefused_ = direct_.get() < 0;
    }
    return !isRefused_;
}

Status DirectWriter::write(int fd, const Pieces& pieces, std::uint64_t position,
                           const std::string& path)
{
    thread_local const auto kStaging = std::make_unique<StagingBuffer>();
    PieceReader reader(pieces);
    for (const std::uint64_t end = position + sizeOf(pieces); position < end;) {
        const std::size_t left = end - position;
        const std::size_t intoPage = position % kDirectPageBytes;
        const bool isWhole = intoPage == 0 && left >= kDirectPageBytes;
        const std::size_t wanted =
            isWhole ? std::min(left - left % kDirectPageBytes, kStaging->bytes.size())
                    : std::min(left, kDirectPageBytes - intoPage);
        const BytesView part(kStaging->bytes.data(), reader.read(kStaging->bytes.data(), wanted));
        FS_TRY_STATUS(isWhole ? writePages(fd, part, position, path)
                              : writeAt(fd, part, position, path));
        position += part.size();
    }
    return {};
}

// The rest of a short, interrupted or misaligned write goes through the page cache.
Status DirectWriter::writePages(int fd, BytesView pages, std::uint64_t position,
                                const std::string& path)
{
    const ssize_t count =
        ::pwrite(direct_.get(), pages.data(), pages.size(), static_cast<off_t>(position));
    if (count < 0 && errno != EINVAL && errno != EINTR) return posixError(errno, "write", path);
    if (count < 0 && errno == EINVAL) isRefused_ = true;
    const auto written = static_cast<std::size_t>(std::max<ssize_t>(count, 0));
    if (written == pages.size()) return {};
    return writeAt(fd, pages.substr(written), position + written, path);
}

}  // namespace foreshard

#pragma once
// DirectWriter writes the whole pages of a large append with O_DIRECT, which saves the kernel from
// allocating, clearing and writing back a cached page for each. One thread at a time.
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/env/real/unique_fd.h"

namespace foreshard {

class DirectWriter {
public:
    // Smaller appends would lose more by waiting for the disk twice.
    static constexpr std::size_t kBytesMin = 256U << 10U;

    // False if the file system refuses O_DIRECT. Every call must be for the same file.
    bool isAvailable(int fd);
    // As writeAllAt(); the data still needs a sync. REQUIRES: isAvailable(fd).
    Status write(int fd, const Pieces& pieces, std::uint64_t position, const std::string& path);

private:
    Status writePages(int fd, BytesView pages, std::uint64_t position, const std::string& path);

    UniqueFd direct_{-1};
    bool isRefused_ = false;
};

}  // namespace foreshard

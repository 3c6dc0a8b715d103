#pragma once
// A file that has given up room: blocks of zstd behind one another, each of which can be read
// alone. FORMAT.md gives the bytes. Readers see what the file held before; what is damaged in it
// is kCorrupt, naming the file and the byte on the disk. Internal to PosixDisk.
#include "engine/common/env/env.h"
#include "engine/common/env/real/unique_fd.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

struct ZSTD_DCtx_s;

namespace foreshard {

// Of what the file held; the last one may be shorter.
inline constexpr std::size_t kCompressedBlockBytes = 256U << 10U;

// Does the file begin as a compressed one? No file that the engine writes otherwise does.
bool isCompressed(int fd);

// Writes what `from` holds into the empty file `to`, compressed, and returns the length of that.
// `goOn` is asked before every block; kUnavailable when it said no. `path` is for errors.
Result<std::uint64_t> compressFile(int from, int to, const std::string& path,
                                   const std::function<bool()>& goOn);

// Any thread may read.
class CompressedFile final : public File {
public:
    // kUnsupported: a newer version wrote it. REQUIRES: isCompressed(fd).
    static Result<std::unique_ptr<File>> open(UniqueFd fd, const std::string& path);

    const std::string& path() const override { return path_; }
    std::uint64_t size() const override { return size_; }
    Result<Bytes> read(std::uint64_t position, std::size_t length) const override;
    // Refused, both: the file is opened for reading only.
    void append(Bytes data, bool sync, Strand& strand, Done done) override;
    Status truncate(std::uint64_t size) override;

private:
    struct Block {
        std::uint64_t begin = 0;  // on the disk
        std::uint32_t length = 0;
        std::uint32_t crc = 0;
    };
    struct Unpacker {
        void operator()(ZSTD_DCtx_s* context) const;
    };

    CompressedFile(UniqueFd fd, std::string path);
    Status readTable();
    Status addBlocks(BytesView table, std::uint64_t tableAt);
    Status load(std::size_t block) const;

    const UniqueFd fd_;
    const std::string path_;
    std::uint64_t size_ = 0;
    std::vector<Block> blocks_;
    bool masksChecksums_ = false;

    mutable std::mutex mutex_;  // guards the three below
    mutable std::unique_ptr<ZSTD_DCtx_s, Unpacker> unpacker_;
    mutable Bytes loaded_;
    mutable std::size_t loadedBlock_ = 0;  // means nothing while loaded_ is empty
};

}  // namespace foreshard

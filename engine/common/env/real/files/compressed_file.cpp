#include "engine/common/env/real/files/compressed_file.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>
#include <zstd.h>

namespace foreshard {
namespace {

// The first byte is no text and no UTF-8, and no envelope begins with it.
constexpr BytesView kMagic{
    "\x89"
    "FSPACK\n",
    8};
constexpr BytesView kEndMagic{"FSPACKED", 8};
constexpr std::uint32_t kVersion = 1;
constexpr std::uint32_t kVersionWithMaskedChecksums = 2;
constexpr std::size_t kShortEnvelopeBytes = 1024;
constexpr std::size_t kHeadBytes = 16;
constexpr std::size_t kFootBytes = 24;
constexpr std::size_t kEntryBytes = 8;
constexpr int kLevel = 3;

static_assert(std::endian::native == std::endian::little, "add byte swaps for this machine");

template <class Number>
void appendNumber(Bytes& out, Number value)
{
    char raw[sizeof value];
    std::memcpy(raw, &value, sizeof value);
    out.append(raw, sizeof value);
}

// REQUIRES: `at` has sizeof(Number) bytes behind it.
template <class Number>
Number numberAt(const char* at)
{
    Number value{};
    std::memcpy(&value, at, sizeof value);
    return value;
}

// Turns the valid checksums of the block's envelopes into zeros, which compress. A second call
// restores any block. Returns the number of envelopes.
std::size_t toggleChecksums(Bytes& block)
{
    constexpr std::size_t kAlignment = 8;
    constexpr std::size_t kTypeAt = 4;
    constexpr std::size_t kLengthAt = 8;
    constexpr std::size_t kCrcAt = 12;
    constexpr std::size_t kPayloadAt = 16;
    std::size_t count = 0;
    for (std::size_t at = 0; at + kPayloadAt <= block.size();) {
        const BytesView rest = BytesView(block).substr(at);
        const auto length = numberAt<std::uint32_t>(rest.data() + kLengthAt);
        if (!rest.starts_with("FSV1") || length % kAlignment != 0
            || length > rest.size() - kPayloadAt) {
            at += kAlignment;
            continue;
        }
        const std::uint32_t head = crc32c(rest.substr(kTypeAt, kCrcAt - kTypeAt));
        const std::uint32_t toggled = numberAt<std::uint32_t>(rest.data() + kCrcAt)
                                      ^ crc32c(rest.substr(kPayloadAt, length), head);
        std::memcpy(block.data() + at + kCrcAt, &toggled, sizeof toggled);
        at += kPayloadAt + length;
        ++count;
    }
    return count;
}

Bytes encodeHead(std::uint32_t version)
{
    Bytes head(kMagic);
    appendNumber(head, version);
    appendNumber(head, std::uint32_t{0});
    return head;
}

// The foot, whose checksum covers everything but the blocks.
Bytes encodeFoot(std::uint64_t size, BytesView head, BytesView table)
{
    Bytes foot;
    appendNumber(foot, size);
    appendNumber(foot, static_cast<std::uint32_t>(kCompressedBlockBytes));
    appendNumber(foot, crc32c(foot, crc32c(table, crc32c(head))));
    foot += kEndMagic;
    return foot;
}

Error damaged(const std::string& path, std::uint64_t at, const std::string& cause)
{
    return Error{Errc::kCorrupt, path + " is damaged at byte " + std::to_string(at)
                                     + " of its compressed form (" + cause
                                     + "): the disk or another program changed it"}
        .withAdvice("restore the file from a backup");
}

Error readOnly(const std::string& task, const std::string& path)
{
    return {Errc::kInvalid,
            task + " " + path + ": it was opened for reading: open it for appending"};
}

}  // namespace

bool isCompressed(int fd)
{
    const Result<Bytes> begin = readAt(fd, 0, kMagic.size(), {});
    return begin.ok() && *begin == kMagic;
}

Result<std::uint64_t> compressFile(int from, int to, const std::string& path,
                                   const std::function<bool()>& goOn)
{
    FS_TRY(Bytes sample, readAt(from, 0, kCompressedBlockBytes, path));
    const bool masks = toggleChecksums(sample) > sample.size() / kShortEnvelopeBytes;
    const Bytes head = encodeHead(masks ? kVersionWithMaskedChecksums : kVersion);
    FS_TRY_STATUS(writeAt(to, head, 0, path));
    const std::unique_ptr<ZSTD_CCtx, std::size_t (*)(ZSTD_CCtx*)> packer(ZSTD_createCCtx(),
                                                                         ZSTD_freeCCtx);
    Bytes packed(ZSTD_compressBound(kCompressedBlockBytes), '\0');
    Bytes table;
    std::uint64_t size = 0;
    std::uint64_t end = head.size();
    for (;;) {
        if (!packer || !goOn())
            return Error{Errc::kUnavailable, "compress " + path + ": cancelled"};
        FS_TRY(Bytes block, readAt(from, size, kCompressedBlockBytes, path));
        if (block.empty()) break;
        if (masks) toggleChecksums(block);
        const std::size_t length = ZSTD_compressCCtx(packer.get(), packed.data(), packed.size(),
                                                     block.data(), block.size(), kLevel);
        if (ZSTD_isError(length) != 0U)
            return Error{Errc::kIo, "compress " + path + ": " + ZSTD_getErrorName(length)};
        const BytesView written = BytesView(packed).substr(0, length);
        FS_TRY_STATUS(writeAt(to, written, end, path));
        appendNumber(table, static_cast<std::uint32_t>(length));
        appendNumber(table, crc32c(written));
        size += block.size();
        end += length;
    }
    const Bytes foot = encodeFoot(size, head, table);
    FS_TRY_STATUS(writeAt(to, table + foot, end, path));
    return end + table.size() + foot.size();
}

void CompressedFile::Unpacker::operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }

CompressedFile::CompressedFile(UniqueFd fd, std::string path)
    : fd_(std::move(fd)), path_(std::move(path))
{
}

Result<std::unique_ptr<File>> CompressedFile::open(UniqueFd fd, const std::string& path)
{
    std::unique_ptr<CompressedFile> file(new CompressedFile(std::move(fd), path));
    FS_TRY_STATUS(file->readTable());
    return std::unique_ptr<File>(std::move(file));
}

Status CompressedFile::readTable()
{
    FS_TRY(const std::uint64_t bytes, sizeOf(fd_.get(), path_));
    if (bytes < kHeadBytes + kFootBytes) return damaged(path_, bytes, "it ends here");
    const std::uint64_t footAt = bytes - kFootBytes;
    FS_TRY(const Bytes head, readAt(fd_.get(), 0, kHeadBytes, path_));
    FS_TRY(const Bytes foot, readAt(fd_.get(), footAt, kFootBytes, path_));
    if (head.size() != kHeadBytes || !foot.ends_with(kEndMagic) || foot.size() != kFootBytes)
        return damaged(path_, footAt, "its end is missing");
    const auto size = numberAt<std::uint64_t>(foot.data());
    // The number of blocks comes from the file: it is believed only as far as the file is long.
    const std::uint64_t blocks =
        size / kCompressedBlockBytes + (size % kCompressedBlockBytes == 0 ? 0 : 1);
    if (blocks > (footAt - kHeadBytes) / kEntryBytes)
        return damaged(path_, footAt, "its table lists more blocks than exist");
    const std::uint64_t tableAt = footAt - blocks * kEntryBytes;
    FS_TRY(const Bytes table, readAt(fd_.get(), tableAt, footAt - tableAt, path_));
    const auto version = numberAt<std::uint32_t>(head.data() + kMagic.size());
    if (foot != encodeFoot(size, head, table))
        return damaged(path_, tableAt, "the checksum of its table is invalid");
    masksChecksums_ = version == kVersionWithMaskedChecksums;
    if (version != kVersion && !masksChecksums_) {
        return Error{Errc::kUnsupported, path_ + ": it is compressed in format "
                                             + std::to_string(version)
                                             + ": a newer version wrote it"}
            .withAdvice("use that version");
    }
    size_ = size;
    return addBlocks(table, tableAt);
}

Status CompressedFile::addBlocks(BytesView table, std::uint64_t tableAt)
{
    std::uint64_t begin = kHeadBytes;
    blocks_.reserve(table.size() / kEntryBytes);
    for (; !table.empty(); table.remove_prefix(kEntryBytes)) {
        const auto length = numberAt<std::uint32_t>(table.data());
        blocks_.push_back({begin, length, numberAt<std::uint32_t>(table.data() + sizeof length)});
        if (length > ZSTD_compressBound(kCompressedBlockBytes) || length > tableAt - begin)
            return damaged(path_, begin, "a block exceeds the maximum length");
        begin += length;
    }
    if (begin != tableAt)
        return damaged(path_, begin, "there are extra bytes between the blocks and the table");
    return {};
}

// REQUIRES: mutex_ is held.
Status CompressedFile::load(std::size_t block) const
{
    if (loadedBlock_ == block && !loaded_.empty()) return {};
    const Block& place = blocks_[block];
    FS_TRY(const Bytes packed, readAt(fd_.get(), place.begin, place.length, path_));
    if (packed.size() != place.length || crc32c(packed) != place.crc)
        return damaged(path_, place.begin, "the checksum of a block is invalid");
    if (!unpacker_) unpacker_.reset(ZSTD_createDCtx());
    if (!unpacker_) return Error{Errc::kIo, "read " + path_ + ": out of memory: close programs"};
    const std::uint64_t before = std::uint64_t{block} * kCompressedBlockBytes;
    loaded_.resize(std::min<std::uint64_t>(kCompressedBlockBytes, size_ - before));
    const std::size_t length = ZSTD_decompressDCtx(unpacker_.get(), loaded_.data(), loaded_.size(),
                                                   packed.data(), packed.size());
    if (ZSTD_isError(length) != 0U || length != loaded_.size()) {
        loaded_.clear();
        return damaged(path_, place.begin, "a block has unexpected content");
    }
    if (masksChecksums_) toggleChecksums(loaded_);
    loadedBlock_ = block;
    return {};
}

Result<Bytes> CompressedFile::read(std::uint64_t position, std::size_t length) const
{
    constexpr std::uint64_t kReservedMax = 64U << 20U;  // the size is what the file says of itself
    Bytes data;
    if (position >= size_) return data;
    const std::uint64_t end = position + std::min<std::uint64_t>(length, size_ - position);
    data.reserve(std::min(end - position, kReservedMax));
    const std::lock_guard lock(mutex_);
    while (position < end) {
        FS_TRY_STATUS(load(position / kCompressedBlockBytes));
        const BytesView piece =
            BytesView(loaded_).substr(position % kCompressedBlockBytes, end - position);
        data += piece;
        position += piece.size();
    }
    return data;
}

void CompressedFile::append(Bytes, bool, Strand& strand, Done done)
{
    strand.post([done = std::move(done), error = readOnly("append to", path_)] { done(error); });
}

Status CompressedFile::truncate(std::uint64_t) { return readOnly("cut", path_); }

}  // namespace foreshard

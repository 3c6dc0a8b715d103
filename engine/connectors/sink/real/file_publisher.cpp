#include "engine/connectors/sink/real/file_publisher.h"

#include "engine/connectors/broker/handle.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/connectors/sink/row_text.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <zlib.h>
#include <zstd.h>

namespace foreshard {
namespace {

constexpr std::size_t kPartBytes = 1U << 20U;

// Both give what is ready of the compressed stream; an empty part ends it. Nothing: no memory.
class Gzip {
public:
    Gzip()
    {
        constexpr int kWithGzipHeader = 16;
        constexpr int kMemoryLevel = 8;
        deflateInit2_(&stream_, Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + kWithGzipHeader, kMemoryLevel,
                      Z_DEFAULT_STRATEGY, ZLIB_VERSION, sizeof stream_);
    }
    Gzip(const Gzip&) = delete;
    Gzip& operator=(const Gzip&) = delete;
    ~Gzip() { deflateEnd(&stream_); }

    std::optional<Bytes> add(Bytes& part)
    {
        Bytes out(2 * kPartBytes, '\0');
        stream_.next_in = reinterpret_cast<Bytef*>(part.data());
        stream_.avail_in = static_cast<uInt>(part.size());
        stream_.next_out = reinterpret_cast<Bytef*>(out.data());
        stream_.avail_out = static_cast<uInt>(out.size());
        const int code = deflate(&stream_, part.empty() ? Z_FINISH : Z_NO_FLUSH);
        if (code != (part.empty() ? Z_STREAM_END : Z_OK) || stream_.avail_in > 0)
            return std::nullopt;
        out.resize(out.size() - stream_.avail_out);
        return out;
    }

private:
    z_stream stream_{};
};

class Zstd {
public:
    std::optional<Bytes> add(const Bytes& part)
    {
        if (!context_) return std::nullopt;
        Bytes out(2 * kPartBytes, '\0');
        ZSTD_inBuffer from{part.data(), part.size(), 0};
        ZSTD_outBuffer to{out.data(), out.size(), 0};
        if (ZSTD_compressStream2(context_.get(), &to, &from,
                                 part.empty() ? ZSTD_e_end : ZSTD_e_flush)
            != 0)
            return std::nullopt;
        out.resize(to.pos);
        return out;
    }

private:
    Handle<ZSTD_CCtx, ZSTD_freeCCtx> context_{ZSTD_createCCtx()};
};

bool isThere(const std::string& path)
{
    return ::access(path.c_str(), F_OK) == 0 || errno != ENOENT;
}

Status removeFile(const std::string& path)
{
    if (::unlink(path.c_str()) == 0) return syncFolder(folderOf(path));
    return errno == ENOENT ? Status{} : posixError(errno, "remove", path);
}

Status renameToNewName(const std::string& from, const std::string& to)
{
    if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return {};
    if (errno == EEXIST || isThere(to))
        return Error{Errc::kInvalid, to + " does not belong to this sink: move it elsewhere"};
    // Not every file system knows the flag.
    return std::rename(from.c_str(), to.c_str()) == 0 ? Status{}
                                                      : posixError(errno, "rename", from);
}

// The first bytes of its text, as far as they can be read; NULs behind them.
Bytes headOf(const std::string& path, std::size_t bytes)
{
    Bytes head(bytes, '\0');
    const Result<UniqueFd> file = openRegular(path, O_RDONLY, "open");
    if (!file.ok()) return head;
    if (!path.ends_with(".zst")) {
        const Handle<gzFile_s, gzclose> plainOrGzip(gzopen(path.c_str(), "rbe"));
        gzread(plainOrGzip.get(), head.data(), static_cast<unsigned>(head.size()));
        return head;
    }
    const Result<Bytes> packed = readAt(file->get(), 0, 2 * ZSTD_DStreamInSize(), path);
    const Handle<ZSTD_DCtx, ZSTD_freeDCtx> context(ZSTD_createDCtx());
    if (!packed.ok() || !context) return head;
    ZSTD_inBuffer from{packed->data(), packed->size(), 0};
    ZSTD_outBuffer to{head.data(), head.size(), 0};
    ZSTD_decompressStream(context.get(), &to, &from);
    return head;
}

}  // namespace

bool beginsAsSinkFile(const std::string& path, const SinkProgress& sink)
{
    if (isPlain(sink.format)) {
        return std::ranges::any_of(std::array{Formulas::kEscaped, Formulas::kRaw}, [&](auto form) {
            const Bytes start = plainFileStart(sink.format, sink.columns, form);
            return headOf(path, start.size()) == start;
        });
    }
    const Bytes head = headOf(path, 32);
    return head.starts_with("{\"shard\":") || head.starts_with("shard,n,i,of,offset,key,")
           || head.starts_with("{\"_shard\":") || head.starts_with("_shard,_n,_i,_of,");
}

FilePublisher::FilePublisher(const std::string& sinkPath, std::string suffix, LogSink log,
                             Nanos endPatience)
    : names_(sinkPath), suffix_(std::move(suffix)), log_(std::move(log)), endPatience_(endPatience)
{
}

FilePublisher::~FilePublisher()
{
    deadlineNanos_ = (strand_.now() + endPatience_).nanos;
    strand_.stop();
}

void FilePublisher::publish(std::uint64_t number)
{
    strand_.post([this, number] {
        const std::string path = names_.pathOf({number});
        if (const Status status = compress(number); !status.ok() && log_)
            log_(LogLevel::kError, path + " is not compressed: " + status.error().message);
        if (const Status status = reveal(number); !status.ok() && log_)
            log_(LogLevel::kError,
                 path + " stays hidden until the next start: " + status.error().message);
    });
}

// A compressed file is whole once the plain one is gone.
Status FilePublisher::compress(std::uint64_t number) const
{
    const std::string plain = names_.pathOf({number, true});
    if (suffix_.empty() || !isThere(plain)) return {};
    FS_TRY_STATUS(removeFile(plain + (suffix_ == ".gz" ? ".zst" : ".gz")));
    const std::string packed = plain + suffix_;
    FS_TRY(const UniqueFd from, openRegular(plain, O_RDONLY, "open"));
    FS_TRY(const UniqueFd to,
           openRegular(packed, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, "create"));
    Gzip gzip;
    Zstd zstd;
    for (std::uint64_t read = 0, written = 0;;) {
        if (strand_.now().nanos > deadlineNanos_)
            return Error{Errc::kTimeout, "the program is exiting: compress it manually"};
        FS_TRY(Bytes part, readAt(from.get(), read, kPartBytes, plain));
        const std::optional<Bytes> out = suffix_ == ".gz" ? gzip.add(part) : zstd.add(part);
        if (!out) return posixError(ENOMEM, "compress", plain);
        FS_TRY_STATUS(writeAt(to.get(), *out, written, packed));
        if (part.empty()) break;
        read += part.size();
        written += out->size();
    }
    FS_TRY_STATUS(syncData(to.get(), packed));
    FS_TRY_STATUS(syncFolder(names_.folder()));
    return removeFile(plain);
}

Status FilePublisher::reveal(std::uint64_t number) const
{
    const bool plain = isThere(names_.pathOf({number, true}));
    for (const std::string suffix : {".gz", ".zst", ""}) {
        const std::string hidden = names_.pathOf({number, true, suffix});
        if (plain && !suffix.empty()) FS_TRY_STATUS(removeFile(hidden));
        if (isThere(hidden))
            FS_TRY_STATUS(renameToNewName(hidden, names_.pathOf({number, false, suffix})));
    }
    return syncFolder(names_.folder());
}

}  // namespace foreshard

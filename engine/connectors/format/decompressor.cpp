#include "engine/connectors/format/decompressor.h"

#include <algorithm>
#include <zlib.h>
#include <zstd.h>

namespace foreshard {
namespace {

class Gzip final : public Decompressor {
public:
    Gzip() : Decompressor("zcat")
    {
        constexpr int kGzipOnly = 16;
        inflateInit2_(&stream_, MAX_WBITS + kGzipOnly, ZLIB_VERSION, sizeof stream_);
    }
    ~Gzip() override { inflateEnd(&stream_); }
    Gzip(const Gzip&) = delete;
    Gzip& operator=(const Gzip&) = delete;

private:
    Step step(BytesView data, Bytes& room) override
    {
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
        stream_.avail_in = static_cast<uInt>(data.size());
        stream_.next_out = reinterpret_cast<Bytef*>(room.data());
        stream_.avail_out = static_cast<uInt>(room.size());
        const int code = inflate(&stream_, Z_NO_FLUSH);
        Step done{data.size() - stream_.avail_in, room.size() - stream_.avail_out,
                  code == Z_STREAM_END};
        if (done.memberEnds)
            inflateReset(&stream_);
        else if (code != Z_OK && code != Z_BUF_ERROR)
            done.fault = stream_.msg != nullptr ? stream_.msg : zError(code);
        return done;
    }

    z_stream stream_{};
};

class Zstd final : public Decompressor {
public:
    Zstd() : Decompressor("zstdcat") {}

private:
    Step step(BytesView data, Bytes& room) override
    {
        if (!context_) return {.fault = "out of memory"};
        ZSTD_inBuffer in{data.data(), data.size(), 0};
        ZSTD_outBuffer out{room.data(), room.size(), 0};
        const std::size_t code = ZSTD_decompressStream(context_.get(), &out, &in);
        return {in.pos, out.pos, code == 0,
                ZSTD_isError(code) != 0 ? ZSTD_getErrorName(code) : nullptr};
    }

    std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context_{ZSTD_createDCtx(),
                                                                     ZSTD_freeDCtx};
};

}  // namespace

std::unique_ptr<Decompressor> Decompressor::of(BytesView head)
{
    if (head.starts_with("\x1F\x8B")) return std::make_unique<Gzip>();
    // pzstd begins with a frame that is to be skipped.
    if (head.starts_with("\x28\xB5\x2F\xFD") || head.starts_with("\x50\x2A\x4D\x18"))
        return std::make_unique<Zstd>();
    return nullptr;
}

Result<Bytes> Decompressor::next(BytesView& data, bool last)
{
    while (true) {
        // Block devices and archivers fill up with zeros.
        if (between_) data.remove_prefix(std::min(data.size(), data.find_first_not_of('\0')));
        if (between_ && data.empty()) return Bytes{};
        Step done = step(data, room_);
        data.remove_prefix(done.taken);
        between_ = done.memberEnds;
        const bool starved = done.made == 0 && data.empty();
        if (starved && last && !between_ && done.fault == nullptr) done.fault = "it is truncated";
        if (done.fault != nullptr)
            return Error{Errc::kInvalid,
                         std::string("the compressed data cannot be read (") + done.fault
                             + "): it is damaged or incomplete: use a complete copy; " + reader_
                             + " FILE prints the readable part"};
        if (done.made > 0 || starved) return room_.substr(0, done.made);
    }
}

}  // namespace foreshard

#include "engine/cluster/partition/log/log_entry.h"

#include "engine/cluster/partition/cuts/batch_cut.h"
#include "engine/cluster/partition/log/fenced_log.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/lz4_block.h"
#include "engine/common/wire/varint.h"

namespace foreshard::partition_log {
namespace {

Result<LoggedBatch> withHeaders(LoggedBatch batch)
{
    if (!batch.cut.empty()) {
        FS_TRY(batch.headers, headersOfCut(batch.cut));
    }
    for (const SharedBytes& frame : batch.frames) {
        FS_TRY(FrameHeader header, decodeFrameHeader(frame));
        batch.headers.push_back(std::move(header));
    }
    if (batch.headers.empty()) return invalid("an empty batch");
    std::uint32_t part = 0;
    for (const FrameHeader& header : batch.headers) {
        if (header.batch != batch.number() || header.part != part++
            || header.parts != batch.headers.size())
            return invalid("batch " + std::to_string(batch.number()));
    }
    return batch;
}

}  // namespace

void appendSized(Bytes& out, BytesView bytes)
{
    appendVarint(out, bytes.size());
    out += bytes;
}

BytesView takeSized(NumberReader& in) { return in.takeBytes(takeVarint(in)); }

void appendFiles(Bytes& out, const std::vector<SourceAid>& files)
{
    appendVarint(out, files.size());
    for (const SourceAid& file : files) {
        appendSized(out, file.name);
        appendSized(out, file.bytes);
    }
}

Result<std::vector<SourceAid>> takeFiles(NumberReader& in)
{
    std::vector<SourceAid> files;
    for (std::uint64_t left = takeVarint(in); left > 0; --left) {
        files.push_back({std::string(takeSized(in)), Bytes(takeSized(in))});
        // The name becomes a path.
        if (!SourceAid::isOne(files.back().name)) return invalid("the name of a source file");
    }
    return files;
}

Result<LoggedBatch> toLogged(const ReplicaBatch& batch)
{
    BatchCut cut = makeCut(batch);
    FS_CHECK(cut.frames <= batch.frames.size());
    LoggedBatch logged{std::move(cut.bytes), {}, batch.files};
    for (std::size_t i = cut.frames; i < batch.frames.size(); ++i)
        logged.frames.push_back(batch.frames[i].bytes);
    return withHeaders(std::move(logged));
}

Result<Bytes> encodeLogEntry(const Entry& entry)
{
    constexpr std::size_t kLengthBytes = 16;
    std::size_t size = entry.snapshot.size() + entry.control.size() + kLengthBytes;
    for (const LoggedBatch& batch : entry.batches)
        size += batch.cut.size() + sizeOf(batch.frames) + kLengthBytes * batch.headers.size();
    Bytes out;
    out.reserve(size);
    appendSized(out, entry.snapshot);
    appendSized(out, entry.control);
    for (const LoggedBatch& batch : entry.batches) {
        appendSized(out, batch.cut);
        appendFiles(out, batch.files);
        appendVarint(out, batch.frames.size());
        for (const SharedBytes& frame : batch.frames)
            appendSized(out, frame);
    }
    if (out.size() <= kLz4InputMax) return compressLz4(out);
    return Error{
        Errc::kUnsupported,
        "an entry exceeds 2 GB: the job produces too many rows at once: use more partitions"};
}

Result<Entry> decodeLogEntry(BytesView bytes)
{
    const Bytes plain = expandLz4(bytes).value_or(Bytes{});
    NumberReader in(plain);
    Entry entry{Bytes(takeSized(in)), Bytes(takeSized(in)), {}};
    while (in.ok() && !in.rest().empty()) {
        LoggedBatch batch;
        batch.cut = takeSized(in);
        FS_TRY(batch.files, takeFiles(in));
        for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left)
            batch.frames.emplace_back(Bytes(takeSized(in)));
        FS_TRY(entry.batches.emplace_back(), withHeaders(std::move(batch)));
    }
    if (!in.ok()) return invalid("an entry");
    return entry;
}

}  // namespace foreshard::partition_log

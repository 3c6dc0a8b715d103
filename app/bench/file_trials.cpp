#include "app/bench/source_trial.h"
#include "engine/connectors/broker/handle.h"

#include <zlib.h>

namespace foreshard {
namespace {

constexpr unsigned kBlockBytes = 1U << 20U;

using GzipFile = Handle<gzFile_s, gzclose>;

// Gives `take` blocks of whole lines. What is not compressed, zlib reads straight into the block.
Status readLines(const std::string& path, const std::function<void(BytesView)>& take)
{
    const GzipFile file(gzopen(path.c_str(), "rbe"));
    gzbuffer(file.get(), kBlockBytes / 8);
    Bytes block(kBlockBytes, '\0');
    for (std::size_t kept = 0;;) {
        const int got = gzread(file.get(), &block[kept], kBlockBytes - static_cast<unsigned>(kept));
        if (got == 0) return {};
        if (got < 0)
            return Error{
                Errc::kIo,
                "read " + path + ": the file is missing or damaged: run the benchmark again"};
        const BytesView text(block.data(), kept + static_cast<std::size_t>(got));
        const std::size_t whole = text.rfind('\n') + 1;
        take(text.substr(0, whole));
        kept = Bytes(text.substr(whole)).copy(block.data(), block.size());
    }
}

Status writeGzip(const std::string& path)
{
    GzipFile file(gzopen((path + ".gz").c_str(), "wb1e"));
    bool written = true;
    FS_TRY_STATUS(readLines(path, [&](BytesView lines) {
        written = written && gzfwrite(lines.data(), 1, lines.size(), file.get()) == lines.size();
    }));
    if (written && gzclose(file.release()) == Z_OK) return {};
    return Error{Errc::kNoSpace,
                 "write " + path + ".gz: the disk is full: use another --directory"};
}

Status compareFile(const SourceTrial& trial, const char* name, const std::string& path)
{
    const bool json = path.ends_with(".jsonl");
    const auto loop = [&](Tally& tally) {
        return readLines(
            path, [&](BytesView lines) { json ? tally.addJson(lines) : tally.addCsv(lines); });
    };
    FS_TRY_STATUS(trial.compare(name, loop, (json ? "jsonl:" : "csv:") + path));
    trial.bench.folder.drop(path);
    return {};
}

}  // namespace

Status benchFiles(const SourceTrial& trial)
{
    trial.bench.report.note(
        "csv_loop, jsonl_loop: read() in blocks of 1 MiB; gzip_loop: zlib's gzread()");
    const std::string csv = trial.bench.path("stream.csv");
    const std::string json = trial.bench.path("stream.jsonl");
    FS_TRY_STATUS(trial.work.stream->writeCsv(csv, trial.work.passes));
    FS_TRY_STATUS(writeGzip(csv));
    FS_TRY_STATUS(compareFile(trial, "csv", csv));
    FS_TRY_STATUS(compareFile(trial, "gzip", csv + ".gz"));
    FS_TRY_STATUS(trial.work.stream->writeJson(json, trial.work.passes));
    return compareFile(trial, "jsonl", json);
}

}  // namespace foreshard

#include "engine/connectors/parquet/parquet_sink.h"

#include "engine/common/base/error_reason.h"

#include <array>
#include <cinttypes>
#include <cstdio>

namespace foreshard {
namespace {

std::string rollFileName(std::uint64_t stream, std::uint32_t partition, std::uint64_t roll)
{
    std::array<char, 80> name{};
    std::snprintf(name.data(), name.size(), "part-%016" PRIx64 "-p%u-%08" PRIu64 ".parquet", stream,
                  partition, roll);
    return name.data();
}

}  // namespace

std::uint64_t ParquetSink::streamOfFile(const std::string& path)
{
    const std::string name = path.substr(path.rfind('/') + 1);
    std::uint64_t stream = 0;
    std::uint32_t partition = 0;
    std::uint64_t roll = 0;
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the round trip checks it
    std::sscanf(name.c_str(), "part-%16" SCNx64 "-p%3u-%19" SCNu64, &stream, &partition, &roll);
    return name == rollFileName(stream, partition, roll) ? stream : 0;
}

Status ParquetSink::checkContinues(const StagingState& state) const
{
    if (state.isClearing == 0 && state.schema == schema.fingerprint()) return {};
    return Error{Errc::kGap,
                 state.isClearing != 0 ? "the deletion of its files was interrupted"
                                       : "its files have other columns or partition folders",
                 ErrorReason::kNeedsResink}
        .withAdvice(kResinkAdvice);
}

Result<OutputColumns> ParquetSink::loadRows(const StagingLog& log, std::uint64_t after,
                                            std::uint64_t last) const
{
    OutputColumns rows;
    for (std::uint64_t number = after + 1; number <= last; ++number) {
        FS_TRY(const Bytes packed, log.rowsOf(number));
        FS_TRY_STATUS(rows.add(schema, packed));
    }
    return rows;
}

Status ParquetSink::writeFiles(const StagingLog& log, const StagingState& roll,
                               const OutputColumns& rows, const std::atomic<bool>& cancelled) const
{
    FS_TRY(const ParquetLibrary* const library, parquetLibrary());
    const std::string name = rollFileName(roll.stream, log.partition(), roll.rolls);
    for (const auto& [folder, columns] : rows.folders()) {
        const std::string path = address.folder().append(folder).append(name);
        std::string error;
        const SharedBytes file = library->write(columns, codec, cancelled, error);
        if (!error.empty()) return Error{Errc::kIo, error}.during("write " + path);
        FS_TRY_STATUS(log.checkExists(roll.sealed));
        // A file that exists is from an earlier attempt, and has the same rows.
        FS_TRY_STATUS(log.storage().create(path, file, log.scratch()));
    }
    return {};
}

Status ParquetSink::publish(StagingLog& log, const std::atomic<bool>& cancelled) const
{
    while (log.state().hasUnpublishedRows()) {
        FS_TRY_STATUS(checkContinues(log.state()));
        if (log.state().sealed <= log.state().published) FS_TRY_STATUS(log.seal());
        FS_TRY(const OutputColumns rows, loadRows(log, log.state().published, log.state().sealed));
        FS_TRY_STATUS(writeFiles(log, log.state(), rows, cancelled));
        FS_TRY_STATUS(log.markPublished());
    }
    return log.trim();
}

Status ParquetSink::moveLog(StagingLog& log, const std::atomic<bool>& cancelled) const
{
    if (const Status prepared = address.prepareStagingFolder(); !prepared.ok())
        return prepared.error().withCode(Errc::kUnsupported);
    FS_TRY_STATUS(publish(log, cancelled));
    return log.moveBeside();
}

Status ParquetSink::publishPartition(std::uint32_t partition) const
{
    FS_TRY(const std::unique_ptr<FileStorage> storage, address.connect());
    StagingLog log(*storage, address, partition);
    for (int attemptsLeft = 5;; --attemptsLeft) {
        FS_TRY_STATUS(log.load());
        Status status = publish(log, false);
        if (status.ok() || status.error().code != Errc::kUnavailable || attemptsLeft == 0)
            return status;
    }
}

}  // namespace foreshard

#pragma once
// ParquetSink is the settings of a sink, and the steps that turn staged rows into Parquet files.
// Any process may take these steps at any time: the log decides which rows each file has. Any
// thread.
#include "engine/connectors/parquet/output_columns.h"
#include "engine/connectors/parquet/parquet_address.h"
#include "engine/connectors/parquet/staging_log.h"
#include "engine/connectors/sink/store.h"

namespace foreshard {

struct ParquetSink {
    // The stream in the name of a file that a sink has written; 0 for any other file.
    static std::uint64_t streamOfFile(const std::string& path);

    // kGap: the log has rows of another schema, or its files are being deleted.
    Status checkContinues(const StagingState& state) const;
    // Of the entries after `after` and up to `last`.
    Result<OutputColumns> loadRows(const StagingLog& log, std::uint64_t after,
                                   std::uint64_t last) const;
    // Writes the files of the roll that is sealed in `roll`.
    Status writeFiles(const StagingLog& log, const StagingState& roll, const OutputColumns& rows,
                      const std::atomic<bool>& cancelled) const;
    // Publishes all staged rows. REQUIRES: the log is loaded.
    Status publish(StagingLog& log, const std::atomic<bool>& cancelled) const;
    // The same with its own connection, and with retries.
    Status publishPartition(std::uint32_t partition) const;
    // Publishes the log, and moves it out of the sink's folder. kUnsupported: it has to stay.
    // REQUIRES: the log is loaded, has an entry, and has not moved.
    Status moveLog(StagingLog& log, const std::atomic<bool>& cancelled) const;

    ParquetAddress address;
    OutputSchema schema = {};
    std::string codec = "zstd";
    std::uint64_t rollBytes = 128'000'000;
    std::int64_t rollAgeMs = 60'000;
    bool movesLogs = true;
};

// The Store of one partition. Partition 0 empties the folder for all.
std::unique_ptr<Store> makeParquetStore(ParquetSink sink, std::uint32_t partition);

}  // namespace foreshard

#pragma once
// ParquetCopies finds the file whose rows a new one begins with, as a copy or the result of a
// compaction does. It keeps a checksum of each file's first rows in the ledger, also for the files
// of other partitions (FORMAT.md). Calls block. One thread at a time.
#include "engine/connectors/parquet/parquet_dataset.h"

#include <deque>

namespace foreshard {

class ParquetCopies {
public:
    // The first two outlive it.
    ParquetCopies(ParquetDataset& dataset, FileLedger& ledger,
                  std::vector<std::string> usedColumns);

    // After each listing, with the files of the other partitions. Reads the first rows of a few.
    void noteForeign(const std::vector<const StoredFile*>& files);
    // Call before the first row of the file is read. Returns the path of the original, if any.
    Result<std::optional<std::string>> originalOf(FileLedger::Number number);

private:
    using Number = FileLedger::Number;

    void index(Number number);
    void learnForeign(Number number);
    const FileMark* otherMark(Number other, Number own) const;
    const FileMark* findByFooter(Number number, const ParquetFile& file);
    const FileMark* findByRows(Number number, const ParquetFile& file,
                               const std::vector<Bytes>& rows);
    // Compares whole rows. Nothing: the known file is gone.
    std::optional<bool> beginsWith(const FileMark& fresh, const FileMark& known);

    ParquetDataset& dataset_;
    FileLedger& ledger_;
    std::vector<std::string> usedColumns_;
    std::multimap<std::pair<std::uint32_t, std::uint32_t>, Number> byFirstRows_;  // count and CRC
    std::multimap<std::uint64_t, Number> withoutRowsBySize_;
    std::deque<Number> unlearned_;
};

}  // namespace foreshard

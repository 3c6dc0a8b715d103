#pragma once
// ParquetDataset is the files that a source's address names. It keeps the most recently used ones
// open, and checks each against its mark (FORMAT.md). Calls block. One thread at a time.
#include "engine/connectors/parquet/parquet_address.h"
#include "engine/connectors/parquet/parquet_file.h"
#include "engine/connectors/source/files/file_ledger.h"

namespace foreshard {

class ParquetDataset {
public:
    // Also loads the module.
    static Result<ParquetDataset> open(const std::string& uri);
    static Error noFiles();

    // In the order of their names. kUnsupported: they belong to a table format.
    Result<std::vector<StoredFile>> list();
    // Of the last listing; see ParquetAddress::Listing.
    const std::string& skipped() const { return skipped_; }
    // The name by which the file's mark is found. It does not change when the folder moves.
    std::string nameOf(const StoredFile& file) const { return file.path.substr(root_.size()); }

    // Valid until the next call. kStale: rows were read from another content.
    Result<ParquetFile*> use(FileLedger::Number number, const FileMark& mark);
    // Opens the mark's file a second time, without comparing it.
    Result<std::unique_ptr<ParquetFile>> openSeparately(const FileMark& mark);
    void close(FileLedger::Number number);

    // kInvalid: some file is readable, but none has one of these columns.
    Status checkColumns(std::vector<std::string> names, const std::vector<StoredFile>& files);
    // The columns of a sample of the files, and then those of all partition folders.
    Result<ParquetColumns> schema();
    // Some rows as JSON Lines.
    Result<Bytes> sample();

private:
    ParquetAddress address_;
    std::string root_;
    std::unique_ptr<FileStorage> storage_;
    std::string skipped_;
    // The files at the last check for a table format, and the listings since.
    std::uint64_t checkedFiles_ = 0;
    std::uint64_t uncheckedListings_ = 0;
    // The last one was used last.
    std::vector<std::pair<FileLedger::Number, std::unique_ptr<ParquetFile>>> open_;
};

}  // namespace foreshard

#pragma once
// ParquetFile is one open file, with the columns of its partition folders. One thread at a time.
// Errors name the file. kCorrupt: it is truncated or damaged. kStale: it has changed while open.
#include "engine/connectors/parquet/parquet_library.h"
#include "engine/connectors/repository/file_storage.h"

namespace foreshard {

class ParquetFile {
public:
    // `storage` outlives the file.
    static Result<std::unique_ptr<ParquetFile>> open(FileStorage& storage, const std::string& path,
                                                     std::uint64_t size);

    // Without the columns of partition folders.
    const ParquetColumns& schema() const { return reader_->schema(); }
    const std::vector<std::string>& columnNames() const { return names_; }
    std::uint64_t rows() const { return reader_->rows(); }
    // Of the last 64 KiB, which have the footer or its end. It identifies the content.
    std::uint32_t checksum() const;

    // As ParquetReader::read(), with one column for each of the distinct `names`. A column that the
    // file lacks is NULL. After an error, the file must be opened again.
    Result<ParquetChunk> read(const std::vector<std::string>& names, std::uint64_t first,
                              std::size_t rowsMax, std::size_t bytesMax);
    // With all columns, so not for a file that read() is used on.
    Result<Bytes> rowJson(std::uint64_t row);

private:
    std::optional<Bytes> readAt(std::uint64_t position, std::size_t length);
    Error failure(const std::string& libraryError) const;

    FileStorage* storage_ = nullptr;
    std::string path_;
    FileStorage::Range tail_;
    std::uint64_t tailStart_ = 0;
    Status readStatus_;
    std::unique_ptr<ParquetReader> reader_;
    std::vector<std::string> names_;  // of the schema, then of the partition folders
    std::shared_ptr<std::vector<std::optional<Bytes>>> partitionValues_;
    // The rows that rowJson() has read last.
    std::uint64_t shownFirst_ = 0;
    ParquetChunk shown_;
    ParquetColumns shownColumns_;
};

}  // namespace foreshard

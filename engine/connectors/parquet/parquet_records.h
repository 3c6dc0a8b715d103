#pragma once
// ParquetRecords turns the rows of Parquet files into the records of a job. Usually it reads only
// the job's columns, and a record's raw bytes are kRowReference. One thread at a time.
#include "engine/connectors/format/column_shaper.h"
#include "engine/connectors/format/declared_fields.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/parquet/parquet_file.h"

namespace foreshard {

// The row is not stored. Its origin and line are the file and the row's number in it.
inline constexpr BytesView kRowReference = "\n";

class ParquetRecords {
public:
    static constexpr std::size_t kRowsMax = 1U << 17U;  // of one read

    // `deferBytesMin`: see SourceHelp.
    static Result<ParquetRecords> make(const StreamSchema& schema, std::size_t source,
                                       std::size_t deferBytesMin);

    // Those of the job's fields that some file must have as a column.
    const std::vector<std::string>& requiredColumns() const { return columns_; }
    // Appends at least one record to `out`, and returns how many. REQUIRES: first < file.rows().
    Result<std::size_t> read(ParquetFile& file, std::uint64_t first, std::size_t rowsMax,
                             std::size_t bytesMax, ParsedBatch& out);

private:
    struct FieldReader;
    void appendCopies(const ParquetChunk& chunk, std::uint64_t first, ParsedBatch& out);
    void appendReferences(const ParquetChunk& chunk, std::uint64_t first, ParsedBatch& out);

    std::vector<std::string> columns_;
    std::shared_ptr<const std::vector<DeclaredField>> declared_;
    std::optional<RowReader> json_;
    std::shared_ptr<FieldReader> fields_;  // null: whole rows are copied as JSON
    std::size_t deferBytesMin_ = 0;
    std::size_t recordBytesMax_ = 0;
};

}  // namespace foreshard

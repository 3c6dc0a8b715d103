#pragma once
// The interface of libforeshard_parquet.so, which wraps Apache Arrow. The module links to nothing
// of the program, so its functions report a failure by setting `error`.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/text_column.h"

#include <atomic>
#include <functional>
#include <memory>

namespace foreshard {

// Staging entries store these numbers.
enum class ParquetKind : std::uint8_t {
    // In `cells`.
    kBoolean,
    kInteger,
    kUnsigned,
    kFloat,  // these two have the bits of a double
    kDouble,
    kDate,     // days
    kInstant,  // these four count 10^-scale seconds
    kLocalTime,
    kTimeOfDay,
    kDuration,
    kDecimal,  // the digits in `cells`, or else in `texts` as little-endian two's complement
    // In `texts`.
    kText,
    kJson,
    kBytes,
    kUuid,
    // In `children`. Row i of a list or map has the child's rows from cells[i] to cells[i + 1].
    kStruct,
    kList,
    kMap,
    kNull,  // of a column without any value
    kUnsupported
};

// Without rows, it describes a column of a schema.
struct ParquetColumn {
    std::string name;
    ParquetKind kind = ParquetKind::kText;
    int scale = 0;
    int precision = 0;                     // of a decimal
    std::vector<std::uint8_t> nulls = {};  // empty if a column that was read has none
    std::vector<std::int64_t> cells = {};
    TextColumn texts = {};
    BytesView allTexts = {};  // if the texts lie in one buffer
    bool isAscii = false;     // that buffer, and without NUL
    std::vector<ParquetColumn> children = {};
    bool holdsText = false;  // of kBytes: values in UTF-8 are strings that lack their annotation

    bool isNullAt(std::size_t row) const { return !nulls.empty() && nulls[row] != 0; }
};
using ParquetColumns = std::vector<ParquetColumn>;

struct ParquetChunk {
    std::size_t rows = 0;
    std::size_t bytes = 0;  // in memory
    // For any thread. The texts live as long as a copy of this function.
    std::function<ParquetColumns()> columns = [] { return ParquetColumns(); };
};

// The `error` of a reader for a file that is valid.
inline constexpr char kParquetOutOfMemory[] = "out of memory";

// One thread at a time.
class ParquetReader {
public:
    virtual ~ParquetReader() = default;
    virtual const ParquetColumns& schema() const = 0;
    virtual std::uint64_t rows() const = 0;
    // From 1 to `rowsMax` rows, of about `bytesMax` bytes at most. Reading in order is fastest.
    // REQUIRES: first < rows(), and the same ascending `columns` in each call.
    virtual ParquetChunk read(const std::vector<std::size_t>& columns, std::uint64_t first,
                              std::size_t rowsMax, std::size_t bytesMax, std::string& error) = 0;
};

// Any thread.
struct ParquetLibrary {
    // Returns nothing after a failure.
    using ReadAt = std::function<std::optional<Bytes>(std::uint64_t position, std::size_t length)>;

    std::unique_ptr<ParquetReader> (*open)(ReadAt read, std::uint64_t size, std::string& error);
    // Returns a whole file. REQUIRES: columns with `nulls`, no maps, times in microseconds, and
    // decimals of 16 bytes.
    Bytes (*write)(const ParquetColumns& columns, const std::string& codec,
                   const std::atomic<bool>& cancelled, std::string& error);
};

// The error says how to install the module.
Result<const ParquetLibrary*> parquetLibrary();

}  // namespace foreshard

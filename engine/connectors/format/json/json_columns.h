#pragma once
// Extracts the wanted fields of a block of JSON lines into text columns. JsonScan is the reference:
// a row is either read as JsonScan would read it, or left to the row parser. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/common/base/bytes.h"
#include "engine/common/model/rows/text_column.h"
#include "engine/connectors/format/json/json_scan.h"

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

// For one thread at a time. A copy shares nothing with the original.
class JsonColumns {
public:
    // Paths as in JsonScan. The column of an empty path is all NULL; a path may be listed twice.
    explicit JsonColumns(std::vector<std::string> paths, JsonRules rules = {});
    JsonColumns(const JsonColumns& other);
    JsonColumns(JsonColumns&& other) noexcept;
    JsonColumns& operator=(const JsonColumns& other);
    JsonColumns& operator=(JsonColumns&& other) noexcept;
    ~JsonColumns();

    // Resizes columns[p] to rows.size() and fills it with the field at path p: the decoded text of
    // a string (in the row, or in `arena` if it has escapes), the literal of a number, or NULL if
    // the field is null or absent. A row becomes kSlow if it is not one valid JSON object, or if a
    // wanted field occurs twice or has another type. Rows that are not kFast on entry may hold any
    // bytes. Every row that is not kFast on return is NULL in all columns.
    // REQUIRES: each row is one line with its line end (the last may lack it); the rows are
    // contiguous in memory; `readableAfter` bytes after the last row may be read; one entry of
    // `paths` per row; one column per path given to the constructor.
    void read(std::span<const BytesView> rows, std::size_t readableAfter, std::span<RowPath> paths,
              std::span<TextColumn> columns, ByteArena& arena);

private:
    class Reader;

    std::vector<std::string> paths_;
    JsonRules rules_;
    std::unique_ptr<Reader> reader_;  // created by the first read()
};

}  // namespace foreshard

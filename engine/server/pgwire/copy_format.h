#pragma once
// The statement COPY ... TO STDOUT, and the text, CSV and binary forms of its rows. Pure.
#include "engine/server/pgwire/words.h"

#include <optional>

namespace foreshard::pg {

struct CopyFormat {
    bool isCsv = false;
    bool isBinary = false;
    bool hasHeader = false;
    // Only of input.
    std::optional<char> delimiter = {};
    std::optional<std::string> null = {};

    char delimiterOrDefault() const { return delimiter.value_or(isCsv ? ',' : '\t'); }
};
Result<CopyFormat> readCopyOptions(const Tokens& words, std::size_t first, bool isInput);

struct CopyStatement {
    Tokens query = {};
    CopyFormat format = {};
};

// REQUIRES: the statement has the word TO.
Result<CopyStatement> readCopyStatement(const Tokens& words);

// Of the text or CSV form, with the delimiter after it. A null `text` is NULL.
void appendCopyField(Bytes& line, const std::string* text, bool isCsv);

// The binary form has the body of a DataRow for each row. Clients expect the signature in the same
// message as the first row, or as the end.
inline constexpr BytesView kBinaryCopySignature{"PGCOPY\n\xFF\r\n\0\0\0\0\0\0\0\0\0", 19};
inline constexpr BytesView kBinaryCopyEnd = "\xFF\xFF";

}  // namespace foreshard::pg

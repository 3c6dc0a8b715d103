#pragma once
// The statement COPY ... TO STDOUT, and the text, CSV and binary forms of its rows. Pure.
#include "engine/server/pgwire/words.h"

#include <optional>

namespace foreshard::pg {

struct CopyFormat {
    bool isCsv = false;
    bool isBinary = false;
    bool hasHeader = false;
    // Output has only the defaults of these.
    std::optional<char> delimiter = {};
    std::optional<std::string> null = {};
    std::optional<std::string> defaultMark = {};
    char quote = '"';
    std::optional<char> escape = {};  // nothing: the quote
    bool matchesHeader = false;
    std::optional<std::string> encoding = {};
    // Names of columns, or one "*".
    std::vector<std::string> forceNull = {};
    std::vector<std::string> forceNotNull = {};

    std::string nullOrDefault() const { return null.value_or(isCsv ? "" : "\\N"); }
    char delimiterOrDefault() const { return delimiter.value_or(isCsv ? ',' : '\t'); }
};
Result<CopyFormat> readCopyOptions(const Tokens& words, std::size_t first, bool isInput);

// Removes what follows a backslash in the text form. REQUIRES: `data` is not empty.
char takeCopyEscape(BytesView& data);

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

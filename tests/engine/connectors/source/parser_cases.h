#pragma once
// Small streams, and the records that a parser must make of them.
#include "engine/connectors/format/record_parser.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard::test {

inline constexpr std::uint64_t kLimit = 64;  // of a record, unless a case says otherwise

struct Case {
    const char* name;
    RecordFormatKind format;
    StreamSchema schema;
    Bytes input;
    // One line per record: kind or reason, key, value, type, line.
    std::vector<std::string> expected;
};

StreamSchema schemaOf(const char* key, const char* value, const char* time = "",
                      const char* type = "", const char* pattern = "");
// Each record as it is written in Case::expected.
std::vector<std::string> wordsFor(const ParsedBatch& batch);
std::vector<Case> allCases();

}  // namespace foreshard::test

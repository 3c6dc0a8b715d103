#pragma once
// The distinct values of a table's columns in parts of its CSV or JSON text. Pure.
#include "engine/connectors/format/form_detection.h"

#include <span>

namespace foreshard::sql {

struct SampledColumn {
    std::string name;
    // In order of appearance, without blanks around them and without NULL. Those of JSON are JSON.
    std::vector<std::string> values = {};
};

// Whole lines of a file.
struct TextPiece {
    Bytes text;
    bool startsFile = true;
};

struct TableSample {
    std::vector<SampledColumn> columns = {};
    bool isJson = false;
    bool hasEmptyRows = false;
    DetectedForms layout = {};  // only findings
};

// `wanted`: the declared columns, to which the sample is then limited; may be empty.
TableSample sampleCsv(std::span<const TextPiece> pieces, const Dialect& dialect,
                      const std::vector<std::string>& wanted);
// `debezium`: the rows are the member `after`.
TableSample sampleJson(std::span<const TextPiece> pieces, bool debezium);

}  // namespace foreshard::sql

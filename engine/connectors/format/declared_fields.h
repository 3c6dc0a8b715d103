#pragma once
// What the column types of a SQL table mean for a format whose binary values may be strings. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

struct DeclaredField {
    enum class Kind : std::uint8_t {
        kBytes,
        kUuid,
        kJson,
        kOther
    };

    std::string name;
    Kind kind = Kind::kBytes;
    std::vector<DeclaredField> parts = {};  // of a row, or the unnamed element of an array
};

// Empty for a job made of flags. SQL is above the formats, so
// query/pipeline/steps/declared_fields.cpp defines this.
Result<std::vector<DeclaredField>> declaredFieldsOf(const StreamSchema& schema, std::size_t source);

}  // namespace foreshard

#pragma once
// "Schema Resolution" of the Avro specification, except that nothing is dropped or refused: a job
// finds fields by name, and may use those of any version. Pure.
#include "engine/connectors/encoding/avro_schema.h"

namespace foreshard {

// Adds the names and defaults of `reader` to `writer`, which then refers to the reader's types.
// False: they describe different types, and nothing has changed. kInvalid: a limit is exceeded.
Result<bool> resolveAvro(AvroType& writer, const AvroType& reader);

}  // namespace foreshard

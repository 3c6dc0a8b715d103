#pragma once
// A database sink records in its progress how far the job's input files reached when it committed
// (FORMAT.md). A restore deletes the sink's newer rows only if the files
// still reach that far. Reads files, and blocks.
#include "engine/common/model/rows/record.h"
#include "engine/connectors/sink/stream_description.h"

namespace foreshard {

inline constexpr std::uint32_t kInputMarksFormat = 6;

// For StreamDescription::noteInput. Empty if the job reads no local file. Each copy of the result
// is for one thread.
std::function<void(ProgressMarks&)> inputRecorderOf(const StreamSchema& schema);

// Which source lacks input that `marks` record; empty if none does.
std::string findShortenedInput(const StreamSchema& schema, const ProgressMarks& marks);

}  // namespace foreshard

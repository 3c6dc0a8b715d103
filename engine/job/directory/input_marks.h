#pragma once
// A database sink records in its progress which input files the job had when it committed
// (FORMAT.md). A restore deletes the sink's newer rows only if each of those files still exists, or
// is part of the backup. Reads files, and blocks.
#include "engine/common/env/file_tree.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/sink/stream_description.h"

namespace foreshard {

inline constexpr std::uint32_t kInputMarksFormat = 6;

// By source, the files that a saved job has read to their end.
using FinishedFiles = std::map<std::size_t, std::vector<FileFacts>>;

// For StreamDescription::noteInput. Empty if the job reads no file. Each copy of the result is for
// one thread.
std::function<void(ProgressMarks&)> inputRecorderOf(const StreamSchema& schema);

// Which source lacks input that `marks` record, other than `finished`; empty if none does.
std::string findShortenedInput(const StreamSchema& schema, const ProgressMarks& marks,
                               const FinishedFiles& finished);

}  // namespace foreshard

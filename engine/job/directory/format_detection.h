#pragma once
// Samples the CSV files of a job before its first run, and adds what it finds to the job.
#include "engine/common/env/env.h"
#include "engine/common/model/rows/record.h"
#include "engine/query/pipeline/table/table_sample.h"

#include <string>
#include <vector>

namespace foreshard {

// Whether a run would create the job in `data`, and not resume it.
bool startsNewJob(Disk& disk, const std::string& data);

// Returns messages for the user. Does nothing once `data` holds records: the directory then has
// the detected format. A file that cannot be read is left for the source to report. The format of
// a SQL table is detected when its job is compiled.
std::vector<std::string> detectSourceFormats(Disk& disk, const std::string& data,
                                             StreamSchema& schema);

// kInvalid if a sample of the files of a flag-defined job has numbers with two readings.
Status checkSampledNumbers(const StreamSchema& schema);

// The stored size of the files that `path` matches. 0 if they cannot be listed.
std::uint64_t bytesOfFiles(const std::string& path);

// All text of the files that `path` matches, decoded, if that is at most `bytes`. Otherwise about
// that much, in pieces that are spread over them. `onlyStarts`: a record may span lines.
Result<std::vector<sql::TextPiece>> piecesOfFiles(const std::string& path,
                                                  const std::string& encoding, std::size_t bytes,
                                                  bool onlyStarts);

}  // namespace foreshard

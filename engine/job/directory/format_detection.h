#pragma once
// Samples the CSV files of a job before its first run, and adds what it finds to the job.
#include "engine/common/env/env.h"
#include "engine/common/model/record.h"

#include <string>
#include <vector>

namespace foreshard {

// Returns messages for the user. Does nothing once `data` holds records: the directory then has
// the detected format. A file that cannot be read is left for the source to report.
std::vector<std::string> detectSourceFormats(Disk& disk, const std::string& data,
                                             StreamSchema& schema);

// The start of the largest file that `path` matches, decoded. Empty if there is no such file.
Result<Bytes> sampleOfFiles(const std::string& path, const std::string& encoding,
                            std::size_t bytes);

}  // namespace foreshard

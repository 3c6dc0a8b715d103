#pragma once
// Recognises folders in which a log decides which files count: Delta Lake, Iceberg, Hudi, and the
// output of Spark's streaming file sink. Reading all files of such a folder gives wrong rows.
#include "engine/connectors/source/files/file_names.h"

#include <functional>
#include <set>

namespace foreshard {

enum class DataFiles : std::uint8_t {
    kText,
    kParquet
};

// Whether `folder` exists and, unless `part` is empty, has a file whose name contains it.
using FolderProbe = std::function<bool(const std::string& folder, BytesView part)>;
// `tree` outlives the probe.
FolderProbe probeOfTree(FileTree& tree);

// `folders` contain the files to be read. Each ends with a slash, or is empty for the top of a
// bucket. kUnsupported: one of them belongs to such a table.
Status refuseTableFormats(const std::set<std::string>& folders, DataFiles files,
                          const FolderProbe& probe);
// The same for the text files of a listing. A single file is always accepted.
Status checkPlainFolders(const FilePattern& pattern, const FileTree::Listing& listing,
                         FileTree& tree);

}  // namespace foreshard

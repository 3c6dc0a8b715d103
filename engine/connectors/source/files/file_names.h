#pragma once
// Which files a path or a pattern means, and what rotation does to their names.
#include "engine/common/env/file_tree.h"
#include "engine/connectors/format/source_uri.h"

#include <string>

namespace foreshard {

struct FilePattern {
    // `path`: a file, a folder, or a shell pattern that is neither.
    static FilePattern of(FileTree& tree, const std::string& path);
    // By its name alone. Hidden files match only where the point is written.
    bool matches(const std::string& path) const;

    std::string folders;  // for FileTree::list()
    std::string name;
    bool many = false;
};

// A folder or a pattern. REQUIRES: SourceKind::kFile.
bool namesManyFiles(FileTree& tree, const SourceUri& uri);

std::string fileNameOf(const std::string& path);
// Without ".gz" or ".zst".
std::string uncompressedPath(const std::string& path);
// The same, and without ".1", "-20260301", ".2026-03-01_10" or ".old", also in front of an
// extension.
std::string unrotatedPath(const std::string& path);
// Without "-1", "_1", ".~1~" or ".bak". Other programs' files have such names, too.
std::string unnumberedPath(std::string path);

}  // namespace foreshard

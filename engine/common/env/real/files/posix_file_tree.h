#pragma once
// The FileTree of this machine; its hints come from inotify.
#include "engine/common/env/file_tree.h"

#include <optional>

namespace foreshard {

std::unique_ptr<FileTree> makePosixFileTree();
// Follows links. Nothing: it is no regular file, or gone.
std::optional<FileFacts> posixFileFacts(const std::string& path);

}  // namespace foreshard

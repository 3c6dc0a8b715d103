#pragma once
// The FileTree of this machine; its hints come from inotify.
#include "engine/common/env/file_tree.h"

namespace foreshard {

std::unique_ptr<FileTree> makePosixFileTree();

}  // namespace foreshard

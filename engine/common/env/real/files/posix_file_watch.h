#pragma once
// Watches files with inotify.
#include "engine/common/env/file_notifier.h"

namespace foreshard {

// As FileNotifier::watch().
std::unique_ptr<FileNotifier::Watch> watchPosixFiles(std::vector<std::string> paths,
                                                     std::function<void()> notice);

}  // namespace foreshard

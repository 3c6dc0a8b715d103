#pragma once
// Gives files that nobody writes to any more their compressed form, on a thread of low priority.
// The new form is written beside the file and takes its name when it is durable, so that the file
// is there, whole, at every moment. What cannot be done is left as it is. Internal to PosixDisk.
#include "engine/common/base/result.h"
#include "engine/common/env/real/unique_fd.h"

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace foreshard {

class FileShrinker {
public:
    static constexpr std::size_t kWaitingMax = 16'384;  // files; more are left as they are

    using Open = std::function<Result<UniqueFd>(const std::string& path, int flags)>;

    explicit FileShrinker(Open open) : open_(std::move(open)) {}
    // Drops what waits, and gives up at the next block what is under way.
    ~FileShrinker();
    FileShrinker(const FileShrinker&) = delete;
    FileShrinker& operator=(const FileShrinker&) = delete;

    // Any thread, as all below.
    void ask(const std::string& path);
    // For whoever removes, replaces or writes to `path`: nothing that was asked for it before is
    // done any more, and no file changes its form while the lock is held.
    [[nodiscard]] std::unique_lock<std::mutex> leave(const std::string& path);
    std::size_t waiting() const;

private:
    void run();
    void shrink(const std::string& path);
    Status writeCompressed(int from, const std::string& path, const std::string& temporary);
    // Unless `path`, which is open as `from`, is given up or another file by now.
    bool replace(const std::string& path, int from, const std::string& temporary);
    bool wanted() const;

    const Open open_;
    mutable std::mutex mutex_;  // guards all below
    std::condition_variable changed_;
    std::deque<std::string> queue_;
    std::string current_;  // the file under way; empty: none, or it is given up
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace foreshard

#include "engine/common/env/real/files/posix_file_watch.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/unique_fd.h"

#include <array>
#include <filesystem>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

namespace foreshard {
namespace {

class PosixFileWatch final : public FileNotifier::Watch {
public:
    explicit PosixFileWatch(std::vector<std::string> paths) : paths_(std::move(paths)) {}
    PosixFileWatch(const PosixFileWatch&) = delete;
    PosixFileWatch& operator=(const PosixFileWatch&) = delete;
    ~PosixFileWatch() override
    {
        if (!thread_.joinable()) return;
        ::eventfd_write(end_.get(), 1);
        thread_.join();
    }

    bool start(std::function<void()> notice)
    {
        if (end_.get() < 0 || !addPaths()) return false;
        try {
            thread_ =
                startHelperThread("fs-watch", [this, call = std::move(notice)] { run(call); });
        } catch (const std::system_error&) {
            return false;
        }
        return true;
    }

private:
    // A rotation gives the path to another file.
    static constexpr std::chrono::milliseconds kRenewEvery{1000};
    // Many small writes share a notice.
    static constexpr int kNoticePauseMs = 2;

    bool addPaths() const
    {
        bool hasAll = true;
        for (const std::string& name : paths_) {
            std::error_code unknown;
            std::filesystem::path path = std::filesystem::absolute(name, unknown);
            if (!exists(path, unknown)) path = path.parent_path();
            if (is_other(path, unknown)
                || ::inotify_add_watch(events_.get(), path.c_str(),
                                       IN_CREATE | IN_MODIFY | IN_MOVED_TO | IN_MOVE_SELF)
                       < 0)
                hasAll = false;
        }
        return hasAll;
    }

    void run(const std::function<void()>& notice) const
    {
        std::array<pollfd, 2> ready{{{end_.get(), POLLIN, 0}, {events_.get(), POLLIN, 0}}};
        std::array<char, 16U << 10U> events{};
        auto renewedAt = std::chrono::steady_clock::now();
        while (::poll(ready.data(), 1, kNoticePauseMs) <= 0) {
            ::poll(ready.data(), ready.size(), kRenewEvery.count());
            if (::read(events_.get(), events.data(), events.size()) > 0) notice();
            if (std::chrono::steady_clock::now() - renewedAt < kRenewEvery) continue;
            renewedAt = std::chrono::steady_clock::now();
            addPaths();
        }
    }

    std::vector<std::string> paths_;
    UniqueFd events_{::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
    UniqueFd end_{::eventfd(0, EFD_CLOEXEC)};
    std::thread thread_;
};

}  // namespace

std::unique_ptr<FileNotifier::Watch> watchPosixFiles(std::vector<std::string> paths,
                                                     std::function<void()> notice)
{
    auto watch = std::make_unique<PosixFileWatch>(std::move(paths));
    return watch->start(std::move(notice)) ? std::move(watch) : nullptr;
}

}  // namespace foreshard

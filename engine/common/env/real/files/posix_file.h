#pragma once
// PosixFile is the File of env/real; AppendHelper is the thread that writes for it. Internal to
// PosixDisk.
#include "engine/common/env/env.h"
#include "engine/common/env/real/files/direct_writer.h"
#include "engine/common/env/real/unique_fd.h"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace foreshard {

// A write or deletion of this size would delay every sync on the same disk, so it is done in steps,
// and on a thread that serves no small appends.
inline constexpr std::size_t kBulkBytes = 8U << 20U;

// As writeAllAt(), but at most one step is in the disk's queue while the next one is written.
Status writeInSteps(int fd, const std::vector<BytesView>& pieces, std::uint64_t position,
                    const std::string& path);

// One open file as its handle and its helper share it. Lives until the last queued append is done,
// even when the handle is gone before.
struct FileState {
    FileState(std::string filePath, UniqueFd file, OpenMode openMode, std::uint64_t size);

    const std::string path;
    const UniqueFd fd;
    const OpenMode mode;

    std::mutex mutex;  // guards the three below
    std::uint64_t accepted;
    std::uint32_t pending = 0;
    std::optional<Error> failure;  // the first one; stays

    // Touched by the helper, or by truncate() while nothing is pending.
    std::uint64_t written;
    std::uint64_t durable;  // by a sync of this handle, or written before it was opened
    std::uint64_t cacheDropped;
    std::uint64_t begun;  // the disk was told to write up to here
    DirectWriter direct;
    bool isBulky = false;  // its helper passes all further appends on
};

// One append on its way.
struct AppendJob {
    std::shared_ptr<FileState> file;
    Pieces data;
    std::size_t bytes = 0;
    bool sync = false;
    Strand* strand = nullptr;
    File::Done done;
};

// Writes the appends of the files bound to it, in order. Everything queued for one file while the
// last sync ran is written together and made durable by one fdatasync (group commit).
class AppendHelper {
public:
    explicit AppendHelper(std::string threadName, bool isForBulk = false);
    // Finishes what is queued.
    ~AppendHelper();
    AppendHelper(const AppendHelper&) = delete;
    AppendHelper& operator=(const AppendHelper&) = delete;

    // The thread starts now, and not with the first append.
    void start();
    // Any thread. After stop() the append fails.
    void post(AppendJob job);
    void stop();

private:
    void run();

    const std::string threadName_;
    const std::unique_ptr<AppendHelper> bulk_;  // null in that helper itself
    std::mutex mutex_;
    std::condition_variable wake_;
    std::vector<AppendJob> queue_;
    bool stopping_ = false;
    std::thread thread_;
};

class PosixFile final : public File {
public:
    PosixFile(std::shared_ptr<FileState> state, std::shared_ptr<AppendHelper> helper);

    const std::string& path() const override;
    // Counts what append() took, written yet or not; after a failure, what is in the file. A file
    // opened for reading is asked each time, as another process may let it grow.
    std::uint64_t size() const override;
    Result<Bytes> read(std::uint64_t position, std::size_t length) const override;
    void append(Bytes data, bool sync, Strand& strand, Done done) override;
    void appendAll(Pieces pieces, bool sync, Strand& strand, Done done) override;
    Status truncate(std::uint64_t size) override;

private:
    std::shared_ptr<FileState> state_;
    std::shared_ptr<AppendHelper> helper_;
};

}  // namespace foreshard

#pragma once
// The Disk of env/real: POSIX files, every one opened close-on-exec, new ones with mode 0640.
// Paths are absolute or relative to the working directory of the process. Any thread may call.
// Appends run on four helper threads, each file bound to one of them; see posix_file.h.
// Stop the strands first, then destroy the disk (it finishes what is queued), then the strands.
#include "engine/common/env/env.h"
#include "engine/common/env/real/unique_fd.h"

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace foreshard {

class AppendHelper;
class FileShrinker;
class StrandThread;

class PosixDisk final : public Disk {
public:
    PosixDisk();
    ~PosixDisk() override;
    PosixDisk(const PosixDisk&) = delete;
    PosixDisk& operator=(const PosixDisk&) = delete;

    // What lies below `folder` is the program's own: there no symbolic link is followed, no file of
    // another user is taken, and new files and folders are for the owner alone. Before the first
    // strand uses the disk.
    void keepPrivate(std::string folder);

    // The threads of the disk start now. While a library is being loaded nobody can start one: a
    // strand whose first append comes then would stand still for half a second.
    void startThreads();

    // From now on checkpoints have a copy there. Before the first strand uses the disk.
    void useRepository(std::shared_ptr<Repository> repository);
    Repository* repository() override { return repository_.get(); }

    // kAppend wants the file to exist; kCreate makes it durably or opens the one that is there.
    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override;
    // Also takes FIFOs and devices, which are read like pipes.
    Result<std::unique_ptr<Input>> openInput(const std::string& path) override;
    Result<std::vector<std::string>> list(const std::string& directory) override;
    // Durable: each new folder is synced into its parent.
    Status createDirectories(const std::string& directory) override;
    Status remove(const std::string& path) override;
    Status rename(const std::string& from, const std::string& to) override;
    Status writeWhole(const std::string& path, BytesView data) override;
    // On one more thread, in the order asked for; all of it is done before the disk closes.
    void writeWholeLater(const std::string& path, std::function<Bytes()> make, Strand& strand,
                         File::Done done) override;
    // On a thread for that alone.
    void workLater(std::function<Then()> work, Strand& strand) override;
    // What is under way there is done, and no more begins: whatever it borrows may go.
    void endWork();
    Result<Bytes> readWhole(const std::string& path) override;
    Status syncDirectory(const std::string& directory) override;
    // The file stays when the lock goes: removing it would let two processes hold "the" lock.
    Result<std::shared_ptr<void>> lock(const std::string& path) override;
    // What a process without special rights may still use.
    Result<std::uint64_t> freeBytes(const std::string& path) override;
    // By a thread of low priority, one file after the other (FORMAT.md); what is not done when the
    // disk closes stays as it is. A file that is opened for writing again gets its old form back.
    void shrink(const std::string& path) override;
    // Files that shrink() was asked for and that are not done yet.
    std::size_t shrinking() const;

private:
    static constexpr std::size_t kHelpers = 4;

    bool isPrivate(const std::string& path) const;
    Result<UniqueFd> openHere(const std::string& path, int flags, const std::string& what) const;
    void startLater();

    std::array<std::shared_ptr<AppendHelper>, kHelpers> helpers_;
    std::atomic<std::size_t> filesOpened_{0};
    std::string private_;  // ends in "/"; empty: nothing is
    const std::unique_ptr<FileShrinker> shrinker_;
    std::once_flag laterStarted_;
    std::unique_ptr<StrandThread> later_;
    std::unique_ptr<StrandThread> work_;
    std::shared_ptr<Repository> repository_;
};

}  // namespace foreshard

#include "engine/common/env/real/files/posix_file.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/background_priority.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <utility>

namespace foreshard {
namespace {

// Pages of this much of the durable tail stay cached for readers that follow; older ones are given
// back, because a log that fills the page cache slows every later write down.
constexpr std::uint64_t kCachedTailBytes = 4U << 20U;
constexpr std::size_t kBulkStepBytes = 1U << 20U;

void complete(AppendJob& job, const Status& status)
{
    {
        const std::lock_guard lock(job.file->mutex);
        --job.file->pending;
    }
    job.strand->post([done = std::move(job.done), status] { done(status); });
}

Status failureOf(FileState& file)
{
    const std::lock_guard lock(file.mutex);
    return file.failure ? Status{*file.failure} : Status{};
}

void setFailure(FileState& file, const Error& error)
{
    const std::lock_guard lock(file.mutex);
    if (!file.failure) file.failure = error;
    file.accepted = file.written;
}

// After a failed sync Linux takes the pages for clean and goes on showing them, though they may
// never have reached the disk (Rebello et al., USENIX ATC 2020). Nobody may read them again, and
// the next start least of all.
void cutLostTail(FileState& file)
{
    if (::ftruncate(file.fd.get(), static_cast<off_t>(file.durable)) == 0)
        file.written = file.durable;
}

// A file without a name is gone for the next start, whether its bytes are durable or not.
Status stillNamed(const FileState& file)
{
    struct stat info = {};
    const bool gone = ::fstat(file.fd.get(), &info) == 0 && info.st_nlink == 0;
    if (!gone) return {};
    return Error{Errc::kCorrupt, file.path + " was deleted while it was being written",
                 ErrorReason::kFileLost}
        .withAdvice("restore it from a backup, then restart");
}

// Appends that nobody syncs yet would gather in memory, and the sync that comes at last would take
// as long as all of them.
void beginWriting(FileState& file)
{
    constexpr std::uint64_t kAtOnce = 1U << 20U;
    if (file.written - file.begun < kAtOnce) return;
    // A hint; its failure changes nothing.
    ::sync_file_range(file.fd.get(), static_cast<off64_t>(file.begun),
                      static_cast<off64_t>(file.written - file.begun), SYNC_FILE_RANGE_WRITE);
    file.begun = file.written;
}

void dropCachedHead(FileState& file)
{
    if (file.written - file.cacheDropped < 2 * kCachedTailBytes) return;
    const std::uint64_t end = file.written - kCachedTailBytes;
    // A hint; its failure changes nothing.
    ::posix_fadvise(file.fd.get(), static_cast<off_t>(file.cacheDropped),
                    static_cast<off_t>(end - file.cacheDropped), POSIX_FADV_DONTNEED);
    file.cacheDropped = end;
}

Status writeJob(FileState& file, const AppendJob& job)
{
    const int fd = file.fd.get();
    if (job.bytes >= DirectWriter::kBytesMin && file.direct.isAvailable(fd))
        return file.direct.write(fd, job.data, file.written, file.path);
    if (job.bytes < kBulkBytes) return writeAllAt(fd, job.data, file.written, file.path);
    return writeInSteps(fd, std::vector<BytesView>(job.data.begin(), job.data.end()), file.written,
                        file.path);
}

// Writes the jobs in order; returns how many are wholly in the file.
std::size_t writeJobs(FileState& file, const std::vector<AppendJob>& jobs)
{
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        const Status status = writeJob(file, jobs[i]);
        if (!status.ok()) {
            // Cut off the torn append, so that readers find whole appends only. If even that fails,
            // its checksum tells.
            static_cast<void>(::ftruncate(file.fd.get(), static_cast<off_t>(file.written)) == 0);
            setFailure(file, status.error());
            return i;
        }
        file.written += jobs[i].bytes;
    }
    return jobs.size();
}

void runGroup(FileState& file, std::vector<AppendJob>& jobs)
{
    const Status before = failureOf(file);
    const std::size_t whole = before.ok() ? writeJobs(file, jobs) : 0;
    const auto end = jobs.begin() + static_cast<std::ptrdiff_t>(whole);
    Status outcome;
    if (std::any_of(jobs.begin(), end, [](const AppendJob& job) { return job.sync; })) {
        outcome = syncData(file.fd.get(), file.path);
        if (outcome.ok()) outcome = stillNamed(file);
        if (outcome.ok()) {
            file.durable = file.begun = file.written;
            dropCachedHead(file);
        } else {
            cutLostTail(file);
            setFailure(file, outcome.error());
        }
    } else {
        beginWriting(file);
    }
    for (auto job = jobs.begin(); job != end; ++job)
        complete(*job, outcome);
    if (end == jobs.end()) return;
    const Status failure = failureOf(file);
    for (auto job = end; job != jobs.end(); ++job)
        complete(*job, failure);
}

}  // namespace

Status writeInSteps(int fd, const std::vector<BytesView>& pieces, std::uint64_t position,
                    const std::string& path)
{
    // Waiting reports a write error once per descriptor, and the caller's sync must get it.
    const std::string same = "/proc/self/fd/" + std::to_string(fd);
    const UniqueFd waiter(::open(same.c_str(), O_RDONLY | O_CLOEXEC));
    const auto first = static_cast<off64_t>(position);
    std::uint64_t begun = position;
    for (BytesView rest : pieces) {
        while (!rest.empty()) {
            const BytesView step = rest.substr(0, kBulkStepBytes - position % kBulkStepBytes);
            FS_TRY_STATUS(writeAt(fd, step, position, path));
            rest.remove_prefix(step.size());
            position += step.size();
            if (position % kBulkStepBytes != 0) continue;
            // Hints; their failure changes nothing.
            const auto from = static_cast<off64_t>(std::exchange(begun, position));
            if (from > first)
                ::sync_file_range(waiter.get(), first, from - first, SYNC_FILE_RANGE_WAIT_BEFORE);
            ::sync_file_range(waiter.get(), from, static_cast<off64_t>(position) - from,
                              SYNC_FILE_RANGE_WRITE);
        }
    }
    return {};
}

FileState::FileState(std::string filePath, UniqueFd file, OpenMode openMode, std::uint64_t size)
    : path(std::move(filePath)),
      fd(std::move(file)),
      mode(openMode),
      accepted(size),
      written(size),
      durable(size),
      cacheDropped(size),
      begun(size)
{
}

AppendHelper::AppendHelper(std::string threadName, bool isForBulk)
    : threadName_(std::move(threadName)),
      bulk_(isForBulk ? nullptr : std::make_unique<AppendHelper>(threadName_ + "-bulk", true))
{
}

AppendHelper::~AppendHelper() { stop(); }

void AppendHelper::start()
{
    const std::lock_guard lock(mutex_);
    if (!stopping_ && !thread_.joinable())
        thread_ = startHelperThread(threadName_, [this] { run(); });
}

void AppendHelper::post(AppendJob job)
{
    {
        const std::lock_guard lock(mutex_);
        if (!stopping_) {
            queue_.push_back(std::move(job));
            if (!thread_.joinable()) thread_ = startHelperThread(threadName_, [this] { run(); });
            wake_.notify_one();
            return;
        }
    }
    complete(job, Error{Errc::kUnavailable,
                        "append to " + job.file->path + ": the disk was closed: open it again"});
}

void AppendHelper::stop()
{
    std::thread ending;
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
        ending.swap(thread_);
    }
    wake_.notify_one();
    if (ending.joinable()) ending.join();
    if (bulk_) bulk_->stop();
}

void AppendHelper::run()
{
    if (!bulk_) useBackgroundPriority();
    for (;;) {
        std::vector<AppendJob> batch;
        {
            std::unique_lock lock(mutex_);
            wake_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
            if (queue_.empty()) return;
            batch.swap(queue_);
        }
        // Files are independent, so jobs of one file may pass those of another to share a sync.
        std::vector<std::vector<AppendJob>> groups;
        std::vector<AppendJob> bulky;
        for (AppendJob& job : batch) {
            if (bulk_ && (job.file->isBulky || job.bytes >= kBulkBytes)) {
                job.file->isBulky = true;
                bulky.push_back(std::move(job));
                continue;
            }
            const auto group = std::find_if(groups.begin(), groups.end(), [&job](const auto& g) {
                return g.front().file == job.file;
            });
            if (group != groups.end())
                group->push_back(std::move(job));
            else
                groups.emplace_back().push_back(std::move(job));
        }
        for (std::vector<AppendJob>& group : groups)
            runGroup(*group.front().file, group);
        // Only now, because the groups may have had earlier appends of the same files.
        for (AppendJob& job : bulky)
            bulk_->post(std::move(job));
    }
}

PosixFile::PosixFile(std::shared_ptr<FileState> state, std::shared_ptr<AppendHelper> helper)
    : state_(std::move(state)), helper_(std::move(helper))
{
}

const std::string& PosixFile::path() const { return state_->path; }

std::uint64_t PosixFile::size() const
{
    if (state_->mode == OpenMode::kRead) {
        const Result<std::uint64_t> size = sizeOf(state_->fd.get(), state_->path);
        if (size.ok()) return *size;
    }
    const std::lock_guard lock(state_->mutex);
    return state_->accepted;
}

Result<Bytes> PosixFile::read(std::uint64_t position, std::size_t length) const
{
    constexpr std::size_t kSmallRead = 8U << 10U;
    if (length <= kSmallRead && position <= UINT32_MAX)
        return readAt(state_->fd.get(), position, length, state_->path);
    // The length is checked first, so that an absurd one allocates nothing.
    FS_TRY(const std::uint64_t size, sizeOf(state_->fd.get(), state_->path));
    if (position >= size) return Bytes{};
    const auto wanted = static_cast<std::size_t>(std::min<std::uint64_t>(length, size - position));
    return readAt(state_->fd.get(), position, wanted, state_->path);
}

void PosixFile::append(Bytes data, bool sync, Strand& strand, Done done)
{
    appendAll({std::move(data)}, sync, strand, std::move(done));
}

void PosixFile::appendAll(Pieces pieces, bool sync, Strand& strand, Done done)
{
    const std::size_t bytes = sizeOf(pieces);
    {
        const std::lock_guard lock(state_->mutex);
        ++state_->pending;
        if (state_->mode == OpenMode::kRead && !state_->failure) {
            state_->failure = Error{Errc::kInvalid, "append to " + state_->path
                                                        + ": it was opened for reading: open it "
                                                          "for appending"};
        }
        if (!state_->failure) state_->accepted += bytes;
    }
    helper_->post({state_, std::move(pieces), bytes, sync, &strand, std::move(done)});
}

Status PosixFile::truncate(std::uint64_t size)
{
    const std::lock_guard lock(state_->mutex);
    FS_CHECK(state_->pending == 0);
    if (state_->failure) return *state_->failure;
    const int fd = state_->fd.get();
    crashPoint("truncate.before");
    if (::ftruncate(fd, static_cast<off_t>(size)) != 0)
        return posixError(errno, "cut", state_->path);
    crashPoint("truncate.after");
    state_->accepted = state_->written = state_->durable = state_->begun = size;
    state_->cacheDropped = std::min(state_->cacheDropped, size);
    Status synced = syncData(fd, state_->path);
    if (!synced.ok()) state_->failure = synced.error();
    return synced;
}

}  // namespace foreshard

#include "engine/connectors/parquet/staging_log.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/sink/stream_description.h"
#include "engine/connectors/source/files/source_file.h"

#include <algorithm>
#include <charconv>
#include <chrono>

namespace foreshard {
namespace {

constexpr std::size_t kTokenPosition = 8;
constexpr char kLostLogAdvice[] =
    "restore it, or delete the folder _foreshard and run `foreshard resink --force`, which "
    "deletes the Parquet files that any job has written there";

std::string entryPath(const std::string& folder, std::uint64_t number)
{
    const std::string digits = std::to_string(number);
    return folder + std::string(20 - digits.size(), '0') + digits;
}

// The id of the move follows.
std::string movePrefix(const std::string& folder, std::uint64_t number)
{
    return folder + "moved-" + std::to_string(number) + '-';
}

template <class State, class Visit>
void forStateMembers(State& s, Visit visit)
{
    [&](auto&... member) { (visit(member), ...); }(s.token, s.published, s.sealed, s.rolls,
                                                   s.stream, s.stagedMs, s.writtenMs, s.isClearing,
                                                   s.progress, s.schema);
}

// The distinct numbers that follow `prefix` in the paths of files, in ascending order.
template <class Integer>
std::vector<Integer> numbersAfter(const std::vector<StoredFile>& files, const std::string& prefix)
{
    std::vector<Integer> numbers;
    for (const StoredFile& file : files) {
        const BytesView name = BytesView(file.path).substr(prefix.size());
        Integer number = 0;
        const auto [end, error] = std::from_chars(name.begin(), name.end(), number);
        if (error == std::errc{} && (end == name.end() || *end == '/')) numbers.push_back(number);
    }
    std::ranges::sort(numbers);
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
    return numbers;
}

}  // namespace

std::int64_t stagingNowMs()
{
    return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

Bytes StagingEntry::encode() const
{
    Bytes body;
    forStateMembers(state, [&body]<class Member>(const Member& member) {
        if constexpr (std::is_same_v<Member, std::string>) {
            appendNumber(body, static_cast<std::uint32_t>(member.size()));
            body += member;
        } else {
            appendNumber(body, member);
        }
    });
    return sealSourceFile(kMagic, body += packedRows);
}

Result<StagingEntry> StagingEntry::decode(BytesView bytes)
{
    const Result<BytesView> body = openSourceFile(kMagic, bytes, "a staging entry");
    if (!body.ok() && body.error().code == Errc::kUnsupported) return body.error();
    NumberReader in(body.ok() ? *body : BytesView());
    StagingEntry entry;
    forStateMembers(entry.state, [&in]<class Member>(Member& member) {
        if constexpr (std::is_same_v<Member, std::string>)
            member = in.takeBytes(in.take<std::uint32_t>());
        else
            member = in.take<Member>();
    });
    entry.packedRows = in.rest();
    if (in.ok()) return entry;
    return Error{Errc::kCorrupt, "the file is damaged", ErrorReason::kNeedsResink}.withAdvice(
        kLostLogAdvice);
}

StagingLog::StagingLog(FileStorage& storage, const ParquetAddress& address, std::uint32_t partition)
    : storage_(&storage),
      inside_(address.folder() + kFolder + std::to_string(partition) + '/'),
      beside_(address.stagingFolder() + '/' + std::to_string(partition) + '-'),
      folder_(inside_),
      partition_(partition)
{
}

Result<std::vector<std::uint32_t>> StagingLog::partitions(FileStorage& storage,
                                                          const std::string& root)
{
    FS_TRY(const auto files, storage.list(root + kFolder, {}));
    return numbersAfter<std::uint32_t>(files, root + kFolder);
}

Error StagingLog::overtaken()
{
    return {Errc::kUnavailable,
            "its folder _foreshard has changed: another process is writing there: run only one"};
}

std::string StagingLog::pathOf(std::uint64_t number) const { return entryPath(folder_, number); }

Result<std::vector<std::uint64_t>> StagingLog::numbers() const
{
    FS_TRY(const auto files, storage_->list(folder_, {}));
    return numbersAfter<std::uint64_t>(files, folder_);
}

Result<StagingEntry> StagingLog::read(std::uint64_t number) const
{
    FS_TRY(const auto file, storage_->read(pathOf(number), 0, FileStorage::kWhole));
    return StagingEntry::decode(file.bytes).during("read " + pathOf(number));
}

Result<std::uint64_t> StagingLog::locate()
{
    folder_ = inside_;
    FS_TRY(const std::vector<StoredFile> files, storage_->list(inside_, {}));
    const auto inside = numbersAfter<std::uint64_t>(files, inside_);
    const std::uint64_t last = inside.empty() ? 0 : inside.back();
    const std::string prefix = movePrefix(inside_, last);
    const auto entry = std::ranges::find(files, pathOf(last), &StoredFile::path);
    const auto marker = std::ranges::find_if(
        files, [&prefix](const StoredFile& file) { return file.path.starts_with(prefix); });
    if (entry == files.end() || entry->size > 0 || marker == files.end()) return last;
    folder_ = beside_ + marker->path.substr(prefix.size()) + '/';
    FS_TRY(const std::vector<std::uint64_t> beside, numbers());
    if (!beside.empty()) return beside.back();
    return Error{Errc::kGap, "its staging folder " + folder_ + " is missing: it must be moved or "
                 "copied with the sink's folder", ErrorReason::kNeedsResink}
        .withAdvice(kLostLogAdvice);
}

Status StagingLog::load()
{
    // A listing may miss the files that a running writer is creating, or have deleted ones.
    for (int attemptsLeft = 4;; --attemptsLeft) {
        const Result<std::uint64_t> last = locate();
        Result<StagingEntry> entry = StagingEntry{};
        if (!last.ok())
            entry = last.error();
        else if (*last > 0)
            entry = read(*last);
        if (entry.ok()) {
            newest_ = *last;
            state_ = std::move(entry->state);
            return {};
        }
        const bool isDeleted = entry.error().code == Errc::kNotFound;
        if (attemptsLeft == 0 || (!isDeleted && entry.error().reason != ErrorReason::kNeedsResink))
            return isDeleted ? overtaken() : entry.error();
    }
}

Status StagingLog::moveBeside()
{
    FS_CHECK(!hasMoved() && newest_ > 0 && !state_.hasUnpublishedRows());
    const std::uint64_t number = newest_ + 1;
    const std::string id = std::to_string(state_.token);
    const std::string target = beside_ + id + '/';
    StagingEntry first{state_};
    first.state.token = SystemRandom().next();
    first.state.published = first.state.sealed = newest_;
    // These steps also prove the permissions, and that files can be renamed into the sink's folder.
    const Status prepared = [&]() -> Status {
        const std::string temporary = target + "tmp-";
        FS_TRY_STATUS(storage_->list(target, {}));
        FS_TRY_STATUS(storage_->remove({temporary}));
        FS_TRY_STATUS(storage_->create(entryPath(target, number), first.encode(), temporary));
        FS_TRY_STATUS(storage_->read(entryPath(target, number), 0, 1));
        FS_TRY_STATUS(storage_->create(movePrefix(inside_, number) + id, Bytes(), temporary));
        return {};
    }();
    if (!prepared.ok())
        return prepared.error().code == Errc::kUnavailable
                   ? prepared.error()
                   : prepared.error().withCode(Errc::kUnsupported);
    const Result<bool> isNew = storage_->create(pathOf(number), Bytes(), scratch());
    if (!isNew.ok()) return isNew.error().withCode(Errc::kUnavailable);
    if (!*isNew || !load().ok() || newest_ != number || !hasMoved()) return overtaken();
    return removeEntriesInside();
}

Status StagingLog::append(StagingState state, Bytes packedRows)
{
    state.token = SystemRandom().next();
    state.writtenMs = stagingNowMs();
    if (!packedRows.empty() && state.stagedMs == 0) state.stagedMs = state.writtenMs;
    const StagingEntry entry{state, std::move(packedRows)};
    FS_TRY(const bool isNew, storage_->create(pathOf(newest_ + 1), entry.encode(), scratch()));
    if (!isNew) return overtaken();
    // The number may have been free only because another writer has trimmed the log. That writer
    // has then deleted the previous entry too.
    if (newest_ == 0) {
        FS_TRY(const std::vector<std::uint64_t> all, numbers());
        if (all.size() != 1) return overtaken();
    } else {
        const auto token = storage_->read(pathOf(newest_), kTokenPosition, sizeof state.token);
        if (!token.ok()) return token.error().code == Errc::kNotFound ? overtaken() : token.error();
        if (NumberReader(token->bytes).take<std::uint64_t>() != state_.token) return overtaken();
    }
    ++newest_;
    state_ = std::move(state);
    return {};
}

Status StagingLog::seal()
{
    FS_CHECK(state_.sealed <= state_.published);
    StagingState next = state_;
    next.sealed = newest_ + 1;
    next.stagedMs = 0;
    ++next.rolls;
    return append(std::move(next));
}

Status StagingLog::markPublished()
{
    StagingState next = state_;
    next.published = next.sealed;
    return append(std::move(next));
}

Status StagingLog::discard(StagingState state)
{
    state.published = state.sealed = newest_;
    state.stagedMs = 0;
    FS_TRY_STATUS(append(std::move(state)));
    return trim();
}

Result<Bytes> StagingLog::rowsOf(std::uint64_t number) const
{
    Result<StagingEntry> entry = read(number);
    if (entry.ok()) return std::move(entry->packedRows);
    if (entry.error().code != Errc::kNotFound) return entry.error();
    StagingLog current = *this;
    FS_TRY_STATUS(current.load());
    if (current.state_.published >= number) return overtaken();
    return Error{Errc::kGap, pathOf(number) + " is missing: it had rows that are not in Parquet "
                 "files yet: restore it, or " + kResinkAdvice, ErrorReason::kNeedsResink};
}

Status StagingLog::checkExists(std::uint64_t number) const
{
    const auto found = storage_->read(pathOf(number), 0, 1);
    if (found.ok()) return {};
    return found.error().code == Errc::kNotFound ? overtaken() : found.error();
}

Status StagingLog::trim() const
{
    FS_TRY(const std::vector<std::uint64_t> all, numbers());
    std::vector<std::string> paths;
    for (const std::uint64_t number : all)
        if (number <= state_.published) paths.push_back(pathOf(number));
    return storage_->remove(paths);
}

Status StagingLog::removeScratch() const
{
    FS_TRY(const std::vector<StoredFile> files, storage_->list(scratch(), {}));
    for (const StoredFile& file : files)
        FS_TRY_STATUS(storage_->remove({file.path}));
    return {};
}

Status StagingLog::removeEntriesInside() const
{
    FS_CHECK(hasMoved());
    FS_TRY(const std::vector<StoredFile> files, storage_->list(inside_, {}));
    std::vector<std::string> paths;
    for (const StoredFile& file : files)
        if (file.size > 0) paths.push_back(file.path);
    std::ranges::sort(paths);
    return storage_->remove(paths);
}

}  // namespace foreshard

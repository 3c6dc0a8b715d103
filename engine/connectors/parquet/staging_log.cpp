#include "engine/connectors/parquet/staging_log.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/sink/stream_description.h"
#include "engine/connectors/source/source_file.h"

#include <algorithm>
#include <charconv>
#include <chrono>

namespace foreshard {
namespace {

constexpr std::size_t kTokenPosition = 8;

template <class State, class Visit>
void forStateMembers(State& s, Visit visit)
{
    [&](auto&... member) { (visit(member), ...); }(s.token, s.published, s.sealed, s.rolls,
                                                   s.stream, s.stagedMs, s.writtenMs, s.isClearing,
                                                   s.progress, s.schema);
}

// The distinct numbers that follow `prefix` in the paths of files, in ascending order.
template <class Integer>
Result<std::vector<Integer>> numbersAfter(FileStorage& storage, const std::string& prefix)
{
    FS_TRY(const std::vector<StoredFile> files, storage.list(prefix, {}));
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
        "restore it, or delete the folder _foreshard and run `foreshard resink --force`, which "
        "deletes the Parquet files that any job has written there");
}

StagingLog::StagingLog(FileStorage& storage, const std::string& root, std::uint32_t partition)
    : storage_(&storage),
      folder_(root + kFolder + std::to_string(partition) + '/'),
      partition_(partition)
{
}

Result<std::vector<std::uint32_t>> StagingLog::partitions(FileStorage& storage,
                                                          const std::string& root)
{
    return numbersAfter<std::uint32_t>(storage, root + kFolder);
}

Error StagingLog::overtaken()
{
    return {Errc::kUnavailable,
            "its folder _foreshard has changed: another process is writing there: run only one"};
}

std::string StagingLog::pathOf(std::uint64_t number) const
{
    const std::string digits = std::to_string(number);
    return folder_ + std::string(20 - digits.size(), '0') + digits;
}

Result<std::vector<std::uint64_t>> StagingLog::numbers() const
{
    return numbersAfter<std::uint64_t>(*storage_, folder_);
}

Result<StagingEntry> StagingLog::read(std::uint64_t number) const
{
    FS_TRY(const auto file, storage_->read(pathOf(number), 0, FileStorage::kWhole));
    return StagingEntry::decode(file.bytes).during("read " + pathOf(number));
}

Status StagingLog::load()
{
    // A running writer may delete the entry after the listing.
    for (int attempt = 0; attempt < 5; ++attempt) {
        FS_TRY(const std::vector<std::uint64_t> all, numbers());
        Result<StagingEntry> entry = all.empty() ? StagingEntry{} : read(all.back());
        if (!entry.ok() && entry.error().code == Errc::kNotFound) continue;
        if (!entry.ok()) return entry.error();
        newest_ = all.empty() ? 0 : all.back();
        state_ = std::move(entry->state);
        return {};
    }
    return overtaken();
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

}  // namespace foreshard

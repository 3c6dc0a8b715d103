#include "engine/storage/checkpoint/row_files.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/little_endian.h"

namespace foreshard {
namespace {

constexpr Nanos kRowFileRetry = 200ms;
constexpr Nanos kFollowerDelay = 10s;

std::string nameOfRows(BytesView rows)
{
    Bytes id;
    appendNumber(id, textHash(rows));
    appendNumber(id, crc32c(rows));
    appendNumber(id, static_cast<std::uint32_t>(rows.size()));
    return toHex(id);
}

std::string rowObject(const std::string& name) { return "rows-" + name; }

// Removes a damaged object, so that it can be written again.
bool hasValidRows(Repository& repository, const std::string& name)
{
    const Result<Bytes> stored = repository.get(rowObject(name));
    if (stored.ok() && nameOfRows(*stored) == name) return true;
    if (stored.ok() || stored.error().code == Errc::kCorrupt)
        static_cast<void>(repository.remove(rowObject(name)));
    return false;
}

}  // namespace

std::string rowFilePath(const DataDirectory& data, const std::string& name)
{
    return data.at(kRowFolder) + "/" + name;
}

Result<Bytes> readRowFile(Disk& disk, const DataDirectory& data, const std::string& name)
{
    Repository* const repository = disk.repository();
    const std::string path = rowFilePath(data, name);
    Result<Bytes> rows =
        repository == nullptr ? disk.readWhole(path) : repository->get(rowObject(name));
    if (rows.ok() ? nameOfRows(*rows) == name : rows.error().code != Errc::kNotFound) return rows;
    const Error lost = Error{Errc::kCorrupt,
                             std::string(rows.ok() ? " is damaged" : " is missing")
                                 + ": it holds final rows, such as closed windows",
                             ErrorReason::kFileLost}
                           .withAdvice("restore it from a backup");
    if (repository != nullptr) return lost.withPrefix("the repository's object " + rowObject(name));
    return lost.withPrefix(path).withSuffix(
        ", or use `run --reprocess` (replaces the sinks' rows) if all input is retained");
}

std::string RowFileWriter::add(Bytes rows)
{
    std::string name = nameOfRows(rows);
    enqueue({name, std::move(rows)});
    return name;
}

std::string RowFileWriter::addAsFollower(ShardId shard, Bytes rows)
{
    if (env_.disk.repository() == nullptr) return add(std::move(rows));
    std::string name = nameOfRows(rows);
    deferred_.push_back({name, std::move(rows), shard});
    env_.strand.postAfter(kFollowerDelay, lifetime_.guard([this, name] {
        release([&name](const Pending& file) { return file.name == name; });
    }));
    return name;
}

void RowFileWriter::promote(ShardId shard)
{
    release([shard](const Pending& file) { return file.follower == shard; });
}

void RowFileWriter::release(const std::function<bool(const Pending&)>& isDue)
{
    for (const Pending& file : deferred_)
        if (isDue(file)) enqueue(file);
    std::erase_if(deferred_, isDue);
}

void RowFileWriter::whenDurable(File::Done done)
{
    if (queue_.empty()) return done(failure_);
    queue_.back().waiters.push_back(std::move(done));
}

void RowFileWriter::enqueue(Pending file)
{
    queue_.push_back(std::move(file));
    if (queue_.size() == 1) writeNext();
}

void RowFileWriter::writeNext()
{
    FS_CHECK(!queue_.empty());
    const std::string name = queue_.front().name;
    const SharedBytes rows = queue_.front().rows;
    const File::Done done = lifetime_.guard([this](const Status& status) { written(status); });
    Repository* const repository = env_.disk.repository();
    if (repository == nullptr) {
        const auto write = [&disk = env_.disk, data = data_, name, rows, done]() -> Disk::Then {
            Status status = disk.createDirectories(data.at(kRowFolder));
            if (status.ok()) status = disk.writeWhole(rowFilePath(data, name), rows);
            return [done, status] { done(status); };
        };
        return env_.disk.workLater(write, env_.strand);
    }
    const Disk::Then put = lifetime_.guard([this, repository, name, rows, done] {
        repository->put(rowObject(name), {rows}, env_.strand, done);
    });
    const Disk::Then skip = [done] { done({}); };
    repository->workLater(
        [name, put, skip](Repository& store) { return hasValidRows(store, name) ? skip : put; },
        env_.strand);
}

void RowFileWriter::written(const Status& status)
{
    FS_CHECK(!queue_.empty());
    if (!status.ok()) {
        const Errc code = status.error().code;
        if (code == Errc::kNoSpace || code == Errc::kUnavailable)
            return env_.strand.postAfter(kRowFileRetry, lifetime_.guard([this] { writeNext(); }));
        failure_ = status;
    }
    const std::vector<File::Done> waiters = std::move(queue_.front().waiters);
    const Status outcome = failure_;
    queue_.pop_front();
    if (!queue_.empty()) writeNext();
    for (const File::Done& done : waiters)
        done(outcome);
}

}  // namespace foreshard

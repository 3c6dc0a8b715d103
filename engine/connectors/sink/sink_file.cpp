#include "engine/connectors/sink/sink_file.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/error_reason.h"
#include "engine/connectors/sink/closed_files.h"
#include "engine/connectors/sink/stream_description.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kTailBytes = 4096;  // whose checksum the progress file keeps

// Follows the rows of one batch after another, and knows which are whole.
class BatchTracker {
public:
    // False when the row cannot follow the ones before it.
    bool take(const SinkRow& row, FrameNo has)
    {
        if (next_ == 1) {
            if (row.i != 1 || row.n <= has) return false;
            current_ = row;
        }
        const bool same = row.shard == current_.shard && row.n == current_.n
                          && row.of == current_.of && row.i == next_;
        if (!same) return false;
        next_ = row.i == row.of ? 1 : row.i + 1;
        return true;
    }
    bool whole() const { return next_ == 1; }

private:
    SinkRow current_;
    std::uint32_t next_ = 1;
};

// Of the bytes there; what is missing does not count.
Result<std::uint32_t> crcOf(Input& file, std::uint64_t from, std::uint64_t to)
{
    constexpr std::uint64_t kPartBytes = 1U << 20U;
    std::uint32_t crc = 0;
    while (from < to) {
        const auto length = static_cast<std::size_t>(std::min(to - from, kPartBytes));
        FS_TRY(const Input::Chunk chunk, file.read(from, length));
        if (chunk.data.empty()) break;
        crc = crc32c(chunk.data, crc);
        from += chunk.data.size();
    }
    return crc;
}

// A rotation that the progress does not count has not happened. kNotFound: there was none.
Result<std::unique_ptr<File>> takeRotationBack(Disk& disk, const std::string& path,
                                               std::uint64_t rotations)
{
    const ClosedFiles closed(path);
    FS_TRY_STATUS(disk.rename(closed.pathOf({rotations + 1, true}), path));
    FS_TRY_STATUS(disk.syncDirectory(closed.folder()));
    return disk.open(path, OpenMode::kAppend);
}

std::string restoreOrResink()
{
    return std::string("restore the file and its .progress from the same backup, or ")
           + kResinkAdvice;
}

Error unreadableProgress(const Error& error, const std::string& path)
{
    const Error read = error.during("read " + sinkProgressPath(path));
    return error.code == Errc::kUnsupported ? read : read.withAdvice(restoreOrResink());
}

}  // namespace

std::string sinkProgressPath(const std::string& path) { return path + ".progress"; }

Result<std::uint32_t> sinkTailCrc(const File& file, std::uint64_t position)
{
    const std::uint64_t length = std::min<std::uint64_t>(position, kTailBytes);
    FS_TRY(const Bytes tail, file.read(position - length, static_cast<std::size_t>(length)));
    return crc32c(tail);
}

Result<std::uint64_t> sinkStreamOf(Disk& disk, const std::string& path)
{
    const std::string progressPath = sinkProgressPath(path);
    const Result<Bytes> noted = disk.readWhole(progressPath);
    if (!noted.ok() && noted.error().code == Errc::kNotFound) return std::uint64_t{0};
    if (!noted.ok()) return noted.error();
    const Result<SinkProgress> progress = decodeSinkProgress(*noted);
    if (!progress.ok()) return unreadableProgress(progress.error(), path);
    return progress->stream;
}

Result<SinkProgress> parseSinkProgress(BytesView file)
{
    FS_TRY(SinkProgress progress, decodeSinkProgress(file));
    if (progress.stream != 0 && progress.columns.empty()) progress.columns = "count\nsum\nmin\nmax";
    return progress;
}

SinkFile::SinkFile(Env& env, Options options) : env_(env), options_(std::move(options)) {}

Result<std::unique_ptr<SinkFile>> SinkFile::open(Env& env, Options options,
                                                 std::function<void()> onDurable,
                                                 std::function<void(const Error&)> onFailure)
{
    std::unique_ptr<SinkFile> file(new SinkFile(env, std::move(options)));
    file->onDurable_ = std::move(onDurable);
    file->onFailure_ = std::move(onFailure);
    FS_TRY_STATUS(file->openFiles().during("sink " + file->path()));
    return file;
}

Status SinkFile::openFiles()
{
    // Where it cannot be, nothing is left beside it either.
    const Result<std::unique_ptr<File>> there = env_.disk.open(path(), OpenMode::kAppend);
    if (!there.ok() && there.error().code != Errc::kNotFound) return there.error();
    FS_TRY(lock_, env_.disk.lock(path() + ".lock"));
    Result<std::unique_ptr<File>> file = env_.disk.open(path(), OpenMode::kAppend);
    if (!file.ok() && file.error().code != Errc::kNotFound) return file.error();
    const Result<Bytes> noted = env_.disk.readWhole(sinkProgressPath(path()));
    if (!noted.ok() && noted.error().code != Errc::kNotFound) return noted.error();
    if (noted.ok()) {
        Result<SinkProgress> progress = parseSinkProgress(*noted);
        if (!progress.ok()) return unreadableProgress(progress.error(), path());
        progress_ = std::move(progress).value();
        if (!file.ok() && progress_.bytes > 0)
            file = takeRotationBack(env_.disk, path(), rotations());
        else if (!file.ok() && rotations() > 0)
            file = env_.disk.open(path(), OpenMode::kCreate);
        if (!file.ok() && file.error().code != Errc::kNotFound) return file.error();
        FS_TRY_STATUS(checkKnownPart(file.ok() ? (*file)->size() : 0));
    }
    if (file.ok()) file_ = std::move(file).value();
    if (!noted.ok() || file_ == nullptr) FS_TRY_STATUS(makeNew(file_ != nullptr));
    durableBytes_ = progress_.bytes;
    for (const SinkShard& shard : progress_.shards)
        shards_[shard.shard] = {shard.epoch, shard.n, shard.n, shard.n};
    if (durableBytes_ > 0) {
        FS_TRY(const std::uint32_t crc, sinkTailCrc(*file_, durableBytes_));
        if (crc != progress_.tailCrc) {
            return Error{Errc::kCorrupt,
                         path() + " was changed before offset " + std::to_string(durableBytes_)
                             + ": another program wrote to it: " + restoreOrResink(),
                         ErrorReason::kNeedsResink};
        }
    }
    FS_TRY(Bytes tail, readTail());
    return redo(std::move(tail));
}

Status SinkFile::makeNew(bool fileExists)
{
    if (fileExists && file_->size() > 0) {
        const std::string verify =
            isPlain(format()) ? "" : "; `foreshard sink --verify` checks its rows";
        return Error{Errc::kInvalid,
                     "the file exists and is not overwritten: another program wrote it, or its "
                     ".progress file is lost: choose another name, or restore both from the same "
                     "backup" + verify};
    }
    progress_ = {};
    progress_.format = options_.format;
    // First the note, so that whatever is in the file later is known to be ours.
    FS_TRY_STATUS(note(progress_));
    if (fileExists) return {};
    FS_TRY(file_, env_.disk.open(path(), OpenMode::kCreate));
    return {};
}

Status SinkFile::checkKnownPart(std::uint64_t size) const
{
    if (progress_.format != options_.format) {
        return Error{Errc::kInvalid, std::string("the file contains ") + nameOf(progress_.format)
                                         + ", not " + nameOf(options_.format)
                                         + ": use the same format, or another file, or rewrite it "
                                           "with `foreshard resink --sink`, and plain= as wanted"};
    }
    if (size >= progress_.bytes) return {};
    return Error{Errc::kGap,
                 path() + " has " + std::to_string(size) + " bytes where "
                     + std::to_string(progress_.bytes)
                     + " were durable: it was truncated or replaced: " + restoreOrResink(),
                 ErrorReason::kNeedsResink};
}

Result<Bytes> SinkFile::readTail()
{
    Bytes tail = progress_.tail;
    if (tail.empty() && !progress_.cut && !isPlain(format())) {
        const auto length = static_cast<std::size_t>(file_->size() - durableBytes_);
        FS_TRY(tail, file_->read(durableBytes_, length));
    }
    FS_TRY(const std::size_t sound, scan(tail));
    tail.resize(sound);
    return tail;
}

Result<std::size_t> SinkFile::scan(BytesView text)
{
    std::size_t position = 0;
    if (durableBytes_ == 0) {
        const std::optional<Bytes> header = sinkHeaderIn(text, format(), progress_.columns);
        if (!header) return std::size_t{0};
        position = header->size();
    }
    BatchTracker tracker;
    std::size_t end = position;
    for (;;) {
        const Result<SinkRow> row = readRow(options_.format, text.substr(position));
        if (!row.ok()) return end;
        if (!tracker.take(*row, has(row->shard))) {
            return Error{Errc::kCorrupt,
                         path() + " at offset " + std::to_string(durableBytes_ + position)
                             + " has a row that is out of sequence: another program wrote to it: "
                             + restoreOrResink(),
                         ErrorReason::kNeedsResink};
        }
        position += row->bytes;
        if (!tracker.whole()) continue;
        end = position;
        Shard& shard = shards_[row->shard];
        shard.has = shard.found = row->n;
    }
}

Status SinkFile::redo(Bytes tail)
{
    const bool noted = tail == progress_.tail && !progress_.cut;
    redoing_ = !tail.empty();
    progress_.tail = tail;
    progress_.cut = false;
    const bool begun = progress_.stream != 0;
    if (begun && durableBytes_ == 0 && tail.empty())
        tail = sinkHeader(format(), progress_.columns, formulas());
    const auto failed = [this](const Error& error) { fail(error); };
    // The tail must be noted before it is cut off the file, and gone from the note before anything
    // is written behind it.
    if (!noted) writer_.run([this] { return note(progress_); }, failed);
    writer_.run([this] { return cutBack(); }, failed);
    write({std::move(tail)}, [this] {
        // The first sync after a start covers everything that was found.
        for (auto& [id, shard] : shards_)
            shard.durable = std::max(shard.durable, shard.found);
    });
    // The tail is then durable in the file, and the progress file need not keep it.
    const auto forgetTail = [this]() -> Status {
        FS_TRY_STATUS(writeProgress(writer_.durable(), false));
        redoing_ = false;
        return {};
    };
    if (redoing_) writer_.run(forgetTail, failed);
    return writer_.status();
}

Status SinkFile::cutBack()
{
    FS_TRY(std::unique_ptr<File> file, env_.disk.open(path(), OpenMode::kAppend));
    if (file->size() > durableBytes_) FS_TRY_STATUS(file->truncate(durableBytes_));
    writer_.adopt(std::move(file));
    return {};
}

Status SinkFile::bind(std::uint64_t stream, const std::string& columns)
{
    FS_CHECK(progress_.stream == 0 || progress_.stream == stream);
    if (progress_.stream == stream) return {};
    progress_.stream = stream;
    progress_.columns = columns;
    const Status noted = note(progress_);
    if (!noted.ok() && noted.error().code == Errc::kNoSpace) {
        progress_.stream = 0;
        progress_.columns.clear();
        unbound_ = true;
    }
    if (noted.ok()) write({sinkHeader(format(), columns, formulas())}, [] {});
    return noted.during("sink " + path());
}

FrameNo SinkFile::has(ShardId shard) const
{
    const auto it = shards_.find(shard);
    return it == shards_.end() ? 0 : it->second.has;
}

FrameNo SinkFile::durable(ShardId shard) const
{
    const auto it = shards_.find(shard);
    return it == shards_.end() ? 0 : it->second.durable;
}

bool SinkFile::admits(ShardId shard, Epoch epoch)
{
    Epoch& newest = shards_[shard].epoch;
    if (epoch < newest) return false;
    newest = epoch;
    return true;
}

void SinkFile::append(std::vector<OutputBatch> batches, Pieces text)
{
    for (const OutputBatch& batch : batches) {
        FS_CHECK(batch.n > has(batch.shard));
        shards_[batch.shard].has = batch.n;
    }
    write(std::move(text), [this, batches = std::move(batches)] {
        for (const OutputBatch& batch : batches) {
            Shard& shard = shards_[batch.shard];
            (isPlain(format()) ? shard.found : shard.durable) = batch.n;
            rows_ += batch.rows;
        }
    });
}

// In steps, each of which may be tried again on a full disk. The new progress is the commit.
void SinkFile::rotate(std::function<void()> done)
{
    FS_CHECK(whole() && underWayBytes_ == 0);
    const auto step = [this](DurableAppender::Step work) {
        writer_.run(std::move(work), [this](const Error& error) { fail(error); });
    };
    const ClosedFiles closed(path());
    step([this] { return stillThere(); });
    step([this] { return writeProgress(durableBytes_, false); });
    step([this, closed]() -> Status {
        const std::string hidden = closed.pathOf({rotations() + 1, true});
        if (env_.disk.openInput(hidden).ok()) return nameIsTaken(hidden);
        return env_.disk.rename(path(), hidden);
    });
    step([this, closed]() -> Status {
        FS_TRY_STATUS(env_.disk.syncDirectory(closed.folder()));
        SinkProgress next = progressAt(0);
        ++next.rotations;
        next.begunMs = 0;
        FS_TRY_STATUS(note(next));
        progress_ = std::move(next);
        durableBytes_ = 0;
        return {};
    });
    step([this]() -> Status {
        FS_TRY(file_, env_.disk.open(path(), OpenMode::kCreate));
        return {};
    });
    step([this] { return cutBack(); });
    write({sinkHeader(format(), progress_.columns, formulas())}, std::move(done));
}

void SinkFile::write(Pieces text, std::function<void()> durable)
{
    underWayBytes_ += sizeOf(text);
    writer_.append(std::move(text), [this, durable = std::move(durable)](const Status& status,
                                                                         const Pieces& pieces) {
        if (failed_) return;
        if (!status.ok()) return fail(status.error());
        durable();
        for (const Bytes& written : pieces) {
            underWayBytes_ -= written.size();
            durableBytes_ += written.size();
            newCrc_ = durableBytes_ > progress_.bytes ? crc32c(written, newCrc_) : 0;
        }
        unbound_ = false;
        if (isPlain(format())) {
            commitSoon();
        } else if (durableBytes_ - progress_.bytes >= options_.progressEveryBytes) {
            if (const Status noted = noteProgress(); !noted.ok()) return fail(noted.error());
        }
        onDurable_();
    });
}

void SinkFile::commitSoon()
{
    if (std::exchange(commitPosted_, true)) return;
    const auto commit = lifetime_.guard([this] {
        commitPosted_ = false;
        if (failed_ || durableBytes_ == progress_.bytes) return onDurable_();
        if (const Status there = stillThere(); !there.ok()) return fail(there.error());
        const Status noted = writeProgress(durableBytes_, false);
        unbound_ = !noted.ok() && noted.error().code == Errc::kNoSpace;
        if (unbound_) return commitSoon();
        noted.ok() ? onDurable_() : fail(noted.error());
    });
    env_.strand.postAfter(unbound_ ? DurableAppender::kSpaceAgain : Nanos{0}, commit);
}

void SinkFile::fail(const Error& error)
{
    // When even this fails, the next start judges by the rows that are there. While the tail is
    // written anew, the progress file has it and stays; so it does when the rows are not there.
    if (!redoing_ && !failed_) static_cast<void>(writeProgress(durableBytes_, true).ok());
    failed_ = true;
    onFailure_(error.during("sink " + path()));
}

SinkProgress SinkFile::progressAt(std::uint64_t bytes) const
{
    SinkProgress progress;
    progress.stream = progress_.stream;
    progress.format = options_.format;
    progress.columns = progress_.columns;
    progress.bytes = bytes;
    progress.rotations = progress_.rotations;
    progress.begunMs = progress_.begunMs;
    for (const auto& [id, shard] : shards_)
        progress.shards.push_back({id, shard.epoch, std::max(shard.durable, shard.found)});
    return progress;
}

Status SinkFile::writeProgress(std::uint64_t bytes, bool cut)
{
    SinkProgress progress = progressAt(bytes);
    progress.cut = cut;
    FS_TRY(progress.tailCrc, sinkTailCrc(*file_, bytes));
    FS_TRY_STATUS(note(progress));
    if (bytes == durableBytes_) newCrc_ = 0;
    progress_ = std::move(progress);
    if (!isPlain(format())) return {};
    for (auto& [id, shard] : shards_)
        shard.durable = shard.found;
    return {};
}

Status SinkFile::note(const SinkProgress& progress)
{
    return env_.disk.writeWhole(sinkProgressPath(path()), encodeSinkProgress(progress));
}

Status SinkFile::stillThere()
{
    if (failed_ || redoing_ || writer_.waiting()) return {};
    const std::string next =
        ": use ?rotate= to let the sink rotate its own file: " + restoreOrResink();
    const Result<std::unique_ptr<Input>> file = env_.disk.openInput(path());
    if (!file.ok()) {
        // Anything else the next append will say.
        failed_ = file.error().code == Errc::kNotFound;
        if (!failed_) return {};
        return Error{Errc::kCorrupt, "it is missing: it was deleted or renamed" + next,
                     ErrorReason::kNeedsResink};
    }
    const std::uint64_t noted = progress_.bytes;
    const std::uint64_t begin = noted - std::min<std::uint64_t>(noted, kTailBytes);
    const Result<std::uint32_t> tail = crcOf(**file, begin, noted);
    const Result<std::uint32_t> fresh = crcOf(**file, noted, durableBytes_);
    if (!tail.ok() || !fresh.ok()) return {};
    if (*tail == progress_.tailCrc && *fresh == newCrc_) return {};
    failed_ = true;
    return Error{
        Errc::kCorrupt,
        "it was truncated or overwritten before offset " + std::to_string(durableBytes_) + next,
        ErrorReason::kNeedsResink};
}

Status SinkFile::noteProgress()
{
    // What the progress says must be there: it is what the next start believes.
    FS_TRY_STATUS(stillThere());
    if (!failed_ && !redoing_ && durableBytes_ != progress_.bytes)
        static_cast<void>(writeProgress(durableBytes_, false).ok());
    return {};
}

}  // namespace foreshard

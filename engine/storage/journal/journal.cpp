#include "engine/storage/journal/journal.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/common/wire/envelope.h"

#include <algorithm>
#include <iterator>

namespace foreshard {
namespace {

// When no further append follows, a mark alone is written after this much quiet: it proves that
// the last append was durable.
constexpr Nanos kProveAfter = 200ms;

Status followsOn(const std::string& directory, const std::vector<SegmentFile>& segments)
{
    for (std::size_t i = 1; i < segments.size(); ++i) {
        const std::uint64_t wanted = segments[i - 1].number + 1;
        if (segments[i].number == wanted) continue;
        return Error{Errc::kGap,
                     segmentPath(directory, wanted)
                         + " is missing, but later segments exist: it was deleted or lost",
                     ErrorReason::kFileLost}
            .withAdvice("restore it from a backup");
    }
    return {};
}

// A planted bug: cuts the last whole record off together with the torn one behind it.
Status dropLastWhole(Disk& disk, const std::string& path, std::uint64_t segment)
{
    std::uint64_t last = 0;
    const auto note = [&last](JournalPosition at, BytesView) {
        last = at.position;
        return Status{};
    };
    FS_TRY(const ScanEnd end, scanSegment(disk, path, segment, note));
    if (!end.torn || end.validBytes == 0) return {};
    FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kAppend));
    return file->truncate(last);
}

}  // namespace

Journal::Journal(Env& env, Options options)
    : env_(env),
      options_(std::move(options)),
      writer_(
          env, [this](const Pieces& envelopes) { return markFor(envelopes); }, options_.syncEvery)
{
}

Result<std::unique_ptr<Journal>> Journal::open(Env& env, Options options,
                                               const RecordVisitor& visit,
                                               const std::function<bool(std::uint64_t)>& wanted)
{
    std::unique_ptr<Journal> journal(new Journal(env, std::move(options)));
    const std::string& directory = journal->options_.directory;
    FS_TRY_STATUS(env.disk.createDirectories(directory));
    FS_TRY(const std::vector<SegmentFile> segments, listSegments(env.disk, directory));
    for (const SegmentFile& segment : segments)
        journal->bytes_[segment.number] = segment.bytes;
    if (segments.empty() || journal->options_.fresh) {
        FS_TRY_STATUS(journal->beginFirst(segments.empty() ? 1 : segments.back().number + 1));
        return journal;
    }
    FS_TRY_STATUS(followsOn(directory, segments));
    for (const SegmentFile& segment : segments) {
        const bool last = segment.number == segments.back().number;
        if (!last && wanted && !wanted(segment.number)) continue;
        const std::string path = segmentPath(directory, segment.number);
        if (last && mutant(Mutant::kDropLastWhole))
            FS_TRY_STATUS(dropLastWhole(env.disk, path, segment.number));
        FS_TRY(const ScanEnd end,
               scanSegment(env.disk, path, segment.number, visit, segment.proof));
        if (end.torn && !last) return damagedSegment(path, end.validBytes, "the file is truncated");
        if (last) FS_TRY_STATUS(journal->openLast(segment, end));
    }
    return journal;
}

Status Journal::beginFirst(std::uint64_t segment)
{
    if (options_.fresh) {
        // A node was started again while the engine runs and the disk may be full: its first append
        // waits for space, as the appends of the other parts do.
        return beginSegment(segment);
    }
    current_ = segment;
    bytes_[segment] = kSegmentHeaderBytes;
    return createFile();
}

Status Journal::openLast(const SegmentFile& segment, const ScanEnd& end)
{
    FS_TRY(std::unique_ptr<File> file, env_.disk.open(pathOf(segment.number), OpenMode::kAppend));
    // Torn or not, the file is synced by truncate(): a killed process leaves bytes that can be read
    // but are not durable, and the owner relies on every record it has just visited.
    FS_TRY_STATUS(file->truncate(end.validBytes));
    current_ = segment.number;
    bytes_[current_] = end.validBytes;
    adoptFile(std::move(file), end.salt);
    durableBatch_ = foundDurableBatch_ = end.durableBatch;
    return {};
}

Status Journal::beginSegment(std::uint64_t segment)
{
    current_ = segment;
    bytes_[segment] = kSegmentHeaderBytes;
    writer_.run([this] { return createFile(); });
    if (!writer_.status().ok()) bytes_.erase(segment);
    return writer_.status();
}

Status Journal::createFile()
{
    SegmentHeader header;
    header.journal = journalName(options_.directory);
    header.segment = current_;
    header.salt = env_.random.next();
    if (fileSegment_ != 0) {
        header.previousBytes = writer_.end();
        header.previousSalt = tail_.salt();
    }
    const std::string path = pathOf(current_);
    // The header is durable before the first append, so a segment without one is always damage.
    FS_TRY_STATUS(env_.disk.writeWhole(path, encodeSegmentHeader(header)));
    FS_TRY(std::unique_ptr<File> file, env_.disk.open(path, OpenMode::kAppend));
    adoptFile(std::move(file), header.salt);
    return {};
}

void Journal::adoptFile(std::unique_ptr<File> file, std::uint64_t salt)
{
    fileSegment_ = current_;
    rotateNext_ = false;
    tail_.adopt(salt, file->size());
    writer_.adopt(std::move(file));
}

Result<JournalPosition> Journal::append(Pieces envelopes, File::Done done)
{
    const std::size_t size = sizeOf(envelopes);
    FS_CHECK(size % 8 == 0);
    FS_TRY_STATUS(writer_.status());
    const std::uint64_t bytes = bytes_[current_];
    const bool full = bytes > kSegmentHeaderBytes && bytes >= options_.segmentBytesMax;
    const bool awaitsFile = fileSegment_ != current_;
    if ((rotateNext_ || full) && !awaitsFile) FS_TRY_STATUS(beginSegment(current_ + 1));
    const JournalPosition at{current_, bytes_[current_] + kMarkBytes};
    bytes_[current_] = at.position + size;
    write(std::move(envelopes), std::move(done));
    return at;
}

Status Journal::appendMore(Pieces envelopes, File::Done done)
{
    FS_CHECK(options_.fresh);
    FS_TRY_STATUS(writer_.status());
    bytes_[current_] += sizeOf(envelopes);
    writer_.appendMore(
        std::move(envelopes),
        [done = std::move(done)](const Status& status, const Pieces&) { done(status); });
    return {};
}

void Journal::write(Pieces envelopes, File::Done done)
{
    writer_.append(std::move(envelopes),
                   [this, done = std::move(done)](const Status& status, const Pieces&) {
                       // Records of a fresh journal are proven by whoever lists them
                       // (Options::fresh).
                       if (status.ok() && !options_.fresh) proveSoon();
                       done(status);  // last: the owner may append again or go away
                   });
}

Bytes Journal::markFor(const Pieces& envelopes)
{
    ++sends_;
    Bytes mark = encodeMark(tail_.mark(writer_.end(), writer_.durable(), durableBatch_));
    const std::size_t size = sizeOf(envelopes);
    if (size > 0) tail_.envelopesEnd(writer_.end() + mark.size() + size);
    return mark;
}

void Journal::proveSoon()
{
    if (proveScheduled_ || tail_.isProven()) return;
    proveScheduled_ = true;
    sendsSeen_ = sends_;
    env_.strand.postAfter(kProveAfter, lifetime_.guard([this] {
        proveScheduled_ = false;
        proveNow();
    }));
}

void Journal::proveNow()
{
    // An append that is under way brings the next mark, and proveSoon() is called again.
    if (!writer_.idle() || tail_.isProven()) return;
    if (sends_ != sendsSeen_) return proveSoon();  // an append came meanwhile: wait for quiet again
    bytes_[current_] += kMarkBytes;
    writer_.syncNext();
    write({}, [](const Status&) {});
}

Result<Bytes> Journal::readBytes(JournalPosition at, std::uint64_t bytes)
{
    FS_TRY(const File* const file, reading_.open(env_.disk, pathOf(at.segment)));
    return file->read(at.position, bytes);
}

Result<Bytes> Journal::read(JournalPosition at, std::uint64_t bytes)
{
    const std::string path = pathOf(at.segment);
    FS_TRY(Bytes data, readBytes(at, bytes));
    const Result<EnvelopeView> envelope = openEnvelope(data);
    if (!envelope.ok() || envelope->size != bytes) {
        return damagedSegment(
            path, at.position,
            envelope.ok() ? "its length differs from the recorded one" : envelope.error().message);
    }
    return data;
}

Status Journal::cut(JournalPosition at)
{
    reading_.close();
    // Each removal is durable before the next one, newest segment first: a crash in between must
    // not leave a gap in the numbers.
    while (bytes_.rbegin()->first > at.segment) {
        FS_TRY_STATUS(env_.disk.remove(pathOf(bytes_.rbegin()->first)));
        FS_TRY_STATUS(env_.disk.syncDirectory(options_.directory));
        bytes_.erase(std::prev(bytes_.end()));
    }
    FS_TRY(std::unique_ptr<File> file, env_.disk.open(pathOf(at.segment), OpenMode::kAppend));
    FS_TRY(const Bytes head, file->read(0, kSegmentHeaderBytes));
    FS_TRY(const SegmentHeader header, decodeSegmentHeader(head));
    FS_TRY_STATUS(file->truncate(at.position));
    current_ = at.segment;
    bytes_[current_] = at.position;
    adoptFile(std::move(file), header.salt);
    return {};
}

Status Journal::removeBefore(std::uint64_t segment)
{
    while (!bytes_.empty() && bytes_.begin()->first < segment
           && bytes_.begin()->first != current_) {
        FS_TRY_STATUS(remove(bytes_.begin()->first));
    }
    return {};
}

Status Journal::remove(std::uint64_t segment)
{
    if (segment == current_ || !bytes_.contains(segment)) return {};
    reading_.close();
    FS_TRY_STATUS(env_.disk.remove(pathOf(segment)));
    bytes_.erase(segment);
    return env_.disk.syncDirectory(options_.directory);
}

Status Journal::filesThere()
{
    reading_.close();
    if (mutant(Mutant::kIgnoreRemovedSegment)) return {};
    FS_TRY(const std::vector<std::string> names, env_.disk.list(options_.directory));
    for (const auto& [segment, bytes] : bytes_) {
        if (segment > fileSegment_) break;  // a segment that waits for space has no file yet
        const std::string path = pathOf(segment);
        const std::string name = path.substr(path.rfind('/') + 1);
        if (std::binary_search(names.begin(), names.end(), name)) continue;
        return Error{Errc::kCorrupt,
                     path + " is missing: it was deleted or moved while the engine was running",
                     ErrorReason::kFileLost}
            .withAdvice("restore it from a backup, then restart");
    }
    if (fileSegment_ == 0 || waiting()) return {};
    const std::string path = pathOf(fileSegment_);
    FS_TRY(const std::unique_ptr<File> now, env_.disk.open(path, OpenMode::kRead));
    if (now->size() >= writer_.durable()) return {};
    return damagedSegment(path, now->size(), "the file is shorter than what was written to it");
}

std::uint64_t Journal::totalBytes() const
{
    std::uint64_t total = 0;
    for (const auto& [segment, bytes] : bytes_)
        total += bytes;
    return total;
}

}  // namespace foreshard

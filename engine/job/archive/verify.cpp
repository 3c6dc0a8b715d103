#include "engine/job/archive/verify.h"

#include "engine/job/archive/archive.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/results.h"
#include "engine/common/base/crc32c.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/storage/box/indexed_segment.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/checkpoint/state_files.h"
#include "engine/storage/control_log/control_reader.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/storage/journal/journal.h"
#include "engine/connectors/source/source_fingerprint.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <set>

namespace foreshard {
namespace {

class Verifier {
public:
    Verifier(Disk& disk, DataDirectory data, const WorkWatch& watch)
        : disk_(disk), data_(std::move(data)), work_(watch)
    {
    }

    Result<VerifyReport> run()
    {
        FS_TRY_STATUS(checkMadeByThisVersion(disk_, data_));
        expectAll();
        for (const SealProblem& found : sealProblems(disk_, data_)) {
            report_.gap = report_.gap || found.code == Errc::kGap;
            problem(found.file, found.position, found.text);
        }
        FS_TRY_STATUS(scanFolder(data_.controlLog(), true));
        // Else they are a cache, on which nothing relies.
        if (disk_.repository() == nullptr) FS_TRY_STATUS(scanChildren(data_.checkpoints(), false));
        FS_TRY_STATUS(scanChildren(data_.boxes(), true));
        if (report_.files == 0) {
            return Error{Errc::kNotFound,
                         data_.path()
                             + " has nothing to verify: it is not a data directory: use the "
                               "directory that was passed to `run --data`"};
        }
        checkSchema();
        checkFingerprint();
        for (std::size_t slot = 0; slot < kSinksMax; ++slot)
            checkSinkBinding(data_.sinkBinding(slot));
        FS_TRY_STATUS(checkControl());
        checkMembers();
        checkStream();
        checkSuspects();
        return report_;
    }

private:
    using LetterFrames = std::map<std::pair<ShardId, FrameNo>, std::optional<FrameEntry>>;

    void problem(const std::string& file, std::uint64_t position, const std::string& text)
    {
        const bool known = std::any_of(
            report_.problems.begin(), report_.problems.end(),
            [&](const VerifyProblem& p) { return p.file == file && p.position == position; });
        if (!known) report_.problems.push_back({file, position, text});
    }

    // Checkpoints and boxes are read twice: as files, and as what they mean.
    void expectAll()
    {
        if (!work_.watched()) return;
        const std::uint64_t checkpoints = bytesBelow(data_.checkpoints());
        boxBytes_ = bytesBelow(data_.boxes());
        work_.expect(bytesIn(data_.controlLog()) + 2 * (checkpoints + boxBytes_));
    }
    std::uint64_t bytesIn(const std::string& folder)
    {
        std::uint64_t bytes = 0;
        const Result<std::vector<SegmentFile>> segments = listSegments(disk_, folder);
        if (!segments.ok()) return 0;  // the check itself will say so
        for (const SegmentFile& segment : *segments)
            bytes += segment.bytes;
        return bytes;
    }
    std::uint64_t bytesBelow(const std::string& folder)
    {
        std::uint64_t bytes = 0;
        const Result<std::vector<std::string>> names = disk_.list(folder);
        if (!names.ok()) return 0;
        for (const std::string& name : *names)
            bytes += bytesIn(folder + "/" + name);
        return bytes;
    }

    // Reports an error from reading the whole folder, unless it is in a file that was named
    // already.
    void problemOf(const std::string& folder, const Error& error)
    {
        const bool known = std::any_of(
            report_.problems.begin(), report_.problems.end(),
            [&](const VerifyProblem& p) { return error.message.find(p.file) != Bytes::npos; });
        if (error.code != Errc::kCorrupt || !known) problem(folder, 0, error.message);
    }

    // Reports what is missing at the end of the control log.
    void problemAtLogEnd(const std::string& text)
    {
        const std::string directory = data_.controlLog();
        const Result<std::vector<SegmentFile>> segments = listSegments(disk_, directory);
        if (!segments.ok() || segments->empty()) return problem(directory, 0, text);
        const std::string path = segmentPath(directory, segments->back().number);
        problem(path, segments->back().bytes, text);
    }

    Status scanChildren(const std::string& folder, bool linked)
    {
        FS_TRY(const std::vector<std::string> names, disk_.list(folder));
        for (const std::string& name : names) {
            FS_TRY_STATUS(scanFolder(folder + "/" + name, linked));
        }
        return {};
    }

    // In a checkpoint folder every file may have an unfinished end: a node starts a new file each
    // time. Elsewhere only the newest.
    Status scanFolder(const std::string& directory, bool linked)
    {
        FS_TRY(const std::vector<SegmentFile> segments, listSegments(disk_, directory));
        for (const SegmentFile& segment : segments) {
            const bool last = segment.number == segments.back().number;
            scanFile(segmentPath(directory, segment.number), segment, last || !linked);
            // A length of 0 is a damaged file's; its index may be sound.
            if (directory.starts_with(data_.boxes() + "/") && !last && segment.bytes > 0)
                checkIndex(IndexedSegment(disk_, directory, {}, segment));
        }
        return {};
    }

    void scanFile(const std::string& path, const SegmentFile& segment, bool mayBeTorn)
    {
        ++report_.files;
        report_.bytes += segment.bytes;
        const auto nothing = [](JournalPosition, BytesView) { return Status{}; };
        const Result<DamageFound> found =
            findDamage(disk_, path, segment.number, nothing, segment.proof);
        work_.did(segment.bytes);
        // Removed since it was listed: an engine's retention is at work. A gap would be found
        // below.
        if (!found.ok() && found.error().code == Errc::kNotFound) return;
        if (!found.ok()) return problem(path, 0, found.error().message);
        for (const Damage& damage : found->places)
            problem(path, damage.position, damage.text);
        if (found->end.torn && !mayBeTorn)
            problem(path, found->end.validBytes, "the file is truncated here");
    }

    void checkIndex(const IndexedSegment& indexed)
    {
        const Result<Bytes> bytes = disk_.readWhole(indexed.indexFile());
        if (!bytes.ok()) return;  // the next start makes it again
        ++report_.files;
        report_.bytes += bytes->size();
        const Result<SegmentIndex> index = indexed.decode(*bytes);
        if (!index.ok())
            problem(indexed.indexFile(), 0,
                    index.error().message
                        + " (stop the engine, delete the index and SEAL, and start it)");
    }

    void checkSchema()
    {
        const std::string path = data_.schema();
        const Result<Bytes> bytes = disk_.readWhole(path);
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound)
            return problem(
                path, 0,
                "this file describes the records and is missing: restore it from a backup");
        ++report_.files;
        if (!bytes.ok()) return problem(path, 0, bytes.error().message);
        report_.bytes += bytes->size();
        const Result<StreamSchema> schema = decodeSchema(*bytes);
        if (!schema.ok()) return problem(path, 0, schema.error().message);
        const Result<JobDescription> described = describeJob(*schema);
        if (!described.ok()) return problem(path, 0, described.error().message);
        // Other jobs are verified without loading their scripts and plug-ins.
        if (!described->keepsFinalRows && described->stages.empty()) return;
        if (auto job = compileJob(*schema); job.ok())
            job_ = std::move(*job);
        else if (!described->stages.empty())
            problem(path, 0, job.error().message);
    }

    void checkFingerprint()
    {
        const std::string path = data_.sourceFingerprint();
        const Result<Bytes> bytes = disk_.readWhole(path);
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return;  // of a short source
        ++report_.files;
        if (!bytes.ok()) return problem(path, 0, bytes.error().message);
        report_.bytes += bytes->size();
        const Result<SourceFingerprint> known = SourceFingerprint::decode(*bytes);
        if (!known.ok()) problem(path, 0, known.error().message);
    }

    void checkSinkBinding(const std::string& path)
    {
        const Result<Bytes> bytes = disk_.readWhole(path);
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return;  // there is no sink
        ++report_.files;
        if (!bytes.ok()) return problem(path, 0, bytes.error().message);
        report_.bytes += bytes->size();
        const Result<SinkBinding> binding = decodeSinkBinding(*bytes);
        if (!binding.ok()) problem(path, 0, binding.error().message);
    }

    Status checkControl()
    {
        const Result<ControlState> known = SingleControlLog::read(disk_, data_);
        if (!known.ok()) {
            const bool old = known.error().code == Errc::kUnsupported && report_.problems.empty();
            if (old) return known.error();
            problemOf(data_.controlLog(), known.error());
            return {};
        }
        report_.shards = known->assignment.shards.size();
        std::vector<CheckpointInfo> kept = known->checkpoints.all();
        for (const CheckpointInfo& info : pinnedCheckpoints(*known))
            if (std::ranges::count(kept, info.id, &CheckpointInfo::id) == 0) kept.push_back(info);
        StateFileChecker stateFiles;
        for (const CheckpointInfo& info : kept) {
            ++report_.checkpoints;
            Status status = CheckpointStore::readKept(
                disk_, data_, info, [](const CheckpointData&) { return Status{}; });
            if (status.ok()) status = stateFiles.check(disk_, data_, info);
            work_.did(info.bytes);
            if (status.ok()) continue;
            if (status.error().code == Errc::kUnavailable) return status.error();
            problem(data_.at(info.file), info.position, status.error().message);
        }
        report_.files += stateFiles.filesRead();
        report_.bytes += stateFiles.bytesRead();
        return checkRowFiles(*known);
    }

    Status checkRowFiles(const ControlState& known)
    {
        if (!job_) return {};
        std::set<std::string> names;
        for (const auto& [id, shard] : known.assignment.shards) {
            KeyedState state(job_->keyed());
            const auto load = [&state](const CheckpointData& part) {
                if (StateManifest::isOne(part.state)) return Status{};
                return state.load(part.state, [](BytesView) { return false; });
            };
            for (const CheckpointInfo& info : known.checkpoints.chain(id))
                static_cast<void>(
                    CheckpointStore::readStored(disk_, data_, info, load));  // reported above
            for (const SpilledRows& rows : state.finalRows().spilled())
                names.insert(rows.file);
        }
        for (const std::string& name : names) {
            const Result<Bytes> rows = readRowFile(disk_, data_, name);
            if (!rows.ok() && rows.error().code == Errc::kUnavailable) return rows.error();
            ++report_.files;
            if (rows.ok())
                report_.bytes += rows->size();
            else
                problem(rowFilePath(data_, name), 0, rows.error().message);
        }
        return {};
    }

    // What one has lost the others know, but the engine does not start with it.
    void checkMembers()
    {
        const Result<std::vector<std::string>> others = disk_.list(data_.members());
        if (!others.ok() || others->empty()) return;
        std::vector<DataDirectory> all = {data_};
        for (const std::string& other : *others)
            all.emplace_back(data_.members() + "/" + other);
        for (const DataDirectory& one : all) {
            const Status status = checkOwnLog(disk_, one);
            if (!status.ok()) problemOf(one.controlLog(), status.error());
        }
    }

    void checkStream()
    {
        work_.expect(boxBytes_);  // of a checkpoint file only what is listed was read again
        const Result<Archive> archive = Archive::open(disk_, data_);
        if (!archive.ok()) return problemOf(data_.boxes(), archive.error());
        // A running engine may have gone on: the log is read behind the frames that it must reach.
        if (Result<ControlState> known = SingleControlLog::read(disk_, data_); known.ok())
            control_ = std::move(*known);
        std::map<ShardId, FrameNo> last;
        LetterFrames letterFrames;
        for (const auto& [offset, letter] : archive->deadLetters())
            letterFrames[{letter.place.shard, letter.place.n}];
        const Status walked = archive->catalog().forEachInOrder({}, [&](const FrameEntry& frame) {
            ++report_.frames;
            const auto ofLetter = letterFrames.find({frame.shard, frame.n});
            if (ofLetter != letterFrames.end()) ofLetter->second = frame;
            // Older frames that retention has left may have gaps.
            if (frame.batch < archive->firstBatch()) return Status{};
            FrameNo& n = last[frame.shard];
            if (n != 0 && frame.n != n + 1) {
                report_.gap = true;
                problem(archive->pathOf(frame.place), frame.place.position,
                        nameOf(frame.shard) + " skips from frame " + std::to_string(n) + " to "
                            + std::to_string(frame.n));
            }
            n = frame.n;
            checkEpoch(frame);
            checkStageFrame(*archive, frame);
            return Status{};
        });
        // kNotFound: the retention of a running engine was faster.
        if (walked.ok())
            checkLetters(*archive, letterFrames);
        else if (walked.error().code != Errc::kNotFound)
            problemOf(data_.boxes(), walked.error());
        const Status status = countRecords(*archive);
        if (status.ok()) return;
        report_.gap = report_.gap || status.error().code == Errc::kGap;
        problemOf(data_.boxes(), status.error());
    }

    Status countRecords(const Archive& archive)
    {
        // To the end, whatever that is: only then is it said that something behind it was durable.
        constexpr Offset kEnd = std::numeric_limits<Offset>::max();
        Offset next = archive.begin();
        const auto count = [this, &next](const RecordView& record) {
            next = record.offset + 1;
            ++report_.records;
            if (isFault(record.reason)) ++report_.rejected;
            return Status{};
        };
        Status status = archive.rebuild(next, kEnd, count, &work_);
        // A running engine's retention removes segments that are still to be read. One that is
        // faster than the reading leaves nothing to find fault with.
        constexpr int kTries = 20;
        for (int i = 0; !status.ok() && status.error().code == Errc::kNotFound; ++i) {
            if (i == kTries) return {};
            FS_TRY(const Archive now, Archive::open(disk_, data_));
            next = std::max(next, now.begin());
            status = now.rebuild(next, kEnd, count, &work_);
        }
        return status;
    }

    void checkEpoch(const FrameEntry& frame)
    {
        if (!control_) return;
        const Status reaches = checkReaches(*control_, frame, data_.controlLog());
        // One line for each epoch that is lost, not for each of its frames.
        if (!reaches.ok() && lost_.insert({frame.shard, frame.epoch}).second)
            problemAtLogEnd(reaches.error().message);
    }

    void checkStageFrame(const Archive& archive, const FrameEntry& entry)
    {
        if (!job_ || !control_) return;
        const auto owner = control_->assignment.shards.find(entry.shard);
        if (owner == control_->assignment.shards.end() || owner->second.stage == 0) return;
        const Result<Frame> frame = archive.read(entry);
        if (!frame.ok()) return;  // the scan of its file has reported the damage
        if (!job_->acceptsFrame(owner->second.stage, frame->records))
            problem(data_.schema(), 0,
                    "the job's plan does not match frame " + std::to_string(entry.n) + " of "
                        + nameOf(entry.shard) + ": restore this file from a backup");
    }

    // Every letter must hold the record that lies at its place in the boxes.
    void checkLetters(const Archive& archive, const LetterFrames& frames)
    {
        for (const auto& [offset, letter] : archive.deadLetters()) {
            ++report_.deadLetters;
            const auto entry = frames.find({letter.place.shard, letter.place.n});
            if (!entry->second) {  // removed by retention; or it was never there
                if (offset >= archive.begin())
                    wrongLetter(letter, "no buffer box contains its frame");
                continue;
            }
            const Result<Frame> frame = archive.read(*entry->second);
            if (!frame.ok()) continue;  // rebuild() says why
            RecordUnpacker records(frame->records);
            RecordView record;
            bool found = records.next(record);
            for (std::uint32_t i = 0; found && i < letter.place.index; ++i)
                found = records.next(record);
            const bool same = found && record.offset == offset && record.key == letter.key
                              && record.raw == letter.raw && crc32c(letter.raw) == letter.crc;
            if (!same) wrongLetter(letter, "the buffer box contains a different record there");
        }
    }

    void wrongLetter(const DeadLetter& letter, const std::string& text)
    {
        problem(data_.controlLog(), 0, "dead letter of " + describe(letter.place) + ": " + text);
    }

    void checkSuspects()
    {
        const std::string path = data_.suspects();
        const Result<Bytes> bytes = disk_.readWhole(path);
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return;
        ++report_.files;
        if (!bytes.ok()) return problem(path, 0, bytes.error().message);
        report_.bytes += bytes->size();
        const Result<SuspectList> list = decodeSuspects(*bytes);
        if (!list.ok()) problem(path, 0, list.error().message);
    }

    Disk& disk_;
    DataDirectory data_;
    WorkCount work_;
    std::uint64_t boxBytes_ = 0;
    VerifyReport report_;
    std::unique_ptr<CompiledJob> job_;
    std::optional<ControlState> control_;  // read behind the frames; empty: it cannot be read
    std::set<std::pair<ShardId, Epoch>> lost_;
};

}  // namespace

Result<VerifyReport> verifyDataDirectory(Disk& disk, const DataDirectory& dataDirectory,
                                         const WorkWatch& watch)
{
    return Verifier(disk, dataDirectory, watch).run();
}

}  // namespace foreshard

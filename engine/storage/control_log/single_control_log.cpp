#include "engine/storage/control_log/single_control_log.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/base/mutant.h"
#include "engine/storage/control_log/control_reader.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <set>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint64_t kTerm = 1;

// Changes of the shard map, and whatever somebody waits for, go at once.
Nanos mayWait(const ControlChange& change)
{
    if (const auto* listed = std::get_if<CheckpointListed>(&change)) {
        // Nobody waits for a checkpoint that was only due.
        const bool routine =
            listed->info.reason == CheckpointReason::kInterval && !listed->info.setsBack;
        return routine ? SingleControlLog::kListedWait : Nanos{0};
    }
    const auto* judged = std::get_if<CheckpointsJudged>(&change);
    const bool holds = judged != nullptr && judged->state == CheckpointState::kVerified;
    return holds ? SingleControlLog::kVerifiedWait : Nanos{0};
}

void remember(std::deque<AssignmentEntry>& recent, const AssignmentEntry& entry)
{
    recent.push_back(entry);
    if (recent.size() > SingleControlLog::kRecentMax) recent.pop_front();
}

// The number of the segment file at the end of `path`; 0 when it cannot be read.
std::uint64_t segmentOf(const std::string& path)
{
    const std::size_t slash = path.rfind('/');
    std::uint64_t number = 0;
    if (slash != std::string::npos)
        std::from_chars(path.data() + slash + 1, path.data() + path.size(), number);
    return number;
}

std::map<std::string, std::uint64_t> oldestListedSegments(const ControlState& state)
{
    std::map<std::string, std::uint64_t> firstWanted;  // directory -> oldest segment still listed
    for (const CheckpointInfo& info : state.checkpoints.all()) {
        const std::uint64_t number = segmentOf(info.file);  // 0: nothing of that folder goes
        const auto [it, fresh] =
            firstWanted.emplace(info.file.substr(0, info.file.rfind('/')), number);
        if (!fresh) it->second = std::min(it->second, number);
    }
    return firstWanted;
}

std::set<std::string> pinnedFiles(const ControlState& state)
{
    std::set<std::string> files;
    for (const CheckpointInfo& info : pinnedCheckpoints(state))
        files.insert(info.file);
    return files;
}

// Where the dead letters of a batch of proposals lie within its bytes.
template <class Batch>
LetterPlaces lettersIn(const Batch& batch, BytesView entries)
{
    LetterPlaces letters;
    std::uint64_t position = 0;
    for (const auto& proposal : batch) {
        if (!proposal.entry) continue;
        const EnvelopeHead head = peekEnvelope(entries.substr(position)).value();
        const std::uint64_t bytes = kEnvelopeHeadBytes + head.payloadLength;
        if (const auto* letter = std::get_if<DeadLetter>(&proposal.entry->change))
            letters[letter->place.offset] = {{0, position}, bytes};
        position += bytes;
    }
    return letters;
}

// The last slot of all is some shard's; a former version had fewer slots, and other keys in them.
Status checkSlots(const ControlState& state, const DataDirectory& dataDirectory)
{
    std::uint32_t last = 0;
    for (const auto& [id, shard] : state.assignment.shards)
        for (const SlotRange& range : shard.slots)
            last = std::max(last, range.last);
    if (last == 0 || last == kSlotCount) return {};
    return Error{Errc::kUnsupported,
                 dataDirectory.path()
                     + " was created by a pre-release version that assigned keys to shards "
                       "differently: reprocess the stream with a new --data"};
}

}  // namespace

Result<std::unique_ptr<SingleControlLog>> SingleControlLog::open(Env& env,
                                                                 const DataDirectory& dataDirectory,
                                                                 std::uint32_t keepCheckpoints,
                                                                 std::uint64_t snapshotBytesMin)
{
    FS_TRY_STATUS(checkMadeByThisVersion(env.disk, dataDirectory));
    std::unique_ptr<SingleControlLog> log(new SingleControlLog(env, dataDirectory));
    log->keepMin_ = 2 + keepCheckpoints;
    log->snapshotBytesMin_ = snapshotBytesMin;
    const std::string directory = dataDirectory.controlLog();
    ControlReader reader(directory);
    reader.onAssignment([&log](const AssignmentEntry& entry) { remember(log->recent_, entry); });
    const auto visit = [&reader](JournalPosition at, BytesView envelope) {
        return reader.take(at, envelope);
    };
    FS_TRY(log->journal_, Journal::open(env, {directory, ~0ULL}, visit));
    FS_TRY_STATUS(log->cutUnfinishedSnapshot(reader.unfinished(), reader.segment()));
    log->state_ = reader.state();
    FS_TRY_STATUS(checkSlots(log->state_, dataDirectory));
    if (mutant(Mutant::kForgetFence)) log->state_.fences.clear();
    log->ahead_ = log->state_;
    for (const auto& [offset, found] : reader.letters())
        log->letterAt_[offset] = {found.at, found.bytes};
    log->snapshotAt_ = 4 * reader.snapshotBytes() + snapshotBytesMin;
    return log;
}

// A crash left a new segment without the whole snapshot that it should begin with. The old ones
// are all there, and the log goes on at their end.
Status SingleControlLog::cutUnfinishedSnapshot(bool unfinished, std::uint64_t newest)
{
    const std::uint64_t current = journal_->currentSegment();
    const auto& segments = journal_->segmentBytes();
    if (segments.size() == 1) {
        if (!unfinished) return {};
        return damagedSegment(journal_->pathOf(current), segments.at(current),
                              "its initial snapshot is truncated");
    }
    if (newest == current && !unfinished) return {};
    const auto before = std::prev(segments.find(current));
    return journal_->cut({before->first, before->second});
}

Result<ControlState> SingleControlLog::read(Disk& disk, const DataDirectory& dataDirectory,
                                            const Visit& visit)
{
    FS_TRY_STATUS(checkMadeByThisVersion(disk, dataDirectory));
    std::optional<ControlReader> reader;
    std::vector<AssignmentEntry> changes;
    FS_TRY_STATUS(readControlLog(disk, dataDirectory, [&]() -> ControlReader& {
        changes.clear();
        reader.emplace(dataDirectory.controlLog());
        if (visit)
            reader->onAssignment([&](const AssignmentEntry& entry) { changes.push_back(entry); });
        return *reader;
    }));
    FS_TRY_STATUS(checkSlots(reader->state(), dataDirectory));
    for (const AssignmentEntry& entry : changes)
        visit(entry);
    return reader->state();
}

Result<ControlState> SingleControlLog::readHistory(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY_STATUS(checkMadeByThisVersion(disk, dataDirectory));
    std::optional<ControlReader> reader;
    FS_TRY_STATUS(readControlLog(disk, dataDirectory, [&]() -> ControlReader& {
        return reader.emplace(dataDirectory.controlLog(), ManifestCore::history());
    }));
    FS_TRY_STATUS(checkSlots(reader->state(), dataDirectory));
    return reader->state();
}

Result<std::vector<DeadLetter>> SingleControlLog::readLetters(Disk& disk,
                                                              const DataDirectory& dataDirectory)
{
    FS_TRY_STATUS(checkMadeByThisVersion(disk, dataDirectory));
    std::optional<ControlReader> reader;
    std::vector<DeadLetter> letters;
    FS_TRY_STATUS(readControlLog(disk, dataDirectory, [&]() -> ControlReader& {
        letters.clear();
        reader.emplace(dataDirectory.controlLog());
        reader->onLetter([&](const DeadLetter& letter) { letters.push_back(letter); });
        return *reader;
    }));
    return letters;
}

// Fills in what only the log knows (index, time, id), and checks `change` against ahead_.
Status SingleControlLog::prepare(ControlChange& change, LogIndex expectVersion) const
{
    const LogIndex version = ahead_.assignment.version;
    if (expectVersion != 0 && expectVersion != version) {
        return errorOf(ErrorReason::kShardMapChanged, {version, expectVersion});
    }
    if (auto* entry = std::get_if<AssignmentEntry>(&change)) {
        entry->index = version + 1;
        entry->term = replication_.term ? replication_.term() : kTerm;
        entry->wallMs = env_.strand.wallNow();
    }
    if (auto* listed = std::get_if<CheckpointListed>(&change)) {
        listed->info.id = CheckpointId{ahead_.checkpoints.lastId().value + 1};
        listed->info.keepMin = keepMin_;
    }
    return check(ahead_, change);
}

void SingleControlLog::propose(ControlChange change, LogIndex expectVersion, Done done)
{
    Proposal proposal;
    proposal.done = std::move(done);
    if (broken_) return proposal.done(*broken_);
    const Status fits = prepare(change, expectVersion);
    if (!fits.ok() || changesNothing(ahead_, change)) {
        if (fits.ok()) {
            proposal.outcome = Applied{ahead_.index, ahead_.assignment.version, {}};
        } else {
            proposal.outcome = fits.error();
        }
        if (ahead_.index == state_.index) return proposal.done(proposal.outcome);
        waiting_.push_back(std::move(proposal));
        return;
    }
    const Nanos wait = mayWait(change);
    proposal.entry =
        ControlEntry{ahead_.index + 1, kTerm, env_.strand.wallNow(), std::move(change)};
    apply(ahead_, *proposal.entry);
    waiting_.push_back(std::move(proposal));
    flushBy(env_.strand.now() + wait);
}

void SingleControlLog::flushBy(Instant when)
{
    if (flushAt_ && *flushAt_ <= when) return;
    flushAt_ = when;
    flushWhenDue();
}

void SingleControlLog::flushWhenDue()
{
    if (busy_ || waiting_.empty()) return;
    const Instant now = env_.strand.now();
    if (!flushAt_ || *flushAt_ <= now) return flush();
    env_.strand.postAfter(*flushAt_ - now, lifetime_.guard([this, due = *flushAt_] {
        if (flushAt_ == due && !busy_) flush();
    }));
}

void SingleControlLog::flush()
{
    std::deque<Proposal> batch = std::exchange(waiting_, {});
    flushAt_.reset();
    busy_ = true;
    Bytes bytes;
    for (const Proposal& proposal : batch) {
        if (proposal.entry) bytes += encodeControlEntry(*proposal.entry);
    }
    if (bytes.empty()) {  // refusals, whose reasons are durable by now
        written(batch, {});
        return goOn();
    }
    if (!replication_.send) return store(std::move(batch), std::move(bytes), [](const Status&) {});
    sent_ = std::move(batch);
    sentBytes_ = std::move(bytes);
    if (const Status status = replication_.send(sentBytes_); !status.ok()) giveUpProposals();
}

void SingleControlLog::takeCommitted(const SharedBytes& entries, File::Done done)
{
    if (!sent_.empty() && entries == sentBytes_)
        return store(std::exchange(sent_, {}), entries, std::move(done));
    std::deque<Proposal> batch;
    for (BytesView rest = entries; !rest.empty();) {
        const Result<EnvelopeView> envelope = openEnvelope(rest);
        Result<ControlEntry> entry = decodeControlEntry(rest);
        if (!envelope.ok() || !entry.ok())
            return done(envelope.ok() ? entry.error() : envelope.error());
        rest.remove_prefix(envelope->size);
        batch.push_back({std::move(*entry), Applied{}, [](const Result<Applied>&) {}});
    }
    // After a crash the committed entries come again, from where the replication remembers on.
    LogIndex known = state_.index;
    for (const std::deque<Proposal>& stored : storing_)
        for (const Proposal& one : stored)
            if (one.entry) known = std::max(known, one.entry->index);
    std::erase_if(batch, [known](const Proposal& one) { return one.entry->index <= known; });
    if (batch.empty()) return env_.strand.post([done = std::move(done)] { done({}); });
    // Another member has led meanwhile: what was proposed here, also by a control that has not
    // noticed yet, has lost its place.
    if (ahead_.index > known) giveUpProposals();
    Bytes fresh;
    for (const Proposal& one : batch) {
        if (one.entry->index != ahead_.index + 1 || !check(ahead_, one.entry->change).ok())
            return done(Error{Errc::kCorrupt,
                              "control log: entry " + std::to_string(one.entry->index)
                                  + " of the other members cannot follow entry "
                                  + std::to_string(ahead_.index)
                                  + ": this member's files are damaged: replace the member"});
        apply(ahead_, *one.entry);
        fresh += encodeControlEntry(*one.entry);
    }
    store(std::move(batch), std::move(fresh), std::move(done));
}

void SingleControlLog::giveUpProposals()
{
    const Error unknown = errorOf(ErrorReason::kOutcomeUnknown);
    std::deque<Proposal> lost = std::exchange(sent_, {});
    for (Proposal& proposal : std::exchange(waiting_, {}))
        lost.push_back(std::move(proposal));
    ahead_ = state_;
    for (const std::deque<Proposal>& batch : storing_) {
        if (broken_) break;  // none of these will be durable either
        for (const Proposal& proposal : batch)
            if (proposal.entry) apply(ahead_, *proposal.entry);
    }
    busy_ = false;
    flushAt_.reset();   // or whoever leads here again waits for a moment that has passed
    watchers_.clear();  // of the control that was here
    for (const Proposal& proposal : lost)
        proposal.done(unknown);
}

void SingleControlLog::store(std::deque<Proposal> batch, const SharedBytes& entries,
                             File::Done done)
{
    crashPoint("control.commit.before");
    LetterPlaces letters = lettersIn(batch, entries);
    storing_.push_back(std::move(batch));
    auto stored = lifetime_.guard([this, done = std::move(done)](const Status& status) {
        if (status.ok()) crashPoint("control.commit.after");
        const std::deque<Proposal> first = std::move(storing_.front());
        storing_.pop_front();
        written(first, status);
        done(status);
        goOn();
    });
    const Result<JournalPosition> at = journal_->append(Pieces{entries}, stored);
    if (!at.ok()) return stored(at.error());
    letterAt_.add(std::move(letters), *at);
}

void SingleControlLog::written(const std::deque<Proposal>& batch, const Status& status)
{
    // ahead_ holds entries that will never be durable: no later proposal can be judged by it.
    if (!status.ok()) broken_ = status.error();
    for (const Proposal& proposal : batch) {
        if (!status.ok()) {
            proposal.done(status.error());
        } else if (!proposal.entry) {
            proposal.done(proposal.outcome);
        } else {
            committed(*proposal.entry);
            const auto* listed = std::get_if<CheckpointListed>(&proposal.entry->change);
            proposal.done(Applied{state_.index, state_.assignment.version,
                                  listed == nullptr ? CheckpointId{} : listed->info.id});
        }
    }
}

void SingleControlLog::goOn()
{
    if (!sent_.empty()) return;  // its entries come back
    busy_ = false;
    if (broken_) {
        for (const Proposal& proposal : std::exchange(waiting_, {}))
            proposal.done(*broken_);
        return;
    }
    if (writeSnapshotWhenDue()) return;
    flushWhenDue();
}

void SingleControlLog::committed(const ControlEntry& entry)
{
    apply(state_, entry);
    if (const auto* change = std::get_if<AssignmentEntry>(&entry.change))
        remember(recent_, *change);
    for (const auto& watcher : watchers_)
        watcher(entry);
}

// False when none is due, or it cannot be made now.
bool SingleControlLog::writeSnapshotWhenDue()
{
    // What is being written would be in neither the snapshot nor behind it.
    if (journal_->totalBytes() < snapshotAt_ || !storing_.empty()) return false;
    LetterPlaces letters;
    Result<Bytes> bytes = encodeState(letters, false);
    if (!bytes.ok()) {  // a letter cannot be read: `verify` names it, and the log only grows
        snapshotAt_ = 2 * journal_->totalBytes();
        return false;
    }
    snapshotAt_ = 4 * bytes->size() + snapshotBytesMin_;
    const auto stored = lifetime_.guard([this](const Status& status) {
        busy_ = false;
        if (status.ok())  // a removal that fails is tried again with the next snapshot
            static_cast<void>(journal_->removeBefore(journal_->currentSegment()));
        flushWhenDue();
    });
    journal_->rotate();
    const Result<JournalPosition> at = journal_->append(std::move(*bytes), stored);
    if (!at.ok()) return false;  // the next append tells why
    busy_ = true;
    letterAt_.clear();
    letterAt_.add(std::move(letters), *at);
    return true;
}

Result<Bytes> SingleControlLog::snapshot() const
{
    if (!storing_.empty())
        return Error{Errc::kBusy,
                     "snapshot the control log: a write is in progress: try again in a moment"};
    LetterPlaces letters;
    return encodeState(letters, true);
}

void SingleControlLog::install(const Bytes& snapshot, File::Done done)
{
    ControlReader reader(dataDirectory_.controlLog());
    std::deque<AssignmentEntry> recent;
    reader.onAssignment([&recent](const AssignmentEntry& entry) { remember(recent, entry); });
    for (std::uint64_t position = 0; position < snapshot.size();) {
        const BytesView rest = BytesView(snapshot).substr(position);
        const Result<EnvelopeView> envelope = openEnvelope(rest);
        const Status taken = envelope.ok()
                                 ? reader.take({0, position}, rest.substr(0, envelope->size))
                                 : Status{envelope.error()};
        if (!taken.ok()) return done(taken);
        position += envelope->size;
    }
    if (reader.unfinished())
        return done(Error{
            Errc::kCorrupt,
            "the control log snapshot from another member is truncated: it will be sent again"});
    auto stored = lifetime_.guard([this, done = std::move(done)](const Status& status) {
        if (status.ok())  // a removal that fails is tried again with the next snapshot
            static_cast<void>(journal_->removeBefore(journal_->currentSegment()));
        done(status);
    });
    journal_->rotate();
    const Result<JournalPosition> at = journal_->append(snapshot, stored);
    if (!at.ok()) return stored(at.error());
    state_ = ahead_ = reader.state();
    // What is still being written is part of it.
    for (std::deque<Proposal>& batch : storing_) {
        for (Proposal& proposal : batch)
            if (proposal.entry && proposal.entry->index <= state_.index) proposal.entry.reset();
    }
    recent_ = std::move(recent);
    LetterPlaces letters;
    for (const auto& [offset, found] : reader.letters())
        letters[offset] = {found.at, found.bytes};
    letterAt_.clear();
    letterAt_.add(std::move(letters), *at);
    snapshotAt_ = 4 * snapshot.size() + snapshotBytesMin_;
}

// Encodes state_ without the proposals that wait: their entries follow the snapshot.
// within the bytes.
Result<Bytes> SingleControlLog::encodeState(LetterPlaces& letters, bool replaces) const
{
    ControlSnapshot head = headOf(state_);
    head.term = kTerm;
    head.wallMs = env_.strand.wallNow();
    head.replaces = replaces;
    std::vector<CheckpointInfo> listed = state_.checkpoints.all();
    if (mutant(Mutant::kSnapshotDropsCheckpoint) && !listed.empty()) listed.erase(listed.begin());
    head.parts = static_cast<std::uint32_t>(recent_.size() + listed.size() + letterAt_.size());
    Bytes bytes = encodeControlSnapshot(head);
    for (const AssignmentEntry& entry : recent_)
        bytes += encodeEntry(entry);
    for (const CheckpointInfo& info : listed)
        bytes += encodeCheckpointInfo(info);
    for (const auto& [offset, place] : letterAt_) {
        FS_TRY(const DeadLetter letter, readLetter(*journal_, place));
        const Bytes envelope = encodeDeadLetter(letter);
        letters[offset] = {{0, bytes.size()}, envelope.size()};
        bytes += envelope;
    }
    return bytes;
}

RaftSnapshot SingleControlLog::view() const
{
    const LogIndex version = state_.assignment.version;
    RaftSnapshot view;
    view.term = kTerm;
    view.leader = 0;
    view.commit = view.applied = version;
    view.members = {{0, RaftRole::kLeader, version, 0}};
    view.recent.assign(recent_.begin(), recent_.end());
    return view;
}

Status SingleControlLog::collectGarbage()
{
    const std::set<std::string> pinned = pinnedFiles(state_);
    for (const auto& [directory, first] : oldestListedSegments(state_)) {
        const std::string path = dataDirectory_.at(directory);
        FS_TRY(const std::vector<SegmentFile> segments, listSegments(env_.disk, path));
        for (const SegmentFile& segment : segments) {
            if (segment.number >= first) break;
            if (pinned.contains(segmentPath(directory, segment.number))) continue;
            FS_TRY_STATUS(env_.disk.remove(segmentPath(path, segment.number)));
        }
    }
    return {};
}

Status checkMadeByThisVersion(Disk& disk, const DataDirectory& dataDirectory)
{
    for (const char* journal : {"assignment", "manifest", "deadletter"}) {
        const std::string folder = dataDirectory.at(journal);
        FS_TRY(const std::vector<SegmentFile> segments, listSegments(disk, folder));
        if (segments.empty()) continue;
        return Error{Errc::kUnsupported,
                     dataDirectory.path()
                         + " was created by a pre-release version that stored its metadata in "
                         + folder + ": this version cannot read that: run "
                         + "the stream through again with a new --data"};
    }
    return {};
}

}  // namespace foreshard

#include "engine/storage/consensus/raft_journal.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <optional>
#include <utility>

namespace foreshard {
namespace {

// Makes of the records, in order, what they say in the end.
class KeptReader {
public:
    Status take(BytesView envelope)
    {
        FS_TRY(const EnvelopeHead head, peekEnvelope(envelope));
        switch (static_cast<WireType>(head.type)) {
            case WireType::kRaftVote: {
                FS_TRY(vote_, decodeRaftVote(envelope));
                return {};
            }
            case WireType::kRaftBase: {
                FS_TRY(const RaftBase base, decodeRaftBase(envelope));
                takeBase(base);
                return {};
            }
            default:
                break;
        }
        FS_TRY(RaftEntry entry, decodeRaftEntry(envelope));
        return takeEntry(std::move(entry));
    }

    bool empty() const { return !log_; }
    RaftCore::Kept kept() const
    {
        const LogIndex base = log_->base().index;
        RaftCore::Kept kept{vote_, log_->base(), log_->membersAt(base), {}};
        if (log_->last().index > base) kept.entries = log_->from(base + 1, ~std::size_t{0});
        return kept;
    }

    // The entries behind it are repeated, but a crash may have cut that short.
    void takeBase(const RaftBase& base)
    {
        if (log_ && log_->has(base.last)) return log_->dropThrough(base.last.index);
        log_.emplace(base.last, base.members);
    }

private:
    Status takeEntry(RaftEntry entry)
    {
        const LogIndex index = entry.place.index;
        if (!log_)
            return Error{Errc::kCorrupt, "the journal begins with entry " + std::to_string(index)
                                             + ": a part of it is missing"};
        if (index <= log_->base().index || log_->has(entry.place)) return {};
        if (index > log_->last().index + 1)
            return Error{Errc::kCorrupt, "entry " + std::to_string(index) + " follows entry "
                                             + std::to_string(log_->last().index)
                                             + ": a part of the journal is missing"};
        log_->cutFrom(index);
        if (entry.place.term < log_->last().term)
            return Error{Errc::kCorrupt, "entry " + std::to_string(index)
                                             + " has an older term than the previous entry"};
        log_->append(std::move(entry));
        return {};
    }

    RaftVote vote_;
    std::optional<RaftLog> log_;
};

}  // namespace

Result<std::unique_ptr<RaftJournal>> RaftJournal::open(Env& env, std::string directory,
                                                       const RaftBase& first)
{
    std::unique_ptr<RaftJournal> made(new RaftJournal());
    KeptReader reader;
    const auto visit = [&](JournalPosition at, BytesView envelope) {
        const Status taken = reader.take(envelope);
        return taken.ok() ? taken
                          : taken.during(segmentPath(directory, at.segment) + " at byte "
                                         + std::to_string(at.position));
    };
    FS_TRY(made->journal_, Journal::open(env, {directory, ~0ULL}, visit));
    if (reader.empty()) {
        reader.takeBase(first);
        // Whatever is kept later comes behind it, and tells when this fails.
        made->append(encodeRaftBase(first), [](const Status&) {});
    }
    made->kept_ = reader.kept();
    return made;
}

void RaftJournal::keep(const std::vector<Write>& writes, File::Done done)
{
    Bytes bytes;
    for (const Write& write : writes) {
        std::visit(Overloaded{[&](const KeepVote& keep) { bytes += encodeRaftVote(keep.vote); },
                              [&](const KeepEntries& keep) {
                                  for (const RaftEntry& entry : keep.entries)
                                      bytes += encodeRaftEntry(entry);
                              }},
                   write);
    }
    append(std::move(bytes), std::move(done));
}

void RaftJournal::begin(const RaftBase& base, const RaftVote& vote,
                        const std::vector<RaftEntry>& entries, File::Done done)
{
    Bytes bytes = encodeRaftBase(base) + encodeRaftVote(vote);
    for (const RaftEntry& entry : entries)
        bytes += encodeRaftEntry(entry);
    journal_->rotate();
    append(std::move(bytes), lifetime_.guard([this, done = std::move(done)](const Status& status) {
        // A removal that fails is tried again with the next one.
        if (status.ok()) static_cast<void>(journal_->removeBefore(journal_->currentSegment()));
        done(status);
    }));
}

void RaftJournal::append(Bytes bytes, File::Done done)
{
    const Result<JournalPosition> at = journal_->append(std::move(bytes), done);
    if (!at.ok()) done(at.error());
}

}  // namespace foreshard

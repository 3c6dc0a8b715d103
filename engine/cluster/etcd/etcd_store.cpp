#include "engine/cluster/etcd/etcd_store.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/plain_text.h"

#include <utility>

namespace foreshard {
namespace {

constexpr const char* kHead = "now/head";
constexpr const char* kLeader = "now/leader";
constexpr const char* kSpans = "spans";
constexpr const char* kEntries = "entries/";
constexpr const char* kSnapshot = "snapshot/";
constexpr const char* kMembers = "member/";
// etcd is silent until it has the whole answer, and must not seem to hang.
constexpr std::uint64_t kLargePartsAtOnce = 4;
constexpr std::uint64_t kSmallPartsAtOnce = 32;
constexpr int kTriesPerPage = 3;
constexpr std::uint64_t kMembersMax = 1024;
constexpr std::size_t kGoneAtOnce = 16;  // etcd takes 128 operations in a transaction
// What etcd keeps for a key beside its value, roughly: many small appends count, too.
constexpr std::uint64_t kKeyBytes = 100;

// They sort as the numbers do.
std::string digits(std::uint64_t number, std::size_t width)
{
    const std::string text = std::to_string(number);
    return std::string(width - text.size(), '0') + text;
}

// Behind every key of a folder.
std::string endOf(const std::string& folder) { return folder + '~'; }

// A large snapshot is not begun anew because one server fails.
Result<EtcdOutcome> readPage(EtcdClient& client, const EtcdTransaction& transaction)
{
    for (int tries = 1;; ++tries) {
        Result<EtcdOutcome> outcome = client.run(transaction);
        if (outcome.ok() || tries == kTriesPerPage) return outcome;
    }
}

}  // namespace

std::string EtcdStore::prefixOf(std::uint64_t cluster)
{
    std::string name(16, '0');
    for (auto digit = name.rbegin(); digit != name.rend(); ++digit, cluster >>= 4U)
        *digit = kHexDigits[cluster & 15U];
    return "/foreshard/" + name + "/";
}

EtcdRange EtcdStore::watched() const { return {prefix_ + "now/", endOf(prefix_ + "now/")}; }

std::string EtcdStore::keyOf(const char* folder, LogIndex last) const
{
    return prefix_ + folder + digits(last, 20) + '/';
}

Error EtcdStore::damage(const std::string& key, const Error& why) const
{
    return {why.code, "the control log in etcd: " + printable(key.substr(0, 200)) + ": "
                          + why.message
                          + (why.code == Errc::kUnsupported
                                 ? ": upgrade this member"
                                 : ": restore etcd, and allow no other writer under " + prefix_)};
}

Status EtcdStore::look()
{
    EtcdTransaction transaction;
    transaction.reads = {{prefix_ + kHead}, {prefix_ + kLeader}};
    FS_TRY(const EtcdOutcome outcome, client_.run(transaction));
    EtcdHead head;
    EtcdRevision modified = 0;
    for (const EtcdPair& pair : outcome.read[0]) {
        const Result<EtcdHead> decoded = decodeEtcdHead(pair.value);
        if (!decoded.ok()) return damage(pair.key, decoded.error());
        head = *decoded;
        modified = pair.modified;
    }
    std::optional<EtcdLeader> leader;
    for (const EtcdPair& pair : outcome.read[1]) {
        const Result<EtcdLeader> decoded = decodeEtcdLeader(pair.value);
        if (!decoded.ok()) return damage(pair.key, decoded.error());
        leader = *decoded;
    }
    FS_TRY_STATUS(readSpans(head, outcome.revision));
    head_ = head;
    headModified_ = modified;
    leader_ = leader;
    revision_ = outcome.revision;
    return {};
}

// They change with the leader only.
Status EtcdStore::readSpans(const EtcdHead& head, EtcdRevision at)
{
    if (head.term == 0) spans_.clear();
    if (head.term == 0 || (!spans_.empty() && spans_.back().lease == head.lease)) return {};
    EtcdTransaction transaction;
    transaction.reads = {{.key = prefix_ + kSpans, .at = at}};
    FS_TRY(const EtcdOutcome outcome, client_.run(transaction));
    if (outcome.read[0].empty()) return damage(prefix_ + kSpans, {Errc::kCorrupt, "it is missing"});
    Result<EtcdSpans> spans = decodeEtcdSpans(outcome.read[0].front().value);
    if (!spans.ok()) return damage(prefix_ + kSpans, spans.error());
    if (spans->back().lease != head.lease || spans->back().first > head.index + 1)
        return damage(prefix_ + kSpans, {Errc::kCorrupt, "it belongs to another log"});
    spans_ = std::move(*spans);
    return {};
}

Status EtcdStore::readEntries(LogIndex behind, const Take& take)
{
    return readParts(kEntries, behind, head_.index, take);
}

Status EtcdStore::readSnapshot(const Take& take)
{
    return readParts(kSnapshot, head_.snapshot - 1, head_.snapshot, take);
}

Status EtcdStore::readParts(const char* folder, LogIndex behind, LogIndex last, const Take& take)
{
    EtcdTransaction transaction;
    transaction.reads = {
        {keyOf(folder, behind + 1), keyOf(folder, last + 1), kLargePartsAtOnce, revision_}};
    const Error missing{Errc::kCorrupt, "this part or an earlier one is missing"};
    Bytes bytes;
    std::uint64_t next = 0;  // part
    LogIndex of = 0;         // the last entry of what is being put together
    while (behind < last) {
        FS_TRY(const EtcdOutcome outcome, readPage(client_, transaction));
        if (outcome.read[0].empty()) return damage(keyOf(folder, last), missing);
        std::size_t whole = 0;  // of `bytes`
        for (const EtcdPair& pair : outcome.read[0]) {
            const Result<EtcdPart> part = decodeEtcdPart(pair.value);
            if (!part.ok()) return damage(pair.key, part.error());
            if (next == 0) of = part->last;
            if (part->first > behind + 1 || part->last != of || part->number != next
                || pair.key != keyOf(folder, of) + digits(next, 4))
                return damage(pair.key, missing);
            bytes += part->bytes;
            if (++next < part->count) continue;
            next = 0;
            behind = of;
            whole = bytes.size();
        }
        transaction.reads[0].key = outcome.read[0].back().key + '\0';
        transaction.reads[0].limit =
            bytes.size() < kEtcdPartBytes ? kSmallPartsAtOnce : kLargePartsAtOnce;
        if (whole == 0) continue;
        Bytes begun = bytes.substr(whole);
        bytes.resize(whole);
        FS_TRY_STATUS(take(std::exchange(bytes, std::move(begun)), behind));
    }
    return {};
}

Result<std::vector<EtcdStore::Heard>> EtcdStore::report(const EtcdReport& own,
                                                        const std::vector<std::uint64_t>& gone)
{
    const std::string folder = prefix_ + kMembers;
    EtcdTransaction transaction;
    for (const std::uint64_t member : gone) {
        if (member != own.member && transaction.removes.size() < kGoneAtOnce)
            transaction.removes.push_back({folder + std::to_string(member)});
    }
    transaction.puts = {{folder + std::to_string(own.member), encodeEtcd(own)}};
    transaction.reads = {{folder, endOf(folder), kMembersMax}};
    FS_TRY(const EtcdOutcome outcome, client_.run(transaction));
    std::vector<Heard> heard;
    for (const EtcdPair& pair : outcome.read[0]) {
        // These are only shown: one that cannot be read is a member that is not heard.
        const Result<EtcdReport> report = decodeEtcdReport(pair.value);
        if (report.ok()) heard.push_back({*report, pair.modified});
    }
    return heard;
}

EtcdStore::Write EtcdStore::election(const EtcdLeader& leader, std::uint64_t term) const
{
    Write write{{}, head_, withSpan(spans_, {term, leader.lease, head_.index + 1}), leader};
    write.head->term = term;
    write.head->lease = leader.lease;
    EtcdTransaction& transaction = write.transaction;
    transaction.ifModified = {{prefix_ + kHead, {}, headModified_}, {prefix_ + kLeader, {}, 0}};
    // Parts that the leader before has not committed.
    transaction.removes = {{keyOf(kEntries, head_.index + 1), endOf(prefix_ + kEntries)},
                           {keyOf(kSnapshot, head_.snapshot + 1), endOf(prefix_ + kSnapshot)}};
    transaction.puts = {{prefix_ + kLeader, encodeEtcd(leader), leader.lease},
                        {prefix_ + kSpans, encodeEtcd(*write.spans)},
                        {prefix_ + kHead, encodeEtcd(*write.head)}};
    transaction.reads = {{prefix_ + kHead}};
    return write;
}

EtcdTransaction::Put EtcdStore::putOfPart(const EtcdUpload& upload) const
{
    const EtcdPart part{
        upload.first, upload.last, upload.written, upload.parts(),
        BytesView(upload.bytes).substr(upload.written * kEtcdPartBytes, kEtcdPartBytes)};
    return {keyOf(upload.isSnapshot ? kSnapshot : kEntries, upload.last) + digits(part.number, 4),
            encodeEtcd(part)};
}

EtcdStore::Write EtcdStore::nextSeedPart(const EtcdUpload& upload, const EtcdSpans& spans) const
{
    Write write;
    EtcdTransaction& transaction = write.transaction;
    transaction.ifModified = {{prefix_ + kHead, {}, headModified_}, {prefix_ + kLeader, {}, 0}};
    transaction.puts = {putOfPart(upload)};
    if (upload.written + 1 < upload.parts()) return write;
    const LogIndex last = upload.last;
    write.head = {spans.back().term, spans.back().lease, last, last, last, upload.bytes.size()};
    write.spans = spans;
    transaction.removes = {{prefix_ + kSnapshot, keyOf(kSnapshot, last)},
                           {transaction.puts.front().key + '\0', endOf(prefix_ + kSnapshot)},
                           {prefix_ + kEntries, endOf(prefix_ + kEntries)}};
    transaction.puts.push_back({prefix_ + kSpans, encodeEtcd(spans)});
    transaction.puts.push_back({prefix_ + kHead, encodeEtcd(*write.head)});
    transaction.reads = {{prefix_ + kHead}};
    return write;
}

EtcdStore::Write EtcdStore::nextPart(const EtcdUpload& upload) const
{
    FS_CHECK(leader_.has_value() && upload.written < upload.parts());
    Write write;
    EtcdTransaction& transaction = write.transaction;
    transaction.ifModified = {{prefix_ + kHead, {}, headModified_}};
    transaction.ifValue = {{prefix_ + kLeader, encodeEtcd(*leader_)}};
    transaction.puts = {putOfPart(upload)};
    if (upload.written + 1 < upload.parts()) return write;
    EtcdHead& head = write.head.emplace(head_);
    if (upload.isSnapshot) {
        // Entries behind the snapshot before stay, so a member that lags a little needs none.
        head.removed = std::exchange(head.snapshot, upload.last);
        head.snapshotBytes = upload.bytes.size();
        head.bytesBehindSnapshot = 0;
        transaction.removes = {{prefix_ + kSnapshot, keyOf(kSnapshot, head.snapshot)},
                               {prefix_ + kEntries, keyOf(kEntries, head.removed + 1)}};
    } else {
        head.index = upload.last;
        head.bytesBehindSnapshot += upload.bytes.size() + kKeyBytes;
    }
    transaction.puts.push_back({prefix_ + kHead, encodeEtcd(head)});
    transaction.reads = {{prefix_ + kHead}};
    return write;
}

Result<bool> EtcdStore::write(const Write& write)
{
    FS_TRY(const EtcdOutcome outcome, client_.run(write.transaction));
    if (!write.head) return outcome.held;
    // Nobody else writes a head with this lease, and this leader never the same one twice: if it is
    // there, this write has made it, now or when its answer was lost.
    const std::vector<EtcdPair>& found = outcome.read[0];
    if (found.empty() || found.front().value != encodeEtcd(*write.head)) return false;
    head_ = *write.head;
    revision_ = headModified_ = found.front().modified;
    if (write.spans) spans_ = *write.spans;
    if (write.leader) leader_ = write.leader;
    return true;
}

}  // namespace foreshard

// What a partition reads from the broker and the repository: parcels, its log, and the manifests of
// spilled state. Inputs carry no checksums; the targets add them.
#include "engine/cluster/partition/cuts/cut_codec.h"
#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/tail_records.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/lz4_block.h"
#include "engine/connectors/broker/commit_record.h"
#include "engine/connectors/broker/stream_settings.h"
#include "engine/dataflow/edge/shuffle/stage_sender.h"
#include "engine/dataflow/shuffle/parcel_order.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/server/deploy/task_messages.h"
#include "engine/storage/spill/state_manifest.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/fuzz/sample_rows.h"
#include "tests/support/frame_builder.h"

namespace foreshard::fuzz {
namespace {

namespace plog = partition_log;

constexpr std::size_t kChecksumBytes = sizeof(std::uint32_t);
constexpr ParcelLabel kSampleLabel{7, 1, 2, 3};

Bytes checksumOf(BytesView bytes)
{
    Bytes checksum;
    appendNumber(checksum, crc32c(bytes));
    return checksum;
}

Bytes withoutChecksum(const Bytes& bytes) { return bytes.substr(0, bytes.size() - kChecksumBytes); }

void checkPayload(const Parcel& parcel)
{
    ShuffleProgress progress{std::vector<SenderProgress>(2)};
    std::vector<StageOutput> outputs;
    if (parcel.sender > 1 || !receiveOutputs(parcel, progress, outputs).ok()) return;
    for (const StageOutput& output : std::exchange(outputs, {})) {
        sql::RowBatch rows(sampleStage().columns);
        if (sql::Failures failures;
            sql::decodeOutput(output.packed, output.rows, rows, failures).ok())
            FS_CHECK(rows.size() == output.rows);
    }
    // After a restart, the same parcel brings nothing new.
    Bytes stored;
    progress.write(stored);
    NumberReader reader(stored);
    ShuffleProgress resumed = ShuffleProgress::read(reader);
    FS_CHECK(reader.ok() && reader.rest().empty() && resumed.inbox == parcel.after);
    FS_CHECK(receiveOutputs(parcel, resumed, outputs).ok() && outputs.empty());
    FS_CHECK(resumed.combined() == progress.combined());
}

// An input is a list of messages, or the payload of one parcel.
void runParcels(BytesView input)
{
    checkPayload({0, Bytes(input), {}, {}});
    ParcelAssembler assembler(kSampleLabel.job, {});
    for (const BytesView body : pieces(input)) {
        const Bytes message = checksumOf(body).append(body);
        const auto added = assembler.add(message);
        if (!added.ok()) return;
        FS_CHECK(assembler.follows(message));
        if (!added->has_value()) continue;
        const Parcel& parcel = **added;
        FS_CHECK(parcel.before <= parcel.after && parcel.after.next <= assembler.next());
        if (parcel.payload.empty()) continue;  // a probe
        ParcelAssembler receiver(kSampleLabel.job, {});
        std::optional<Parcel> again;
        for (const Bytes& part : encodeParcel(kSampleLabel, parcel.payload))
            again = receiver.add(part).value();
        FS_CHECK(again && again->payload == parcel.payload);
        checkPayload(parcel);
    }
}

constexpr std::size_t kPartIndexAt = 32;

Bytes parcelPart(BytesView payload, std::uint32_t index, std::uint32_t count)
{
    Bytes body = encodeParcel(kSampleLabel, payload).at(0).substr(kChecksumBytes);
    storeNumber(body.data() + kPartIndexAt, index);
    storeNumber(body.data() + kPartIndexAt + sizeof index, count);
    return body;
}

std::vector<Bytes> parcelSeeds()
{
    const sql::RowBatch rows = sampleRows(sampleStage().columns);
    const StageOutput output{ShardId{2}, 5, static_cast<std::uint32_t>(rows.size()),
                             sql::encodeBatch(rows)};
    const Bytes payload = divideOutputs(sampleStage(), {output}, {1000, 2000}, 1)->at(0);
    return {payload, joined({parcelPart(payload.substr(0, 20), 0, 2),
                             parcelPart(payload.substr(20), 1, 2), parcelPart(payload, 0, 1)})};
}

// A parcel of no messages and no bytes.
Bytes emptyParcel()
{
    return joined({parcelPart("x", 0, 0).substr(0, kPartIndexAt) + Bytes(13, '\0')});
}

class MemoryLog final : public BrokerLog {
public:
    std::vector<Bytes> stored;

    Status create() override { return {}; }
    Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) override
    {
        std::vector<std::uint64_t> positions;
        for (const Bytes& message : messages) {
            positions.push_back(stored.size());
            stored.push_back(message);
        }
        return positions;
    }
    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t /*bytesMax*/,
                                         Nanos /*wait*/) override
    {
        if (from >= stored.size()) return std::vector<LogMessage>();
        return std::vector<LogMessage>{{from, stored[from]}};
    }
    Result<LogExtent> extent() override { return LogExtent{0, stored.size()}; }
    Status trim(std::uint64_t /*before*/) override { return {}; }
    void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) override
    {
        strand.post(work(*this));
    }
};

void checkCut(BytesView bytes)
{
    const Result<CutContent> cut = decodeCut(bytes);
    if (!cut.ok()) return;
    // Both are used as indexes.
    for (const InputRun& run : cut->recipe.trace.runs)
        FS_CHECK(static_cast<int>(run.reason) < kRejectReasonCount);
    for (const auto& shard : *cut->recipe.slots)
        FS_CHECK(shard.first.value <= kCutShardIdMax);
    const Bytes encoded = encodeCut(*cut);
    FS_CHECK(encodeCut(decodeCut(encoded).value()) == encoded);
}

Status applyEntry(BytesView bytes, plog::Summary& summary)
{
    FS_TRY(const plog::Entry entry, plog::decodeLogEntry(bytes));
    const Bytes encoded = plog::encodeLogEntry(entry).value();
    FS_CHECK(plog::encodeLogEntry(plog::decodeLogEntry(encoded).value()).value() == encoded);
    FS_TRY_STATUS(summary.apply(entry, bytes.size()));
    summary.addMark({}, 1000);
    summary.expire(summary.end.frames, 1, 1ms);
    const Bytes snapshot = plog::encodeSummary(summary);
    FS_CHECK(plog::encodeSummary(plog::decodeSummary(snapshot).value()) == snapshot);
    return {};
}

// A successor can claim any log that it can read, and that fences the previous owner.
void checkSuccession(MemoryLog& log)
{
    const Result<plog::Cursor> anchor = plog::FencedLog::findAnchor(log, *log.extent());
    if (!anchor.ok()) return;
    plog::FencedLog successor(*anchor);
    plog::Summary summary;
    const auto visit = [&](BytesView entry) {
        if (entry.empty()) summary.claimed(successor.cursor().owner);
        return entry.empty() ? Status{} : applyEntry(entry, summary);
    };
    if (!successor.readUntil(log, log.stored.size(), visit).ok()) return;
    const plog::Cursor before = successor.cursor();
    const std::uint64_t owner = before.owner == 1 ? 2 : 1;
    const std::uint64_t end = successor.claim(log, owner, before.epoch, *anchor).value();
    FS_CHECK(successor.readUntil(log, end, visit).ok() && successor.cursor().owner == owner);
    if (before.owner == 0) return;
    const Status late = plog::FencedLog(before).append(log, "late", *anchor);
    FS_CHECK(!late.ok() && late.error().code == Errc::kStale);
}

// An input is a cut, an entry before its compression, or a list of messages.
void runPartitionLog(BytesView input)
{
    checkCut(Bytes(input) + checksumOf(input));
    plog::Summary summary;
    summary.claimed(1);
    static_cast<void>(applyEntry(compressLz4(input), summary));
    MemoryLog log;
    for (const BytesView body : pieces(input))
        log.stored.push_back(Bytes(body) + checksumOf(body));
    checkSuccession(log);
}

Bytes sampleCut(ShardId shard, RejectReason reason)
{
    CutContent cut;
    cut.recipe.trace = {{{"topic", 1, 10, 12, 2}, {"topic", 1, 12, 12, 1, true, "note", reason}},
                        {{1, 500}}};
    cut.recipe.steps = {{1, 400}};
    cut.recipe.slots = std::make_shared<ShardSlots>(1, std::pair(shard, SlotRanges{{0, 9}}));
    cut.recipe.checksums = {77};
    FrameHeader& header = cut.frames.emplace_back().header;
    header.batch = header.n = header.parts = 1;
    return encodeCut(cut);
}

std::vector<Bytes> partitionLogSeeds()
{
    const Bytes cut = sampleCut(ShardId{1}, RejectReason::kLostInput);
    Frame frame = test::makeFrame(ShardId{0}, 2, {3});
    frame.header.batch = 2;
    plog::Summary summary;
    summary.claimed(5);
    summary.end.frames[ShardId{1}] = 4;
    summary.addMark({1, 1, 5, 1}, 100);
    plog::Entry entry{plog::encodeSummary(summary), "control", {}};
    entry.batches.push_back({cut, {}, {{"source.prefix", Bytes("abc")}}});
    entry.batches.push_back({{}, {SharedBytes(encodeFrame(frame))}, {}});
    const Bytes encoded = plog::encodeLogEntry(entry).value();
    FS_CHECK(applyEntry(encoded, summary).ok());
    MemoryLog log;
    plog::FencedLog writer;
    FS_CHECK(writer.readUntil(log, writer.claim(log, 5, 1, {}).value(), {}).ok());
    FS_CHECK(writer.append(log, encoded, {}).ok());
    std::ranges::transform(log.stored, log.stored.begin(), withoutChecksum);
    return {withoutChecksum(cut), expandLz4(encoded).value(), joined(log.stored)};
}

void runCommitRecord(BytesView input)
{
    const Result<CommitRecord> record = CommitRecord::decode(1, input);
    if (record.ok()) FS_CHECK(CommitRecord::decode(1, record->encode())->tables == record->tables);
}

std::vector<Bytes> commitRecordSeeds()
{
    return {CommitRecord{1, {{7, {300, 5, 4, 9, 2, true}}, {9, {}}}}.encode()};
}

// A split must leave each slot of a file on exactly one side.
void checkSplit(const StateFileRef& ref, std::uint32_t border)
{
    const auto slotsWithin = [&ref](SlotRange side) {
        const SortedRuns kept = restrictRuns({SortedRun{ref}}, {side});
        return kept.empty() ? SlotRanges() : kept[0][0].slots;
    };
    const SlotRanges low = slotsWithin({0, border});
    const SlotRanges high = slotsWithin({border, kSlotCount});
    for (const SlotRange& range : ref.slots)
        for (const std::uint32_t slot : {range.first, range.last - 1})
            FS_CHECK(hasSlot(ref.slots, slot) && hasSlot(low, slot) != hasSlot(high, slot));
}

void checkManifest(BytesView part)
{
    Result<StateManifest> manifest = StateManifest::decode(part);
    if (!manifest.ok()) return;
    FS_CHECK(StateManifest::isOne(part) && manifest->encode() == part);
    for (const StateFileRef* ref : manifest->files()) {
        // Both become paths.
        FS_CHECK((ref->name + ref->object).find_first_of("/.") == Bytes::npos);
        checkSplit(*ref, kSlotCount / 2);
    }
}

// Also with a corrected length, so that insertions and deletions reach the body.
void runSpillManifest(BytesView input)
{
    checkManifest(input);
    if (input.size() < StoredEntry::kHeadBytes) return;
    Bytes part(input);
    const auto length = static_cast<std::uint32_t>(part.size() - StoredEntry::kHeadBytes);
    storeNumber(part.data() + sizeof length, length);
    checkManifest(part);
}

Bytes sampleManifest(const SlotRanges& slots)
{
    const StateFileRef ref{"00ff", "state-1-2-3-4", 100, slots, {5, 6}, nullptr};
    return StateManifest{{2, 30, 2, 30}, {SortedRun{ref, ref}, SortedRun{ref}}}.encode();
}

void runInternalAddress(BytesView input)
{
    const auto address = parseInternalAddress(input, {Errc::kInvalid, "malformed"});
    if (!address.ok()) return;
    const StreamSettings settings = streamSettingsOf(*address);
    // The prefix becomes part of subjects and of JSON.
    FS_CHECK(settings.streamPrefixOr("FS").find_first_of(" .*>\"\\") == Bytes::npos);
    FS_CHECK(settings.bytesMax >= 0 && !settings.topicConfig.contains("retention.ms"));
}

std::vector<Bytes> internalAddressSeeds()
{
    return {"jetstream:nats://u:p@a:1,b:2?prefix=team.x&max-bytes=1GB",
            "kafka:a:1?replicas=2&topic-config=segment.bytes=1,min.insync.replicas="};
}

void runTailCopy(BytesView input)
{
    const Bytes envelope = seal(static_cast<std::uint16_t>(WireType::kTailRecord), input);
    if (const auto record = plog::decodeTailRecord(envelope); record.ok()) {
        const Bytes again = plog::encodeTailRecord(*record);
        FS_CHECK(plog::encodeTailRecord(plog::decodeTailRecord(again).value()) == again);
    }
    ParcelOrder order({ParcelReceipt{}});
    for (const BytesView payload : pieces(input)) {
        Parcel parcel{0, Bytes(payload), {}, {}};
        if (!parcel.stamp.takeFrom(parcel.payload) || !order.admit(parcel).ok()) return;
        FS_CHECK(parcel.receiptBefore.number <= parcel.receiptAfter.number);
    }
}

std::vector<Bytes> tailCopySeeds()
{
    std::vector<Bytes> parcels(2, "rows");
    ParcelStamp{{{1, 1}, 1, 2, 7}}.appendTo(parcels[0]);
    ParcelStamp{{{9, 1}, 2, 4, 5}, {1, 1}, {{7, 3}}}.appendTo(parcels[1]);
    const Bytes record = plog::encodeTailRecord({"s-1-0", {1, 2}, {{}, {}, 0, 0, 1, "rows"}});
    return {joined(parcels), record.substr(kEnvelopeHeadBytes)};
}

template <class... Records>
void runJobRecords(BytesView input)
{
    const auto check = [input]<class Record>(const Result<Record>& read) {
        if (!read.ok()) return;
        const Bytes again = encodeFields(*read);
        FS_CHECK(again.size() <= input.size());
        FS_CHECK(encodeFields(decodeFields<Record>(again).value()) == again);
    };
    (check(decodeFields<Records>(input)), ...);
}

std::vector<Bytes> jobRecordSeeds()
{
    return {encodeFields(TaskRequest{.target = {.cut = {1, 2}, .settings = "[run]"}}),
            encodeFields(JobReport{.plan = {.notes = {"kept"}}}), encodeFields(JobVersions(2))};
}

std::vector<Bytes> spillManifestSeeds() { return {sampleManifest({{0, 5}, {9, kSlotCount}})}; }

}  // namespace

std::vector<FuzzTarget> stageTargets()
{
    std::vector<FuzzTarget> all = sqlTargets();
    all.push_back({"internal-address", runInternalAddress, internalAddressSeeds, {}});
    all.push_back(
        {"job-records", runJobRecords<TaskRequest, JobReport, JobVersions>, jobRecordSeeds, {}});
    all.push_back({"tail-copy", runTailCopy, tailCopySeeds, {}});
    all.push_back({"commit-record", runCommitRecord, commitRecordSeeds, {}});
    all.push_back({"parcels", runParcels, parcelSeeds, {emptyParcel()}});
    all.push_back({"partition-log",
                   runPartitionLog,
                   partitionLogSeeds,
                   {withoutChecksum(sampleCut(kNoShard, RejectReason::kNone)),
                    withoutChecksum(sampleCut(ShardId{1}, RejectReason{UINT8_MAX}))}});
    all.push_back(
        {"spill-manifest",
         runSpillManifest,
         spillManifestSeeds,
         {sampleManifest({{9, 12}, {0, 5}}), sampleManifest({{0, 5}}).replace(4, 1, "\1")}});
    return all;
}

}  // namespace foreshard::fuzz

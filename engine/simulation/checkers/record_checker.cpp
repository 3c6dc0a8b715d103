#include "engine/simulation/checkers/record_checker.h"

#include "engine/job/archive/results.h"
#include "engine/common/model/plain_text.h"
#include "engine/dataflow/sharding/sharder.h"
#include "engine/simulation/operator_stream.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

namespace foreshard::sim {
namespace {

// At least the head of the envelope that nodes get for the frame stored at `place`.
Result<Bytes> headAsDelivered(const File& file, const FramePlace& place)
{
    FS_TRY(Bytes first, file.read(place.position, kEnvelopeHeadBytes));
    FS_TRY(const EnvelopeHead head, peekEnvelope(first));
    if (head.type != static_cast<std::uint16_t>(WireType::kCompressedFrame)) return first;
    FS_TRY(Bytes stored, file.read(place.position, place.size));
    FS_TRY_STATUS(openEnvelope(stored));
    return expandFrame(std::move(stored));
}

// What `cells` should hold, as far as the stream was made to know it; "" for the others.
std::string wantedFor(const std::string& column, const ExpectedValue& value)
{
    if (column == "count") return std::to_string(value.count);
    if (column.starts_with("sum")) return plainDecimal(static_cast<double>(value.sum));
    if (column.starts_with("min")) return plainDecimal(static_cast<double>(value.min));
    if (column.starts_with("max")) return plainDecimal(static_cast<double>(value.max));
    return {};
}

LoggedTimes storedTimes(Disk& disk, const DataDirectory& dataDirectory)
{
    LoggedTimes times;
    const Archive archive = Archive::open(disk, dataDirectory).value();
    const std::vector<FrameEntry> frames = archive.allFrames().value();
    for (const FrameEntry& entry : frames)
        if (const Result<Frame> frame = archive.read(entry); frame.ok()) times.add(*frame);
    return times;
}

// Queries by key and with a limit read single shards, and must agree with the complete table.
bool narrowQueriesAgree(Disk& disk, const DataDirectory& data, const CompiledJob& job)
{
    Result<ResultTable> all = readResults(disk, data, job);
    if (!all.ok() || all->size() == 0) return true;
    const auto agrees = [&](const ResultQuery& query) {
        const Result<ResultTable> some = readResults(disk, data, job, query);
        return some.ok() && formatCsv(*some) == formatCsv(*all);
    };
    if (!agrees({{}, {}, {}, {{}, {}, all->size()}})) return false;
    const Bytes key(all->key(all->size() / 2));
    std::vector<std::size_t> own;
    for (std::size_t row = 0; row < all->size(); ++row)
        if (all->key(row) == key) own.push_back(row);
    all->choose(own);
    return agrees({{}, key});
}

}  // namespace

void RecordChecker::report(ShardId shard, const std::string& text)
{
    violations_.report("records", nameOf(shard) + " " + text, shard);
}

void RecordChecker::onRoutes(const RouteTable& routes)
{
    if (routes.routing != RoutingMode::kKeyed) return;
    for (const ShardAssignment& shard : routes.shards) {
        slots_[shard.shard][shard.slotsSince] = shard.slots;
        if (shard.parent.there()) splitOff_.insert(shard.shard);
    }
}

bool RecordChecker::onFrame(const Frame& frame)
{
    const FrameHeader& header = frame.header;
    const std::string name = "frame " + std::to_string(header.n);
    if (header.n != ledger_.newest(header.shard) + 1) {
        report(header.shard, name + " was delivered, but none before it since frame "
                                 + std::to_string(ledger_.newest(header.shard)));
        return false;
    }
    if (header.timers > 0) delivered_.add(frame);
    RecordUnpacker records(frame.records);
    RecordView record;
    const auto known = slots_.find(header.shard);
    KeyFilter own;
    if (known != slots_.end()) own = inSlots((--known->second.upper_bound(header.epoch))->second);
    while (records.next(record)) {
        if (!own || record.kind != RecordKind::kData) continue;
        const std::uint32_t slot = slotOf(record.key);
        if (own(record.key)) continue;
        report(header.shard, name + " holds key " + Bytes(record.key) + " of slot "
                                 + std::to_string(slot) + ", which is not the shard's");
        return false;
    }
    if (records.status().ok()) return true;
    report(header.shard, name + " holds broken records");
    return false;
}

void RecordChecker::onRepeated(const FrameHeader& header, std::uint32_t crc)
{
    if (ledger_.find(header.shard, header.n)->crc == crc) return;
    report(header.shard,
           "frame " + std::to_string(header.n) + " was delivered with two different contents");
}

void RecordChecker::onNodeReport(const NodeReport& node)
{
    for (const NodeShardReport& shard : node.shards) {
        const FrameLedger::Facts* facts = ledger_.find(shard.shard, shard.applied);
        const Offset offset = facts == nullptr ? 0 : facts->lastOffset + 1;
        const std::uint64_t records = facts == nullptr ? 0 : facts->recordsThrough;
        // A shard that was split off begins behind the records that its first state is made of.
        const bool atBirth = shard.applied == 0 && splitOff_.contains(shard.shard);
        if (atBirth && shard.recordsApplied == 0) continue;
        const bool known = facts != nullptr || shard.applied == 0;
        if (known && shard.appliedOffset == offset && shard.recordsApplied == records) continue;
        report(shard.shard, "on node " + std::to_string(node.node.value) + " has applied "
                                + std::to_string(shard.recordsApplied) + " records up to offset "
                                + std::to_string(shard.appliedOffset) + " at frame "
                                + std::to_string(shard.applied) + ", where there are "
                                + std::to_string(records) + " up to " + std::to_string(offset));
    }
}

void RecordChecker::checkBoxes(Disk& disk, const Archive& archive)
{
    std::map<std::pair<BoxId, std::uint64_t>, std::unique_ptr<File>> files;
    const std::vector<FrameEntry> frames = archive.allFrames().value();
    for (const FrameEntry& frame : frames) {
        const FrameLedger::Facts* facts = ledger_.find(frame.shard, frame.n);
        if (facts == nullptr) continue;  // durable, and not yet handed out
        const std::string path = archive.pathOf(frame.place);
        std::unique_ptr<File>& file = files[{frame.place.box, frame.place.segment}];
        if (!file) {
            Result<std::unique_ptr<File>> opened = disk.open(path, OpenMode::kRead);
            if (!opened.ok()) return report(frame.shard, opened.error().message);
            file = std::move(*opened);
        }
        const Result<Bytes> bytes = headAsDelivered(*file, frame.place);
        const Result<EnvelopeHead> head = peekEnvelope(bytes.ok() ? *bytes : Bytes{});
        if (head.ok() && head->crc == facts->crc) continue;
        return report(frame.shard, "frame " + std::to_string(frame.n) + " in " + path
                                       + " is not the one that was delivered");
    }
}

void RecordChecker::checkOperators(Disk& disk, const DataDirectory& dataDirectory,
                                   const RandomStream& stream, std::optional<Offset> asOf)
{
    const std::vector<OperatorSnapshot> all = job_.operators();
    // After a crash, the boxes may have frames that were never delivered.
    const LoggedTimes logged = stream.idleMs == 0 ? LoggedTimes{}
                               : asOf             ? storedTimes(disk, dataDirectory)
                                                  : delivered_;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const std::string name =
            "operator " + all[i].name + (asOf ? " as of " + std::to_string(*asOf) : "");
        const auto table = readResults(disk, dataDirectory, job_, {asOf, {}, all[i].name});
        if (!table.ok()) return violations_.report("records", name + ": " + table.error().message);
        const ResultTable reference = referenceResults(stream, job_, i, asOf, logged);
        const auto text = [&](const ResultTable& one) {
            const OperatorFigures& figures = one.operators()[i].figures;
            std::string rows = formatCsv(one);
            for (const std::uint64_t count : {figures.closed, figures.late, figures.dropped})
                if (!asOf) rows += std::to_string(count) + ' ';
            return rows;
        };
        const std::string got = text(*table);
        const std::string wanted = text(reference);
        if (got == wanted) continue;
        const auto same =
            std::mismatch(got.begin(), got.end(), wanted.begin(), wanted.end()).first - got.begin();
        const std::size_t line = got.rfind('\n', static_cast<std::size_t>(same) - 1) + 1;
        return violations_.report("records", name + " has " + printable(got.substr(line, 160))
                                                 + " instead of "
                                                 + printable(wanted.substr(line, 160)));
    }
}

void RecordChecker::checkResults(Disk& disk, const DataDirectory& dataDirectory,
                                 const RandomStream& stream)
{
    if (!narrowQueriesAgree(disk, dataDirectory, job_))
        return violations_.report("records", "results by key or with a limit differ");
    if (!stream.schema.operators.empty()) return checkOperators(disk, dataDirectory, stream, {});
    const auto results = readResults(disk, dataDirectory, job_);
    if (!results.ok())
        return violations_.report("records", "no results: " + results.error().message);
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < results->size(); ++row) {
        const Bytes key(results->key(row));
        const auto expected = stream.expected.find(key);
        if (expected == stream.expected.end())
            return violations_.report("records", "key " + key + " is in the results, but no record "
                                                                "has it");
        results->cells(row, cells);
        for (std::size_t i = 0; i < cells.size(); ++i) {
            const std::string& column = results->columns()[i];
            const std::string wanted = wantedFor(column, expected->second);
            if (wanted.empty() || csvCell(cells[i]) == wanted) continue;
            return violations_.report(
                "records",
                "key " + key + ": wanted " + column + " " + wanted + ", got " + csvCell(cells[i]),
                ledger_.shardOfKey(key));
        }
    }
    if (results->size() == stream.expected.size()) return;
    std::set<Bytes> there;
    for (std::size_t row = 0; row < results->size(); ++row)
        there.insert(Bytes(results->key(row)));
    const auto missing =
        std::find_if(stream.expected.begin(), stream.expected.end(),
                     [&there](const auto& one) { return !there.contains(one.first); });
    violations_.report("records",
                       std::to_string(results->size()) + " keys in the results, wanted "
                           + std::to_string(stream.expected.size()) + "; " + missing->first
                           + " is missing",
                       ledger_.shardOfKey(missing->first));
}

}  // namespace foreshard::sim

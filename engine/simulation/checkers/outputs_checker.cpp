#include "engine/simulation/checkers/outputs_checker.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/row_text.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard::sim {
namespace {

struct Rows final : RowTaker {
    void take(Offset offset, BytesView key, const std::vector<Cell>& row) override
    {
        packer.add(offset, key, row);
    }
    OutputPacker packer;
};

}  // namespace

void OutputsChecker::expect(std::string path, SinkFormat format, SinkMode mode,
                            std::set<Bytes> dead)
{
    path_ = std::move(path);
    format_ = format;
    mode_ = mode;
    dead_ = std::move(dead);
}

Bytes OutputsChecker::columns() const
{
    Bytes all = pipelineColumns_;
    for (const std::string& column : job_.keyed().columns())
        all += (all.empty() ? "" : "\n") + column;
    return all;
}

bool OutputsChecker::feedsEdge(ShardId shard)
{
    const auto owner = owners_.find(shard);
    return owner != owners_.end() && job_.routeOf(owner->second.stage).to == OutputRoute::To::kEdge;
}

void OutputsChecker::onRoutes(const RouteTable& routes)
{
    if (routes.version <= version_) return;
    version_ = routes.version;
    // Slots change again only once the shard has everything that it was to take over.
    for (const ShardAssignment& owner : routes.shards) {
        const Epoch before = owners_[owner.shard].slotsSince;
        if (before == owner.slotsSince) continue;
        applyHeld(owner.shard);
        passSeam(owner.shard, before);
    }
    for (const ShardAssignment& owner : routes.shards)
        owners_[owner.shard] = owner;
}

void OutputsChecker::passSeam(ShardId id, Epoch epoch)
{
    const auto owner = owners_.find(id);
    if (owner == owners_.end()) return;
    const Epoch since = owner->second.slotsSince;
    Shard& shard = shardOf(id);
    // What it began with.
    const Kin parent = owner->second.parent;
    if (!std::exchange(shard.begun, true)) passSeam(parent.shard, parent.since);
    if (shard.slotsSince >= since || epoch < since) return;
    shard.slotsSince = since;
    for (const auto& [otherId, other] : owners_) {
        if (other.into == Kin{id, since}) {
            passSeam(otherId, Epoch{});  // it may have had no frame
            applyHeld(otherId);
        }
        Shard& kin = shardOf(otherId);
        if (other.into == Kin{id, since}) shard.state.unite(kin.state);
        if (other.parent == Kin{id, since})
            for (const SharedBytes& part : cutOut(shard.state, inSlots(other.slots)))
                FS_CHECK(kin.state.load(part).ok());
    }
}

void OutputsChecker::onFrame(const Frame& frame)
{
    if (!on() || !job_.description().stages.empty()) return;
    if (takesOver(frame.header.shard, frame.header.epoch))
        return shardOf(frame.header.shard).held.push_back(frame);
    passSeam(frame.header.shard, frame.header.epoch);
    apply(frame);
}

bool OutputsChecker::takesOver(ShardId id, Epoch epoch)
{
    const auto owner = owners_.find(id);
    if (owner == owners_.end()) return false;
    const Epoch since = owner->second.slotsSince;
    if (epoch < since || shardOf(id).slotsSince >= since) return false;
    return std::any_of(owners_.begin(), owners_.end(), [&](const auto& other) {
        return other.second.into == Kin{id, since};
    });
}

void OutputsChecker::applyHeld(ShardId id)
{
    Shard& shard = shardOf(id);
    if (shard.held.empty()) return;
    for (const Frame& frame : std::exchange(shard.held, {})) {
        passSeam(id, frame.header.epoch);
        apply(frame);
    }
}

void OutputsChecker::apply(const Frame& frame)
{
    Shard& shard = shardOf(frame.header.shard);
    shard.state.beginFrame();
    Rows rows;
    RecordUnpacker records(frame.records);
    RecordView record;
    while (records.next(record)) {
        if (record.kind != RecordKind::kData || dead_.contains(Bytes(record.key))) continue;
        shard.state.apply(record, &rows);
    }
    shard.state.passTime(frame.header.eventTimeMs, frame.header.lastOffset, &rows,
                         frame.header.timers);
    OutputPacker& packer = rows.packer;
    if (packer.count() == 0) return;
    OutputBatch batch;
    batch.shard = frame.header.shard;
    batch.n = frame.header.n;
    batch.rows = packer.count();
    batch.packed = packer.take();
    batch.columns = columns();
    shard.outputs.push_back({batch.n, rowsText(format_, batch).value()});
}

void OutputsChecker::onListed(ShardId shard, FrameNo n)
{
    FrameNo& listed = shardOf(shard).listed;
    listed = std::max(listed, n);
}

void OutputsChecker::onBatch(const OutputBatch& batch)
{
    if (feedsEdge(batch.shard)) return;
    if (on() && !job_.description().stages.empty()) {
        pipelineColumns_ = batch.columns;
        std::vector<Output>& outputs = shardOf(batch.shard).outputs;
        if (outputs.empty() || outputs.back().n < batch.n)
            outputs.push_back({batch.n, rowsText(format_, batch).value()});
    }
    const std::vector<Frame>& held = shardOf(batch.shard).held;
    if (!held.empty() && batch.n >= held.front().header.n) applyHeld(batch.shard);
    if (!on() || mode_ != SinkMode::kCommitted) return;
    const FrameNo listed = shardOf(batch.shard).listed;
    if (batch.n <= listed) return;
    violations_.report(
        "outputs",
        "the outputs of frame " + std::to_string(batch.n) + " of " + nameOf(batch.shard)
            + " left, but the newest committed checkpoint is at " + std::to_string(listed),
        batch.shard);
}

void OutputsChecker::onTaken(const OutputTaken& taken)
{
    if (taken.failure)
        violations_.report("outputs", "the sink refused: " + taken.failure->message, taken.shard);
    FrameNo& confirmed = shardOf(taken.shard).confirmed;
    confirmed = std::max(confirmed, taken.n);
}

std::size_t OutputsChecker::follow(BytesView text, std::map<ShardId, std::size_t>& seen)
{
    const Bytes header = sinkHeader(format_, columns());
    if (!text.starts_with(header)) return 0;
    std::size_t position = header.size();
    while (position < text.size()) {
        const Result<SinkRow> row = readRow(format_, text.substr(position));
        if (!row.ok()) return position;
        const std::vector<Output>& outputs = shardOf(row->shard).outputs;
        std::size_t& next = seen[row->shard];
        if (next == outputs.size()) return position;
        const Bytes& wanted = outputs[next].text;
        if (text.substr(position, wanted.size()) != wanted) {
            stopped_ = "; there is " + printable(text.substr(position, 200)) + " instead of "
                       + printable(wanted);
            return position;
        }
        position += wanted.size();
        ++next;
    }
    return position;
}

void OutputsChecker::checkFile(Disk& disk, bool end)
{
    if (!on()) return;
    Result<Bytes> text = disk.readWhole(path_);
    const Result<Bytes> noted = disk.readWhole(path_ + ".progress");
    if (!end && text.ok() && noted.ok()) {
        // The sink may have died while it rewrote the end of its file.
        const Result<SinkProgress> progress = decodeSinkProgress(*noted);
        if (progress.ok() && !progress->tail.empty())
            text = text->substr(0, progress->bytes) + progress->tail;
    }
    for (const auto& [id, owner] : owners_)
        if (end) applyHeld(id);
    std::map<ShardId, std::size_t> seen;
    const std::size_t sound = text.ok() ? follow(*text, seen) : 0;
    for (auto& [id, shard] : shards_) {
        const std::size_t have = seen[id];
        const FrameNo due =
            end && !shard.outputs.empty() ? shard.outputs.back().n : shard.confirmed;
        if (have == shard.outputs.size() || shard.outputs[have].n > due) continue;
        return violations_.report("outputs",
                                  "the sink file has " + std::to_string(have) + " batches of "
                                      + nameOf(id) + " as they should be, then frame "
                                      + std::to_string(shard.outputs[have].n)
                                      + " is missing or different; "
                                      + (end ? "all" : "those up to " + std::to_string(due))
                                      + " should be there" + stopped_,
                                  id);
    }
    if (end && text.ok() && sound != text->size())
        violations_.report("outputs", "the sink file goes wrong at offset " + std::to_string(sound)
                                          + " of " + std::to_string(text->size()));
}

}  // namespace foreshard::sim

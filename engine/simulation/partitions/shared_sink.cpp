#include "engine/simulation/partitions/shared_sink.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/wire/output_codec.h"
#include "engine/query/pipeline/table/output_rows.h"

namespace foreshard::sim {

class SharedSink::Target final : public SinkTarget {
public:
    Target(SharedSink& sink, Progress& progress, Strand& strand, Events events,
           std::function<bool()> isReachable, Instant opensAt)
        : sink_(sink),
          progress_(progress),
          strand_(strand),
          events_(std::move(events)),
          isReachable_(std::move(isReachable)),
          opensAt_(opensAt)
    {
    }

    const std::string& name() const override { return name_; }
    void describe(const StreamDescription& /*description*/) override {}
    bool isOpen() const override { return hasOpened() && isReachable_() && !isFenced(); }
    bool whole() const override { return true; }
    SinkStatus status() const override { return {progress_.stream, 0, 0, {}}; }
    std::string relief() const override { return {}; }
    const std::string& columns() const override { return progress_.columns; }
    Status bind(std::uint64_t stream, const std::string& columns) override
    {
        progress_ = {stream, columns, {}};
        return {};
    }
    FrameNo has(ShardId shard) const override
    {
        return hasOpened() ? frameOf(progress_.frames, shard) : 0;
    }
    FrameNo durable(ShardId shard) const override { return has(shard); }
    bool admits(ShardId /*shard*/, Epoch /*epoch*/) override { return true; }
    void append(const OutputBatch& batch) override
    {
        if (isFenced()) return;
        progress_.frames[batch.shard] = batch.n;
        sink_.add(batch.packed);
        strand_.postAfter(10ms, events_.onDurable);
    }
    std::uint64_t bytesUnderWay() const override { return 0; }
    Status stillThere() override { return {}; }
    Status tick() override
    {
        return isFenced() ? Error{Errc::kUnavailable, "the table has another writer"} : Status{};
    }

private:
    bool isFenced() const { return clearings_ != sink_.clearings_; }
    bool hasOpened() const { return strand_.now() >= opensAt_; }

    SharedSink& sink_;
    Progress& progress_;
    Strand& strand_;
    Events events_;
    std::function<bool()> isReachable_;
    Instant opensAt_;
    std::uint32_t clearings_ = sink_.clearings_;
    std::string name_ = "table";
};

std::unique_ptr<SinkTarget> SharedSink::open(std::uint32_t partition, Strand& strand,
                                             SinkTarget::Events events,
                                             std::function<bool()> isReachable, Instant opensAt)
{
    return std::make_unique<Target>(*this, progress_[partition], strand, std::move(events),
                                    std::move(isReachable), opensAt);
}

FrameNo SharedSink::has(std::uint32_t partition, ShardId shard)
{
    return frameOf(progress_[partition].frames, shard);
}

Status SharedSink::catchUp(std::uint32_t partition, const OutputBatch& batch)
{
    Progress& progress = progress_[partition];
    if (progress.stream != 0 && progress.stream != batch.stream)
        return Error{Errc::kInvalid, "the table has the outputs of another job"};
    if (batch.n <= has(partition, batch.shard)) return {};
    progress.stream = batch.stream;
    if (!output.empty()) progress.columns = batch.columns;
    progress.frames[batch.shard] = batch.n;
    add(batch.packed);
    return {};
}

void SharedSink::clear()
{
    ++clearings_;
    rows_.clear();
    for (auto& [partition, progress] : progress_)
        progress = {};
}

void SharedSink::add(BytesView packed)
{
    using enum TopicJob::SinkRows;
    wasWritten_ = true;
    OutputUnpacker rows(packed);
    for (OutputRow row; rows.next(row);) {
        std::vector<Cell>& cells = row.cells;
        const bool retracts = kind_ == kChanges || kind_ == kUpserts;
        const bool deletes = retracts && csvCell(cells.front()) == kDeleteWord;
        if (retracts) cells.erase(cells.begin());
        if (kind_ == kUpserts) {
            const std::string key = csvCell(cells.front()) + ',';
            std::erase_if(rows_, [&key](const auto& one) { return one.first.starts_with(key); });
            if (deletes) continue;
        }
        if (kind_ == kKeyAndCount) cells.resize(1);
        if (kind_ >= kKeyAndCells) cells.emplace(cells.begin(), row.key);
        countRow(rows_, cells, deletes ? -1 : 1);
    }
}

}  // namespace foreshard::sim

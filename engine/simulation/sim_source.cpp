#include "engine/simulation/sim_source.h"

#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/warped_source.h"
#include "engine/simulation/pipeline_stream.h"

#include <cmath>

namespace foreshard::sim {
namespace {

class TransactionSource final : public Source {
public:
    TransactionSource(std::unique_ptr<Source> source, Offset records, Offset end)
        : source_(std::move(source)), records_(records), end_(end)
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override
    {
        FS_TRY(Batch batch, source_->read(bytesMax, now));
        batch.endsInTransaction =
            batch.after.nextOffset % records_ != 0 && batch.after.nextOffset < end_;
        return batch;
    }
    void durable(const SourcePosition& position) override { source_->durable(position); }
    std::string describe() const override { return source_->describe(); }
    std::uint64_t openRowLine() const override { return source_->openRowLine(); }
    bool replayable() const override { return source_->replayable(); }
    bool comparable() const override { return source_->comparable(); }
    bool continues() const override { return source_->continues(); }

private:
    std::unique_ptr<Source> source_;
    Offset records_;
    Offset end_;
};

}  // namespace

void addTransactions(SimEngine::Options& options, const RandomStream& stream)
{
    const Offset records = stream.pipeline ? stream.pipeline->transactionRecords : 1;
    if (records == 1 || stream.pipeline->rows.empty()) return;
    const Offset end = stream.pipeline->rows.rbegin()->first + 1;
    options.wrapSource = [records, end](std::unique_ptr<Source> source) {
        return std::make_unique<TransactionSource>(std::move(source), records, end);
    };
}

void addIdleness(SimEngine::Options& options, const RandomStream& stream)
{
    if (stream.idleMs == 0) return;
    options.idleMs = stream.idleMs;
    options.wrapSource = [](std::unique_ptr<Source> source) {
        // Twice as fast for half of each period, and still for the other half.
        return warpedSource(std::move(source), [](double seconds) {
            constexpr double kPeriodSeconds = 3;
            const double start = std::floor(seconds / kPeriodSeconds) * kPeriodSeconds;
            return start + std::min(2 * (seconds - start), kPeriodSeconds);
        });
    };
}

Reprocessing::Reprocessing(Disk& disk, const DataDirectory& data, const StreamSchema& stored,
                           RandomStream stream, std::uint64_t attempt)
    : stream_(std::move(stream)),
      attempt_(attempt),
      archive_(Archive::open(disk, data).value()),
      request_{disk, data, archive_, stored, stream_.schema, progress_}
{
    request_.finishAtEnd = true;
}

void Reprocessing::replayInto(SimEngine::Options& options)
{
    options.replay = std::make_shared<SourceDoors>();
    options.replay->openInstead = [this](const SourceRequest& request) {
        request_.nowMs = request.help.wallNow();
        return openReplay(request_);
    };
}

void Reprocessing::watch(World& world, const std::unique_ptr<SimEngine>& engine,
                         const std::function<void()>& onBuilt)
{
    if (!engine) return;
    built_ = progress_.complete && engine->snapshot().source.nextOffset == progress_.records;
    if (built_) return onBuilt();
    world.at(world.now() + 100ms, [&, this, onBuilt] { watch(world, engine, onBuilt); });
}

}  // namespace foreshard::sim

#include "app/bench/cost_trial.h"

#include "engine/common/model/rows/record_cost.h"
#include "engine/query/operator/cost_meter.h"
#include "engine/connectors/source/source.h"

#include <cmath>
#include <functional>
#include <map>

namespace foreshard {
namespace {

constexpr std::size_t kReadBytes = 1U << 20U;
constexpr std::int64_t kFrameMs = 20;     // records of less time are one frame
constexpr std::int64_t kPricedMs = 1000;  // so often the edge hears new costs
constexpr double kNanosPerUnit = 1000;

Status forRecords(Disk& disk, const StreamSchema& schema,
                  const std::function<void(const RecordView&)>& visit)
{
    FS_TRY(const std::unique_ptr<Source> source, openSource(schema, disk, {}, 0, nullptr, true));
    for (bool end = false; !end;) {
        FS_TRY(const Source::Batch batch, source->read(kReadBytes, Instant{}));
        for (const RecordView& record : batch.parsed.records)
            if (record.kind == RecordKind::kData && std::isfinite(record.value)) visit(record);
        end = batch.end;
    }
    return {};
}

struct Window {
    double came = 0;
    double costed = 0;
    double counted = 0;
};

// What the node measures, and the edge knows of it.
class Learner {
public:
    void add(const RecordView& record)
    {
        if (record.eventTimeMs >= frameAt_ + kFrameMs) endFrame(record.eventTimeMs);
        meter_.add(recordClassOf(record.type, record.raw.size()), 1);
        nanos_ += record.value * kNanosPerUnit;
        all_ += record.value;
        ++records_;
    }
    double costOf(const RecordView& record) const
    {
        return static_cast<double>(table_.of(recordClassOf(record.type, record.raw.size())).nanos)
               / kNanosPerUnit;
    }
    double mean() const { return records_ > 0 ? all_ / static_cast<double>(records_) : 0; }

private:
    void endFrame(std::int64_t now)
    {
        if (nanos_ > 0) meter_.end(Nanos{static_cast<std::int64_t>(nanos_)});
        meter_.begin();
        nanos_ = 0;
        frameAt_ = now;
        if (now < pricedAt_ + kPricedMs) return;
        pricedAt_ = now;
        table_ = CostTable(mergeCosts({{NodeId{0}, meter_.costs()}}));
    }

    CostMeter meter_;
    CostTable table_;
    std::int64_t frameAt_ = 0;
    std::int64_t pricedAt_ = 0;
    double nanos_ = 0;
    double all_ = 0;
    std::size_t records_ = 0;
};

}  // namespace

Result<CostScore> tryCosts(Disk& disk, const CostTrial& trial)
{
    std::size_t count = 0;
    FS_TRY_STATUS(forRecords(disk, trial.schema, [&count](const RecordView&) { ++count; }));
    const auto first = static_cast<std::size_t>(static_cast<double>(count) * trial.learnFraction);
    Learner learner;
    std::map<std::int64_t, Window> windows;
    const auto length = static_cast<std::int64_t>(trial.windowSeconds * 1000);
    CostScore score;
    double sum = 0;
    double squares = 0;
    double errors = 0;
    std::size_t seen = 0;
    FS_TRY_STATUS(forRecords(disk, trial.schema, [&](const RecordView& record) {
        const double said = learner.costOf(record);
        if (seen++ >= first) {
            Window& window = windows[record.eventTimeMs / length];
            window.came += record.value;
            window.costed += said;
            window.counted += learner.mean();
            sum += record.value;
            squares += record.value * record.value;
            errors += (record.value - said) * (record.value - said);
            ++score.records;
        }
        learner.add(record);
    }));
    if (windows.size() < 20)
        return Error{Errc::kInvalid, trial.schema.source
                                         + " has too few records with a time and a cost: give more "
                                           "of them, and check --time and --value"};
    const double mean = sum / static_cast<double>(score.records);
    score.r2 = 1 - errors / (squares - mean * sum);
    double last = 0;
    const Window* before = nullptr;
    for (const auto& [at, window] : windows) {
        if (before != nullptr) {
            last += std::abs(window.came - before->came);
            score.ahead += std::abs(window.came - window.costed);
            score.byCount += std::abs(window.came - window.counted);
        }
        before = &window;
    }
    score.ahead /= last;
    score.byCount /= last;
    return score;
}

}  // namespace foreshard

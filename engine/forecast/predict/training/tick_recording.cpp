#include "engine/forecast/predict/training/tick_recording.h"

#include "engine/forecast/predict/training/predict_commands.h"

#include <algorithm>
#include <limits>

namespace foreshard {
namespace {

constexpr std::array kTickColumns = {
    "shard",    "records",       "bytes",    "records0",    "records1",    "records2",
    "records3", "bytes0",        "bytes1",   "bytes2",      "bytes3",      "load",
    "backlog",  "top_key_share", "node_cpu", "node_memory", "node_network"};

// In the order of kTickColumns.
void forEachTickField(auto& tick, auto visit)
{
    [&visit](auto&... fields) {
        (visit(fields), ...);
    }(tick.shard.value, tick.records, tick.bytes, tick.types[0], tick.types[1], tick.types[2],
      tick.types[3], tick.typeBytes[0], tick.typeBytes[1], tick.typeBytes[2], tick.typeBytes[3],
      tick.actual, tick.backlog, tick.topKeyShare, tick.nodeCpu, tick.nodeMemory, tick.nodeNetwork);
}

class RecordingModel final : public ForecastModel {
public:
    RecordingModel(std::unique_ptr<ForecastModel> model, std::function<void(BytesView)> write)
        : model_(std::move(model)), write_(std::move(write))
    {
        std::string header;
        for (const char* const name : kTickColumns)
            header.append(name).push_back(',');
        header.back() = '\n';
        write_(header);
    }

    Status load() override { return model_->load(); }
    std::string title() const override { return model_->title(); }
    void seen(const std::vector<ShardTick>& ticks) override
    {
        std::string lines;
        for (const ShardTick& tick : ticks) {
            forEachTickField(tick, [&lines](auto value) { lines += std::to_string(value) + ','; });
            lines.back() = '\n';
        }
        write_(lines);
        model_->seen(ticks);
    }
    Result<std::vector<LoadForecast>> predict(const FeatureBuilder& features,
                                              const std::vector<ShardId>& shards) override
    {
        return model_->predict(features, shards);
    }

private:
    std::unique_ptr<ForecastModel> model_;
    std::function<void(BytesView)> write_;
};

Result<std::vector<double>> readTickColumn(const std::string& path, BytesView csv, const char* name)
{
    Result<ColumnValues> column = readColumn(path, csv, name);
    const auto fits = [](double value) {
        return value >= 0 && value <= std::numeric_limits<Ppm>::max();
    };
    if (column.ok() && column->skipped == 0 && std::ranges::all_of(column->values, fits))
        return std::move(column->values);
    return Error{Errc::kInvalid, path + " is not a complete recording: the column \"" + name
                                     + "\" is missing, empty or has an invalid value: create the "
                                       "file with `foreshard predictor --record` while a job runs"};
}

}  // namespace

std::unique_ptr<ForecastModel> recordTicks(std::unique_ptr<ForecastModel> model,
                                           std::function<void(BytesView)> write)
{
    return std::make_unique<RecordingModel>(std::move(model), std::move(write));
}

Result<std::vector<std::vector<ShardTick>>> readRecording(const std::string& path, BytesView csv)
{
    if (constexpr BytesView kMark = "\xEF\xBB\xBF"; csv.starts_with(kMark))
        csv.remove_prefix(kMark.size());
    csv = csv.substr(0, csv.find_last_not_of("\r\n") + 1);
    std::vector<std::vector<double>> columns;
    for (const char* const name : kTickColumns) {
        FS_TRY(std::vector<double> values, readTickColumn(path, csv, name));
        columns.push_back(std::move(values));
    }
    std::map<ShardId, std::size_t> places;
    std::vector<std::vector<ShardTick>> shards;
    for (std::size_t row = 0; row < columns.front().size(); ++row) {
        ShardTick tick;
        auto column = columns.begin();
        forEachTickField(tick,
                         [&]<class T>(T& field) { field = static_cast<T>((*column++)[row]); });
        const auto [place, isNew] = places.try_emplace(tick.shard, shards.size());
        (isNew ? shards.emplace_back() : shards[place->second]).push_back(tick);
    }
    return shards;
}

}  // namespace foreshard

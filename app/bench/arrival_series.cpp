#include "app/bench/arrival_series.h"

#include "engine/connectors/source/source.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kArrivalsPerStep = 4;
constexpr std::size_t kArrivalsMin = 400;

Result<std::vector<double>> sortedEventTimes(Disk& disk, const StreamSchema& schema)
{
    FS_TRY(const std::unique_ptr<Source> source, openSource(schema, disk, {}, 0, nullptr, true));
    std::vector<double> times;
    for (bool end = false; !end;) {
        FS_TRY(const Source::Batch batch, source->read(1U << 20U, Instant{}));
        for (const RecordView& record : batch.parsed.records) {
            if (record.kind == RecordKind::kData)
                times.push_back(static_cast<double>(record.eventTimeMs));
        }
        end = batch.end;
    }
    std::ranges::sort(times);
    return times;
}

Result<TrainingSeries> countArrivals(Disk& disk, const StreamSchema& schema)
{
    const std::string& uri = schema.source;
    if (!uri.starts_with("csv:") && !uri.starts_with("jsonl:") && !uri.starts_with("lines:")) {
        return Error{Errc::kInvalid, "--source " + uri
                                         + ": training needs a recorded stream: use a csv:, "
                                           "jsonl: or lines: file"};
    }
    FS_TRY(const std::vector<double> times, sortedEventTimes(disk, schema));
    if (times.size() < kArrivalsMin || times.front() == times.back()) {
        return Error{Errc::kInvalid, "--source " + uri + ": training needs at least "
                                         + std::to_string(kArrivalsMin)
                                         + " records that span some time: check --time"};
    }
    std::vector<double> counts(times.size() / kArrivalsPerStep);
    const double stepMs = (times.back() - times.front()) / static_cast<double>(counts.size());
    for (const double time : times)
        ++counts[std::min(counts.size() - 1, static_cast<std::size_t>((time - times[0]) / stepMs))];
    return TrainingSeries{
        uri.substr(uri.find_last_of("/:") + 1) + " (" + std::to_string(times.size()) + " records)",
        std::move(counts)};
}

}  // namespace

Result<std::vector<TrainingSeries>> readArrivalSeries(Disk& disk, const ArrivalSources& sources)
{
    const std::vector<std::string>& fields = sources.timeFields;
    if (fields.size() != sources.uris.size() && (fields.size() != 1 || sources.uris.empty())) {
        return Error{Errc::kInvalid,
                     "--source and --time do not match: each source needs a time field: give one "
                     "--time for all sources, or one for each"};
    }
    std::vector<TrainingSeries> all;
    for (const std::string& uri : sources.uris) {
        StreamSchema schema;
        schema.source = uri;
        schema.keyField = schema.timeField = fields[all.size() % fields.size()];
        if (uri.starts_with("lines:")) schema.pattern = sources.pattern;
        FS_TRY(TrainingSeries series, countArrivals(disk, schema));
        all.push_back(std::move(series));
    }
    return all;
}

}  // namespace foreshard

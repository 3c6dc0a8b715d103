#include "app/bench/source_trial.h"

#include "engine/common/env/real/files/posix_disk.h"

#include <algorithm>
#include <charconv>
#include <simdjson.h>
#include <thread>
#include <tsl/robin_map.h>

namespace foreshard {
namespace {

constexpr std::uint64_t kRowsOfAPass = 1'000'000;
constexpr double kSecondsMax = 600;

BytesView takeUpTo(char end, BytesView& text)
{
    const BytesView taken = text.substr(0, text.find(end));
    text.remove_prefix(std::min(text.size(), taken.size() + 1));
    return taken;
}

Status readAlone(const std::string& uri, Tally& tally)
{
    RunWords words;
    words.source = uri;
    words.value = "value";
    words.predictor = "off";
    FS_TRY(const EngineHostOptions options, engineOptions(words));
    PosixDisk disk;
    SourceHelp help;
    help.doors = options.edge.doors.get();
    FS_TRY(const auto source, openSource(options.edge.schema, disk, {}, 0, nullptr, true, help));
    const Meter meter;
    for (bool end = false; !end && meter.elapsedSeconds() < kSecondsMax;) {
        FS_TRY(const Source::Batch batch, source->read(options.edge.batchBytes, Instant{}));
        for (const RecordView& record : batch.parsed.records)
            if (record.kind == RecordKind::kData) tally.add(record.key, record.value);
        if (batch.parsed.records.empty()) std::this_thread::sleep_for(1ms);
        end = batch.end;
    }
    return {};
}

Status measure(const SourceTrial& trial, const std::string& name, const SourceTrial::Loop& loop)
{
    Tally tally;
    const Meter meter;
    FS_TRY_STATUS(loop(tally).during(name));
    trial.bench.add(name, "records",
                    meter.lap(tally.rows(), tally.rows() * BenchStream::kRecordBytes));
    if (tally.rows() == trial.rows()) return {};
    return Error{Errc::kCorrupt, name + " has counted " + std::to_string(tally.rows()) + " rows of "
                                     + std::to_string(trial.rows())
                                     + ": its source has failed: run the benchmark again"};
}

}  // namespace

struct Tally::Parts {
    struct Total {
        std::uint64_t count = 0;
        double sum = 0;
    };
    tsl::robin_map<Bytes, Total> totals;
    simdjson::ondemand::parser parser;
    Bytes padded;
};

Tally::Tally() : parts_(std::make_unique<Parts>()) {}
Tally::~Tally() = default;

void Tally::add(BytesView key, double value)
{
    Parts::Total& total = parts_->totals[Bytes(key)];
    ++total.count;
    total.sum += value;
    ++rows_;
}

void Tally::addCsv(BytesView rows)
{
    while (!rows.empty()) {
        BytesView row = takeUpTo('\n', rows);
        const BytesView key = takeUpTo(',', row);
        double value = 0;
        if (std::from_chars(row.data(), row.data() + row.size(), value).ec == std::errc{})
            add(key, value);
    }
}

void Tally::addJson(BytesView rows)
{
    parts_->padded.assign(rows).append(simdjson::SIMDJSON_PADDING, ' ');
    for (rows = {parts_->padded.data(), rows.size()}; !rows.empty();) {
        const BytesView row = takeUpTo('\n', rows);
        auto line =
            parts_->parser.iterate(row.data(), row.size(), row.size() + simdjson::SIMDJSON_PADDING);
        std::string_view key;
        double value = 0;
        if (!line["key"].get_string().get(key) && !line["value"].get_double().get(value))
            add(key, value);
    }
}

BytesView SourceTrial::jsonRow(std::uint64_t index) const
{
    constexpr std::size_t kBytes = BenchStream::kRecordBytes;
    return BytesView(jsonLines).substr(index % work.stream->records() * kBytes, kBytes - 1);
}

Status SourceTrial::compare(const std::string& name, const Loop& loop, const std::string& source,
                            const EngineBody& body) const
{
    const bool hasEnd = !source.starts_with("zmq:");
    const Loop alone = [&source](Tally& tally) { return readAlone(source, tally); };
    EngineWork ours = work;
    ours.adjust = [&](RunWords& words) {
        words.source = source;
        words.untilEnd = hasEnd;
    };
    for (std::uint32_t i = 0; i < bench.options.rounds; ++i) {
        FS_TRY_STATUS(measure(*this, name + "_loop", loop));
        if (hasEnd) FS_TRY_STATUS(measure(*this, name + "_source", alone));
        FS_TRY(const EngineRound engine, engineRound(bench, ours, body).during(name));
        bench.add(name, "records", engine.round);
    }
    if (hasEnd) bench.report.addRatio(name + "_source", name + "_loop", false);
    bench.report.addRatio(name, name + "_loop", false);
    return {};
}

Status runSources(Bench& bench)
{
    const std::uint64_t passes = (bench.options.rows + kRowsOfAPass - 1) / kRowsOfAPass;
    BenchStream stream((bench.options.rows + passes - 1) / passes);
    stream.plainLoop(0);
    SourceTrial trial{bench, {&stream, {}, passes, {}}, {}};
    FS_TRY_STATUS(bench.folder.mustHold(4 * trial.rows() * BenchStream::kRecordBytes));
    FS_TRY_STATUS(stream.writeJson(bench.path("pass.jsonl"), 1));
    FS_TRY(trial.jsonLines, PosixDisk().readWhole(bench.path("pass.jsonl")));
    bench.report.note(
        "NAME: the whole engine from its start to its end, with synced boxes and checkpoints, 4 "
        "nodes, 16 shards; checked in every round: "
        + std::to_string(trial.rows()) + " records, count and sum of every key");
    bench.report.note(
        "NAME_loop: one thread takes the same rows from the library, finds key and value (CSV: "
        "memchr and from_chars; JSON: simdjson) and adds them up in a hash table; it writes "
        "nothing");
    bench.report.note(
        "NAME_source: the same table, filled by the engine's source without the engine");
    for (const auto part : {benchFiles, benchKafka, benchJetStream, benchProducers})
        FS_TRY_STATUS(part(trial));
    return {};
}

}  // namespace foreshard

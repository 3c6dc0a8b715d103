#include "app/links/stream_trial.h"

#include "app/links/result_rows.h"
#include "engine/job/archive/results.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/form_detection.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/common/model/more_values.h"
#include "engine/connectors/source/time_check.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Where a record is in many windows, fewer rows are tried.
constexpr std::int64_t kWindowsMax = 200'000;

// Without a key, all rows have the same one.
Result<StreamSchema> schemaOf(const FileStart& file, const ui::JobWords& job)
{
    RunWords words = runWordsOf(job);
    words.source = file.source;
    words.pattern = file.pattern;
    words.dialect = file.dialect;
    if (words.key.empty()) {
        words.key = "_all_rows";
        words.lets.push_back(words.key + "=0");
    }
    FS_TRY(StreamSchema schema, streamSchema(words));
    if (job.key.empty()) return schema;
    if (const auto found = detectForms(schema, 0, file.bytes, file.whole); found.ok())
        schema.dialect.insert(schema.dialect.end(), found->words.begin(), found->words.end());
    return schema;
}

bool isRow(const RecordView& record)
{
    return record.kind != RecordKind::kHeader && !isEmpty(record.reason);
}

Result<ParsedBatch> parse(const FileStart& file, const StreamSchema& schema, std::size_t rows)
{
    FS_TRY(const SourceUri uri, parseSourceUri(schema.source));
    FS_TRY(const auto parser, makeParser(schema, uri.format));
    ParsedBatch batch;
    FS_TRY_STATUS(parser->feed(file.bytes, file.whole, batch, rows + FileStart::kRowsMax));
    FS_TRY(TimeCheck times, TimeCheck::of(schema));
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    times.check(batch, 0, batch.records.size(), {{}, true, now / 1ms});
    const auto beyond =
        std::find_if(batch.records.begin(), batch.records.end(),
                     [&rows](const RecordView& record) { return isRow(record) && rows-- == 0; });
    batch.records.raw.resize(beyond.row);
    return batch;
}

// Adds these fields to every row, as an operator would get them that asks for them behind `lets`;
// they stay empty in a row that has none.
void addFields(const FileStart& file, const std::vector<std::string>& lets,
               const std::vector<std::string>& names, ui::StreamTrial& trial)
{
    const std::size_t first = trial.fields.size();
    trial.fields.insert(trial.fields.end(), names.begin(), names.end());
    for (ui::TriedRow& row : trial.rows)
        row.texts.resize(trial.fields.size());
    Result<StreamSchema> schema = schemaOf(file, {.lets = lets});
    if (names.empty() || !schema.ok()) return;
    schema->operators = {{.text = "aggregate", .texts = names}};
    const Result<Job> job = jobOf(*schema);
    const Result<ParsedBatch> batch = parse(file, *schema, trial.rows.size());
    if (!job.ok() || !batch.ok()) return;
    auto row = trial.rows.begin();
    for (const RecordView& record : batch->records) {
        if (!isRow(record) || row == trial.rows.end()) continue;
        for (std::size_t i = 0; i < names.size() && record.kind == RecordKind::kData; ++i)
            row->texts[first + i] =
                textIn(record.moreValues, 0, job->operators[0].places.texts[i]).value_or("");
        ++row;
    }
}

// Gives the stream time behind them.
std::int64_t applyRows(const ParsedBatch& batch, KeyedState& state, ui::StreamTrial& trial)
{
    std::int64_t timeMs = kNoTime;
    for (std::size_t i = 0; i < batch.records.size(); ++i) {
        RecordView record = batch.records[i];
        if (!isRow(record)) continue;
        ui::TriedRow& row = trial.rows.emplace_back();
        row.line = batch.lines[i];
        row.reason = record.reason;
        timeMs = std::max(timeMs, record.streamTimeMs);
        if (record.kind != RecordKind::kData) continue;
        trial.disorderMs = std::max(trial.disorderMs, timeMs - record.streamTimeMs);
        record.streamTimeMs = timeMs;
        const OperatorFigures before = state.figures().front();
        state.beginFrame();
        state.apply(record, nullptr);
        const OperatorFigures after = state.figures().front();
        row.late = after.late > before.late;
        row.duplicate = after.dropped > before.dropped;
    }
    do
        state.beginFrame();
    while (state.passTime(timeMs, 0, nullptr) > 0);
    return timeMs;
}

// A lateness that suits the tried rows alone would drop later ones.
std::int64_t disorderFurtherOn(FileStart file, const StreamSchema& schema)
{
    constexpr std::size_t kRowsScanned = 1'000'000;
    if (file.readFurther && !file.whole) {
        Result<Bytes> more = file.readFurther();
        if (more.ok()) file.bytes = std::move(*more);
    }
    const Result<ParsedBatch> batch = parse(file, schema, kRowsScanned);
    if (!batch.ok()) return 0;
    std::int64_t timeMs = kNoTime;
    std::int64_t disorderMs = 0;
    for (const RecordView& record : batch->records) {
        timeMs = std::max(timeMs, record.streamTimeMs);
        if (record.kind == RecordKind::kData)
            disorderMs = std::max(disorderMs, timeMs - record.streamTimeMs);
    }
    return disorderMs;
}

Result<ui::StreamTrial> run(const FileStart& file, const ui::JobWords& words)
{
    FS_TRY(const StreamSchema schema, schemaOf(file, words));
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const auto compiled, compileJob(schema));
    const OperatorPlan& plan = job.operators.front();
    const auto rows =
        static_cast<std::size_t>(kWindowsMax / (plan.timed() ? plan.spanMs / plan.everyMs : 1));
    FS_TRY(const ParsedBatch batch, parse(file, schema, std::min(rows, FileStart::kRowsMax)));
    ui::StreamTrial trial;
    trial.absentField = batch.absentField;
    std::vector<std::unique_ptr<KeyedState>> states;
    states.push_back(std::make_unique<KeyedState>(compiled->keyed()));
    std::int64_t timeMs = kNoTime;
    try {
        timeMs = applyRows(batch, *states.front(), trial);
    } catch (const std::exception& failure) {
        return Error{Errc::kInvalid, failure.what()};
    }
    if (plan.timed()) {
        const std::int64_t furtherMs = disorderFurtherOn(file, schema);
        trial.laterDisorder = furtherMs > std::max(trial.disorderMs, plan.latenessMs);
        trial.disorderMs = std::max(trial.disorderMs, furtherMs);
    }
    ResultTable table(*compiled, std::move(states), 0, timeMs);
    trial.results = resultRowsOf(table, plan, {});
    return trial;
}

// The first part with which the job does not run.
ui::JobFault faultOf(const FileStart& file, const ui::JobWords& job, const Error& ofAll)
{
    using ui::JobPart;
    using ui::JobWords;
    JobWords begun{.lets = job.lets};
    if (const auto trial = run(file, begun); !trial.ok())
        return {JobPart::kLets, trial.error().message};
    for (const auto& [part, word] : {std::pair{JobPart::kWhere, &JobWords::where},
                                     {JobPart::kKey, &JobWords::key},
                                     {JobPart::kTime, &JobWords::time},
                                     {JobPart::kAggregates, &JobWords::aggregates}}) {
        begun.*word = job.*word;
        if (const auto trial = run(file, begun); !trial.ok()) return {part, trial.error().message};
    }
    return {JobPart::kOperation, ofAll.message};
}

ui::StreamTrial failed(ui::JobFault fault)
{
    ui::StreamTrial trial;
    trial.fault = std::move(fault);
    return trial;
}

}  // namespace

Result<std::vector<std::vector<std::string>>> firstRowsOf(const FileStart& file, std::size_t rows)
{
    FS_TRY(ui::StreamTrial trial, run(file, {}));
    trial.rows.resize(std::min(rows, trial.rows.size()));
    addFields(file, {}, file.fields, trial);
    std::vector<std::vector<std::string>> texts;
    for (ui::TriedRow& row : trial.rows)
        if (row.reason == RejectReason::kNone) texts.push_back(std::move(row.texts));
    return texts;
}

RunWords runWordsOf(const ui::JobWords& job)
{
    RunWords words;
    words.lets = job.lets;
    words.where = job.where;
    words.key = job.key;
    words.time = job.time;
    words.aggregates = job.aggregates;
    if (!job.operation.empty()) words.operators = {job.operation};
    return words;
}

ui::StreamTrial tryJob(const FileStart& file, const ui::JobWords& job)
{
    if (job.key.empty()) return failed({ui::JobPart::kKey, "records need a key: choose a field"});
    Result<ui::StreamTrial> trial = run(file, job);
    if (!trial.ok()) return failed(faultOf(file, job, trial.error()));
    std::vector<std::string> made;
    for (const BytesView let : job.lets)
        placeField(made, std::string(trimmed(let.substr(0, let.find('=')))));
    addFields(file, job.lets, made, *trial);
    addFields(file, {}, file.fields, *trial);
    return *std::move(trial);
}

}  // namespace foreshard

#pragma once
// What the Results page gets of a flag-defined job on a CSV text, without an engine.
#include "app/links/result_rows.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/job/archive/results.h"
#include "engine/server/host/run_options.h"
#include "ui/bridge/job_words.h"

namespace foreshard {

inline ui::ResultRows resultsOfFlags(const Bytes& csv, const ui::JobWords& flags)
{
    RunWords words;
    words.source = "csv:sample";
    words.key = flags.key;
    words.time = flags.time;
    words.aggregates = flags.aggregates;
    words.operators = {flags.operation};
    const StreamSchema schema = streamSchema(words).value();
    const auto job = compileJob(schema).value();
    const auto parser = makeParser(schema, RecordFormatKind::kCsv).value();
    ParsedBatch batch;
    FS_CHECK(parser->feed(csv, true, batch).ok());
    ShardStates states;
    KeyedState& state = *states.emplace_back(std::make_unique<KeyedState>(job->keyed()));
    std::int64_t timeMs = kNoTime;
    for (RecordView record : batch.records) {
        if (record.kind != RecordKind::kData) continue;
        record.streamTimeMs = timeMs = std::max(timeMs, record.streamTimeMs);
        state.beginFrame();
        state.apply(record, nullptr);
    }
    do
        state.beginFrame();
    while (state.passTime(timeMs, 0, nullptr) > 0);
    ResultTable table(*job, std::move(states), 0, timeMs);
    return resultRowsOf(table, jobOf(schema)->operators.front(), {});
}

}  // namespace foreshard

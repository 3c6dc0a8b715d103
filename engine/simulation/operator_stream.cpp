#include "engine/simulation/operator_stream.h"

#include "engine/common/env/sim/world.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/connectors/source/source.h"
#include "engine/connectors/source/time_check.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <deque>

namespace foreshard::sim {
namespace {

std::string drawSpan(SplitMix64& random, std::uint64_t most)
{
    return std::to_string(1 + random.below(most)) + "s";
}

// Its state shows the order of a key's records, and it puts out none, one or two rows.
constexpr char kScript[] = R"(
columns = { {mixed = 0}, {trail = ""} }
numbers = { "value" }
texts = { "type" }
function apply(state, record, out)
    state.mixed = (state.mixed * 31 + math.floor(record.value or 0) + record.offset) % 1000003
    state.trail = (state.trail .. (record.type or "")):sub(-1 - state.mixed % 20)
    for _ = 1, state.mixed % 3 do out(state) end
end)";

OperatorText drawOperator(SplitMix64& random, bool twoSources)
{
    if (random.chance(100)) return {"lua:drawn.lua", kScript, {"value"}, {"type"}};
    const std::uint64_t kind = twoSources && random.chance(600) ? 9 : random.below(9);
    const std::uint64_t most = random.chance(200) ? 5000 : 60;
    const std::uint64_t seconds = 1 + random.below(most);
    const std::string span = std::to_string(seconds) + "s";
    const std::string every =
        std::to_string(std::max(seconds / 5, 1 + random.below(seconds))) + "s";
    const std::string texts[] = {
        "aggregate",
        "distinct?of=type",
        "topk?k=3&of=value",
        "topk?k=5",
        "window:tumbling?size=" + span,
        "window:sliding?size=" + span + "&every=" + every,
        "window:session?gap=" + span,
        "topk?k=2&size=" + span,
        "dedup?within=" + span,
        "join?select=a.value,b.type&within=" + std::to_string(1 + seconds % 20)
            + (seconds % 3 == 0 ? "s" : "s&kind=left")};
    std::string text = texts[kind];
    if ((kind == 4 || kind == 5) && seconds % 3 == 0) text += "&offset=7s&zone=Asia/Kathmandu";
    if (kind >= 4 && random.chance(600)) text += "&lateness=" + drawSpan(random, 40);
    if (kind >= 4 && random.chance(200)) text += "&keep=" + drawSpan(random, 1000);
    if (kind >= 4 && kind <= 6 && random.chance(300)) text += "&early=" + drawSpan(random, 30);
    return {text};
}

constexpr std::uint64_t kDaySeconds = 86'400;
// Shortly before the simulated wall clock, so that idleness advances time by either rule.
constexpr std::uint64_t kFirstSecond = 1'699'999'500;

Bytes drawFile(SplitMix64& random, std::uint64_t rows, std::uint64_t keys)
{
    Bytes file = "key,type,value,time\n";
    const std::uint64_t disorder = 1 + random.below(50);
    const bool jumps = random.chance(400);
    std::uint64_t seconds = kFirstSecond;
    for (; rows > 0; --rows) {
        seconds += random.below(random.chance(5) ? 300 : 3);
        if (jumps && random.chance(1)) seconds += 30 * kDaySeconds;
        std::uint64_t ahead = 0;
        if (jumps && random.chance(10)) ahead = (random.chance(500) ? 20 : 13'000) * kDaySeconds;
        const std::uint64_t behind = random.chance(300) ? random.below(disorder) : 0;
        file += 'k' + std::to_string(random.below(1 + random.below(keys)));
        file += random.chance(500) ? ",view," : ",cart,";
        file += std::to_string(random.below(100)) + ',';
        file += random.chance(10) ? "never\n" : std::to_string(seconds + ahead - behind) + '\n';
    }
    return file;
}

// Also counts the records, and merges the files by that job.
void drawJob(RandomStream& stream, SplitMix64& random)
{
    StreamSchema& schema = stream.schema = {"csv:in/a", "", "key", "time", "type", "value", 512};
    const bool two = !stream.files.empty();
    if (two) schema.sources = {{"a", "csv:in/a"}, {"b", "csv:in/b"}};
    drawAggregates(stream, random.next());
    if (random.chance(200)) schema.keyField = "key,type";
    if (random.chance(200)) schema.where = "value % 7 <> 0";
    if (random.chance(200)) schema.lets = {"value=1000 / value"};
    for (std::uint64_t i = random.chance(300) ? 3 : 1; i > 0; --i) {
        OperatorText& drawn = schema.operators.emplace_back(drawOperator(random, two));
        drawn.text = 'o' + std::to_string(i) + '=' + drawn.text;
    }
    if (random.chance(800)) schema.dialect = {kCurrentRulesWord};
    for (std::uint64_t second = kFirstSecond; random.chance(250);) {
        StreamSchema changed = schema;
        for (OperatorText& one : changed.operators)
            one.text = "?lateness=" + drawSpan(random, 60) + (second % 2 == 0 ? "" : "&keep=9m");
        second += 1 + random.below(600);
        schema = withLimitsOf(schema, changed, static_cast<std::int64_t>(second) * 1000);
    }
    stream.idleMs = random.chance(300) ? static_cast<std::int64_t>(50 + random.below(900)) : 0;
    Bytes merged;
    readStream(stream, [&](const RecordView& record) {
        merged += record.raw;
        if (record.kind != RecordKind::kData) return;
        ++stream.records;
        ++stream.expected[Bytes(record.key)].count;
    });
    stream.input = merged;
}

std::int64_t loggedAt(const std::map<Offset, std::int64_t>& times, Offset offset)
{
    const auto found = times.find(offset);
    return found == times.end() ? kNoTime : found->second;
}

}  // namespace

RandomStream makeOperatorStream(SplitMix64& random, std::uint64_t rows)
{
    RandomStream stream;
    const bool two = random.chance(300);
    const std::uint64_t keys = 1 + random.below(random.chance(300) ? 2000 : 100);
    stream.path = two ? "in/merged" : "in/a";
    stream.input = drawFile(random, two ? rows / 2 : rows, keys);
    if (two) stream.files = {{"in/a", stream.input}, {"in/b", drawFile(random, rows / 2, keys)}};
    drawJob(stream, random);
    return stream;
}

RandomStream withAnotherJob(RandomStream stream, SplitMix64& random)
{
    if (stream.files.empty()) {
        // Rows without a time keep the new rows from deciding on a jump among the stored ones.
        for (std::size_t i = 0; i < TimeCheck::kLookaheadRows; ++i)
            stream.input += '\n';
        const Bytes more = drawFile(random, stream.records / 2, 100);
        stream.input += more.substr(more.find('\n') + 1);
    }
    stream.records = 0;
    stream.expected.clear();
    stream.deadKeys.clear();
    drawJob(stream, random);
    return stream;
}

void LoggedTimes::add(const Frame& frame)
{
    const FrameHeader& header = frame.header;
    if (header.records == 0)
        afterRecord[header.lastOffset] =
            std::max(header.eventTimeMs, loggedAt(afterRecord, header.lastOffset));
    RecordUnpacker records(frame.records);
    for (RecordView record; records.next(record);)
        ofRecord[record.offset] = record.streamTimeMs;
}

std::int64_t readStream(const RandomStream& stream,
                        const std::function<void(const RecordView&)>& visit)
{
    World world(1);
    world.disk().putFile(stream.path, stream.input);
    for (const auto& [path, bytes] : stream.files)
        world.disk().putFile(path, bytes);
    const Env env = world.env(world.strand("reference"));
    SourceHelp help;
    help.time.readFirst = stream.readFirst;
    help.wallNow = [&env] { return env.strand.wallNow(); };
    const auto source = openSource(stream.schema, env.disk, {}, 0, nullptr, true, help).value();
    std::deque<Source::Batch> batches;
    std::vector<const RecordColumns*> following;
    while (batches.empty() || !batches.back().end) {
        batches.push_back(source->read(1U << 20U, world.now()).value());
        following.push_back(&batches.back().parsed.records);
    }
    TimeCheck check = TimeCheck::of(stream.schema).value();
    std::int64_t timeMs = kNoTime;
    for (Source::Batch& batch : batches) {
        following.erase(following.begin());
        const RecordColumns& records = batch.parsed.records;
        if (!batch.timesChecked)
            check.check(batch.parsed, 0, records.size(), {following, true, help.wallNow()});
        for (RecordView record : records) {
            record.streamTimeMs = timeMs = std::max(timeMs, record.streamTimeMs);
            visit(record);
        }
    }
    return timeMs + jobOf(stream.schema)->reachMs();
}

ResultTable referenceResults(const RandomStream& stream, const CompiledJob& job,
                             std::size_t member, std::optional<Offset> asOf,
                             const LoggedTimes& logged)
{
    std::vector<std::unique_ptr<KeyedState>> states;
    KeyedState& state = *states.emplace_back(std::make_unique<KeyedState>(job.keyed()));
    std::int64_t timeMs = kNoTime;
    const std::int64_t reachMs = jobOf(stream.schema)->reachMs();
    const std::int64_t endMs = readStream(stream, [&](RecordView record) {
        if (asOf && record.offset >= *asOf) return;
        // Idleness never turns time back, or advances it further than is needed to close all.
        const std::int64_t latestMs = record.streamTimeMs;
        const auto advance = [&](const std::map<Offset, std::int64_t>& times) {
            const std::int64_t ms = loggedAt(times, record.offset);
            timeMs = std::max(timeMs, std::clamp(ms, latestMs, latestMs + reachMs));
        };
        advance(logged.ofRecord);
        record.streamTimeMs = timeMs;
        if (record.kind == RecordKind::kData && !stream.deadKeys.contains(Bytes(record.key)))
            state.apply(record, nullptr);
        advance(logged.afterRecord);
    });
    if (!asOf) timeMs = endMs;
    state.passTime(timeMs, 0, nullptr);
    return {job, std::move(states), member, timeMs};
}

}  // namespace foreshard::sim

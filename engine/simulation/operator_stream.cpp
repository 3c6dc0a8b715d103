#include "engine/simulation/operator_stream.h"

#include "engine/env/sim/world.h"
#include "engine/model/job.h"
#include "engine/model/job_rules.h"
#include "engine/source/source.h"

#include <algorithm>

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

Bytes drawFile(SplitMix64& random, std::uint64_t rows, std::uint64_t keys)
{
    Bytes file = "key,type,value,time\n";
    const std::uint64_t disorder = 1 + random.below(50);
    std::uint64_t seconds = 1'700'000'000;
    for (; rows > 0; --rows) {
        seconds += random.below(random.chance(5) ? 300 : 3);
        const std::uint64_t behind = random.chance(300) ? random.below(disorder) : 0;
        file += 'k' + std::to_string(random.below(1 + random.below(keys)));
        file += random.chance(500) ? ",view," : ",cart,";
        file += std::to_string(random.below(100)) + ',';
        file += random.chance(10) ? "never\n" : std::to_string(seconds - behind) + '\n';
    }
    return file;
}

}  // namespace

RandomStream makeOperatorStream(SplitMix64& random, std::uint64_t rows)
{
    RandomStream stream;
    stream.path = "in/a";
    StreamSchema& schema = stream.schema = {"csv:in/a", "", "key", "time", "type", "value", 512};
    drawAggregates(stream, random.next());
    if (random.chance(200)) schema.keyField = "key,type";
    if (random.chance(200)) schema.where = "value % 7 <> 0";
    if (random.chance(200)) schema.lets = {"value=1000 / value"};
    const bool two = random.chance(300);
    for (std::uint64_t i = random.chance(300) ? 3 : 1; i > 0; --i) {
        OperatorText& drawn = schema.operators.emplace_back(drawOperator(random, two));
        drawn.text = 'o' + std::to_string(i) + '=' + drawn.text;
    }
    const std::uint64_t keys = 1 + random.below(random.chance(300) ? 2000 : 100);
    if (keys % 4 != 0) schema.dialect = {kCurrentRulesWord};
    stream.input = drawFile(random, two ? rows / 2 : rows, keys);
    if (two) {
        schema.sources = {{"a", "csv:in/a"}, {"b", "csv:in/b"}};
        stream.files = {{"in/a", stream.input}, {"in/b", drawFile(random, rows / 2, keys)}};
        stream.path = "in/merged";
    }
    Bytes merged;
    readStream(stream, [&](const RecordView& record) {
        merged += record.raw;
        if (record.kind != RecordKind::kData) return;
        ++stream.records;
        ++stream.expected[Bytes(record.key)].count;
    });
    stream.input = merged;
    return stream;
}

std::int64_t readStream(const RandomStream& stream,
                        const std::function<void(const RecordView&)>& visit)
{
    World world(1);
    world.disk().putFile(stream.path, stream.input);
    for (const auto& [path, bytes] : stream.files)
        world.disk().putFile(path, bytes);
    const Env env = world.env(world.strand("reference"));
    const auto source = openSource(stream.schema, env.disk, {}, 0, nullptr, true).value();
    std::int64_t timeMs = kNoTime;
    for (bool end = false; !end;) {
        Source::Batch batch = source->read(1U << 20U, world.now()).value();
        for (RecordView record : batch.parsed.records) {
            record.streamTimeMs = timeMs = std::max(timeMs, record.streamTimeMs);
            visit(record);
        }
        end = batch.end;
    }
    return timeMs + jobOf(stream.schema)->reachMs();
}

ResultTable referenceResults(const RandomStream& stream, const KeyedOperator& keyed,
                             std::size_t member, std::optional<Offset> asOf)
{
    std::vector<std::unique_ptr<KeyedState>> states;
    KeyedState& state = *states.emplace_back(std::make_unique<KeyedState>(keyed));
    std::int64_t timeMs = kNoTime;
    const std::int64_t endMs = readStream(stream, [&](const RecordView& record) {
        if (asOf && record.offset >= *asOf) return;
        timeMs = record.streamTimeMs;
        if (record.kind == RecordKind::kData && !stream.deadKeys.contains(Bytes(record.key)))
            state.apply(record, nullptr);
    });
    if (!asOf) timeMs = endMs;
    state.passTime(timeMs, 0, nullptr);
    return {keyed, std::move(states), member, timeMs};
}

}  // namespace foreshard::sim

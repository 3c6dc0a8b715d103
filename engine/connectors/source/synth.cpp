#include "engine/connectors/source/synth.h"

#include "engine/common/base/split_mix.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/shop_stream.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <system_error>
#include <utility>

namespace foreshard {
namespace {

constexpr std::int64_t kEpochMs = 1'700'000'000'000;
constexpr std::uint64_t kBlockRecords = 512;  // records between two changes of the rate
constexpr std::uint64_t kCycleBlocks = 256;   // blocks after which the rate repeats itself
constexpr std::uint64_t kRateMax = 100'000'000;
constexpr std::uint64_t kHeavyDrift = 100'000;  // records after which other keys are the heavy ones
constexpr std::uint32_t kHeavyEvery = 16;       // one key in so many asks for dear work

struct TypeShape {
    BytesView name;
    std::uint32_t payloadMin;
    std::uint32_t payloadMax;
    std::uint32_t perMille;       // of an ordinary key's records
    std::uint32_t heavyPerMille;  // of a heavy key's
};
constexpr std::array<TypeShape, 5> kTypes{{
    {"view", 20, 60, 620, 200},
    {"search", 40, 160, 180, 250},
    {"cart", 60, 200, 110, 150},
    {"order", 120, 320, 70, 250},
    {"report", 300, 600, 20, 150},
}};
constexpr std::size_t kLineMax = 720;  // longest payload and room for the other fields

// Rate of a block against an even stream, in per mille: a slow swell and three bursts per cycle.
std::uint64_t burstPerMille(std::uint64_t block)
{
    const std::uint64_t swell = block < kCycleBlocks / 2 ? block : kCycleBlocks - block;
    const std::uint64_t calm = 700 + swell * 600 / (kCycleBlocks / 2);
    const bool burst = (block >= 60 && block < 84) || (block >= 140 && block < 152)
                       || (block >= 200 && block < 236);
    return burst ? calm * 3 : calm;
}

const TypeShape& drawType(std::uint32_t types, bool heavy, SplitMix64& random)
{
    const auto weight = [&](std::size_t i) {
        return heavy ? kTypes[i].heavyPerMille : kTypes[i].perMille;
    };
    std::uint32_t total = 0;
    for (std::size_t i = 0; i < types; ++i)
        total += weight(i);
    auto draw = static_cast<std::uint32_t>(random.below(total));
    std::size_t i = 0;
    while (draw >= weight(i))
        draw -= weight(i++);
    return kTypes[i];
}

char* putPayload(char* to, std::size_t length, SplitMix64& random)
{
    constexpr std::size_t kLettersPerDraw = 21;  // three bits each
    while (length > 0) {
        std::uint64_t bits = random.next();
        const std::size_t letters = std::min(length, kLettersPerDraw);
        for (std::size_t i = 0; i < letters; ++i, bits >>= 3U)
            *to++ = "acehorst"[bits & 7U];
        length -= letters;
    }
    return to;
}

Error invalid(const std::string& what, const std::string& cause, const std::string& next)
{
    return {Errc::kInvalid, what + ": " + cause + ": " + next};
}

Status setShape(const std::string& name, SynthOptions& options)
{
    const bool mixed = name == "mixed";
    options.skewed = name != "uniform";
    options.driftEvery = mixed ? 20'000 : name == "drift" ? 5'000 : 0;
    options.bursts = mixed || name == "bursts";
    options.shop = name == "shop";
    const std::vector<std::string> names{"mixed", "uniform", "skew", "drift", "bursts", "shop"};
    if (std::find(names.begin(), names.end(), name) != names.end()) return {};
    return Error{Errc::kInvalid,
                 "synth stream '" + name + "' not found: synth " + nameAdvice(name, names)};
}

std::size_t columnOf(std::span<const BytesView> columns, BytesView name)
{
    return static_cast<std::size_t>(std::find(columns.begin(), columns.end(), name)
                                    - columns.begin());
}

BytesView fieldOf(BytesView line, std::size_t column)
{
    for (; column > 0; --column)
        line.remove_prefix(line.find(',') + 1);
    return line.substr(0, line.find_first_of(",\n"));
}

// The fields that a stream's lines have, and what each may be.
struct Fields {
    std::span<const BytesView> columns;
    std::vector<std::string> keys;
    std::string value;
};

Status checkFields(const StreamSchema& schema, const Fields& fields)
{
    std::vector<std::string> known(fields.columns.begin(), fields.columns.end());
    std::sort(known.begin(), known.end());
    std::string list;
    for (std::size_t i = 0; i < known.size(); ++i)
        list += (i == 0 ? "" : i + 1 == known.size() ? " and " : ", ") + known[i];
    const auto unknown = [&list](const std::string& field, const std::string& next) {
        return invalid("field '" + field + "' not found",
                       "this synth stream has the fields " + list, next);
    };
    const std::array<std::pair<const std::string*, std::vector<std::string>>, 4> asked{{
        {&schema.keyField, fields.keys},
        {&schema.timeField, {"time"}},
        {&schema.typeField, {"type"}},
        {&schema.valueField, {fields.value}},
    }};
    FS_TRY(const ValueFields values, ValueFields::of(schema, 0, EmptyFields::kMissing));
    for (const auto& [given, own] : asked)
        if (!values.shapes() && !given->empty()
            && std::find(own.begin(), own.end(), *given) == own.end())
            return unknown(*given, "omit it or use '" + own.front() + "'");
    for (std::size_t i = 0; i < values.count(); ++i)
        if (columnOf(fields.columns, values.name(i)) == fields.columns.size())
            return unknown(values.name(i), "use one of them");
    return {};
}

Result<std::uint64_t> wholeNumber(const std::string& name, const std::string& text,
                                  std::uint64_t least, std::uint64_t most)
{
    std::uint64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    if (error != std::errc{} || end != last || number < least || number > most)
        return invalid(
            "synth parameter " + name + "=" + text + " cannot be used", "it is out of range",
            "use a whole number from " + std::to_string(least) + " to " + std::to_string(most));
    return number;
}

}  // namespace

Result<SynthOptions> synthOptions(const SourceUri& uri, const StreamSchema& schema)
{
    SynthOptions options;
    FS_TRY_STATUS(setShape(uri.name, options));
    options.byCustomer = options.shop && schema.keyField == "customer";
    FS_TRY_STATUS(options.shop ? checkFields(
                      schema, {ShopStream::kColumns, {"article", "customer"}, "amount"})
                               : checkFields(schema, {SynthGenerator::kColumns, {"key"}, "value"}));
    for (const auto& [name, text] : uri.parameters) {
        if (name == "seed") {
            FS_TRY(options.seed, wholeNumber(name, text, 0, UINT64_MAX));
        } else if (name == "rate") {
            FS_TRY(const std::uint64_t rate, wholeNumber(name, text, 0, kRateMax));
            options.paced = rate > 0;
            if (rate > 0) options.rate = rate;
        } else if (name == "count") {
            FS_TRY(options.count, wholeNumber(name, text, 0, UINT64_MAX));
        } else if (options.shop && name == "scenario") {
            FS_TRY(options.scenario, scenarioNamed(text));
        } else if (!options.shop && name == "keys") {
            FS_TRY(const std::uint64_t keys, wholeNumber(name, text, 1, 10'000'000));
            options.keys = static_cast<std::uint32_t>(keys);
        } else if (!options.shop && name == "types") {
            FS_TRY(const std::uint64_t types, wholeNumber(name, text, 1, kTypes.size()));
            options.types = static_cast<std::uint32_t>(types);
        } else {
            return invalid("synth parameter '" + name + "' not found",
                           "this synth stream has other parameters",
                           std::string("use seed, rate, count")
                               + (options.shop ? " or scenario" : ", keys or types"));
        }
    }
    return options;
}

std::unique_ptr<const MadeStream> madeStream(const SynthOptions& options)
{
    if (!options.shop) return std::make_unique<SynthGenerator>(options);
    return std::make_unique<ShopStream>(
        ShopStream::Options{options.seed, options.rate, options.scenario, options.byCustomer});
}

SynthGenerator::SynthGenerator(const SynthOptions& options)
    : options_(options), base_(SplitMix64(options.seed).next())
{
    FS_CHECK(options_.rate > 0 && options_.rate <= kRateMax && options_.keys > 0);
    FS_CHECK(options_.types > 0 && options_.types <= kTypes.size());
    for (std::uint64_t rank = 1; options_.skewed && rank <= options_.keys; ++rank)
        popularity_.add(Popularity::weightOf(rank));
    const std::uint64_t blocks = options_.bursts ? kCycleBlocks : 1;
    std::uint64_t inverse = 0;  // what the bursts save is given back, so that the mean holds
    for (std::uint64_t block = 0; options_.bursts && block < blocks; ++block)
        inverse += 1'000'000 / burstPerMille(block);
    const std::uint64_t even = kBlockRecords * 1'000'000'000 / options_.rate;
    std::int64_t start = 0;
    for (std::uint64_t block = 0; block < blocks; ++block) {
        blockStarts_.push_back(start);
        const std::uint64_t share =  // of an even block, in parts of 10^6
            options_.bursts ? 1'000'000 / burstPerMille(block) * 1'000'000 * blocks / inverse
                            : 1'000'000;
        // even <= 5.12e11 and share < 4e6: the product fits.
        start += static_cast<std::int64_t>(even * share / 1'000'000);
    }
    blockStarts_.push_back(start);
}

Nanos SynthGenerator::timeOf(std::uint64_t i) const
{
    const std::uint64_t blocks = blockStarts_.size() - 1;
    const std::uint64_t block = i / kBlockRecords;
    const std::size_t at = static_cast<std::size_t>(block % blocks);
    const auto cycles = static_cast<std::int64_t>(block / blocks);
    const auto inside = static_cast<std::int64_t>(i % kBlockRecords);
    const std::int64_t length = blockStarts_[at + 1] - blockStarts_[at];
    return Nanos{cycles * blockStarts_.back() + blockStarts_[at]
                 + length * inside / static_cast<std::int64_t>(kBlockRecords)};
}

std::uint32_t SynthGenerator::keyOf(std::uint64_t i, std::uint64_t draw) const
{
    const std::uint64_t rank = options_.skewed ? popularity_.drawn(draw) : draw % options_.keys;
    const std::uint64_t moved = options_.driftEvery == 0 ? 0 : i / options_.driftEvery;
    return static_cast<std::uint32_t>((rank + moved) % options_.keys);
}

RecordView SynthGenerator::record(std::uint64_t i, ByteArena& arena) const
{
    // An odd factor other than SplitMix64's own step, so that neighbours share no draws.
    SplitMix64 random(base_ + i * 0xD1342543DE82EF95ULL);
    const std::uint32_t key = keyOf(i, random.next());
    const std::uint64_t turn = options_.driftEvery == 0 ? 0 : i / kHeavyDrift;
    const bool heavy = options_.skewed && (key + turn) % kHeavyEvery == 3;
    const TypeShape& type = drawType(options_.types, heavy, random);
    const std::uint64_t quarters = 1 + random.below(4000);
    const std::size_t payload =
        type.payloadMin + random.below(type.payloadMax - type.payloadMin + 1);

    std::array<char, kLineMax> line;  // NOLINT(cppcoreguidelines-pro-type-member-init): overwritten
    char* to = putText(line.data(), type.name);
    *to++ = ',';
    const char* const keyStart = to;
    *to++ = 'k';
    to = putNumber(to, key, 5);
    const char* const keyEnd = to;
    *to++ = ',';
    to = putNumber(to, static_cast<std::int64_t>(quarters / 4));
    to = putText(to, std::array<BytesView, 4>{"", ".25", ".5", ".75"}[quarters % 4]);
    *to++ = ',';
    const std::int64_t timeMs = kEpochMs + timeOf(i).count() / 1'000'000;
    to = putNumber(to, timeMs);
    *to++ = ',';
    to = putPayload(to, payload, random);
    *to++ = '\n';

    RecordView record;
    record.raw = arena.store({line.data(), static_cast<std::size_t>(to - line.data())});
    record.type = record.raw.substr(0, type.name.size());
    record.key = record.raw.substr(static_cast<std::size_t>(keyStart - line.data()),
                                   static_cast<std::size_t>(keyEnd - keyStart));
    record.value = static_cast<double>(quarters) / 4;
    record.eventTimeMs = timeMs;
    return record;
}

SynthSource::SynthSource(std::string uri, const SynthOptions& options, ValueFields values,
                         const SourcePosition& resumeAt, double ratePerSecond)
    : uri_(std::move(uri)),
      options_(options),
      stream_(madeStream(options)),
      values_(std::move(values)),
      position_(resumeAt),
      pacer_(ratePerSecond)
{
}

SourceTiming SynthSource::dueOf(Offset first, Instant now) const
{
    const SourceTiming limited = pacer_.due(now);
    if (!options_.paced || position_.nextOffset == first) return limited;
    const auto records = static_cast<std::int64_t>(position_.nextOffset - first);
    const Nanos begin = stream_->timeOf(first);
    const SourceTiming own{*zero_ + begin,
                           (stream_->timeOf(position_.nextOffset - 1) - begin) / records};
    // The slower of the two paces holds a record back.
    return limited.every > own.every ? limited : own;
}

Result<Source::Batch> SynthSource::read(std::size_t bytesMax, Instant now)
{
    FS_CHECK(bytesMax > 0);
    if (!zero_) zero_ = now - stream_->timeOf(position_.nextOffset);
    const auto ended = [&] { return options_.count > 0 && position_.nextOffset >= options_.count; };
    Batch batch;
    if (values_.isTable()) batch.parsed.records.setFields(values_.fields());
    const std::size_t recordsMax = pacer_.allowed(now);
    const Offset first = position_.nextOffset;
    std::size_t bytes = 0;
    while (batch.parsed.records.size() < recordsMax && bytes < bytesMax && !ended()) {
        const std::uint64_t i = position_.nextOffset;
        if (options_.paced && stream_->timeOf(i) > now - *zero_) break;
        RecordView record = stream_->record(i, batch.parsed.arena);
        record.offset = i;
        if (!values_.plain()) {
            const auto field = [&](std::size_t value) -> std::optional<BytesView> {
                return fieldOf(record.raw, columnOf(stream_->columns(), values_.name(value)));
            };
            const RejectReason reason = values_.read(record, batch.parsed.arena, field);
            record.type = record.type.substr(0, UINT8_MAX);
            if (reason != RejectReason::kNone) reject(record, reason);
            countRejected(record, true, batch.parsed);
        }
        bytes += record.raw.size();
        batch.parsed.records.append(record);
        batch.parsed.lines.push_back(++position_.line);
        position_.byte += record.raw.size();
        ++position_.nextOffset;
    }
    batch.due = dueOf(first, now);
    pacer_.take(batch.parsed.records.size());
    batch.after = position_;
    batch.timesChecked = true;
    batch.end = ended();
    return batch;
}

}  // namespace foreshard

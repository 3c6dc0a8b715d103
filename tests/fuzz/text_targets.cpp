// Streams, options, the configuration file and the model's manifest.
#include "app/settings/config_text.h"
#include "engine/server/config/text_settings.h"
#include "engine/server/machine/token.h"
#include "engine/common/base/check.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/base/split_mix.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/job/operator_spec.h"
#include "engine/forecast/predict/model_manifest.h"
#include "engine/forecast/predict/training/tick_recording.h"
#include "engine/connectors/repository/aws_provider.h"
#include "engine/query/operator/pattern_matcher.h"
#include "tests/engine/connectors/source/same_records.h"
#include "tests/fuzz/fuzz_target.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace foreshard::fuzz {
namespace {

constexpr const char* kPattern = R"(^(?P<key>\S+) (?P<value>\S+) ?(?P<time>\S*)(?P<type>.*))";

StreamSchema schemaOf(RecordFormatKind format, std::size_t recordBytesMax)
{
    StreamSchema schema;
    if (format == RecordFormatKind::kLines) schema.pattern = kPattern;
    schema.keyField = "key";
    schema.valueField = "value";
    schema.timeField = "time";
    schema.typeField = "type";
    schema.recordBytesMax = recordBytesMax;
    return schema;
}

void checkSame(const RecordView& a, const RecordView& b)
{
    FS_CHECK(a.offset == b.offset && a.kind == b.kind && a.reason == b.reason);
    FS_CHECK(a.eventTimeMs == b.eventTimeMs);
    FS_CHECK(std::bit_cast<std::uint64_t>(a.value) == std::bit_cast<std::uint64_t>(b.value));
    FS_CHECK(a.type == b.type && a.key == b.key && a.raw == b.raw);
}

class Parsing {
public:
    Parsing(RecordFormatKind format, std::size_t recordBytesMax, BytesView data)
        : format_(format), recordBytesMax_(recordBytesMax), data_(data)
    {
        const auto parser = make();
        status_ = parser->feed(data_, true, whole_);
        end_ = parser->position();
        if (!status_.ok()) return;
        Bytes raw;
        for (const RecordView& record : whole_.records)
            raw += record.raw;
        FS_CHECK(raw == data_);
        FS_CHECK(parser->pendingBytes() == 0 && end_.byte == data_.size());
        FS_CHECK(end_.nextOffset == whole_.records.size());
    }

    // Records do not depend on how the stream was cut into chunks, nor on who finds their fields.
    void inPieces(SplitMix64 random) const
    {
        const auto parser = make();
        parser->deferFields(random.below(32));
        ParsedBatch parsed;
        Status status;
        for (BytesView rest = data_; status.ok();) {
            const BytesView chunk = rest.substr(0, 1 + random.below(1 + random.below(64)));
            rest.remove_prefix(chunk.size());
            status = parser->feed(chunk, rest.empty(), parsed);
            if (rest.empty()) break;
        }
        FS_CHECK(status.ok() == status_.ok());
        if (!status.ok()) return;
        parsed.readFields();
        FS_CHECK(parsed.records.size() == whole_.records.size());
        for (std::size_t i = 0; i < parsed.records.size(); ++i)
            checkSame(parsed.records[i], whole_.records[i]);
        FS_CHECK(parsed.lines == whole_.lines && parsed.rejected == whole_.rejected);
        FS_CHECK(parsed.invalidUtf8 == whole_.invalidUtf8 && parser->position() == end_);
    }

    // The vector path gives what the row parser gives, on every instruction set.
    void byEveryScanner() const
    {
        const auto compare = [this](const RowScanner* scanner) {
            const auto parser = make();
            parser->useScanner(scanner);
            ParsedBatch parsed;
            FS_CHECK(parser->feed(data_, true, parsed).ok() == status_.ok());
            FS_CHECK(!status_.ok() || test::differenceOf(parsed, whole_).empty());
        };
        compare(nullptr);
        for (const RowScanner& scanner : rowScanners().subspan(1))
            compare(&scanner);
    }

    // Nor on where it was interrupted.
    void resumed(SplitMix64 random) const
    {
        if (!status_.ok() || whole_.records.empty()) return;
        std::size_t count = 1 + random.below(whole_.records.size());
        const auto before = make();
        ParsedBatch first;
        FS_CHECK(before->feed(data_, true, first, count).ok());
        // The pieces of a long row with several lines stay together.
        for (; count < first.records.size(); ++count)
            FS_CHECK(first.records[count].reason == RejectReason::kTooLong);
        FS_CHECK(first.records.size() == count);
        const SourcePosition at = before->position();
        const auto parser = make();
        BytesView header;
        if (parser->needsHeader()) {
            header = data_.substr(0, parser->headerLength(data_));
            if (header.empty()) return;  // it has no end: nothing can be behind it
        }
        const bool midLine = data_[at.byte - 1] != '\n';
        FS_CHECK(parser->resumeAt(at, header, midLine ? Before::kLongLine : Before::kLineEnd).ok());
        ParsedBatch rest;
        FS_CHECK(parser->feed(data_.substr(at.byte), true, rest).ok());
        FS_CHECK(count + rest.records.size() == whole_.records.size());
        for (std::size_t i = 0; i < rest.records.size(); ++i)
            checkSame(rest.records[i], whole_.records[count + i]);
        FS_CHECK(parser->position() == end_);
    }

private:
    std::unique_ptr<RecordParser> make() const
    {
        auto parser = makeParser(schemaOf(format_, recordBytesMax_), format_);
        FS_CHECK(parser.ok());
        return std::move(*parser);
    }

    RecordFormatKind format_;
    std::size_t recordBytesMax_;
    BytesView data_;
    ParsedBatch whole_;
    SourcePosition end_;
    Status status_;
};

// A byte for the limit of a record, a byte for the cuts, then the stream.
template <RecordFormatKind kFormat>
void runStream(BytesView input)
{
    if (input.size() < 2) return;
    const std::size_t limit = 64 + 8U * static_cast<unsigned char>(input[0]);
    const SplitMix64 random(static_cast<unsigned char>(input[1]));
    const Parsing parsing(kFormat, limit, input.substr(2));
    parsing.inPieces(random);
    parsing.resumed(random);
    parsing.byEveryScanner();
}

std::vector<Bytes> csvSeeds()
{
    return {
        "\x08\x01id,key,value,time,type\n1,\"a, \"\"b\"\"\n c\",2.5,2026-11-22T10:00:00Z,x\r\n",
        "\x08\x02key,value,time,type\nk,oops,1,t\nk,1\n\"open,1,1700000000,t\n\nk,-1e3,,\xFF",
        std::string("\0\3key,value,time,type\n", 22) + std::string(200, 'a') + ",1,1,t\nb,2,2,u"};
}

std::vector<Bytes> jsonlSeeds()
{
    return {
        "\x08\x01{\"key\": \"a\\u00e4\\n\", \"value\": 1.5e2, \"time\": 1700000000000}\n[]\n{\n",
        "\x08\x02{\"key\": 7, \"value\": \"2\", \"type\": null, \"x\": [1, {\"y\": []}]}\r\n\n{}",
        std::string("\0\3{\"key\": \"", 11) + std::string(200, 'a') + "\"}\n{\"key\": \"b\"}",
        std::string("\x08"
                    "A\0\xF2\0\n\0\nFe {}",
                    13)};
}

std::vector<Bytes> lineSeeds()
{
    return {"\x08\x01key 12.5 1700000000 type\nno\n\nkey - x \xFF\n",
            std::string("\0\3", 2) + std::string(300, 'k') + " 1\nkey 2"};
}

void runOptions(BytesView input)
{
    const std::string text(input);
    static_cast<void>(parseSourceUri(text).ok());
    static_cast<void>(parseOperator(text).ok());
    StreamSchema schema = schemaOf(RecordFormatKind::kLines, 1024);
    schema.pattern = text;
    static_cast<void>(makeParser(schema, RecordFormatKind::kLines).ok());
}

std::vector<Bytes> optionSeeds()
{
    return {"csv:/a/b.csv", "-?format=jsonl",           "synth:mixed?rate=5000&seed=1",
            "zmq:tcp://x",  "work?scale=2.5&mode=busy", "aggregate",
            kPattern};
}

// As an operator, as a filter, and as the key.
void runJob(BytesView input)
{
    for (int use = 0; use < 3; ++use) {
        StreamSchema schema = {"csv:a", "", "k", "t", "", ""};
        if (use == 0) schema.operators = {{Bytes(input)}};
        if (use == 1) schema.where = input;
        if (use == 2) schema.lets = {"k=" + Bytes(input)};
        const auto parser = makeParser(schema, RecordFormatKind::kCsv);
        ParsedBatch batch;
        if (parser.ok() && (*parser)->feed("k,t,v\na,1,2\nb,2,\nc,x,n/a\n", true, batch).ok())
            FS_CHECK(batch.records.size() == 4);
    }
}

std::vector<Bytes> jobSeeds()
{
    return {"w=window:sliding?size=60s&every=10s&lateness=0&agg=count,quantile(v,0.5)",
            "topk?k=3&of=v&select=k,\"t\"", "v / (t - 1) > 1e+3 AND k NOT IN ('a', 'it''s')",
            "CASE WHEN \"v\" IS NULL THEN date(t, 'unixepoch') ELSE substr(k, 1) || '.' END"};
}

void runConfig(BytesView input)
{
    static_cast<void>(readTextSettings(input));
    const Result<std::vector<ConfigEntry>> entries = parseConfig(input);
    if (!entries.ok()) return;
    for (const ConfigEntry& entry : *entries)
        FS_CHECK(entry.line >= 1 && entry.lastLine >= entry.line);
}

std::vector<Bytes> configSeeds()
{
    return {"[run]\nsource = \"csv:a.csv\"\nshards = 8\ndrill = [\"move:100\", 'kill-node:50']\n",
            "[run]\nb.key = 'k'\n#rewrites=7\n#stored-plan=0a1b\n#rules=2",
            "# comment\nrun.nodes=3\n[simulate]\nseed = 1..5\n[[a.b]]\nx=\"\"\"\ny\n\"\"\"\n"};
}

void runModelManifest(BytesView input)
{
    const Result<ModelManifest> manifest = parseManifest("model.json", input);
    if (!manifest.ok()) return;
    const std::string json = manifestJson(*manifest);
    const Result<ModelManifest> again = parseManifest("model.json", json);
    FS_CHECK(again.ok() && manifestJson(*again) == json);
}

std::vector<Bytes> modelManifestSeeds()
{
    ModelManifest manifest;
    manifest.name = "model";
    manifest.sha256 = std::string(64, 'a');
    manifest.columns = {"a", "b"};
    manifest.horizons = {1, 5};
    manifest.goldenInput = {0.5F, -1};
    manifest.goldenOutput = {1, 2};
    return {manifestJson(manifest), "{}"};
}

// The checksum is appended, or hardly any input would get past it.
void runInvitation(BytesView input)
{
    const auto parsed = parseInvitation(Bytes(input) + ',' + std::to_string(crc32c(input)));
    if (!parsed.ok()) return;
    const auto again = parseInvitation(invitationText(*parsed));
    FS_CHECK(again.ok() && again->secret == parsed->secret && again->cluster == parsed->cluster);
}

std::vector<Bytes> invitationSeeds()
{
    const Bytes rest = Bytes(64, 'a') + ',' + Bytes(64, 'b') + "@127.0.0.1:7400";
    return {"fsi1,7,1," + rest, "fs1,7,4," + rest};
}

void runAwsConfig(BytesView input)
{
    AwsConfig config([](const std::string&) { return std::string(); });
    config.addFile(input);
    FS_CHECK(!config.endpoint("s3", config.region()).ends_with('/'));
    const Result<AwsProvider> provider = chooseAwsProvider(config);
    FS_CHECK(!provider.ok() || provider->kind != AwsProvider::Kind::kKeys
             || provider->keys.areUsable());
}

std::vector<Bytes> awsConfigSeeds()
{
    return {
        "[default]\nrole_arn=r\nsource_profile=b\nservices=s\n[services s]\ns3=\n endpoint_url=u\n"
        "[profile b]\naws_access_key_id=k\naws_secret_access_key=s\n"};
}

// The first line is the pattern, and the whole input is the text. What a matcher has learned from
// earlier starts does not change its answers.
void runLuaPattern(BytesView input)
{
    const BytesView pattern = input.substr(0, input.find('\n'));
    std::int64_t steps = 100'000;
    PatternMatcher matcher(input, pattern, steps);
    for (std::size_t start = 0; start <= input.size(); ++start) {
        const std::size_t end = matcher.matchAt(start);
        const std::size_t fresh = PatternMatcher(input, pattern, steps).matchAt(start);
        if (steps < 0 || matcher.fault() != nullptr) return;
        FS_CHECK(end == fresh && (end == PatternMatcher::kNoMatch || end <= input.size()));
    }
}

std::vector<Bytes> luaPatternSeeds()
{
    return {"%s*(.-)%s*$\n a  b ", "%f[%w]([^%sa-c]+)()%b()x?%1\nfg(())fg"};
}

void runRecording(BytesView input)
{
    const auto shards = readRecording("ticks.csv", input);
    if (!shards.ok()) return;
    for (const std::vector<ShardTick>& ticks : *shards)
        FS_CHECK(ticks.front().shard == ticks.back().shard && ticks.back().actual >= 0);
}

std::vector<Bytes> recordingSeeds()
{
    Bytes header;
    recordTicks(nullptr, [&header](BytesView line) { header = line; });
    return {header + "1,2,3,2,0,0,0,3,0,0,0,9,0,5,6,7,8\n2,0,0,0,0,0,0,0,0,0,0,0,0,0,6,7,8\n"};
}

}  // namespace

std::vector<FuzzTarget> textTargets()
{
    return {
        {"csv", runStream<RecordFormatKind::kCsv>, csvSeeds},
        {"jsonl", runStream<RecordFormatKind::kJsonl>, jsonlSeeds},
        {"lines", runStream<RecordFormatKind::kLines>, lineSeeds},
        {"options", runOptions, optionSeeds},
        {"job", runJob, jobSeeds},
        {"config", runConfig, configSeeds},
        {"aws-config", runAwsConfig, awsConfigSeeds},
        {"lua-pattern", runLuaPattern, luaPatternSeeds},
        {"invitation", runInvitation, invitationSeeds},
        {"model-manifest", runModelManifest, modelManifestSeeds},
        {"recording", runRecording, recordingSeeds},
    };
}

}  // namespace foreshard::fuzz

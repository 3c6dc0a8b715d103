#include "engine/server/host/run_options.h"

#include "engine/connectors/format/field_values.h"
#include "engine/server/host/clock_option.h"
#include "engine/server/host/daily_peak.h"
#include "engine/server/host/model_keys.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/host/state_memory.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/directory/stream_words.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/connectors/format/row_shaper.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/policy_text.h"
#include "engine/common/model/scaling/recovery_target.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/query/operator/user_operator.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/source/shop_script.h"
#include "engine/connectors/source/source_doors.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace foreshard {
namespace {

constexpr std::uint64_t kReserveFileBytes = 4ULL << 20U;

Error invalid(const std::string& flag, const std::string& value, const std::string& wanted)
{
    return Error{Errc::kInvalid, flag + " " + value + ": invalid value: use " + wanted};
}

Status chooseNodes(const RunWords& words, ControlOptions& control)
{
    FS_TRY(control.autoscale, autoscaleSettings(words.autoscale));
    const AutoscaleSettings& limits = control.autoscale;
    control.nodes = words.nodes == 0 ? 4 : words.nodes;
    if (words.nodes == 0 && limits.mode == AutoscaleMode::kAuto)
        control.nodes = std::clamp(control.nodes, limits.minNodes, limits.maxNodes);
    if (control.nodes > 256) return invalid("--nodes", std::to_string(control.nodes), "1 to 256");
    return {};
}

Result<double> parseRate(const std::string& text)
{
    if (text == "max") return 0.0;
    std::string_view number = text;
    if (number.ends_with("/s")) number.remove_suffix(2);
    double rate = 0;
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), rate);
    const bool whole = error == std::errc{} && end == number.data() + number.size();
    if (!whole || rate <= 0) return invalid("--rate", text, "records per second, or max");
    return rate;
}

// "7d", "12h", "30m", "45s"; nothing is no limit.
Result<std::chrono::milliseconds> parseAge(const char* flag, const std::string& text)
{
    static constexpr std::pair<char, std::int64_t> kUnits[] = {
        {'d', 86'400'000}, {'h', 3'600'000}, {'m', 60'000}, {'s', 1'000}};
    constexpr std::int64_t kNumberMax = 100'000;
    if (text.empty()) return std::chrono::milliseconds(0);
    std::int64_t number = 0;
    const char* const last = text.data() + text.size() - 1;
    const auto [end, error] = std::from_chars(text.data(), last, number);
    if (error == std::errc{} && end == last && number > 0 && number <= kNumberMax) {
        for (const auto& [letter, millis] : kUnits) {
            if (*last == letter) return std::chrono::milliseconds(number * millis);
        }
    }
    return invalid(flag, text, "a number with d, h, m or s, such as 7d or 12h");
}

Status setRetention(const RunWords& words, EdgeOptions& edge)
{
    edge.boxes.retainBytes = words.retain;
    FS_TRY(edge.boxes.retainAge, parseAge("--retain-age", words.retainAge));
    FS_TRY(edge.boxes.derivedAge, parseAge("--retain-derived", words.retainDerived));
    if (!words.retainDerived.empty() && !traitsOf(edge.schema).logsDerivedRows)
        return Error{Errc::kInvalid,
                     "--retain-derived does not apply: only a SQL job has rows between stages: use "
                     "--retain-age"};
    return {};
}

// REQUIRES: setRetention().
Status setTargets(const RunWords& words, EngineHostOptions& options)
{
    constexpr std::int64_t kLatencyBudgetMaxMs = 500;
    constexpr int kIntervalsPerAge = 8;
    ControlOptions& control = options.control;
    FS_TRY(control.policy, parsePolicy(words.policy.empty() ? "target:1s" : words.policy));
    // Retention deletes nothing after a shard's second-newest checkpoint.
    for (const Nanos age : {options.edge.boxes.retainAge, options.edge.boxes.derivedAge})
        if (age > 0ns)
            control.intervalMax =
                std::clamp(age / kIntervalsPerAge, kPromiseIntervalMax, control.intervalMax);
    if (words.latencyBudget.empty() || words.latencyBudget == "0") return {};
    const auto ms = parseSpanMs(words.latencyBudget);
    if (!ms || *ms > kLatencyBudgetMaxMs)
        return invalid("--latency-budget", words.latencyBudget, "0, or a time of up to 500ms");
    if (!hasLatencyBudget(options.edge.schema))
        return Error{Errc::kInvalid,
                     "--latency-budget does not apply: it needs a SQL job that reads only Kafka or "
                     "NATS: remove it"};
    options.edge.latencyBudget = *ms * 1ms;
    return {};
}

// How long a record may be acknowledged without being on the disk.
Result<Nanos> parseDurability(const std::string& text)
{
    constexpr std::string_view kInterval = "interval:";
    constexpr std::int64_t kMillisMax = 60'000;
    if (text == "sync") return Nanos{0};
    if (text == "none") return Nanos::max();
    std::int64_t millis = 0;
    const std::string number = text.starts_with(kInterval) ? text.substr(kInterval.size()) : "";
    const char* const last = number.data() + number.size();
    const auto [end, error] = std::from_chars(number.data(), last, millis);
    if (error == std::errc{} && end == last && millis > 0 && millis <= kMillisMax)
        return Nanos{std::chrono::milliseconds(millis)};
    return invalid("--durability", text, "sync, interval:MS with 1 to 60000 ms, or none");
}

// A model that was asked for must be there. The usual one may be missing, and either may be
// damaged: then measured load decides, and the status says so. But whoever insists on a signature
// wants no run without that model.
Status checkModel(const std::string& path, const std::vector<SigningKey>& keys)
{
    PosixDisk disk;
    const Result<VerifiedModel> model = readModel(disk, path, keys);
    const bool useless =
        !model.ok()
        && (model.error().code == Errc::kCorrupt || model.error().code == Errc::kUnsupported);
    if (model.ok() || (useless && keys.empty())) return {};
    return Error{Errc::kInvalid, "--model: " + model.error().message};
}

Status chooseModel(const RunWords& words, EngineHostOptions& options)
{
    options.predictor = words.predictor != "off";
    if (options.predictor) options.predictorEndpoint = words.predictor;
    if (!words.modelKeys.empty() && !words.predictor.empty()) {
        return Error{Errc::kInvalid,
                     "--model-key with --predictor " + words.predictor
                         + ": this process loads no model: pass the key to `foreshard predictor`"};
    }
    FS_TRY(options.modelKeys, readModelKeys(words.modelKeys));
    if (!words.model.empty()) FS_TRY_STATUS(checkModel(words.model, options.modelKeys));
    FS_TRY_STATUS(checkCapacityModel(words.capacityModel, options.modelKeys));
    options.capacityModelPath = words.capacityModel;
    options.modelPath = words.model.empty() ? findModel() : words.model;
    return {};
}

Status checkEndpoints(const RunWords& words)
{
    if (!words.listen.empty()) FS_TRY_STATUS(checkEndpoint("--listen: listen on", words.listen));
    if (!words.membersAt.empty()) {
        FS_TRY_STATUS(checkEndpoint("--members-at: listen on", words.membersAt));
        if (words.members == 1) return invalid("--members", "1 with --members-at", "3 or 5");
    }
    if (words.predictor.empty() || words.predictor == "off") return {};
    return checkEndpoint("--predictor", words.predictor);
}

// Its drills are no part of what a data directory is made with: they go into `drills`.
std::string withoutDrills(std::string text, std::string& drills)
{
    for (std::size_t at = text.find('?');
         at < text.size() && text.compare(at + 1, 7, "config=") != 0;) {
        const std::size_t end = std::min(text.find('&', at + 1), text.size());
        if (text.compare(at + 1, 7, "poison=") != 0) {
            at = end;
            continue;
        }
        drills += (drills.empty() ? "?" : "&") + text.substr(at + 1, end - at - 1);
        text.erase(end == text.size() ? at : at + 1, end - at);
    }
    if (!text.empty() && text.find('?') == text.size() - 1) text.pop_back();
    return text;
}

bool isWork(const RunWords& words)
{
    return words.operators.size() == 1
           && (words.operators[0] == "work" || words.operators[0].starts_with("work?"));
}

Status addSources(const RunWords& words, StreamSchema& schema)
{
    std::vector<std::string> all = words.moreSources;
    all.insert(all.begin(), words.source);
    for (const std::string& source : all) {
        const auto [name, uri] = splitName(source);
        FS_TRY_STATUS(checkSourceOptions(uri));
        schema.sources.push_back({name, withoutSecrets(uri)});
    }
    schema.source = schema.sources.front().uri;
    for (const std::string& option : words.sourceOptions) {
        const auto its = std::find_if(
            schema.sources.begin(), schema.sources.end(),
            [&](const NamedSource& one) { return option.starts_with(one.name + '.'); });
        if (its == schema.sources.end())
            return invalid("--set", option,
                           "NAME.OPTION=VALUE, with the name of a --source NAME=URI");
        its->options.push_back(option.substr(its->name.size() + 1));
    }
    if (all.size() > 1) return {};
    FS_TRY(schema, schemaOfSource(schema, 0));
    schema.sources.clear();
    return {};
}

// All rows of a frame leave in one message: where a record may put out many, frames are shorter.
Status fitToJob(const RunWords& words, EdgeOptions& edge)
{
    FS_TRY(edge.rejectLimit, parseRowLimit("--max-rejects", words.maxRejects));
    constexpr std::uint64_t kFewRows = 16;
    constexpr std::uint64_t kRowsOfAJoin = 256;
    FS_TRY(const Job job, jobOf(edge.schema));
    if (words.routing == "class" && !job.mergesKeys())
        return invalid("--routing", "class",
                       "keyed, because this operator needs all records of a key in one shard");
    edge.idleMs = {job.idleMs};
    std::uint64_t rows = 0;
    for (const OperatorPlan& plan : job.operators) {
        if (plan.kind == OperatorKind::kJoin) rows += kRowsOfAJoin;
        if (plan.timed()) rows += static_cast<std::uint64_t>(plan.spanMs / plan.everyMs);
    }
    if (!words.sinks.empty() && words.sinks.front() != SinkUri{}.uri)
        edge.frameBytes = edge.frameBytes * kFewRows / std::max(kFewRows, rows);
    return {};
}

// Boxes keep what the newest checkpoints need, whatever was asked for: the promise saves shards so
// often that the limit can be kept.
IntervalPolicySetting fitted(IntervalPolicySetting policy, std::uint64_t retainBytes,
                             std::uint32_t nodes)
{
    constexpr std::uint64_t kIntervalsKept = 8;  // at most, of each node
    if (retainBytes > 0 && policy.bufferedBytesMax == 0)
        policy.bufferedBytesMax = std::max<std::uint64_t>(1, retainBytes / kIntervalsKept / nodes);
    return policy;
}

Status openDoors(const RunWords& words, EdgeOptions& edge)
{
    FS_TRY_STATUS(parseSourceUri(edge.schema.source));
    const std::optional<SourceUri> pushed = sourceOfKind(edge.schema, SourceKind::kPushed);
    if (pushed && words.untilEnd) {
        return Error{Errc::kInvalid,
                     "--until-end with zmq:" + pushed->path
                         + ": a producer source has no end: remove the flag, and stop the "
                           "engine with SIGTERM"};
    }
    const std::optional<FileOrder> order = named<FileOrder>(words.fileOrder);
    if (!order && !words.fileOrder.empty())
        return invalid("--file-order", words.fileOrder, "event-time, name, time or found");
    if (order == FileOrder::kEventTime && edge.schema.timeField.empty()
        && !traitsOf(edge.schema).declaresTables)
        return invalid("--file-order", words.fileOrder, "it together with --time");
    edge.doors = std::make_shared<SourceDoors>();
    edge.doors->files = makePosixFileTree();
    edge.doors->dataDirectory = words.data;
    edge.doors->order = order;
    edge.doors->follow = words.follow;
    edge.doors->adopt = words.adoptSource;
    // Only the door has the passwords: the schema is stored and shown.
    std::vector<std::string> given = words.moreSources;
    given.insert(given.begin(), words.source);
    for (std::string& source : given)
        source = splitName(source).second;
    connectSources(*edge.doors, given);
    return {};
}

Status chooseSinks(const RunWords& words, EngineHostOptions& options)
{
    std::vector<SinkUri> all;
    for (const std::string& text : words.sinks) {
        FS_TRY(SinkUri sink, resolveSinkUri(text));
        FS_TRY_STATUS(chooseOutput(options.edge.schema, sink));
        const auto refuse = [&sink](const std::string& why) {
            return Error{Errc::kInvalid, "--sink " + sink.uri + ": " + why};
        };
        const bool alone = sink.kind == SinkUri::Kind::kNull || sink.kind == SinkUri::Kind::kZmq;
        if (alone && words.sinks.size() > 1)
            return refuse("this kind cannot be combined with other sinks: remove it");
        if (all.size() == kSinksMax) return refuse("a job supports up to 64 sinks: remove one");
        for (const SinkUri& other : all) {
            if (other.mode != sink.mode)
                return refuse("the sinks of a job share one mode: give each the same mode=");
            const bool hasFile =
                sink.kind == SinkUri::Kind::kFile || other.kind == SinkUri::Kind::kFile
                || sink.kind == SinkUri::Kind::kFolder;
            if (isSameSink(other.uri, sink.uri)
                || (hasFile && isSameSink("csv:" + other.target, "csv:" + sink.target)))
                return refuse("another sink has the same file, table or topic: rename one");
        }
        all.push_back(sink);
    }
    if (all.empty()) return {};
    options.sink = all.front();
    options.moreSinks.assign(all.begin() + 1, all.end());
    return {};
}

Result<OperatorSpec> operatorOf(const RunWords& words)
{
    std::string drills;
    for (const std::string& text : words.operators)
        withoutDrills(text, drills);
    FS_TRY(OperatorSpec spec,
           parseOperator(isWork(words) ? words.operators[0] : "aggregate" + drills));
    if (!spec.workByValue || !words.value.empty()) return spec;
    return invalid("--operator", words.operators[0], "it with --value, the field with the cost");
}

Status chooseProvisioner(const RunWords& words, ControlOptions& control)
{
    constexpr std::int64_t kLongestMs = 24h / 1ms;
    if (words.provisioner != "local")
        return Error{Errc::kInvalid,
                     "--provisioner: a single process supports only local: for exec: or "
                     "kubernetes:, create a cluster with `foreshard cluster init`"};
    if (!words.provisionDelay.empty()) {
        const std::int64_t ms = parseSpanMs(words.provisionDelay).value_or(-1);
        if (ms < 0 || ms > kLongestMs)
            return invalid("--provision-delay", words.provisionDelay, "0 to 1d, such as 30s");
        control.provisionDelay = std::chrono::milliseconds(ms);
    }
    if (words.provisionTimeout.empty()) return {};
    const std::int64_t ms = parseSpanMs(words.provisionTimeout).value_or(-1);
    if (ms < 1000 || ms > kLongestMs)
        return invalid("--provision-timeout", words.provisionTimeout, "1s to 1d, such as 10m");
    control.provisionTimeout = std::chrono::milliseconds(ms);
    return {};
}

Result<AlertSettings> alertSettingsOfRun(const RunWords& words)
{
    FS_TRY(AlertSettings settings, alertSettingsOf(words.alerts));
    settings.isBatch = words.untilEnd;
    return settings;
}

}  // namespace

Status useScenario(RunWords& words)
{
    if (words.scenario.empty()) return {};
    FS_TRY(const Scenario scenario, scenarioNamed(words.scenario));
    if (scenario.name == kDailyPeakScenario) useDailyPeak(scenario, words);
    if (words.source.empty()) words.source = "synth:shop?rate=50000";
    FS_TRY(const SourceUri uri, parseSourceUri(words.source));
    const bool shop = uri.kind == SourceKind::kSynth && uri.name == "shop";
    if (!shop || uri.parameters.contains("scenario")) {
        return Error{
            Errc::kInvalid,
            "--scenario " + scenario.name + " with --source " + words.source
                + ": scenarios need the synthetic shop: remove --source, or use synth:shop?rate=N"};
    }
    if (const auto rate = uri.parameters.find("rate");
        rate != uri.parameters.end() && rate->second == "0") {
        return Error{Errc::kInvalid, "--scenario " + scenario.name + " with --source "
                                         + words.source
                                         + ": a scenario is timed, but this stream is not "
                                           "paced: add a rate, such as rate=50000"};
    }
    words.source = "synth:shop?scenario=" + scenario.name;
    for (const auto& [name, value] : uri.parameters)
        words.source += "&" + name + "=" + value;
    const auto fill = [](std::string& word, const char* usual) {
        if (word.empty()) word = usual;
    };
    fill(words.type, "type");
    fill(words.key, "article");
    if (words.aggregates.empty()) fill(words.value, "amount");
    // Waits as a call to elsewhere would: a quarter of each node, so that one that is near its
    // limit stands out: the one with the hot key. With twice as much every shard is high in a sale.
    if (words.operators.empty()) words.operators = {"work?scale=0.8"};
    // A demo left open all day must not fill the disk.
    if (words.retain == 0 && words.retainAge.empty()) {
        words.retain = 256U << 20U;
        words.segmentBytes = std::min<std::uint64_t>(words.segmentBytes, 8U << 20U);
    }
    return {};
}

Result<RowLimit> parseRowLimit(const std::string& flag, const std::string& text)
{
    RowLimit limit{text};
    const bool share = limit.isShare();
    if (text.empty()) return limit;
    limit.most = parseNumber(text.substr(0, text.size() - (share ? 1 : 0))).value_or(-1);
    if (limit.most >= 0 && (!share || limit.most <= 100)) return limit;
    return Error{
        Errc::kInvalid,
        flag + " " + text + ": invalid value: use a number of rows, or a percentage such as 1%"};
}

Result<StreamSchema> streamSchema(const RunWords& words)
{
    if (buildsPipeline(words)) {
        FS_TRY(const SqlJob job, pipelineOf(words));
        return job.schema;
    }
    if (!words.aggregates.empty() && !words.value.empty()) {
        return Error{Errc::kInvalid,
                     "--agg and --value conflict: both define the aggregates: use only one; "
                     "--value F means count,sum(F),min(F),max(F)"};
    }
    StreamSchema schema{words.source, words.pattern,   words.key,        words.time,  words.type,
                        words.value,  words.recordMax, words.aggregates, words.where, words.lets};
    schema.dialect = words.dialect;
    if (words.currentRules) schema.dialect.emplace_back(kCurrentRulesWord);
    FS_TRY_STATUS(addSources(words, schema));
    PosixDisk disk;
    std::string drills;
    for (const std::string& given : words.operators) {
        const std::string text = withoutDrills(given, drills);
        if (isWork(words) || (words.operators.size() == 1 && text == "aggregate")) break;
        FS_TRY(schema.operators.emplace_back(), describeOperator(disk, text));
    }
    // What is wrong with an expression is said before a data directory is made.
    for (std::size_t i = 0; i < std::max<std::size_t>(1, schema.sources.size()); ++i) {
        FS_TRY([[maybe_unused]] const RowShaper shaper, RowShaper::make(schema, i, {}));
    }
    return schema;
}

Result<EngineHostOptions> engineOptions(const RunWords& words)
{
    if (buildsPipeline(words)) return pipelineOptions(words);
    FS_TRY(const StreamSchema schema, streamSchema(words));
    return engineOptions(words, schema);
}

Result<EngineHostOptions> engineOptions(const RunWords& words, const StreamSchema& schema)
{
    EngineHostOptions options;
    ControlOptions& control = options.control;
    EdgeOptions& edge = options.edge;
    edge.schema = schema;
    options.adoptSource = words.adoptSource;
    FS_TRY_STATUS(openDoors(words, edge));
    FS_TRY_STATUS(fitToJob(words, edge));
    FS_TRY(edge.ratePerSecond, parseRate(words.rate));
    edge.finishAtEnd = words.untilEnd;
    edge.keepOpen = words.keepOpen;
    FS_TRY_STATUS(setRetention(words, edge));
    edge.boxes.segmentBytesMax = words.segmentBytes;
    edge.boxes.compress = words.compress;
    FS_TRY(edge.boxes.syncEvery, parseDurability(words.durability));
    edge.lowSpaceBytes = words.diskReserve;
    FS_TRY_STATUS(chooseSinks(words, options));
    FS_TRY(options.operatorSpec, operatorOf(words));
    FS_TRY_STATUS(setTargets(words, options));
    FS_TRY(control.capacityClock, parseCapacityClock(words.capacityClock));
    if (words.routing != "keyed" && words.routing != "class") {
        return invalid("--routing", words.routing, "keyed or class");
    }
    const std::optional<StandbyFor> standby = named<StandbyFor>(words.standby);
    if (!standby) return invalid("--standby", words.standby, "none, high or all");
    control.standby = *standby;
    control.moveBytesPerSecond = words.moveBytes;
    const std::optional<BalanceMode> balance = named<BalanceMode>(words.balance);
    if (!balance) return invalid("--balance", words.balance, "off, propose or auto");
    control.balance = *balance;
    control.routing = words.routing == "class" ? RoutingMode::kClass : RoutingMode::kKeyed;
    if (words.onPoison != "skip" && words.onPoison != "stop") {
        return invalid("--on-poison", words.onPoison, "skip or stop");
    }
    control.onPoison = words.onPoison == "stop" ? OnPoison::kStop : OnPoison::kSkip;
    if (!(words.operatorTimeout >= 0.05 && words.operatorTimeout <= 86'400))
        return invalid("--operator-timeout", std::to_string(words.operatorTimeout),
                       "0.05 to 86400 seconds");
    options.operatorTimeout = Nanos{static_cast<std::int64_t>(words.operatorTimeout * 1e9)};
    if (words.stateMemory != 0 && words.stateMemory < kStateMemoryMin)
        return invalid("--state-memory", std::to_string(words.stateMemory),
                       "at least 1MB, or 0 for no limit");
    options.stateMemory = words.stateMemory;
    control.dataDirectory = words.data;
    control.sourceUri = sourcesOf(edge.schema);
    control.reserveBytes = words.diskReserve == 0 ? 0 : kReserveFileBytes;
    control.untilEnd = words.untilEnd;
    control.keepCheckpoints = words.keepCheckpoints;
    if (!words.checkpoints.empty())
        FS_TRY_STATUS(checkRepositoryUri(words.checkpoints).during("--checkpoints"));
    options.repository = words.checkpoints;
    options.historyBytes = words.historyBytes;
    options.members = words.members;
    options.membersEndpoint = words.membersAt;
    options.nodesGiven = words.nodes != 0;
    options.shardsGiven = words.shards != 0;
    FS_TRY_STATUS(chooseNodes(words, control));
    control.shards = words.shards != 0 ? words.shards : traitsOf(schema).defaultShards;
    control.policy = fitted(control.policy, words.retain, control.nodes);
    if (control.shards > kSlotCount) {
        return invalid("--shards", std::to_string(control.shards),
                       "1 to " + std::to_string(kSlotCount));
    }
    FS_TRY_STATUS(chooseProvisioner(words, control));
    FS_TRY(options.alerts, alertSettingsOfRun(words));
    FS_TRY_STATUS(checkEndpoints(words));
    FS_TRY_STATUS(chooseModel(words, options));
    options.modulePaths = predictorModulePaths();
    options.listenEndpoint = words.listen;
    options.security = words.security;
    return options;
}

bool hasLatencyBudget(const StreamSchema& schema)
{
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i)
        if (!isBrokerUri(sourceText(schema, i))) return false;
    return traitsOf(schema).logsDerivedRows;
}

}  // namespace foreshard

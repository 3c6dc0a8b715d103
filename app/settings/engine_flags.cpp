#include "app/settings/engine_flags.h"

#include "app/settings/add_option.h"
#include "app/settings/row_options.h"
#include "engine/common/model/byte_size.h"
#include "engine/connectors/source/shop_script.h"
#include "engine/server/config/stored_settings.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

// Where records come from, and what of them counts.
void addStreamOptions(CLI::App& command, RunWords& words)
{
    CLI::Option* source =
        addOption(
            command,
            "--source csv:FILE|jsonl:FILE|json:FILE|lines:FILE|parquet:FILE|-|"
            "zmq:ENDPOINT|synth:NAME",
            words.moreSources,
            "the input. FILE may be compressed, a folder, 'logs/*.csv', or - (standard input). "
            "zmq: receives from `foreshard produce`. synth:NAME?rate=R&count=N&seed=S generates "
            "records. kafka:BROKERS/TOPIC[,TOPIC] and nats:URL/STREAM read a broker, with "
            "?format=json|csv|bytes|lines|avro|protobuf, registry=URL, start=latest, on-loss=skip, "
            "settings=FILE. For several "
            "sources, repeat with NAME=URI")
            ->allow_extra_args(false)
            ->required();
    std::string names;
    std::string acts;
    for (const Scenario& scenario : scenarios()) {
        names += (names.empty() ? "" : "|") + scenario.name;
        acts += "; " + scenario.name + ": " + scenario.what;
    }
    addOption(command, "--scenario " + names, words.scenario,
              "run a demo instead of --source: a synthetic online shop" + acts)
        ->each([source](const std::string&) { source->required(false); });
    addOption(command, "--key FIELD", words.key, "field to group by; for several: customer,region");
    addOption(command, "--value FIELD", words.value,
              "numeric field to aggregate: computes its count, sum, min and max");
    addOption(
        command, "--agg LIST", words.aggregates,
        "comma-separated aggregates, instead of --value: count, count(F), sum(F), avg(F), min(F), "
        "max(F), first(F), last(F), stddev(F), distinct(F), quantile(F,Q); each may end in FILTER "
        "(WHERE EXPR) and AS NAME");
    addOption(command, "--time FIELD", words.time, "field with the event time");
    addOption(command, "--type FIELD", words.type, "field with the record type");
    addOption(command, "--pattern REGEX", words.pattern,
              "for lines: common, combined, syslog, or a regular expression with groups "
              "(?P<name>...); a value of - is read as 0");
    addDialectOptions(command, words.dialect);
    command.add_flag("--follow", words.follow,
                     "keep reading across file rotation (rename or copy and truncate), and after a "
                     "FIFO's writers close it");
    addOption(command, "--file-order event-time|name|time|found", words.fileOrder,
              "order in which several files are read (default: merged by event-time if the job "
              "uses it, else name)");
    command.add_flag("--adopt-source", words.adoptSource,
                     "resume from a source that was moved or renamed");
}

void addPipelineOptions(CLI::App& command, RunWords& words)
{
    const auto replaceSource = [source = command.get_option("--source")](const std::string&) {
        source->required(false);
    };
    addOption(command, "--sql FILE", words.sqlFile,
              "the job as SQL statements, instead of --source and the flags that describe a job")
        ->each(replaceSource);
    addOption(command, "--query SQL", words.sql, "like --sql, with the statements as the value")
        ->each(replaceSource)
        ->excludes("--sql");
    addOption(command, "--unnest FIELD", words.unnest,
              "process each element of this JSON array as a row: --unnest items --key items.sku; "
              "repeatable")
        ->allow_extra_args(false);
    addOption(command, "--envelope debezium", words.envelope,
              "read change events, so that updates and deletes correct the aggregates")
        ->check(CLI::IsMember({"debezium"}));
}

// What is done with them.
void addOperatorOptions(CLI::App& command, RunWords& words)
{
    addOption(
        command, "--where EXPR", words.where,
        "only process rows that match this SQL condition: \"total > 100 AND country = 'DE'\"");
    addOption(command, "--let NAME=EXPR", words.lets,
              "define a computed field that other flags can use: 'net=total / 1.19'; repeatable")
        ->allow_extra_args(false);
    addOption(command, "--set NAME.OPTION=VALUE", words.sourceOptions,
              "set key, time, type, pattern, where, let, delimiter... for one of several sources: "
              "b.key=order_id")
        ->allow_extra_args(false);
    addOption(
        command,
        "--operator "
        "aggregate|window:tumbling|window:sliding|window:session|topk|distinct|dedup|join|lua:FILE|"
        "plugin:FILE|work",
        words.operators,
        "the operator to run (default: aggregate); quote it in the shell; for several, repeat with "
        "NAME=OPERATOR. window:tumbling?size=60s, window:sliding?size=60s&every=10s, "
        "window:session?gap=30s, each with &early=1s and &agg=LIST; topk?k=10 ranks keys, with "
        "&by=COLUMN and &size=1h; topk?k=3&of=FIELD ranks each key's records; distinct?of=FIELD; "
        "dedup?within=10m; join?within=60s&kind=inner|left|right|full, or with before= and after= "
        "instead of within=. &lateness=10s waits for out-of-order "
        "records, &keep=7d limits how long results are kept, &select=F,G selects output fields. "
        "&idle=1m closes windows on a quiet stream. A size may be in w, mo or y, with &zone= and "
        "&offset=. "
        "For tests: work?scale=S&mode=busy|wait&state=small|large consumes time, and "
        "?poison=throw|crash|hang|flaky:KEY fails on that key")
        ->allow_extra_args(false);
}

// Options for failover.
void addMemberOptions(CLI::App& command, RunWords& words)
{
    command
        .add_option("--members", words.members,
                    "members of the control log (default: 1); with 3 or 5, control survives the "
                    "failure of one")
        ->check(CLI::IsMember({1, 3, 5}));
    addOption(command, "--members-at ENDPOINT", words.membersAt,
              "endpoint at which `foreshard member` processes join; by default the members run in "
              "this process");
    addOption(command, "--standby none|high|all", words.standby,
              "shards with a live copy on a second node for fast failover (default: none); high: "
              "only heavily loaded shards");
    addOption(command, "--balance off|propose|auto", words.balance,
              "response to a forecast overload (default: propose): propose suggests a plan, auto "
              "moves and "
              "splits shards, off does nothing");
    addOption(command, "--capacity-clock wall|SPEED", words.capacityClock,
              "clock of the load history and autoscaling; for a replay, 600x@2014-10-06T00:00");
    addOption(command, "--move-bytes BYTES", words.moveBytes,
              "limit on state moved between nodes by plans, in bytes per second; 0: no limit");
    addOption(command, "--provisioner local|exec:COMMAND|kubernetes:STATEFULSET", words.provisioner,
              "how autoscaling starts and stops nodes (default: local); the others need a cluster");
    addOption(command, "--provision-delay DURATION", words.provisionDelay,
              "start-up delay of the local provisioner, to imitate slower machines, e.g. 30s");
    addOption(command, "--provision-timeout DURATION", words.provisionTimeout,
              "report and repeat a request to the provisioner after this long (default: 10m)");
}

void addAutoscaleOptions(CLI::App& command, AutoscaleWords& words)
{
    addOption(command, "--autoscale MIN..MAX", words.nodes,
              "add and remove nodes with the load, within these limits");
    addOption(command, "--autoscale-mode off|propose|auto", words.mode,
              "propose only reports the wanted node count (default with --autoscale: auto)");
    addWaitTargetOptions(command, words);
}

void addAlertOptions(CLI::App& command, AlertWords& words)
{
    addOption(command, "--alert-to URL|exec:COMMAND", words.target,
              "webhook or command that is notified when an incident begins, changes or ends");
    addOption(command, "--alert-lag TIME", words.lag, "lag that raises an alert (default: 10s)");
    addOption(command, "--alert-name NAME", words.name,
              "name of the job in notifications (default: that of its directory or cluster)");
}

std::string bytesOfSize(const std::string& size)
{
    if (const std::optional<std::uint64_t> bytes = parseMemorySize(size))
        return std::to_string(*bytes);
    throw CLI::ValidationError("'" + size + "' is not a whole size such as 1536MB or 2GB");
}

// What lies on the disk, and for how long.
void addStorageOptions(CLI::App& command, RunWords& words)
{
    addOption(command, "--state-memory SIZE", words.stateMemory,
              "memory for the process, such as 2GB; state that does not fit spills to disk "
              "(default: 0, no limit)")
        ->transform(bytesOfSize);
    addOption(command, "--disk-reserve BYTES", words.diskReserve,
              "pause reading when free disk space falls below this many bytes (64 MiB); 0: never");
    addOption(command, "--retain-bytes BYTES", words.retain,
              "bytes of already checkpointed records to retain; 0: all");
    command
        .add_option("--keep-checkpoints", words.keepCheckpoints,
                    "older checkpoints kept per shard, for `ctl rewind`")
        ->check(CLI::Range(0U, 1000U));
    addOption(command, "--checkpoints dir:PATH|jetstream:SERVERS|s3:URL", words.checkpoints,
              "checkpoint repository; the copies in --data become a cache");
    addOption(command, "--history-bytes BYTES", words.historyBytes,
              "size limit of the event and metrics history (64 MiB); 0: no history");
    addOption(command, "--retain-age AGE", words.retainAge,
              "retain checkpointed records this long, e.g. 7d, 12h, 30m; with --retain-bytes, the "
              "stricter limit applies");
    addOption(command, "--retain-derived AGE", words.retainDerived,
              "retain the rows between a SQL job's stages this long, and keep the source records");
    addOption(command, "--segment-bytes BYTES", words.segmentBytes,
              "size of a buffer box segment (64 MiB)")
        ->check(CLI::Range(4096U, 1U << 30U));
    command.add_flag("--compress", words.compress,
                     "compress buffer box segments once they are full");
}

// "64MB" and "64MiB" are 64000000 and 67108864; anything else stays as it is.
std::string plainBytes(std::string text)
{
    const std::optional<std::uint64_t> bytes = parseByteSize(text);
    return bytes ? std::to_string(*bytes) : std::move(text);
}

}  // namespace

void addWaitTargetOptions(CLI::App& command, AutoscaleWords& words)
{
    addOption(command, "--max-wait DURATION", words.maxWait,
              "for autoscaling: a record that waits longer to be processed is late (10s)");
    addOption(command, "--late-share PERCENT", words.lateShare,
              "for autoscaling: the share of records that may exceed --max-wait (1%)");
}

void addJobOptions(CLI::App& command, RunWords& words)
{
    addStreamOptions(command, words);
    addPipelineOptions(command, words);
    addOption(command, "--data DIR", words.data, "data directory")->required();
    addOperatorOptions(command, words);
}

void addEngineOptions(CLI::App& command, RunWords& words)
{
    addJobOptions(command, words);
    addOption(command, "--on-poison skip|stop", words.onPoison,
              "action when the operator fails 3 times on a record (default: skip): write it to the "
              "dead-letter log, or stop the engine");
    addOption(command, "--max-rejects N|P%", words.maxRejects,
              "skip up to this many rejected rows; beyond that, a run stops with exit code 1, and "
              "a cluster's job stops reading");
    addOption(command, "--on-bad-change stop|skip", words.onBadChange,
              "action when a changelog table cannot apply a change (default: stop)")
        ->check(CLI::IsMember({"stop", "skip"}));
    addOption(command, "--operator-timeout SECONDS", words.operatorTimeout,
              "seconds the operator may spend on one record (default: 10); exceeding this counts "
              "as a failure")
        ->check(CLI::Range(0.05, 86'400.0));
    command.add_option("--nodes", words.nodes, "number of nodes (default: 4)")
        ->check(CLI::Range(1U, 256U));
    command
        .add_option("--shards", words.shards,
                    "shards (default: 16); with SQL, per stage (default: 4)")
        ->check(CLI::Range(1U, kSlotCount));
    addMemberOptions(command, words);
    addAutoscaleOptions(command, words.autoscale);
    addAlertOptions(command, words.alerts);
    addOption(command, "--policy target:TIME|promise|promise:LIMITS|classes|fixed:MS", words.policy,
              "checkpoint interval policy (default: the recovery target target:1s, or target:5s "
              "with partitions)");
    addOption(command, "--latency-budget TIME", words.latencyBudget,
              "the longest that a SQL job's rows wait in Kafka or NATS to share a batch (default: "
              "300ms with partitions, otherwise 0)");
    addOption(command, "--routing keyed|class", words.routing,
              "route records to shards by key hash or by load class (default: keyed)");
    addOption(command, "--rate N|max", words.rate, "records per second (max)");
    addOption(command,
              "--sink "
              "null:|jsonl:FILE|csv:FILE|sqlite:FILE|postgres:CONNINFO|kafka:ADDRESS|nats:ADDRESS|"
              "parquet:DIR|zmq:ENDPOINT",
              words.sinks,
              "the output (null:), with ?mode=committed (default) or ?mode=immediate; repeatable")
        ->allow_extra_args(false);
    addOption(command, "--durability sync|interval:MS|none", words.durability,
              "when records are synced to disk (default: sync)");
    addOption(command, "--predictor off|ENDPOINT", words.predictor,
              "off: use measured load only; ENDPOINT: use a `foreshard predictor` service; by "
              "default the predictor runs in this process");
    addOption(command, "--model FILE", words.model,
              "TorchScript model; its manifest must be in the same folder");
    addOption(command, "--capacity-model linear|FILE", words.capacityModel,
              "long-horizon model from `predict train --capacity` (the bundled one)");
    addOption(command, "--model-key FILE", words.modelKeys,
              "require a model to be signed with this public key from `foreshard keys new`, unless "
              "it is the bundled model; repeatable");
    addOption(command, "--record-max BYTES", words.recordMax,
              "maximum record size in bytes (1 MiB)")
        ->check(CLI::Range(64U, 16U << 20U));
    addStorageOptions(command, words);
    command.add_flag("--until-end", words.untilEnd, "stop at the end of the source");
    command.add_flag("--keep-open", words.keepOpen,
                     "leave windows open at the end of the source, for the next run");
}

void takeFirstSource(RunWords& words)
{
    if (words.moreSources.empty()) return;
    words.source = words.moreSources.front();
    words.moreSources.erase(words.moreSources.begin());
}

void takePlainNumbersOnly(CLI::App& app)
{
    const auto plain = [](const std::string& text) {
        const char* const last = text.data() + text.size();
        std::uint64_t number = 0;
        const auto [end, error] = std::from_chars(text.data(), last, number);
        const bool sound =
            error == std::errc{} && end == last && (text.size() == 1 || text.front() != '0');
        return sound ? std::string() : "'" + text + "' is not a whole number such as 0 or 4096";
    };
    for (CLI::Option* option : app.get_options()) {
        if (!option->get_type_name().starts_with("UINT")) continue;
        option->check(plain, "");
        if (option->get_option_text().starts_with("BYTES")) option->transform(plainBytes);
    }
    for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; }))
        takePlainNumbersOnly(*command);
}

bool isEngineOption(const std::string& name)
{
    RunWords words;
    CLI::App engine;
    addEngineOptions(engine, words);
    return engine.get_option_no_throw("--" + name) != nullptr;
}

Result<RunWords> parseEngineOptions(const RunSettings& settings)
{
    RunWords words;
    CLI::App engine;
    addEngineOptions(engine, words);
    takePlainNumbersOnly(engine);
    std::vector<std::string> arguments;
    for (const auto& [name, values] : settings)
        for (const std::string& value : values)
            if (!value.empty()) arguments.emplace_back("--").append(name).append("=").append(value);
    std::ranges::reverse(arguments);  // as CLI11 wants them
    try {
        engine.parse(arguments);
    } catch (const CLI::Error& error) {
        return Error{Errc::kInvalid, error.what()};
    }
    takeFirstSource(words);
    return words;
}

}  // namespace foreshard

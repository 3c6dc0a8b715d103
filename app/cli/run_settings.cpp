#include "app/cli/run_settings.h"

#include "app/cli/add_option.h"
#include "app/cli/commands.h"
#include "app/cli/config_file.h"
#include "app/cli/row_options.h"
#include "app/cli/usage_advice.h"
#include "engine/source/shop_script.h"

#include <algorithm>
#include <array>
#include <sstream>

namespace foreshard {
namespace {

// Of one process, or of its end: machines have their own.
constexpr std::array<std::string_view, 6> kOfOneProcess = {"data",       "nodes",       "members",
                                                           "members-at", "checkpoints", "scenario"};

// Where records come from, and what of them counts.
void addStreamOptions(CLI::App& command, RunWords& words)
{
    CLI::Option* source =
        addOption(command,
                  "--source csv:FILE|jsonl:FILE|json:FILE|lines:FILE|-|zmq:ENDPOINT|synth:NAME",
                  words.moreSources,
                  "where records come from; FILE may be compressed, a folder, 'logs/*.csv', or - "
                  "(standard input); zmq: takes what "
                  "`foreshard produce` pushes; synth:NAME?rate=R&count=N&seed=S makes them up; "
                  "kafka:BROKERS/TOPIC[,TOPIC] and nats:URL/STREAM read a broker, with "
                  "?format=json|csv|bytes|lines, start=latest, on-loss=skip, settings=FILE; "
                  "several files: NAME=URI again and again")
            ->allow_extra_args(false)
            ->required();
    std::string names;
    std::string acts;
    for (const Scenario& scenario : scenarios()) {
        names += (names.empty() ? "" : "|") + scenario.name;
        acts += "; " + scenario.name + ": " + scenario.what;
    }
    addOption(command, "--scenario " + names, words.scenario,
              "a demo instead of --source: a made-up online shop and its cluster" + acts)
        ->each([source](const std::string&) { source->required(false); });
    addOption(command, "--key FIELD", words.key,
              "field that keys the state; several: customer,region");
    addOption(command, "--value FIELD", words.value,
              "numeric field to aggregate: keeps its count, sum, min and max");
    addOption(command, "--agg LIST", words.aggregates,
              "what to keep of a key instead: count, sum(F), avg(F), min(F), max(F), "
              "first(F), last(F), stddev(F), distinct(F), quantile(F,Q); parted by "
              "commas");
    addOption(command, "--time FIELD", words.time, "field with the event time");
    addOption(command, "--type FIELD", words.type, "field with the record type");
    addOption(command, "--pattern REGEX", words.pattern,
              "lines: expression with groups (?P<name>...); a value - counts as 0");
    addDialectOptions(command, words.dialect);
    command.add_flag("--follow", words.follow,
                     "go on through rotation, by renaming or by copy and truncation, and behind "
                     "the writers of a FIFO");
    addOption(command, "--file-order name|time|found", words.fileOrder,
              "which of several files that wait is read first (name)");
    command.add_flag("--adopt-source", words.adoptSource,
                     "the source of this --data was moved or renamed: go on in it");
}

// What is done with them.
void addOperatorOptions(CLI::App& command, RunWords& words)
{
    addOption(command, "--where EXPR", words.where,
              "only rows for which this SQL expression holds: \"total > 100 AND country = 'DE'\"");
    addOption(command, "--let NAME=EXPR", words.lets,
              "a field more, for all other flags: 'net=total / 1.19'; again for more")
        ->allow_extra_args(false);
    addOption(command, "--set NAME.OPTION=VALUE", words.sourceOptions,
              "key, time, type, pattern, where, let, delimiter... of one of several sources: "
              "b.key=order_id")
        ->allow_extra_args(false);
    addOption(
        command,
        "--operator "
        "aggregate|window:tumbling|window:sliding|window:session|topk|distinct|dedup|join|lua:FILE|"
        "plugin:FILE|work",
        words.operators,
        "what is done with the records (aggregate), in quotes; several: NAME=OPERATOR again and "
        "again. "
        "window:tumbling?size=60s, window:sliding?size=60s&every=10s, window:session?gap=30s, each "
        "with &early=1s and &agg=LIST; "
        "topk?k=10 of the keys, with &by=COLUMN and &size=1h; topk?k=3&of=FIELD of each key's "
        "records; distinct?of=FIELD; dedup?within=10m; join?within=60s&kind=inner|left. "
        "&lateness=10s waits for records out of order, &keep=7d bounds the results, &select=F,G "
        "names the fields of records that are put out. "
        "work?scale=S&mode=busy|wait&state=small|large costs time; drill: "
        "?poison=throw|crash|hang|flaky:KEY misbehaves on that key")
        ->allow_extra_args(false);
}

// Who goes on when one ends.
void addMemberOptions(CLI::App& command, RunWords& words)
{
    command
        .add_option("--members", words.members,
                    "members of the control log (1): with 3 or 5, control goes on when one ends")
        ->check(CLI::IsMember({1, 3, 5}));
    addOption(command, "--members-at ENDPOINT", words.membersAt,
              "endpoint where the other members join, each a `foreshard member`; "
              "usually they are in this process");
    addOption(command, "--standby none|high|all", words.standby,
              "shards that a second node follows all the time, to take over at once "
              "(none); high: those of load class high");
    addOption(command, "--balance off|propose|auto", words.balance,
              "when a node is about to have too much to do: propose (usual) says what "
              "would help, auto moves and splits shards, off does nothing");
    addOption(command, "--move-bytes BYTES", words.moveBytes,
              "bytes of state that plans bring to other nodes in a second; 0: no limit");
}

// What lies on the disk, and for how long.
void addStorageOptions(CLI::App& command, RunWords& words)
{
    addOption(command, "--disk-reserve BYTES", words.diskReserve,
              "bytes kept free on the disk: reading waits below (64 MiB); 0: none");
    addOption(command, "--retain-bytes BYTES", words.retain,
              "history kept behind checkpoints; 0: all");
    command
        .add_option("--keep-checkpoints", words.keepCheckpoints,
                    "older checkpoints kept per shard, for `ctl restore`")
        ->check(CLI::Range(0U, 1000U));
    addOption(command, "--checkpoints dir:PATH|jetstream:SERVERS|s3:URL", words.checkpoints,
              "keep checkpoints there; those in --data are only a cache then");
    addOption(command, "--history-bytes BYTES", words.historyBytes,
              "size of the history of events and samples (64 MiB); 0: none");
    addOption(command, "--retain-age AGE", words.retainAge,
              "keep history this long, e.g. 7d, 12h, 30m; with --retain-bytes the "
              "tighter one counts");
    addOption(command, "--segment-bytes BYTES", words.segmentBytes,
              "size of a buffer box segment (64 MiB)")
        ->check(CLI::Range(4096U, 1U << 30U));
    command.add_flag("--compress", words.compress,
                     "compress buffer box segments once they are full");
}

}  // namespace

void addEngineOptions(CLI::App& command, RunWords& words)
{
    addStreamOptions(command, words);
    addOption(command, "--data DIR", words.data, "data directory")->required();
    addOperatorOptions(command, words);
    addOption(command, "--on-poison skip|stop", words.onPoison,
              "what happens to a record on which the operator fails 3 times (skip): it "
              "goes to the dead-letter log, or the engine stops");
    addOption(command, "--operator-timeout SECONDS", words.operatorTimeout,
              "seconds the operator may take for one record (10); then it hangs, which "
              "counts as a try")
        ->check(CLI::Range(0.05, 86'400.0));
    command.add_option("--nodes", words.nodes, "downstream nodes (4)")->check(CLI::Range(1U, 256U));
    command.add_option("--shards", words.shards, "shards (16)")->check(CLI::Range(1U, kSlotCount));
    addMemberOptions(command, words);
    addOption(command, "--policy promise|promise:LIMITS|classes|fixed:MS", words.policy,
              "how checkpoint intervals are chosen (promise), e.g. "
              "promise:1s,10%,64MB or fixed:500");
    addOption(command, "--routing keyed|class", words.routing,
              "records go to shards by the hash of their key, or by load class (keyed)");
    addOption(command, "--rate N|max", words.rate, "records per second (max)");
    addOption(command,
              "--sink "
              "null:|jsonl:FILE|csv:FILE|sqlite:FILE|postgres:CONNINFO|kafka:ADDRESS|nats:ADDRESS|"
              "zmq:ENDPOINT",
              words.sink,
              "where outputs go (null:), with ?mode=committed (usual) or "
              "?mode=immediate");
    addOption(command, "--durability sync|interval:MS|none", words.durability,
              "how soon a record must be on the disk (sync)");
    addOption(command, "--predictor off|ENDPOINT", words.predictor,
              "follow measured load alone, or ask the `foreshard predictor` there; "
              "usually the program has its own");
    addOption(command, "--model FILE", words.model,
              "TorchScript model with its manifest beside it");
    addOption(command, "--model-key FILE", words.modelKeys,
              "public key of `foreshard keys new`; again for more: a model that none of "
              "them has signed is refused, unless it is the shipped one");
    addOption(command, "--record-max BYTES", words.recordMax, "longest record in bytes (1 MiB)")
        ->check(CLI::Range(64U, 16U << 20U));
    addStorageOptions(command, words);
    command.add_flag("--until-end", words.untilEnd, "end when the source does");
}

void takeFirstSource(RunWords& words)
{
    if (words.moreSources.empty()) return;
    words.source = words.moreSources.front();
    words.moreSources.erase(words.moreSources.begin());
}

Result<RunWords> runWordsOf(const Bytes& settings, std::vector<std::string>* unused)
{
    CLI::App whole;  // knows every key that the file may have
    int exitCode = 0;
    addRunCommand(whole, exitCode);
    const ConfigFile file(whole, ConfigFile::Manner::kSilent);
    RunWords words;
    CLI::App engine;
    addEngineOptions(engine, words);
    takePlainNumbersOnly(engine);
    try {
        std::istringstream text(settings);
        std::vector<std::string> arguments = {"--data=."};
        for (const CLI::ConfigItem& item : file.from_config(text)) {
            if (engine.get_option_no_throw("--" + item.name) == nullptr
                || std::ranges::count(kOfOneProcess, item.name) > 0) {
                if (unused != nullptr) unused->push_back(item.name);
                continue;
            }
            for (const std::string& value : item.inputs)
                if (!value.empty()) arguments.push_back("--" + item.name + '=' + value);
        }
        std::ranges::reverse(arguments);  // as CLI11 wants them
        engine.parse(arguments);
    } catch (const CLI::Error& error) {
        return Error{Errc::kInvalid,
                     file.placeOf(error.what()) + error.what() + ": correct its section [run]"};
    }
    takeFirstSource(words);
    return words;
}

}  // namespace foreshard

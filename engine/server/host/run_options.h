#pragma once
// The words of `foreshard run` (and of the console's embedded engine) turned into an engine's
// options.
#include "engine/server/host/autoscale_options.h"
#include "engine/server/host/engine_host.h"

#include <cstdint>
#include <string>

namespace foreshard {

// What a cluster stores for a job. Each setting has a line in config/stored_settings.cpp.
struct JobSettings {
    // A pipeline: see engine/server/sql/sql_job.h. Its `shards` are per stage, and 4 by default.
    std::string sqlFile;  // read if `sql` is empty
    std::string sql;
    std::string storedPlan;  // encoded; replaces the compiled one, so that a cluster's edges agree
    bool currentRules = true;  // false only for a cluster that is older: see job_rules.h
    std::vector<std::uint64_t> rewrittenStreams;  // see sink_rewrite.h

    std::string source;
    std::string pattern, key, time, type, value, aggregates;
    std::string where;
    std::vector<std::string> lets;           // NAME=EXPRESSION
    std::vector<std::string> operators;      // empty: aggregate
    std::vector<std::string> moreSources;    // behind `source`; all are NAME=URI then
    std::vector<std::string> sourceOptions;  // NAME.key=FIELD
    std::vector<std::string> dialect;        // OPTION=VALUE: source/dialect.h
    std::string fileOrder;                   // empty: see mergesFiles()
    std::vector<std::string> unnest;
    std::string envelope;
    bool follow = false;
    bool adoptSource = false;
    std::vector<std::string> sinks;

    std::uint32_t shards = 0;  // 0: 16, or what the data directory has
    std::string standby = "none";
    std::string policy;         // empty: the default recovery target
    std::string latencyBudget;  // empty: the default
    std::string routing = "keyed";
    std::string rate = "max";
    std::string durability = "sync";
    std::string onPoison = "skip";
    std::string onBadChange;  // empty: stop, unless `maxRejects` is above 0
    std::string maxRejects;
    double operatorTimeout = 10;    // seconds
    std::uint64_t stateMemory = 0;  // 0: no limit
    bool untilEnd = false;
    bool keepOpen = false;
    std::uint64_t recordMax = 1U << 20U;
    std::uint64_t retain = 0;  // bytes
    std::uint32_t keepCheckpoints = 0;
    std::string retainDerived;
    std::string retainAge;  // "7d", "12h", "30m"; empty: no limit
    std::uint64_t segmentBytes = 64U << 20U;
    bool compress = false;
    std::uint64_t diskReserve = 64U << 20U;  // reading waits while fewer bytes are free
};

// What a cluster stores for itself, in the same way.
struct ClusterSettings {
    std::uint64_t moveBytes = 0;
    std::string balance = "propose";
    AutoscaleWords autoscale;
    std::string provisioner = "local";
    std::string provisionDelay;    // empty: none
    std::string provisionTimeout;  // empty: the default
    AlertWords alerts;
    std::string capacityClock = "wall";
    std::string predictor;  // "", "off" or an endpoint
    std::string model;
    std::string capacityModel;
    std::vector<std::string> modelKeys;  // files of keys that a model must be signed with
    std::uint64_t historyBytes = 64U << 20U;
};

// Adds what belongs to one process.
struct RunWords : JobSettings, ClusterSettings {
    std::string scenario;  // the synthetic shop's scenario, or empty; see useScenario()
    std::string data;
    std::uint32_t nodes = 0;    // 0: 4, or what the data directory has
    std::uint32_t members = 0;  // 0: 1, or what the data directory has
    std::string membersAt;      // where the other members join; empty: they are in this process
    std::string listen;
    WireSecurity security;
    std::string checkpoints;  // the URI of their repository
    std::string sqlFolder;    // where the SQL's relative paths start; empty: the working directory
    std::string editedPlan;  // encoded; the running one, whose choices the compiler keeps
    std::string previousPlan;  // encoded; of the job that this one replaces and inherits from
    bool keepsEventTime = false;  // see sql::CompileOptions
    bool rereadsCatalog = false;  // instead of keeping the stored columns of database tables

    bool hasSql() const { return !sql.empty() || !sqlFile.empty(); }
};

// Gives a run with a scenario the shop's stream, its fields, an operator with work to do, and an
// end to its history, as far as nobody has said otherwise. Nothing without a scenario. kInvalid:
// there is none of this name, or the source is another one.
Status useScenario(RunWords& words);

// The stream and what is done with it; scripts and plug-ins are read. kInvalid names the flag.
// "100", "2.5%"; empty: not given. kInvalid names `flag`.
Result<RowLimit> parseRowLimit(const std::string& flag, const std::string& text);
Result<StreamSchema> streamSchema(const RunWords& words);

// kInvalid names the flag and the value.
Result<EngineHostOptions> engineOptions(const RunWords& words);
// The same for a stream that is known already.
Result<EngineHostOptions> engineOptions(const RunWords& words, const StreamSchema& schema);

// Whether the job's rows can wait in their sources to share a batch.
bool hasLatencyBudget(const StreamSchema& schema);

}  // namespace foreshard

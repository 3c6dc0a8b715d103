#include "tests/tidy/engine_folders.h"

namespace foreshard::tidy {
namespace {

// Between the ten top-level folders. docs/internals/modules.md describes them.
const FolderTable kLayers = {
    {"common", {}},
    {"storage", {"common"}},
    {"connectors", {"common"}},
    {"query", {"common", "storage", "connectors"}},
    {"forecast", {"common", "connectors"}},
    {"dataflow", {"common", "storage", "connectors", "query"}},
    {"control", {"common", "storage", "forecast"}},
    {"cluster", {"common", "storage", "connectors", "query", "dataflow", "control"}},
    {"job", {"common", "storage", "connectors", "query", "forecast", "dataflow", "control"}},
    {"simulation",
     {"common", "storage", "connectors", "query", "forecast", "dataflow", "control", "cluster",
      "job"}},
};

// Every folder outside common may include these, so the rows below omit them.
const Names kValueTypes = {"common/base", "common/model", "common/model/connectors",
                           "common/model/scaling"};

const FolderTable kCommon = {
    {"common/base", {}},
    {"common/env", {"common/base"}},
    {"common/env/real", {"common/base", "common/env", "common/model"}},
    {"common/env/sim", {"common/base", "common/env"}},
    {"common/env/zmq", {"common/base", "common/env", "common/env/real", "common/model"}},
    {"common/model", {"common/base", "common/model/scaling"}},
    {"common/model/connectors", {"common/base", "common/model"}},
    {"common/model/scaling", {"common/base", "common/model"}},
    {"common/sqlite", {"common/base"}},
    {"common/wire", {"common/base", "common/model", "common/model/scaling"}},
};

const FolderTable kStorage = {
    {"storage/box", {"common/env", "common/wire", "storage/correlation", "storage/journal"}},
    {"storage/checkpoint", {"common/env", "common/wire", "storage/journal", "storage/spill"}},
    {"storage/consensus", {"common/env", "common/wire", "storage/journal"}},
    {"storage/control_log",
     {"common/env", "common/wire", "storage/checkpoint", "storage/consensus", "storage/journal"}},
    {"storage/correlation", {"common/wire"}},
    {"storage/history", {"common/env", "common/sqlite", "common/wire"}},
    {"storage/journal", {"common/env", "common/wire"}},
    {"storage/spill", {"common/env", "common/wire"}},
};

const FolderTable kConnectors = {
    {"connectors/broker",
     {"common/env/real", "common/wire", "connectors/encoding", "connectors/format",
      "connectors/source", "connectors/source/shares"}},
    {"connectors/broker/logs",
     {"common/env", "common/env/real", "connectors/broker", "connectors/format"}},
    {"connectors/drivers",
     {"common/env", "common/env/real", "common/env/zmq", "connectors/broker", "connectors/format",
      "connectors/postgres", "connectors/sink", "connectors/sink/real", "connectors/source"}},
    {"connectors/encoding", {"common/wire"}},
    {"connectors/expression", {}},
    {"connectors/format", {"common/wire", "connectors/encoding", "connectors/expression"}},
    {"connectors/postgres",
     {"common/env/real", "common/wire", "connectors/broker", "connectors/encoding",
      "connectors/format", "connectors/sink/real", "connectors/source"}},
    {"connectors/repository",
     {"common/env", "common/env/real", "common/wire", "connectors/broker", "connectors/format",
      "connectors/source"}},
    {"connectors/repository/copies", {"common/env", "connectors/source"}},
    {"connectors/sink", {"common/env", "common/wire"}},
    {"connectors/sink/real",
     {"common/env", "common/env/real", "common/sqlite", "common/wire", "connectors/broker",
      "connectors/sink"}},
    {"connectors/source",
     {"common/env", "common/wire", "connectors/format", "connectors/source/shares"}},
    {"connectors/source/shares", {"common/wire", "connectors/format", "connectors/source"}},
};

const FolderTable kQuery = {
    {"query/compiled",
     {"common/wire", "connectors/format", "query/operator", "query/pipeline",
      "query/pipeline/operators", "query/pipeline/stage", "query/pipeline/table", "query/state"}},
    {"query/lookup",
     {"common/env/real", "common/sqlite", "connectors/format", "connectors/sink/real",
      "query/pipeline", "query/pipeline/scalar", "query/pipeline/steps", "query/pipeline/table"}},
    {"query/operator", {"common/env", "common/wire", "query/state"}},
    {"query/pipeline", {"common/wire"}},
    {"query/pipeline/operators",
     {"common/wire", "query/operator", "query/pipeline", "query/pipeline/scalar",
      "query/pipeline/steps", "query/state"}},
    {"query/pipeline/scalar",
     {"common/wire", "connectors/encoding", "connectors/format", "query/operator",
      "query/pipeline"}},
    {"query/pipeline/stage",
     {"query/operator", "query/pipeline", "query/pipeline/operators", "query/pipeline/scalar",
      "query/pipeline/steps", "query/pipeline/table", "query/state"}},
    {"query/pipeline/steps",
     {"connectors/encoding", "connectors/format", "query/operator", "query/pipeline",
      "query/pipeline/scalar"}},
    {"query/pipeline/table",
     {"common/wire", "connectors/format", "query/pipeline", "query/pipeline/scalar",
      "query/pipeline/steps"}},
    {"query/sql",
     {"connectors/format", "query/pipeline", "query/pipeline/operators", "query/pipeline/scalar"}},
    {"query/state", {"common/env", "common/wire", "storage/spill"}},
};

const FolderTable kForecast = {
    {"forecast/capacity", {"connectors/format"}},
    {"forecast/capacity/forecast", {"forecast/capacity"}},
    {"forecast/capacity/study", {"forecast/capacity", "forecast/capacity/forecast"}},
    {"forecast/predict", {"common/env", "common/wire", "forecast/capacity/forecast"}},
    {"forecast/predict/capacity",
     {"forecast/capacity", "forecast/capacity/forecast", "forecast/predict",
      "forecast/predict/training"}},
    {"forecast/predict/torch", {"forecast/predict"}},
    {"forecast/predict/training", {"common/env", "forecast/predict"}},
};

const FolderTable kDataflow = {
    {"dataflow/delivery", {}},
    {"dataflow/edge",
     {"common/env", "common/wire", "storage/box", "storage/control_log", "connectors/format",
      "connectors/source", "connectors/source/shares", "query/pipeline", "query/pipeline/operators",
      "query/pipeline/steps", "dataflow/delivery", "dataflow/edge/shuffle", "dataflow/edge/stages",
      "dataflow/sharding", "dataflow/shuffle"}},
    {"dataflow/edge/rounds", {"query/pipeline", "dataflow/edge/stages"}},
    {"dataflow/edge/shuffle",
     {"common/env", "common/wire", "connectors/format", "connectors/source", "query/pipeline",
      "dataflow/edge", "dataflow/edge/rounds", "dataflow/edge/stages", "dataflow/shuffle"}},
    {"dataflow/edge/stages",
     {"common/env", "common/wire", "query/pipeline", "query/pipeline/operators",
      "query/pipeline/scalar", "query/pipeline/steps", "dataflow/edge", "dataflow/edge/shuffle",
      "dataflow/shuffle"}},
    {"dataflow/node",
     {"common/env", "common/wire", "storage/checkpoint", "query/compiled", "query/operator",
      "query/state", "dataflow/delivery"}},
    {"dataflow/sharding", {}},
    {"dataflow/shuffle",
     {"common/env", "common/wire", "connectors/format", "connectors/source",
      "connectors/source/shares", "query/pipeline", "query/pipeline/operators",
      "query/pipeline/table"}},
};

const FolderTable kControl = {
    {"control",
     {"common/env", "common/wire", "storage/checkpoint", "storage/control_log", "storage/journal",
      "forecast/capacity", "forecast/predict", "control/memory", "control/plans", "control/pool",
      "control/scaling", "control/shards", "control/view"}},
    {"control/memory", {"common/wire", "storage/control_log", "control/view"}},
    {"control/plans",
     {"common/wire", "storage/control_log", "control/memory", "control/shards", "control/view"}},
    {"control/pool", {"control", "control/plans", "control/shards", "control/view"}},
    {"control/scaling",
     {"common/wire", "forecast/capacity", "control", "control/memory", "control/plans",
      "control/pool", "control/view"}},
    {"control/shards", {"common/wire", "storage/control_log", "control/view"}},
    {"control/view",
     {"common/wire", "storage/control_log", "forecast/capacity", "forecast/predict"}},
};

const FolderTable kCluster = {
    {"cluster/etcd", {"common/env", "common/env/real", "common/wire", "storage/control_log"}},
    {"cluster/membership",
     {"common/env", "common/wire", "storage/consensus", "storage/control_log", "control",
      "control/memory"}},
    {"cluster/nodes",
     {"common/env", "common/wire", "storage/control_log", "dataflow/node", "control",
      "control/pool", "cluster/membership", "cluster/partition/coordinator"}},
    {"cluster/partition/coordinator",
     {"common/env", "common/wire", "control", "control/view", "cluster/membership"}},
    {"cluster/partition/capacity",
     {"common/wire", "control/memory", "control/pool", "control/scaling", "cluster/membership",
      "cluster/partition/coordinator"}},
    {"cluster/overview",
     {"common/wire", "storage/control_log", "control/view", "cluster/partition/coordinator"}},
    {"cluster/partition/cuts",
     {"common/wire", "connectors/format", "connectors/source", "query/pipeline", "dataflow/edge",
      "dataflow/edge/stages"}},
    {"cluster/partition/log",
     {"common/env", "common/wire", "storage/box", "storage/control_log", "connectors/source",
      "query/pipeline", "dataflow/edge", "cluster/partition/cuts", "dataflow/shuffle",
      "storage/checkpoint", "storage/journal"}},
    {"cluster/partition/producers", {"common/wire", "cluster/partition/coordinator"}},
    {"cluster/partition/repair",
     {"common/env", "common/wire", "storage/checkpoint", "connectors/repository/copies",
      "connectors/source", "dataflow/shuffle", "cluster/partition/coordinator",
      "cluster/partition/log"}},
    {"cluster/partition/savepoint",
     {"common/wire", "storage/control_log", "dataflow/edge", "control/view", "cluster/membership",
      "cluster/partition/coordinator"}},
    {"cluster/replica",
     {"common/wire", "storage/box", "connectors/broker", "connectors/source", "dataflow/edge"}},
};

const FolderTable kJob = {
    {"job/archive",
     {"common/env",
      "common/wire",
      "storage/box",
      "storage/checkpoint",
      "storage/control_log",
      "storage/correlation",
      "storage/journal",
      "connectors/expression",
      "connectors/format",
      "connectors/source",
      "query/compiled",
      "query/operator",
      "query/pipeline",
      "query/pipeline/operators",
      "query/pipeline/scalar",
      "query/pipeline/steps",
      "query/pipeline/table",
      "query/sql",
      "query/state",
      "dataflow/sharding"}},
    {"job/assembly",
     {"common/env", "storage/consensus", "storage/control_log", "query/compiled", "query/operator",
      "query/pipeline", "forecast/predict", "dataflow/edge", "dataflow/node", "control",
      "job/archive"}},
    {"job/change",
     {"common/env", "common/wire", "connectors/sink", "connectors/source", "job/directory"}},
    {"job/directory", {"common/env",           "common/env/real",       "common/env/zmq",
                       "common/wire",          "storage/checkpoint",    "storage/consensus",
                       "storage/control_log",  "storage/journal",       "storage/spill",
                       "connectors/broker",    "connectors/drivers",    "connectors/expression",
                       "connectors/format",    "connectors/repository", "connectors/sink",
                       "connectors/sink/real", "connectors/source",     "query/compiled",
                       "query/operator",       "query/pipeline",        "query/pipeline/table",
                       "dataflow/node",        "job/archive",           "job/migration"}},
    {"job/generation",
     {"common/env",
      "common/wire",
      "storage/checkpoint",
      "storage/control_log",
      "connectors/broker",
      "connectors/format",
      "connectors/source",
      "query/compiled",
      "query/pipeline",
      "query/pipeline/stage",
      "query/state",
      "dataflow/edge/shuffle",
      "dataflow/edge/stages",
      "connectors/source/shares",
      "dataflow/edge",
      "dataflow/node",
      "dataflow/shuffle",
      "job/archive",
      "query/pipeline/operators",
      "storage/box"}},
    {"job/migration",
     {"common/env", "common/wire", "storage/box", "storage/checkpoint", "storage/control_log",
      "storage/journal", "connectors/source", "job/archive"}},
};

const FolderTable kSimulation = {
    {"simulation",
     {"common/env",
      "common/env/sim",
      "common/wire",
      "storage/control_log",
      "storage/journal",
      "storage/spill",
      "connectors/broker",
      "connectors/sink",
      "connectors/source",
      "query/compiled",
      "query/operator",
      "query/pipeline",
      "query/pipeline/stage",
      "query/pipeline/steps",
      "query/pipeline/table",
      "query/sql",
      "query/state",
      "forecast/predict",
      "dataflow/sharding",
      "cluster/nodes",
      "cluster/partition/coordinator",
      "cluster/partition/log",
      "cluster/partition/repair",
      "cluster/partition/savepoint",
      "job/archive",
      "cluster/partition/producers",
      "job/assembly",
      "job/change",
      "job/generation",
      "simulation/checkers",
      "simulation/partitions",
      "simulation/raft"}},
    {"simulation/checkers",
     {"common/env", "common/wire", "storage/checkpoint", "storage/control_log", "connectors/sink",
      "query/compiled", "query/operator", "query/pipeline", "query/pipeline/stage",
      "query/pipeline/table", "query/state", "dataflow/edge", "dataflow/sharding", "job/archive",
      "simulation"}},
    {"simulation/partitions",
     {"common/env",
      "common/env/sim",
      "common/wire",
      "storage/control_log",
      "connectors/broker",
      "connectors/sink",
      "connectors/source",
      "query/pipeline/table",
      "query/sql",
      "dataflow/shuffle",
      "cluster/membership",
      "cluster/partition/coordinator",
      "cluster/partition/log",
      "cluster/partition/repair",
      "cluster/nodes",
      "query/compiled",
      "cluster/partition/savepoint",
      "dataflow/edge/shuffle",
      "query/pipeline",
      "cluster/partition/producers",
      "dataflow/delivery",
      "job/archive",
      "job/change",
      "job/generation",
      "simulation",
      "simulation/checkers"}},
    {"simulation/raft", {"storage/consensus"}},
};

const Names* rowOf(std::string_view folder)
{
    for (const FolderTable* table : {&kCommon, &kStorage, &kConnectors, &kQuery, &kForecast,
                                     &kDataflow, &kControl, &kCluster, &kJob, &kSimulation}) {
        if (const auto row = table->find(folder); row != table->end()) return &row->second;
    }
    return nullptr;
}

std::string layerOf(std::string_view folder)
{
    return std::string(folder.substr(0, folder.find('/')));
}

}  // namespace

bool isEngineFolder(std::string_view folder)
{
    return kLayers.contains(layerOf(folder)) && rowOf(folder) != nullptr;
}

bool engineFolderMaySee(std::string_view from, std::string_view to)
{
    if (!isEngineFolder(from)) return false;
    const std::string layer = layerOf(from);
    if (layer != layerOf(to) && !kLayers.at(layer).contains(layerOf(to))) return false;
    return rowOf(from)->contains(to) || (layer != "common" && kValueTypes.contains(to));
}

}  // namespace foreshard::tidy

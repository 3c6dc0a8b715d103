# One static target per folder, from the lowest layer up. tests/tidy/engine_folders.cpp lists what
# each folder may include.
set(FORESHARD_ENGINE_FOLDERS
    common/base common/env common/env/real common/env/sim common/env/zmq common/http common/model
        common/sqlite common/wire
    storage/box storage/checkpoint storage/consensus storage/control_log storage/correlation
        storage/history storage/journal storage/spill
    connectors/broker connectors/broker/logs connectors/drivers connectors/encoding
        connectors/expression connectors/format connectors/repository connectors/repository/copies
        connectors/parquet connectors/sink
        connectors/sink/real connectors/source connectors/postgres
    query/adhoc query/compiled
        query/lookup query/operator query/pipeline query/pipeline/operators query/pipeline/scalar
        query/pipeline/stage query/pipeline/steps query/pipeline/table query/sql query/state
    forecast/capacity forecast/capacity/forecast forecast/capacity/study forecast/predict
        forecast/predict/capacity forecast/predict/torch forecast/predict/training forecast/warnings
    dataflow/delivery dataflow/edge dataflow/node dataflow/sharding dataflow/shuffle
    control
    cluster/etcd cluster/history cluster/jobs
    cluster/membership cluster/nodes cluster/overview cluster/partition/capacity
        cluster/partition/coordinator cluster/partition/cuts cluster/partition/log
        cluster/partition/producers cluster/partition/repair cluster/partition/savepoint
        cluster/replica cluster/worker
    job/archive job/assembly job/change job/directory job/edit job/generation job/migration
    server simulation simulation/raft)
foreach(folder IN LISTS FORESHARD_ENGINE_FOLDERS)
    add_subdirectory(${folder})
endforeach()

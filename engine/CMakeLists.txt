# One static target per folder. A folder sees only what it names here.
set(FORESHARD_ENGINE_FOLDERS base model env env/real env/zmq env/sim sqlite wire journal sharding delivery expression encoding format source broker broker/logs correlation box spill checkpoint
    repository consensus control/log operator node sink sink/real edge replica capacity predict predict/training predict/torch archive control cluster assembly history simulation
    capacity/forecast capacity/study predict/capacity simulation/raft etcd migration directory
    pipeline pipeline/scalar pipeline/steps pipeline/table pipeline/operators pipeline/stage sql lookup partition/cuts partition/log)
list(APPEND FORESHARD_ENGINE_FOLDERS partition/coordinator)
list(APPEND FORESHARD_ENGINE_FOLDERS partition/shuffle)
foreach(folder IN LISTS FORESHARD_ENGINE_FOLDERS)
    add_subdirectory(${folder})
endforeach()

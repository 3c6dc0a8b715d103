# Pure: what one member of the replicated control log decides.
fs_add_module(engine_consensus_core
    SOURCES follower_progress.cpp raft_core.cpp raft_disk.cpp raft_leader.cpp raft_log.cpp role_text.cpp
    DEPENDS fs_engine_model)
# How it meets the world.
fs_add_module(engine_consensus
    SOURCES member_door.cpp raft_journal.cpp raft_member.cpp
    DEPENDS fs_engine_consensus_core fs_engine_journal)

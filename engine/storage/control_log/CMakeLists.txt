fs_add_module(engine_control_log
    SOURCES assignment_core.cpp control_member.cpp control_reader.cpp control_state.cpp
        savepoints.cpp dead_letter_core.cpp leader_history.cpp
        letter_places.cpp single_control_log.cpp
        suspect_core.cpp suspect_store.cpp slot_ranges.cpp unsettled.cpp
    DEPENDS fs_engine_journal fs_engine_checkpoint fs_engine_consensus)

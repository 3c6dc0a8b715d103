# The console's connections to an engine, a data directory or a recording.
fs_add_module(app_links
    SOURCES archive_link.cpp console_insight.cpp console_rehearsal.cpp kept_history.cpp network_link.cpp recording.cpp
        remembered_rows.cpp result_rows.cpp sound_times.cpp stream_preview.cpp
        awaited_replies.cpp history_fetcher.cpp row_tracer.cpp
    DEPENDS fs_server_host fs_server_report fs_engine_rehearsal fs_ui_bridge)

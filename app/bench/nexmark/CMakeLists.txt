# `foreshard bench nexmark`.
fs_add_module(app_bench_nexmark
    SOURCES auction_events.cpp nexmark_bench.cpp
    DEPENDS fs_app_bench)

file(GLOB queries CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/resources/nexmark/q*.sql)
list(SORT queries COMPARE NATURAL)
set(all "")
foreach(file ${PROJECT_SOURCE_DIR}/resources/nexmark/tables.sql ${queries})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(READ ${file} text)
    string(APPEND all "${text}----\n")
endforeach()
file(CONFIGURE OUTPUT nexmark.sql CONTENT "@all@" @ONLY)
fs_embed_text(fs_app_bench_nexmark kNexmarkSql ${CMAKE_CURRENT_BINARY_DIR}/nexmark.sql)
fs_keep_own_units(fs_app_bench_nexmark)

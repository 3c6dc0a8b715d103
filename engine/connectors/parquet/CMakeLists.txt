# Parquet files as a source and as a sink. Only the optional module in arrow/ knows the file format.
fs_add_module(engine_parquet
    SOURCES column_text.cpp output_columns.cpp output_values.cpp parquet_address.cpp
        parquet_copies.cpp parquet_dataset.cpp parquet_file.cpp
        parquet_library.cpp parquet_records.cpp parquet_sink.cpp parquet_source.cpp parquet_store.cpp
        staging_log.cpp
    DEPENDS fs_engine_sink fs_engine_source
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real fs_engine_repository ${CMAKE_DL_LIBS})

# `./dev parquet` creates this link.
set(arrow ${CMAKE_BINARY_DIR}/arrow)
file(GLOB libraries CONFIGURE_DEPENDS ${arrow}/lib*.so.*)
if(libraries)
    add_library(foreshard_parquet MODULE arrow/arrow_columns.cpp arrow/arrow_library.cpp
        arrow/arrow_memory.cpp)
    target_include_directories(foreshard_parquet SYSTEM PRIVATE ${arrow}/include)
    target_link_libraries(foreshard_parquet PRIVATE fs_common ${libraries})
    add_dependencies(fs_engine_parquet foreshard_parquet)
    set_target_properties(foreshard_parquet PROPERTIES INSTALL_RPATH "$ORIGIN")
endif()

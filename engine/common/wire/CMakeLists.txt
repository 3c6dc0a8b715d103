set(CAPNPC_OUTPUT_DIR ${CMAKE_CURRENT_BINARY_DIR}/gen/engine/common/wire)
set(CAPNPC_SRC_PREFIX ${CMAKE_CURRENT_SOURCE_DIR})
file(MAKE_DIRECTORY ${CAPNPC_OUTPUT_DIR})  # capnp does not create it
capnp_generate_cpp(FORESHARD_SCHEMA_SOURCES FORESHARD_SCHEMA_HEADERS foreshard.capnp)

find_program(PYTHON_PROGRAM python3 REQUIRED)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS foreshard.capnp describe_schema.py)
execute_process(COMMAND ${PYTHON_PROGRAM} -B describe_schema.py foreshard.capnp
        ${FORESHARD_GENERATED}/engine/common/wire/generated_descriptions.h
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)

# Cap'n Proto 0.9 relies on reversed comparisons that its own operator!= disables since GCC 13.
if(CapnProto_VERSION VERSION_LESS 1.0)
    file(CONFIGURE OUTPUT gen/kj/string.h CONTENT [[
#pragma once
#include_next <kj/string.h>
namespace kj {
inline bool operator==(const char* a, const StringPtr& b) { return b == StringPtr(a); }
inline bool operator!=(const char* a, const StringPtr& b) { return b != StringPtr(a); }
}
]])
endif()

# Generated code is kept away from our warning flags, and its headers are system headers.
add_library(fs_wire_schema STATIC ${FORESHARD_SCHEMA_SOURCES} ${FORESHARD_SCHEMA_HEADERS})
target_include_directories(fs_wire_schema SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR}/gen)
target_link_libraries(fs_wire_schema PUBLIC CapnProto::capnp)

fs_add_module(engine_wire
    SOURCES column_decoder.cpp column_encoder.cpp column_frame.cpp
        decoder.cpp encoder.cpp envelope.cpp field_compressor.cpp output_codec.cpp record_codec.cpp senders.cpp
        linked_frame.cpp lz4_block.cpp tail_rows.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS fs_wire_schema PkgConfig::LZ4)

# Applies FORESHARD_SANITIZE to all targets that are declared after this file.

set(is_program $<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND FORESHARD_SANITIZE STREQUAL "address,undefined")
    link_libraries($<${is_program}:$<TARGET_NAME_IF_EXISTS:fs_sanitizer_globals>>) # tests/sanitizers
    # The shared UBSan runtime ignores log_path when ASan is loaded too.
    add_link_options(-static-libubsan LINKER:--exclude-libs,libubsan.a)
elseif(FORESHARD_SANITIZE STREQUAL "thread")
    link_libraries($<${is_program}:$<TARGET_NAME_IF_EXISTS:fs_sanitizer_threads>>)
endif()

add_compile_options(-fsanitize=${FORESHARD_SANITIZE} -fno-sanitize-recover=all
    -fno-omit-frame-pointer -g1 -O1)
# Relocating the sanitizers' data would double the time that a program takes to start.
add_link_options(-fsanitize=${FORESHARD_SANITIZE} $<${is_program}:-no-pie>)
# According to GCC's manual, sanitizers cause false reports of this warning.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

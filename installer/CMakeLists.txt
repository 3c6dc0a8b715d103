# What is installed where, and the four Debian packages made of it:
#   foreshard             the headless program
#   foreshard-console     the desktop console, with the engine inside
#   foreshard-predictor   LibTorch plug-in and model; nearly all of the weight, so a package of its own
#   foreshard-parquet     the Parquet module, with Apache Arrow's libraries
# `./dev package` builds them. Component names are lower case here, upper case in CPack's variables.

find_program(GZIP_PROGRAM gzip REQUIRED)

# Debian wants man pages and changelogs compressed; -n keeps the result the same from build to build.
function(fs_gzip source result)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
    execute_process(COMMAND ${GZIP_PROGRAM} -9nc ${source} OUTPUT_FILE ${result} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

# fs_install_documents(component package)
function(fs_install_documents component package)
    install(FILES copyright DESTINATION share/doc/${package} COMPONENT ${component})
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/changelog.gz DESTINATION share/doc/${package} COMPONENT ${component})
endfunction()

# fs_install_cxx_runtime(component folder)
# Debian's C++ library is older than the compiler's. Each package with a program has its own copy, so that
# the packages can be installed separately. Modules use the copy of the program that loads them.
function(fs_install_cxx_runtime component folder)
    foreach(library libstdc++.so.6 libgcc_s.so.1)
        execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=${library}
            OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
        file(REAL_PATH ${path} path)
        install(FILES ${path} RENAME ${library} DESTINATION ${folder} COMPONENT ${component})
        install(CODE "execute_process(COMMAND ${CMAKE_STRIP} \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/${library}\")"
            COMPONENT ${component})
    endforeach()
endfunction()

# fs_install_manual(program component MANUAL words... COMPLETION words...)
# The program itself prints its manual page, and for each shell a completion script, when it is built: they say
# what it can do, no more and no less.
function(fs_install_manual program component)
    cmake_parse_arguments(ARG "" "" "MANUAL;COMPLETION" ${ARGN})
    set(folder ${CMAKE_CURRENT_BINARY_DIR}/${program})
    set(run ${CMAKE_COMMAND} -E env ASAN_OPTIONS=detect_leaks=0 $<TARGET_FILE:${program}>)
    add_custom_command(OUTPUT ${folder}/${program}.1.gz
        COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
        COMMAND ${run} ${ARG_MANUAL} > ${folder}/${program}.1
        COMMAND ${run} ${ARG_COMPLETION} bash > ${folder}/${program}.bash
        COMMAND ${run} ${ARG_COMPLETION} zsh > ${folder}/_${program}
        COMMAND ${run} ${ARG_COMPLETION} fish > ${folder}/${program}.fish
        COMMAND ${GZIP_PROGRAM} -9nc ${folder}/${program}.1 > ${folder}/${program}.1.gz
        DEPENDS ${program}
        COMMENT "Manual page and completion of ${program}"
        VERBATIM)
    add_custom_target(${program}_manual ALL DEPENDS ${folder}/${program}.1.gz)
    install(FILES ${folder}/${program}.1.gz DESTINATION share/man/man1 COMPONENT ${component})
    install(FILES ${folder}/${program}.bash DESTINATION share/bash-completion/completions
        RENAME ${program} COMPONENT ${component})
    install(FILES ${folder}/_${program} DESTINATION share/zsh/vendor-completions COMPONENT ${component})
    install(FILES ${folder}/${program}.fish DESTINATION share/fish/vendor_completions.d COMPONENT ${component})
endfunction()

fs_gzip(${CMAKE_CURRENT_SOURCE_DIR}/changelog ${CMAKE_CURRENT_BINARY_DIR}/changelog.gz)
set(components "")

if(TARGET foreshard)
    list(APPEND components engine)
    install(TARGETS foreshard RUNTIME DESTINATION bin COMPONENT engine)
    fs_install_cxx_runtime(engine lib/foreshard)
    install(TARGETS foreshard_rocksdb LIBRARY DESTINATION lib/foreshard COMPONENT engine)
    # `./dev package` builds these files where the system's library is too old for Kafka 4.
    install(FILES ${CMAKE_BINARY_DIR}/bin/librdkafka.so.1
        DESTINATION lib/foreshard COMPONENT engine OPTIONAL)
    install(FILES ${CMAKE_BINARY_DIR}/bin/librdkafka.copyright
        DESTINATION share/doc/foreshard COMPONENT engine OPTIONAL)
    fs_install_manual(foreshard engine MANUAL manual COMPLETION completion)
    install(FILES foreshard@.service foreshard-machine@.service
        ${CMAKE_SOURCE_DIR}/resources/default.toml
        ${CMAKE_SOURCE_DIR}/resources/examples/rises.c ${CMAKE_SOURCE_DIR}/resources/examples/rises.lua
        ${CMAKE_SOURCE_DIR}/resources/examples/producer.cpp ${CMAKE_SOURCE_DIR}/resources/examples/producer.py
        DESTINATION share/doc/foreshard/examples COMPONENT engine)
    install(FILES kubernetes/nodes.yaml RENAME kubernetes.yaml
        DESTINATION share/doc/foreshard/examples COMPONENT engine)
    install(DIRECTORY ${CMAKE_SOURCE_DIR}/resources/grafana ${CMAKE_SOURCE_DIR}/resources/prometheus
        DESTINATION share/foreshard COMPONENT engine)
    install(FILES ${CMAKE_SOURCE_DIR}/resources/include/foreshard/plugin.h DESTINATION include/foreshard COMPONENT engine)
    include(${CMAKE_CURRENT_SOURCE_DIR}/documentation.cmake)
    fs_install_documents(engine foreshard)
endif()

if(TARGET foreshard-console)
    list(APPEND components console)
    set_property(TARGET foreshard-console APPEND PROPERTY INSTALL_RPATH "$ORIGIN/../lib/foreshard-console")
    install(TARGETS foreshard-console RUNTIME DESTINATION bin COMPONENT console)
    fs_install_cxx_runtime(console lib/foreshard-console)
    fs_install_manual(foreshard-console console MANUAL --manual COMPLETION --completion)
    install(FILES org.foreshard.Foreshard.desktop DESTINATION share/applications COMPONENT console)
    install(FILES org.foreshard.Foreshard.metainfo.xml DESTINATION share/metainfo COMPONENT console)
    if(EXISTS ${CMAKE_SOURCE_DIR}/resources/icons/foreshard.svg)
        install(FILES ${CMAKE_SOURCE_DIR}/resources/icons/foreshard.svg
            DESTINATION share/icons/hicolor/scalable/apps RENAME org.foreshard.Foreshard.svg COMPONENT console)
    endif()
    fs_install_documents(console foreshard-console)
endif()

if(TARGET foreshard_predictor)
    list(APPEND components predictor)
    set_property(TARGET foreshard_predictor PROPERTY INSTALL_RPATH "$ORIGIN" "$ORIGIN/../foreshard-console")
    # A fixed path, not CMAKE_INSTALL_LIBDIR: the programs look for ../lib/foreshard beside themselves.
    install(TARGETS foreshard_predictor LIBRARY DESTINATION lib/foreshard COMPONENT predictor)
    if(EXISTS ${CMAKE_SOURCE_DIR}/resources/model)
        install(DIRECTORY ${CMAKE_SOURCE_DIR}/resources/model DESTINATION share/foreshard COMPONENT predictor
            PATTERN CMakeLists.txt EXCLUDE)
    endif()
    fs_install_documents(predictor foreshard-predictor)
endif()

if(TARGET foreshard_parquet)
    list(APPEND components parquet)
    install(TARGETS foreshard_parquet LIBRARY DESTINATION lib/foreshard COMPONENT parquet)
    file(GLOB libraries ${CMAKE_BINARY_DIR}/arrow/lib*.so.*)
    install(FILES ${libraries} DESTINATION lib/foreshard COMPONENT parquet)
    install(DIRECTORY ${CMAKE_BINARY_DIR}/arrow/licenses/
        DESTINATION share/doc/foreshard-parquet/arrow COMPONENT parquet)
    fs_install_documents(parquet foreshard-parquet)
endif()

if(FORESHARD_BUILD_TESTS)
    find_program(DESKTOP_FILE_VALIDATE desktop-file-validate)
    if(DESKTOP_FILE_VALIDATE)
        add_test(NAME desktop_file
            COMMAND ${DESKTOP_FILE_VALIDATE} ${CMAKE_CURRENT_SOURCE_DIR}/org.foreshard.Foreshard.desktop)
    endif()
    find_program(APPSTREAMCLI appstreamcli)
    if(APPSTREAMCLI)
        # AppStream 1 asks for a home page, and the project has none.
        execute_process(COMMAND ${APPSTREAMCLI} --version OUTPUT_VARIABLE appstream_version)
        if(NOT appstream_version MATCHES " 0\\.")
            set(without_home_page --override url-homepage-missing=info)
        endif()
        add_test(NAME metainfo COMMAND ${APPSTREAMCLI} validate --no-net ${without_home_page}
            ${CMAKE_CURRENT_SOURCE_DIR}/org.foreshard.Foreshard.metainfo.xml)
    endif()
    find_program(GROFF groff)
    if(GROFF)
        foreach(page foreshard foreshard-console)
            if(TARGET ${page})
                # groff complains on its error output and still exits 0.
                add_test(NAME man_${page} COMMAND ${GROFF} -man -ww -z ${CMAKE_CURRENT_BINARY_DIR}/${page}/${page}.1)
                set_tests_properties(man_${page} PROPERTIES FAIL_REGULAR_EXPRESSION "warning|error")
            endif()
        endforeach()
    endif()
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME foreshard)
set(CPACK_PACKAGE_VENDOR "Foreshard maintainers")
set(CPACK_PACKAGE_CONTACT "Foreshard maintainers <maintainers@foreshard.invalid>")
# Every package brings its own; a common one would be put in front of it.
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
set(CPACK_PACKAGE_DIRECTORY ${CMAKE_BINARY_DIR}/packages)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_RESOURCE_FILE_LICENSE ${CMAKE_SOURCE_DIR}/LICENSE)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL ${components})
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING ONE_PER_GROUP)
set(CPACK_COMPONENTS_IGNORE_GROUPS ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)

set(CPACK_DEBIAN_ENGINE_PACKAGE_NAME foreshard)
set(CPACK_DEBIAN_ENGINE_PACKAGE_SECTION net)
set(CPACK_DEBIAN_ENGINE_PACKAGE_DEPENDS "nats-server, tzdata")
set(CPACK_DEBIAN_ENGINE_PACKAGE_RECOMMENDS foreshard-predictor)
set(CPACK_DEBIAN_ENGINE_PACKAGE_SUGGESTS "foreshard-console, foreshard-parquet")
set(CPACK_DEBIAN_ENGINE_DESCRIPTION "stream processing engine with predictive sharding
Foreshard partitions a data stream into shards by predicted load, gives each
shard its own checkpoint interval, and moves running shards between nodes
without losing or duplicating records. This package contains the engine and its
command-line interface.")

set(CPACK_DEBIAN_CONSOLE_PACKAGE_NAME foreshard-console)
set(CPACK_DEBIAN_CONSOLE_PACKAGE_SECTION net)
# Loaded at run time, so no tool can find it: the plug-in that draws SVG icons.
set(CPACK_DEBIAN_CONSOLE_PACKAGE_DEPENDS "libqt6svg6, qt6-svg-plugins | libqt6svg6 (<< 6.5)")
# The engine's package contains the RocksDB module, which the console needs for spilled state, and
# the bundled librdkafka.
set(CPACK_DEBIAN_CONSOLE_PACKAGE_RECOMMENDS "foreshard, foreshard-predictor, fonts-dejavu-core")
set(CPACK_DEBIAN_CONSOLE_DESCRIPTION "desktop console for Foreshard stream processing
The console is a live view of a Foreshard engine's shards, nodes, predicted and
actual load, checkpoint timelines and control log. Shards can be moved between
nodes by drag and drop. The console includes an embedded engine.")

set(CPACK_DEBIAN_PREDICTOR_PACKAGE_NAME foreshard-predictor)
set(CPACK_DEBIAN_PREDICTOR_PACKAGE_SECTION net)
# The reference BLAS is 4 to 20 times slower on the predictor's batches.
set(CPACK_DEBIAN_PREDICTOR_PACKAGE_DEPENDS "libopenblas0-pthread | libblas.so.3")
set(CPACK_DEBIAN_PREDICTOR_PACKAGE_ENHANCES "foreshard, foreshard-console")
set(CPACK_DEBIAN_PREDICTOR_DESCRIPTION "load predictor for Foreshard stream processing
This package contains Foreshard's trained load forecast model and the LibTorch
plug-in that runs it. Without it, the engine relies on measured load only.")

set(CPACK_DEBIAN_PARQUET_PACKAGE_NAME foreshard-parquet)
set(CPACK_DEBIAN_PARQUET_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PARQUET_PACKAGE_ENHANCES "foreshard, foreshard-console")
set(CPACK_DEBIAN_PARQUET_DESCRIPTION "Parquet support for Foreshard stream processing
This package lets Foreshard read and write Parquet files. It contains the Arrow
and Parquet libraries that the Apache Software Foundation has built.")

include(CPack)

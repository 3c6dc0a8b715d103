# Colours, fonts, icons, numbers in words, and the words of other languages.

# The console shows every page of the manual except the internals.
file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/docs/*.md)
list(FILTER pages EXCLUDE REGEX "^docs/internals/")
list(TRANSFORM pages REPLACE "(.+)" "<file alias=\"\\1\">${CMAKE_SOURCE_DIR}/\\1</file>")
list(JOIN pages "\n" pages)
file(CONFIGURE OUTPUT manual.qrc CONTENT "<RCC><qresource prefix=\"/handbook\">\n${pages}\n</qresource></RCC>\n")

fs_add_module(ui_theme
    SOURCES coded_texts.cpp formatting.cpp icons.cpp style_sheet.cpp theme.cpp translation.cpp
        ${CMAKE_SOURCE_DIR}/resources/foreshard.qrc ${CMAKE_CURRENT_BINARY_DIR}/manual.qrc
    DEPENDS fs_engine_model fs_qt_common Qt6::Widgets
    PRIVATE_DEPENDS Qt6::Svg)
set_target_properties(fs_ui_theme PROPERTIES AUTORCC ON)

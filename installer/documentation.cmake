# Installs the manual and the files that it links to, at their paths in the source tree.
set(doc_folder share/doc/foreshard)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs DESTINATION ${doc_folder} COMPONENT engine)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/resources/tour ${CMAKE_SOURCE_DIR}/resources/nexmark
    DESTINATION ${doc_folder}/resources COMPONENT engine)
install(DIRECTORY container kubernetes DESTINATION ${doc_folder}/installer COMPONENT engine)
file(GLOB_RECURSE formats RELATIVE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/engine/*.md ${CMAKE_SOURCE_DIR}/app/*.md)
foreach(page CHANGELOG.md HACKING.md STYLE.md ${formats})
    get_filename_component(parent ${doc_folder}/${page} DIRECTORY)
    install(FILES ${CMAKE_SOURCE_DIR}/${page} DESTINATION ${parent} COMPONENT engine)
endforeach()

# Earlier packages had the folders operators/ and connectors/. Each page in them is now a link,
# because dpkg does not replace a folder with a link on upgrade.
function(fs_install_page_link old_path page)
    get_filename_component(parent ${old_path} DIRECTORY)
    set(links ${CMAKE_CURRENT_BINARY_DIR}/page_links)
    file(MAKE_DIRECTORY ${links}/${parent})
    file(RELATIVE_PATH target /${parent} /docs/${page})
    file(CREATE_LINK ${target} ${links}/${old_path} SYMBOLIC)
    install(FILES ${links}/${old_path} DESTINATION ${doc_folder}/${parent} COMPONENT engine)
endfunction()

set(reference ${CMAKE_SOURCE_DIR}/docs/reference)
file(GLOB pages RELATIVE ${reference} ${reference}/operators/*.md ${reference}/connectors/*.md)
foreach(page ${pages})
    fs_install_page_link(${page} reference/${page})
endforeach()
foreach(page keys.md monitoring.md)
    fs_install_page_link(connectors/${page} operating/${page})
endforeach()
fs_install_page_link(connectors/cluster.md operating/clusters.md)
fs_install_page_link(connectors/resink.md jobs/changing-a-job.md)

# Release 0.4.0 installed these pages, and its messages name them.
foreach(page backups.md deploying.md generations.md resink.md)
    fs_install_page_link(docs/operating/${page} jobs/changing-a-job.md)
endforeach()

#include "engine/job/directory/source_guard.h"

#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/sink/closed_files.h"
#include "engine/connectors/source/files/file_names.h"

#include <filesystem>
#include <fnmatch.h>
#include <system_error>

namespace foreshard {
namespace {

bool wouldMatch(const std::string& source, const std::string& path)
{
    const FilePattern pattern = FilePattern::of(*makePosixFileTree(), source);
    if (!pattern.many || !pattern.matches(path)) return false;
    std::error_code unknown;
    const auto whole = [&unknown](const std::string& one) {
        return std::filesystem::weakly_canonical(std::filesystem::absolute(one, unknown), unknown);
    };
    return ::fnmatch(whole(pattern.folders + "/*").c_str(), whole(path).c_str(), FNM_PATHNAME) == 0;
}

}  // namespace

Status refuseTheSource(const std::string& source, const std::string& path, const std::string& what)
{
    FS_TRY(const SourceUri uri, parseSourceUri(source));
    if (uri.kind == SourceKind::kFile && wouldMatch(uri.path, path))
        return Error{
            Errc::kInvalid,
            what + " " + path
                + " is among the source's files: it would be read as input: put it in another "
                  "folder"};
    std::error_code unknown;
    if (uri.path != path && !std::filesystem::equivalent(uri.path, path, unknown)) return {};
    return Error{
        Errc::kInvalid,
        what + " " + path + " is also the source: it would be overwritten: use a separate file"};
}

Status refuseTheSource(const StreamSchema& schema, const std::string& path, const std::string& what)
{
    for (const NamedSource& source : schema.sources)
        FS_TRY_STATUS(refuseTheSource(source.uri, path, what));
    return refuseTheSource(schema.source, path, what);
}

Status refuseTheSource(const StreamSchema& schema, const SinkUri& sink)
{
    for (const std::size_t source : columnarSources(schema))
        if (feedsSource(sink, sourceText(schema, source)))
            return Error{Errc::kInvalid, "sink " + sink.uri + " is among the source's files: it "
                                         "would be read as input: put it in another folder"};
    if (!isOnDisk(sink)) return {};
    FS_TRY_STATUS(refuseTheSource(schema, sink.target, "sink"));
    if (!sink.parameters.contains("rotate")) return {};
    const auto compress = sink.parameters.find("compress");
    const char* const suffix = compress == sink.parameters.end() ? ""
                               : compress->second == "gzip"      ? ".gz"
                                                                 : ".zst";
    return refuseTheSource(schema, ClosedFiles(sink.target).pathOf({1, false, suffix}), "sink");
}

}  // namespace foreshard

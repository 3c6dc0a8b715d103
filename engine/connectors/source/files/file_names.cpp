#include "engine/connectors/source/files/file_names.h"

#include <fnmatch.h>
#include <re2/re2.h>

namespace foreshard {

FilePattern FilePattern::of(FileTree& tree, const std::string& path)
{
    const FileTree::Kind kind = tree.kindOf(path);
    if (kind == FileTree::Kind::kFolder || path.ends_with('/')) return {path, "*", true};
    const std::size_t slash = path.rfind('/');
    return {slash == std::string::npos ? "." : path.substr(0, slash + 1), fileNameOf(path),
            kind == FileTree::Kind::kNothing && path.find_first_of("*?[") != std::string::npos};
}

bool FilePattern::matches(const std::string& path) const
{
    const std::string own = fileNameOf(path);
    return many ? ::fnmatch(name.c_str(), own.c_str(), FNM_PERIOD) == 0 : own == name;
}

bool namesManyFiles(FileTree& tree, const SourceUri& uri)
{
    if (!uri.isColumnar()) return FilePattern::of(tree, uri.path).many;
    return uri.connector->location != ConnectorLocation::kPath
           || tree.kindOf(uri.path) != FileTree::Kind::kFile;
}

std::string fileNameOf(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string uncompressedPath(const std::string& path)
{
    return path.ends_with(".gz") || path.ends_with(".zst") ? path.substr(0, path.rfind('.')) : path;
}

std::string unrotatedPath(const std::string& path)
{
    static const re2::RE2 kEnding(R"((?:\.\d+|[._-]\d{4}[._-]?\d\d[\d._:TZ-]*))"
                                  R"((?:\.old|(\.[A-Za-z]+))?$|\.old$)",
                                  re2::RE2::Latin1);
    std::string plain = uncompressedPath(path);
    re2::RE2::Replace(&plain, kEnding, "\\1");
    return plain;
}

std::string unnumberedPath(std::string path)
{
    static const re2::RE2 kEnding(R"([-_]\d{1,3}(\.[A-Za-z]+)?$|\.~\d+~$|\.bak$)",
                                  re2::RE2::Latin1);
    re2::RE2::Replace(&path, kEnding, "\\1");
    return path;
}

}  // namespace foreshard

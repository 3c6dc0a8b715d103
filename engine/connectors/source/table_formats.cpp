#include "engine/connectors/source/table_formats.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>

namespace foreshard {
namespace {

// Where a table keeps Parquet files, besides its own folder and those named COLUMN=VALUE.
enum class TableReach : std::uint8_t {
    kPartitions,
    kDataFolder,
    kAnyFolder
};

struct TableFormat {
    const char* name;
    const char* logFolder;
    const char* logFilePart;
    TableReach reach;
    const char* reader;
};

constexpr TableFormat kTableFormats[] = {
    {"a Delta Lake table", "_delta_log/", "", TableReach::kAnyFolder, "DuckDB's delta_scan()"},
    {"an Apache Hudi table", ".hoodie/", "", TableReach::kAnyFolder, "Spark"},
    {"an Apache Iceberg table", "metadata/", ".metadata.json", TableReach::kDataFolder,
     "DuckDB's iceberg_scan()"},
    {"the output of Spark Structured Streaming", "_spark_metadata/", "", TableReach::kPartitions,
     "Spark"}};

Error governedFolder(const std::string& folder, const TableFormat& format)
{
    return Error{Errc::kUnsupported,
                 (folder.empty() ? "the bucket" : printable(folder)) + " is " + format.name
                     + ", which cannot be read as plain files: only its log " + format.logFolder
                     + " says which rows are deleted, replaced or uncommitted"}
        .withAdvice(std::string("export the current rows to another folder, for example with ")
                    + format.reader + ", and read that folder");
}

}  // namespace

FolderProbe probeOfTree(FileTree& tree)
{
    return [&tree](const std::string& folder, BytesView part) {
        if (tree.kindOf(folder) != FileTree::Kind::kFolder) return false;
        if (part.empty()) return true;
        const Result<FileTree::Listing> listing = tree.list(folder);
        return listing.ok() && std::ranges::any_of(listing->files, [part](const FileFacts& file) {
                   return fileNameOf(file.path).find(part) != std::string::npos;
               });
    };
}

Status refuseTableFormats(const std::set<std::string>& folders, DataFiles files,
                          const FolderProbe& probe)
{
    std::set<std::pair<std::string, TableReach>> checked;
    for (std::string folder : folders) {
        for (auto reach = TableReach::kPartitions; checked.emplace(folder, reach).second;) {
            for (const TableFormat& format : kTableFormats)
                if (format.reach >= reach && probe(folder + format.logFolder, format.logFilePart))
                    return governedFolder(folder, format);
            if (folder.size() <= 1) break;
            folder.pop_back();
            const std::string name = fileNameOf(folder);
            folder.resize(folder.size() - name.size());
            if (name.find('=') != std::string::npos) continue;
            // A user may read the log itself, and keep other files in a table's subfolder.
            if (files == DataFiles::kText || name.starts_with('_') || name.starts_with('.')) break;
            reach = name == "data" ? TableReach::kDataFolder : TableReach::kAnyFolder;
        }
    }
    return {};
}

Status checkPlainFolders(const FilePattern& pattern, const FileTree::Listing& listing,
                         FileTree& tree)
{
    if (!pattern.many || listing.folders.empty()) return {};
    std::set<std::string> folders = {listing.folders};
    for (const FileFacts& file : listing.files) {
        std::string folder = file.path.substr(0, file.path.rfind('/') + 1);
        if (!folders.contains(folder) && pattern.matches(file.path))
            folders.insert(std::move(folder));
    }
    return refuseTableFormats(folders, DataFiles::kText, probeOfTree(tree));
}

}  // namespace foreshard

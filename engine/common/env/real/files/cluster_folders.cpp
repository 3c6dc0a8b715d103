#include "engine/common/env/real/files/cluster_folders.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <filesystem>
#include <fnmatch.h>
#include <fstream>
#include <glob.h>
#include <memory>
#include <span>
#include <unistd.h>

namespace foreshard {
namespace {

// weakly_canonical() stops at the first missing name, so it leaves a dangling link, and one that
// follows "missing/..".
std::filesystem::path withoutLinks(const std::string& written)
{
    constexpr int kLinksMax = 40;  // as in Linux
    std::error_code unknown;
    std::filesystem::path path = std::filesystem::absolute(written, unknown);
    for (int i = 0; i < kLinksMax; ++i) {
        std::filesystem::path next = std::filesystem::weakly_canonical(path, unknown);
        if (unknown) break;
        const std::filesystem::path target = std::filesystem::read_symlink(next, unknown);
        if (!unknown) next = next.parent_path() / target;
        if (next == path) break;
        path = std::move(next);
    }
    return path;
}

bool isClusterFolder(const std::string& folder)
{
    const auto has = [&folder](const char* name) {
        return ::access((folder + name).c_str(), F_OK) == 0;
    };
    return (has(kLocalClusterMark) && has("/layout")) || (has("/roster") && has("/keys/"));
}

// A cluster's folder in a `dir:` repository (connectors/repository/FORMAT.md).
bool isRepositoryFolder(const std::filesystem::path& folder)
{
    constexpr std::size_t kIdDigits = 16;
    constexpr int kEntriesMax = 64;  // nearly all objects are checkpoints or row files
    const std::string id = folder.filename();
    if (id.size() != kIdDigits || id.find_first_not_of("0123456789abcdef") != std::string::npos)
        return false;
    std::error_code error;
    std::filesystem::directory_iterator entry(folder, error);
    for (int i = 0; i < kEntriesMax && !error && entry != std::filesystem::directory_iterator();
         ++i, entry.increment(error)) {
        const std::string name = entry->path().filename();
        for (const char* object :
             {"+([0-9])-+([0-9])-+([0-9])-+([0-9])-+([0-9])-+([0-9])", "rows-+([0-9a-f])"})
            if (::fnmatch(object, name.c_str(), FNM_EXTMATCH) == 0) return true;
    }
    return false;
}

// See server/backup/FORMAT.md. The user's own files beside these parts stay usable.
bool isPartOfBackup(const std::filesystem::path& path)
{
    std::error_code unknown;
    const std::string name = path.filename();
    if (name == "partitions" || name == "job.sql")
        return std::filesystem::is_regular_file(path.parent_path() / "BACKUP", unknown);
    if ((name != "catalog.sql" && name != "sinks.sql")
        || !std::filesystem::is_regular_file(path, unknown))
        return false;
    constexpr std::string_view kFirstLine = "\\set ON_ERROR_STOP on\n";
    std::string head(kFirstLine.size(), '\0');
    std::ifstream(path).read(head.data(), std::ssize(head));
    return head == kFirstLine;
}

// Empty unless `path` itself is a place that jobs cannot use.
std::string privatePlaceAt(const std::filesystem::path& path)
{
    if (isClusterFolder(path)) return "the cluster's own folder " + printable(path.native());
    const std::string parent = path.parent_path();
    if (isRepositoryFolder(path)) return "the checkpoint repository " + printable(parent);
    return isPartOfBackup(path) ? "the backup " + printable(parent) : std::string();
}

}  // namespace

Status refuseClusterFolder(const std::string& path)
{
    if (path.empty()) return {};
    for (auto folder = withoutLinks(path); folder.has_relative_path();
         folder = folder.parent_path()) {
        const std::string place = privatePlaceAt(folder);
        if (place.empty()) continue;
        return Error{Errc::kInvalid, "a job cannot use " + printable(path) + ": it is in " + place}
            .withAdvice("use a file outside that folder");
    }
    return {};
}

Status refuseClusterFiles(const std::string& pattern)
{
    constexpr std::size_t kMatchesMax = 1000;
    FS_TRY_STATUS(refuseClusterFolder(pattern));
    glob_t found{};
    const std::unique_ptr<glob_t, void (*)(glob_t*)> owner(&found, ::globfree);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe without GLOB_TILDE.
    if (::glob(pattern.c_str(), GLOB_NOSORT | GLOB_MARK, nullptr, &found) != 0) return {};
    for (const char* match : std::span(found.gl_pathv, std::min(found.gl_pathc, kMatchesMax)))
        if (!std::string_view(match).ends_with('/')) FS_TRY_STATUS(refuseClusterFolder(match));
    return {};
}

}  // namespace foreshard

#include "engine/common/env/real/files/cluster_folders.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <filesystem>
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

}  // namespace

Status refuseClusterFolder(const std::string& path)
{
    if (path.empty()) return {};
    for (auto folder = withoutLinks(path); folder.has_relative_path();
         folder = folder.parent_path()) {
        if (!isClusterFolder(folder.string())) continue;
        return Error{Errc::kInvalid, "a job cannot use " + printable(path)
                                         + ": it is in the cluster's own folder "
                                         + printable(folder.string())}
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

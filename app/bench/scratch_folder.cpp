#include "app/bench/scratch_folder.h"

#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <system_error>
#include <utility>

namespace foreshard {
namespace {

namespace fs = std::filesystem;

constexpr const char* kName = "foreshard-bench-";

fs::path defaultParent()
{
    std::error_code error;
    if (fs::is_directory("build", error)) return fs::absolute("build", error);
    const fs::path temporary = fs::temp_directory_path(error);
    return error ? fs::path(".") : temporary;
}

// Invalid when another process holds it.
UniqueFd lockFolder(const fs::path& path)
{
    UniqueFd folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (folder.valid() && ::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) return UniqueFd();
    return folder;
}

void removeAbandoned(const fs::path& below)
{
    // One that was made just now may not be locked yet.
    const auto young = fs::file_time_type::clock::now() - std::chrono::minutes(1);
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator(below, ignored)) {
        if (!entry.path().filename().string().starts_with(kName)) continue;
        if (entry.last_write_time(ignored) > young) continue;
        if (lockFolder(entry.path()).valid()) fs::remove_all(entry.path(), ignored);
    }
}

}  // namespace

Result<std::unique_ptr<ScratchFolder>> ScratchFolder::make(const std::string& parent)
{
    const fs::path below = parent.empty() ? defaultParent() : fs::path(parent);
    std::error_code error;
    fs::create_directories(below, error);
    if (error)
        return posixError(error.value(), "create a folder for the benchmark", below.string());
    removeAbandoned(below);
    std::string path = (below / (std::string(kName) + "XXXXXX")).string();
    if (::mkdtemp(path.data()) == nullptr)
        return posixError(errno, "create a folder for the benchmark", below.string());
    UniqueFd lock = lockFolder(path);
    return std::unique_ptr<ScratchFolder>(new ScratchFolder(std::move(path), std::move(lock)));
}

ScratchFolder::~ScratchFolder() { drop(path_); }

Status ScratchFolder::mustHold(std::uint64_t bytes) const
{
    std::error_code error;
    const fs::space_info space = fs::space(path_, error);
    if (error || space.available >= bytes) return {};
    return Error{
        Errc::kNoSpace,
        "benchmark in " + path_ + ": it needs " + std::to_string(bytes >> 20U) + " MiB and "
            + std::to_string(space.available >> 20U)
            + " MiB are free: free some space, or use another --directory or fewer --seconds"};
}

void ScratchFolder::drop(const std::string& path) const
{
    std::error_code ignored;
    fs::remove_all(path, ignored);
}

}  // namespace foreshard

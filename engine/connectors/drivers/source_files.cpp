#include "engine/connectors/drivers/source_files.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/env/real/files/posix_input.h"
#include "engine/connectors/parquet/parquet_address.h"
#include "engine/connectors/source/text_input.h"

#include <algorithm>
#include <filesystem>
#include <glob.h>
#include <map>
#include <set>
#include <span>

namespace foreshard {
namespace {

// Hidden files in a folder are no input.
std::set<std::string> pathsOfTextSource(const std::string& path, bool withRotated)
{
    std::error_code error;
    std::set<std::string> paths;
    if (std::filesystem::is_directory(path, error)) {
        for (std::filesystem::directory_iterator entry(path, error);
             !error && entry != std::filesystem::directory_iterator(); entry.increment(error))
            if (!entry->path().filename().native().starts_with('.')) paths.insert(entry->path());
        return paths;
    }
    if (std::filesystem::exists(path, error)) paths.insert(path);
    if (!paths.empty() && !withRotated) return paths;
    const std::string pattern = withRotated || path.ends_with('/') ? path + '*' : path;
    glob_t found{};
    const std::unique_ptr<glob_t, void (*)(glob_t*)> owner(&found, ::globfree);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe without GLOB_TILDE.
    if (::glob(pattern.c_str(), GLOB_NOSORT, nullptr, &found) == 0)
        for (const char* match : std::span(found.gl_pathv, found.gl_pathc))
            paths.insert(match);
    return paths;
}

std::vector<FileFacts> filesOfTextSource(const std::string& source, bool withRotated)
{
    std::vector<FileFacts> files;
    std::map<std::filesystem::path, std::filesystem::path> realFolders;
    for (const std::filesystem::path path : pathsOfTextSource(source, withRotated)) {
        const auto [folder, isNew] = realFolders.try_emplace(path.parent_path());
        if (std::error_code unknown; isNew)
            folder->second = std::filesystem::canonical(folder->first / ".", unknown);
        if (folder->second.empty()) continue;
        if (auto facts = posixFileFacts(folder->second / path.filename()))
            files.push_back(std::move(*facts));
    }
    return files;
}

}  // namespace

std::optional<SourceFiles> SourceFiles::of(const std::string& uri)
{
    const Result<SourceUri> parts = parseSourceUri(uri);
    if (!parts.ok()) return std::nullopt;
    SourceFiles files;
    files.path_ = parts->path;
    if (!parts->isColumnar()) {
        if (parts->kind != SourceKind::kFile || parts->path == "-") return std::nullopt;
        return files;
    }
    auto address = ParquetAddress::of(*parts->connector, parts->path, parts->parameters);
    if (!address.ok()) return std::nullopt;
    files.parquet_ = std::make_shared<ParquetAddress>(std::move(*address));
    return files;
}

Result<std::vector<FileFacts>> SourceFiles::list(bool withRotated)
{
    // S3 charges for each request, and an outage must not take much of the caller's time.
    constexpr int kPausePerListing = 20;
    const auto begin = std::chrono::steady_clock::now();
    Result<std::vector<FileFacts>> files =
        parquet_ ? listParquetFiles() : filesOfTextSource(path_, withRotated);
    const auto end = std::chrono::steady_clock::now();
    nextListing_ = end + std::max<Nanos>(std::chrono::seconds(1), kPausePerListing * (end - begin));
    if (files.ok()) std::erase_if(*files, [](const FileFacts& file) { return file.size == 0; });
    return files;
}

bool SourceFiles::wasJustListed() const
{
    return isInS3() && std::chrono::steady_clock::now() < nextListing_;
}

std::optional<std::uint32_t> SourceFiles::checksumBefore(const FileFacts& file,
                                                         std::uint64_t end) const
{
    if (file.size < end) return std::nullopt;
    if (isInS3()) return static_cast<std::uint32_t>(file.id.inode);
    const std::uint64_t length = std::min<std::uint64_t>(end, 4096);
    const auto input = openPosixInput(file.path);
    const Result<Bytes> tail =
        input.ok() ? readExactly(**input, end - length, length) : input.error();
    if (!tail.ok() || tail->size() < length) return std::nullopt;
    return crc32c(*tail);
}

bool SourceFiles::isInS3() const { return parquet_ && !parquet_->isLocal(); }

Result<std::vector<FileFacts>> SourceFiles::listParquetFiles()
{
    if (!storage_) {
        FS_TRY(storage_, parquet_->connect());
    }
    FS_TRY(const ParquetAddress::Listing listing, parquet_->list(*storage_));
    std::vector<FileFacts> files;
    files.reserve(listing.files.size());
    for (const StoredFile& file : listing.files)
        files.push_back({file.path, {.inode = file.version}, file.size, file.modifiedNs});
    return files;
}

}  // namespace foreshard

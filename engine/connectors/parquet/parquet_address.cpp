#include "engine/connectors/parquet/parquet_address.h"

#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/repository/s3_address.h"
#include "engine/connectors/repository/s3_signature.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/connectors/source/table_formats.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fnmatch.h>
#include <span>

namespace foreshard {
namespace {

using PathParts = std::span<const std::string_view>;

// Such as _SUCCESS, _temporary, .part-0.crc, and the folder markers of Amazon EMR.
bool isHiddenName(std::string_view name)
{
    return name.starts_with('.') || name.ends_with("_$folder$")
           || (name.starts_with('_') && name.find('=') == BytesView::npos);
}

// Hive and Athena write files without an extension.
bool isParquetName(std::string_view name)
{
    return name.find('.') == BytesView::npos || name.ends_with(".parq") || name.ends_with(".pq")
           || ::fnmatch("*.parquet", std::string(name).c_str(), FNM_CASEFOLD) == 0;
}

// Such as a.parquet.gzip and part-0.c000, but not a file that is still being copied.
bool mayBeParquetName(std::string_view name)
{
    constexpr BytesView kEndings[] = {".gzip", ".gz",  ".snappy", ".zstd", ".zst", ".lz4",
                                      ".c000", ".pqt", ".prq",    ".PARQ", ".PQ"};
    return std::ranges::any_of(kEndings, [name](BytesView end) { return name.ends_with(end); });
}

// A folder marker that has lost its final slash is an empty object beside the folder's files.
void dropFolderMarkers(std::vector<StoredFile>& files)
{
    if (std::ranges::count(files, 0U, &StoredFile::size) == 0) return;
    std::set<std::string> paths;
    for (const StoredFile& file : files)
        paths.insert(file.path);
    std::erase_if(files, [&paths](const StoredFile& file) {
        if (file.size > 0) return false;
        const std::string name = fileNameOf(file.path);
        const auto next = paths.lower_bound(file.path + '/');
        return (next != paths.end() && next->starts_with(file.path + '/'))
               || (name.find('=') != Bytes::npos && name.find('.') == Bytes::npos);
    });
}

std::string withoutLinks(const std::string& path)
{
    std::error_code error;
    const std::filesystem::path real = std::filesystem::weakly_canonical(path, error);
    return error ? path : real.native();
}

bool partsMatch(PathParts pattern, PathParts path, bool isFolder)
{
    if (path.empty()) return isFolder || pattern.empty();
    if (pattern.empty())
        return std::ranges::none_of(path, isHiddenName) && (isFolder || isParquetName(path.back()));
    const bool isVisible = !isHiddenName(path[0]);
    if (pattern[0] == "**")
        return partsMatch(pattern.subspan(1), path, isFolder)
               || (isVisible && partsMatch(pattern, path.subspan(1), isFolder));
    const bool fits =
        pattern[0] == path[0]
        || (isVisible && ::fnmatch(Bytes(pattern[0]).c_str(), Bytes(path[0]).c_str(), 0) == 0);
    return fits && partsMatch(pattern.subspan(1), path.subspan(1), isFolder);
}

std::string bucketUrlOf(const std::string& bucket,
                        const std::map<std::string, std::string>& parameters)
{
    const auto setting = [&parameters](const char* name) {
        return parameters.contains(name) ? percentDecoded(parameters.at(name)) : std::string();
    };
    return s3BucketUrl(bucket, setting("region"), setting("endpoint"));
}

}  // namespace

Result<ParquetAddress> ParquetAddress::of(const Connector& connector, const std::string& place,
                                          const std::map<std::string, std::string>& parameters)
{
    ParquetAddress address;
    const Error invalid{Errc::kInvalid,
                        "the S3 address is invalid: write parquet+s3://BUCKET/PATH?region=REGION, "
                        "and add &endpoint=https://HOST for another server than Amazon's; in SQL, "
                        "use path = 's3://BUCKET/PATH'"};
    if (connector.location == ConnectorLocation::kPath) {
        if (place.starts_with("s3://")) return invalid;
        std::error_code unknown;
        address.path_ = std::filesystem::absolute(place, unknown).lexically_normal();
        if (address.path_.size() <= 1)
            return Error{Errc::kInvalid, "the path is invalid: name a folder below /"};
    } else {
        const std::size_t slash = std::min(place.find('/', 2), place.size());
        if (!place.starts_with("//") || slash == 2) return invalid;
        address.bucket_ = bucketUrlOf(place.substr(2, slash - 2), parameters);
        if (!parseS3Address(address.bucket_).ok()) return invalid;
        address.path_ = place.substr(std::min(slash + 1, place.size()));
    }
    // The working directory is no pattern.
    const std::size_t given = address.path_.size() - std::min(address.path_.size(), place.size());
    address.wildcard_ = address.path_.find_first_of("*?[", given);
    if (address.path_.ends_with('/')) address.path_.pop_back();
    return address;
}

Result<std::unique_ptr<FileStorage>> ParquetAddress::connect() const
{
    if (bucket_.empty()) return localFileStorage();
    return s3FileStorage(bucket_);
}

bool ParquetAddress::sharesStorageWith(const ParquetAddress& other) const
{
    return bucket_.substr(0, bucket_.find('?')) == other.bucket_.substr(0, other.bucket_.find('?'));
}

std::string ParquetAddress::stagingFolder() const
{
    const std::string path = isLocal() ? withoutLinks(path_) : path_;
    return path.substr(0, path.rfind('/') + 1) + "_foreshard." + uriEncoded(fileNameOf(path));
}

Status ParquetAddress::prepareStagingFolder() const
{
    if (path_.empty()) return Error{Errc::kUnsupported, "the folder is a whole bucket"};
    return isLocal() ? createFolderLike(stagingFolder(), path_) : Status{};
}

std::string ParquetAddress::root() const
{
    return wildcard_ == Bytes::npos ? path_ : path_.substr(0, path_.rfind('/', wildcard_) + 1);
}

bool ParquetAddress::matches(const std::string& path, bool isFolder) const
{
    return partsMatch(splitAt(path_.empty() ? BytesView("**") : BytesView(path_), '/'),
                      splitAt(path, '/'), isFolder);
}

Result<ParquetAddress::Listing> ParquetAddress::list(FileStorage& storage) const
{
    Listing listing;
    const auto isWanted = [&](const std::string& path, bool isFolder) {
        if (!isLocal() && !path.ends_with(".parquet")) listing.others.insert(path);
        if (matches(path, isFolder)) return true;
        if (!isFolder && mayBeParquetName(path) && matches(path + ".pq", false))
            listing.skipped = path;
        return false;
    };
    FS_TRY(listing.files, storage.list(path_.substr(0, wildcard_), isWanted));
    dropFolderMarkers(listing.files);
    std::ranges::sort(listing.files, [](const StoredFile& a, const StoredFile& b) {
        return ::strverscmp(a.path.c_str(), b.path.c_str()) < 0;
    });
    return listing;
}

Status ParquetAddress::checkNoTableFormat(FileStorage& storage, const Listing& listing) const
{
    std::set<std::string> folders;
    for (const StoredFile& file : listing.files)
        if (file.path != path_) folders.insert(file.path.substr(0, file.path.rfind('/') + 1));
    if (isLocal()) {
        for (const std::string& folder : std::exchange(folders, {}))
            folders.insert(withoutLinks(folder + '.') + '/');
        return refuseTableFormats(folders, DataFiles::kParquet, probeOfTree(*makePosixFileTree()));
    }
    Status outage;
    const auto probe = [&](const std::string& folder, BytesView part) {
        const auto hasPart = [&](const std::string& path, bool /*isFolder*/) {
            return path.find(part, folder.size()) != Bytes::npos;
        };
        if (!folder.starts_with(path_.substr(0, wildcard_))) {
            // The credentials need not allow a listing outside of the source's prefix.
            const auto found = storage.list(folder, hasPart);
            if (!found.ok() && found.error().code == Errc::kUnavailable) outage = found.error();
            return found.ok() && !found->empty();
        }
        for (auto key = listing.others.lower_bound(folder);
             key != listing.others.end() && key->starts_with(folder); ++key)
            if (hasPart(*key, false)) return true;
        return false;
    };
    FS_TRY_STATUS(refuseTableFormats(folders, DataFiles::kParquet, probe));
    return outage;
}

std::vector<std::pair<std::string, std::optional<Bytes>>> partitionValuesOf(const std::string& path)
{
    std::vector<std::pair<std::string, std::optional<Bytes>>> values;
    for (const BytesView folder : splitAt(BytesView(path).substr(0, path.rfind('/') + 1), '/')) {
        const std::size_t equals = folder.find('=');
        if (equals == 0 || equals == BytesView::npos) continue;
        const std::string name = percentDecoded(folder.substr(0, equals));
        std::erase_if(values, [&name](const auto& outer) { return outer.first == name; });
        values.emplace_back(name, percentDecoded(folder.substr(equals + 1)));
        if (folder.substr(equals + 1) == kNullPartition) values.back().second.reset();
    }
    return values;
}

}  // namespace foreshard

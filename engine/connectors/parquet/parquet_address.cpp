#include "engine/connectors/parquet/parquet_address.h"

#include "engine/common/env/real/environment.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/repository/s3_address.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fnmatch.h>
#include <span>

namespace foreshard {
namespace {

using PathParts = std::span<const std::string_view>;

// Such as _SUCCESS, _temporary and .part-0.crc.
bool isHiddenName(std::string_view name)
{
    return name.starts_with('.') || (name.starts_with('_') && name.find('=') == BytesView::npos);
}

// Hive and Athena write files without an extension.
bool isParquetName(std::string_view name)
{
    return name.find('.') == BytesView::npos || name.ends_with(".parq") || name.ends_with(".pq")
           || ::fnmatch("*.parquet", std::string(name).c_str(), FNM_CASEFOLD) == 0;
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
    const auto setting = [&](const char* name, const char* variable, const std::string& fallback) {
        if (parameters.contains(name)) return percentDecoded(parameters.at(name));
        return environmentValue(variable).empty() ? fallback : Bytes(environmentValue(variable));
    };
    const std::string region = setting("region", "AWS_REGION", "us-east-1");
    const std::string endpoint =
        setting("endpoint", "AWS_ENDPOINT_URL", "https://s3." + region + ".amazonaws.com");
    return endpoint + (endpoint.ends_with('/') ? "" : "/") + bucket + "?region=" + region;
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

std::string ParquetAddress::root() const
{
    return wildcard_ == Bytes::npos ? path_ : path_.substr(0, path_.rfind('/', wildcard_) + 1);
}

bool ParquetAddress::matches(const std::string& path, bool isFolder) const
{
    return partsMatch(splitAt(path_.empty() ? BytesView("**") : BytesView(path_), '/'),
                      splitAt(path, '/'), isFolder);
}

Result<std::vector<StoredFile>> ParquetAddress::list(FileStorage& storage) const
{
    FS_TRY(auto files, storage.list(path_.substr(0, wildcard_),
                                    std::bind_front(&ParquetAddress::matches, this)));
    std::ranges::sort(files, [](const StoredFile& a, const StoredFile& b) {
        return ::strverscmp(a.path.c_str(), b.path.c_str()) < 0;
    });
    return files;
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

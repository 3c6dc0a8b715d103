#include "engine/common/base/crc32c.h"
#include "engine/common/base/time.h"
#include "engine/common/env/real/system_random.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/repository/backoff.h"
#include "engine/connectors/repository/file_storage.h"
#include "engine/connectors/repository/s3_upload.h"

#include <algorithm>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kRetryPauseMax = 5s;
constexpr Nanos kOverloadPatience = 30s;  // S3 throttles while it scales
constexpr Nanos kOutagePatience = 5s;
constexpr int kAttemptsMin = 3;

// How long a request with this outcome is retried.
Nanos patienceAfter(const Error& error)
{
    if (error.code == Errc::kBusy) return kOverloadPatience;
    return error.code == Errc::kUnavailable ? kOutagePatience : 0s;
}

Nanos patienceAfter(const Status& status)
{
    return status.ok() ? 0s : patienceAfter(status.error());
}

Nanos patienceAfter(const Result<S3Reply>& reply)
{
    if (!reply.ok()) return patienceAfter(reply.error());
    if (reply->isTransient()) return kOverloadPatience;
    const bool hasExpired = reply->status >= 400 && reply->text("Code") == "ExpiredToken";
    return hasExpired && S3CredentialSource::isRenewable() ? kOutagePatience : 0s;
}

// A listing and a header may quote the tag differently.
std::uint64_t versionOfTag(std::string tag)
{
    std::erase(tag, '"');
    return crc32c(tag);
}

Status appendListed(const S3Reply& page, std::vector<StoredFile>& files)
{
    const auto keys = page.texts("Key");
    const auto sizes = page.texts("Size");
    const auto times = page.texts("LastModified");
    const auto tags = page.texts("ETag");
    if (!page.succeeded() || page.text("IsTruncated").empty()
        || std::min({sizes.size(), times.size(), tags.size()}) < keys.size())
        return S3Connection::refusal("GET", page);
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (keys[i].ends_with('/')) continue;
        const auto ms = static_cast<std::uint64_t>(parseEventTime(times[i]).value_or(0));
        files.push_back({keys[i], std::strtoull(sizes[i].c_str(), nullptr, 10),
                         static_cast<std::int64_t>(ms * 1'000'000), versionOfTag(tags[i])});
    }
    return {};
}

class S3FileStorage final : public FileStorage {
public:
    S3FileStorage(const S3Address& address, std::shared_ptr<S3CredentialSource> credentials)
        : bucket_(address.path.substr(0, address.path.size() - 1)),
          connection_(address, std::move(credentials), ending_)
    {
    }

    Result<std::vector<StoredFile>> list(const std::string& prefix, const Filter& filter) override
    {
        constexpr std::size_t kListPagesMax = 4096;
        const std::string query = "list-type=2&prefix=" + uriEncoded(prefix);
        std::vector<StoredFile> files;
        std::string next;
        for (std::size_t pages = 0; pages < kListPagesMax; ++pages) {
            FS_TRY(const S3Reply page, send({"GET", bucket_, next + query}));
            FS_TRY_STATUS(appendListed(page, files));
            next = "continuation-token=" + uriEncoded(page.text("NextContinuationToken")) + '&';
            if (page.text("IsTruncated") != "false") continue;
            std::erase_if(files, [&](const StoredFile& file) {
                return !file.path.starts_with(prefix) || (filter && !filter(file.path, false));
            });
            return files;
        }
        return Error{Errc::kInvalid, "the listing has over 4,096 pages: use a longer prefix"};
    }

    Result<Range> read(const std::string& path, std::uint64_t position, std::size_t length) override
    {
        S3Call call{"GET", urlPathOf(path)};
        call.header = "Range: bytes=" + std::to_string(position) + '-'
                      + (length == kWhole ? "" : std::to_string(position + length - 1));
        FS_TRY(S3Reply reply, send(call));
        if (reply.status == 416) return Range{};
        if (reply.status == 404 && reply.text("Code") == "NoSuchKey")
            return Error{Errc::kNotFound, "there is no object " + path + ": check the path"};
        if (reply.status == 200)
            reply.body = reply.body.substr(std::min(position, reply.body.size()), length);
        else if (reply.status != 206)
            return S3Connection::refusal("GET", reply);
        return Range{std::move(reply.body), versionOfTag(reply.etag)};
    }

    Result<bool> create(const std::string& path, const SharedBytes& content,
                        const std::string& /*scratch*/) override
    {
        if (content.size() > S3Upload::kSinglePutBytesMax) {
            S3Upload upload(connection_, urlPathOf(path));
            FS_TRY_STATUS(withRetries([&] { return upload.resume({content}); }));
            return true;
        }
        FS_TRY(const S3Reply reply,
               send({"PUT", urlPathOf(path), "", {content}, "If-None-Match: *"}));
        if (reply.succeeded() || reply.status == 412) return reply.succeeded();
        return S3Connection::refusal("PUT", reply);
    }

    Status remove(const std::vector<std::string>& paths) override
    {
        for (const std::string& path : paths) {
            FS_TRY(const S3Reply reply, send({"DELETE", urlPathOf(path)}));
            if (!reply.succeeded() && reply.text("Code") != "NoSuchKey")
                return S3Connection::refusal("DELETE", reply);
        }
        return {};
    }

private:
    std::string urlPathOf(const std::string& key) const
    {
        std::string path = bucket_;
        for (const std::string_view part : splitAt(key, '/'))
            path += '/' + uriEncoded(part);
        return path;
    }

    // Failures are normal on S3, and must not end a run that reads to the end. A caller that comes
    // back after a failure retries by itself, and is not blocked for so long again.
    template <class Attempt>
    std::invoke_result_t<Attempt> withRetries(const Attempt& attempt)
    {
        const auto began = std::chrono::steady_clock::now();
        Backoff backoff(random_);
        for (int attempts = 1;; ++attempts) {
            auto outcome = attempt();
            const Nanos patience = patienceAfter(outcome);
            const bool isLate = hasGivenUp_ || std::chrono::steady_clock::now() - began > patience;
            if (patience == 0s || (isLate && attempts >= kAttemptsMin)) {
                hasGivenUp_ = patience > 0s;
                return outcome;
            }
            std::this_thread::sleep_for(backoff.next(kRetryPauseMax));
        }
    }

    Result<S3Reply> send(const S3Call& call)
    {
        return withRetries([&] { return connection_.send(call); });
    }

    SystemRandom random_;
    bool hasGivenUp_ = false;  // on the last request
    const std::atomic<bool> ending_ = false;
    const std::string bucket_;
    S3Connection connection_;
};

}  // namespace

Result<std::unique_ptr<FileStorage>> s3FileStorage(const std::string& bucketUrl)
{
    FS_TRY(const S3Address address, parseS3Address(bucketUrl));
    FS_TRY(auto credentials, S3Connection::prepare());
    return {std::make_unique<S3FileStorage>(address, std::move(credentials))};
}

}  // namespace foreshard

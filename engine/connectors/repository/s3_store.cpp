#include "engine/connectors/repository/s3_store.h"

#include "engine/connectors/repository/s3_upload.h"

#include <optional>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kPagesMax = 4096;  // of 1000 names, usually

// A bucket that is missing, or a proxy in between, says 404 too.
bool isMissingKey(const S3Reply& reply)
{
    return reply.status == 404 && reply.text("Code") == "NoSuchKey";
}

bool isListing(const S3Reply& reply)
{
    return reply.succeeded() && !reply.text("IsTruncated").empty();
}

class S3Store final : public ObjectStore {
public:
    S3Store(const S3Address& address, std::shared_ptr<S3CredentialSource> credentials,
            const std::atomic<bool>& ending)
        : address_(address),
          connection_(address, std::move(credentials), ending),
          virtualHosted_(address.looksVirtualHosted())
    {
    }

    Status put(const std::string& name, const Pieces& data) override
    {
        const std::string path = address_.path + name;
        if (sizeOf(data) <= S3Upload::kSinglePutBytesMax) {
            FS_TRY(const S3Reply reply, connection_.send({"PUT", path, "", data}));
            return reply.succeeded() ? Status{} : S3Connection::refusal("PUT", reply);
        }
        if (!upload_ || upload_->path() != path) upload_.emplace(connection_, path);
        FS_TRY_STATUS(upload_->resume(data));
        upload_.reset();
        return {};
    }

    Result<Bytes> get(const std::string& name) override
    {
        FS_TRY(S3Reply reply, connection_.send({"GET", address_.path + name}));
        if (reply.succeeded()) return std::move(reply.body);
        if (isMissingKey(reply)) return noSuchObject(prefix() + name);
        return S3Connection::refusal("GET", reply);
    }

    Result<std::vector<std::string>> list() override
    {
        std::vector<std::string> names;
        FS_TRY(S3Reply reply, firstPage());
        const std::string start = prefix();
        for (std::size_t pages = 0; pages < kPagesMax; ++pages) {
            if (!isListing(reply)) return S3Connection::refusal("GET", reply);
            for (const std::string& key : reply.texts("Key")) {
                if (key.starts_with(start)) names.push_back(key.substr(start.size()));
            }
            if (reply.text("IsTruncated") == "false") return names;
            const std::string token = reply.text("NextContinuationToken");
            if (token.empty()) break;
            FS_TRY(reply, page("continuation-token=" + uriEncoded(token) + "&"));
        }
        return Error{
            Errc::kUnavailable,
            "the object listing does not end: the server is not S3-compatible: check the URL"};
    }

    Status remove(const std::string& name) override
    {
        FS_TRY(const S3Reply reply, connection_.send({"DELETE", address_.path + name}));
        if (reply.succeeded() || isMissingKey(reply)) return {};
        return S3Connection::refusal("DELETE", reply);
    }

private:
    std::size_t bucketEnd() const { return virtualHosted_ ? 0 : address_.path.find('/', 1); }
    std::string prefix() const { return address_.path.substr(bucketEnd() + 1); }

    Result<S3Reply> page(const std::string& continuation)
    {
        return connection_.send({"GET", virtualHosted_ ? "/" : address_.path.substr(0, bucketEnd()),
                                 continuation + "list-type=2&prefix=" + uriEncoded(prefix())});
    }

    // The URL of an object is the same whether the host or the path names the bucket. Only the
    // listing differs, so a refused listing is repeated in the other style.
    Result<S3Reply> firstPage()
    {
        FS_TRY(S3Reply reply, page(""));
        if (isListing(reply) || reply.status >= 500) return reply;
        virtualHosted_ = !virtualHosted_;
        Result<S3Reply> other = page("");
        if (isMissingKey(reply) || (other.ok() && isListing(*other))) return other;
        virtualHosted_ = !virtualHosted_;
        return reply;
    }

    const S3Address address_;
    S3Connection connection_;
    bool virtualHosted_;
    std::optional<S3Upload> upload_;  // of the put that failed last
};

}  // namespace

Result<MakeStore> s3Store(S3Address address, const std::string& cluster)
{
    FS_TRY(const auto credentials, S3Connection::prepare());
    address.path += cluster + "/";
    return MakeStore([address, credentials](const std::atomic<bool>& ending) {
        return std::make_unique<S3Store>(address, credentials, ending);
    });
}

}  // namespace foreshard

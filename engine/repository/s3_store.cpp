#include "engine/repository/s3_store.h"

#include "engine/base/sha256.h"
#include "engine/broker/broker_address.h"
#include "engine/broker/handle.h"
#include "engine/format/readable.h"
#include "engine/repository/piece_reader.h"
#include "engine/repository/s3_signature.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <curl/curl.h>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr long kConnectMs = 2000;
constexpr long kSlowBytesPerSecond = 1000;  // for kSlowSeconds: the request is given up
constexpr long kSlowSeconds = 4;
constexpr std::uint64_t kObjectBytesMax = 5ULL << 30U;  // what one PUT may have
constexpr std::uint64_t kTextBytesMax = 16U << 20U;     // of any other answer
constexpr std::size_t kPagesMax = 4096;                 // of 1000 names, usually

bool consistsOf(std::string_view text, std::string_view more)
{
    return !text.empty() && std::all_of(text.begin(), text.end(), [more](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
               || more.find(c) != kNowhere;
    });
}

std::string unescaped(std::string_view xml)
{
    static constexpr std::array<std::pair<std::string_view, char>, 5> kEntities = {
        {{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}}};
    std::string text;
    while (!xml.empty()) {
        const auto* entity = std::find_if(kEntities.begin(), kEntities.end(), [xml](const auto& e) {
            return xml.starts_with(e.first);
        });
        text += entity == kEntities.end() ? xml.front() : entity->second;
        xml.remove_prefix(entity == kEntities.end() ? 1 : entity->first.size());
    }
    return text;
}

// The elements that are asked for here hold nothing but text.
std::vector<std::string> textsOf(std::string_view xml, const std::string& element)
{
    const std::string tag = "<" + element + ">";
    std::vector<std::string> texts;
    for (std::size_t at = xml.find(tag); at != kNowhere; at = xml.find(tag, at)) {
        at += tag.size();
        texts.push_back(unescaped(xml.substr(at, xml.find('<', at) - at)));
    }
    return texts;
}

std::string textOf(std::string_view xml, const std::string& element)
{
    const std::vector<std::string> texts = textsOf(xml, element);
    return texts.empty() ? std::string{} : texts.front();
}

std::string timeNow()
{
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::gmtime_r(&now, &parts);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

// One request and its answer.
struct Exchange {
    PieceReader payload;
    const std::atomic<bool>& ending;
    std::uint64_t bodyMax = 0;
    Bytes body = {};

    static std::size_t read(char* to, std::size_t size, std::size_t count, void* self)
    {
        return static_cast<Exchange*>(self)->payload.read(to, size * count);
    }
    // A kept connection has ended, and the request is sent again.
    static int seek(void* self, curl_off_t offset, int origin)
    {
        if (offset != 0 || origin != SEEK_SET) return CURL_SEEKFUNC_CANTSEEK;
        static_cast<Exchange*>(self)->payload.rewind();
        return CURL_SEEKFUNC_OK;
    }
    static std::size_t write(char* from, std::size_t size, std::size_t count, void* self)
    {
        auto& exchange = *static_cast<Exchange*>(self);
        if (exchange.body.size() + size * count > exchange.bodyMax) return 0;
        exchange.body.append(from, size * count);
        return size * count;
    }
    static int goesOn(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t)
    {
        return static_cast<Exchange*>(self)->ending ? 1 : 0;
    }

    void attach(CURL* curl)
    {
        for (const CURLoption data :
             {CURLOPT_READDATA, CURLOPT_SEEKDATA, CURLOPT_WRITEDATA, CURLOPT_XFERINFODATA})
            curl_easy_setopt(curl, data, this);
        curl_easy_setopt(curl, CURLOPT_READFUNCTION, read);
        curl_easy_setopt(curl, CURLOPT_SEEKFUNCTION, seek);
        curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, write);
        curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, goesOn);
        curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
        curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, kConnectMs);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, kSlowBytesPerSecond);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, kSlowSeconds);
    }
};

class S3Store final : public ObjectStore {
public:
    S3Store(S3Address address, S3Credentials credentials, const std::atomic<bool>& ending)
        : address_(std::move(address)), credentials_(std::move(credentials)), ending_(ending)
    {
    }

    Status put(const std::string& name, const Pieces& data) override
    {
        FS_TRY_STATUS(ask("PUT", name, "", data));
        return {};
    }

    Result<Bytes> get(const std::string& name) override { return ask("GET", name, "", {}); }

    Result<std::vector<std::string>> list() override
    {
        std::vector<std::string> names;
        const std::string query = "list-type=2&prefix=" + uriEncoded(address_.prefix);
        std::string behind;
        for (std::size_t page = 0; page < kPagesMax; ++page) {
            FS_TRY(const Bytes xml, ask("GET", "", behind + query, {}));
            for (const std::string& key : textsOf(xml, "Key")) {
                if (key.starts_with(address_.prefix))
                    names.push_back(key.substr(address_.prefix.size()));
            }
            if (textOf(xml, "IsTruncated") == "false") return names;
            const std::string token = textOf(xml, "NextContinuationToken");
            if (token.empty()) break;
            behind = "continuation-token=" + uriEncoded(token) + "&";
        }
        return Error{
            Errc::kUnavailable,
            "the object listing does not end: the server is not S3-compatible: check the URL"};
    }

    Status remove(const std::string& name) override
    {
        const Result<Bytes> answer = ask("DELETE", name, "", {});
        return answer.ok() || answer.error().code == Errc::kNotFound ? Status{} : answer.error();
    }

private:
    // An empty `name` is the bucket.
    Result<Bytes> ask(const std::string& method, const std::string& name, const std::string& query,
                      const Pieces& payload)
    {
        if (!curl_) curl_.reset(curl_easy_init());
        if (!curl_ || ending_) return Error{Errc::kUnavailable, "libcurl cannot start a request"};
        const std::string key = name.empty() ? "" : "/" + address_.prefix + name;
        const S3Request request{
            method,          address_.host, "/" + address_.bucket + key,      query,
            address_.region, timeNow(),     Sha256().addAll(payload).digest()};
        std::vector<std::string> lines = signedHeaders(request, credentials_);
        lines.emplace_back("Expect:");  // it would cost a round trip
        Handle<curl_slist, curl_slist_free_all> headers;
        for (const std::string& line : lines) {
            curl_slist* const head = curl_slist_append(headers.get(), line.c_str());
            if (!headers) headers.reset(head);
        }
        const bool object = method == "GET" && !name.empty();
        Exchange exchange{PieceReader(payload), ending_, object ? kObjectBytesMax : kTextBytesMax};
        const std::string url =
            address_.scheme + address_.host + request.path + (query.empty() ? "" : "?" + query);
        CURL* const curl = curl_.get();
        curl_easy_reset(curl);  // its connection stays
        exchange.attach(curl);
        curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
        curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
        curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, method.c_str());
        curl_easy_setopt(curl, CURLOPT_UPLOAD, method == "PUT" ? 1L : 0L);
        curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(sizeOf(payload)));
        const CURLcode code = curl_easy_perform(curl);
        long status = 0;
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
        curl_easy_reset(curl);  // nothing may point to `exchange` any more
        if (code != CURLE_OK) {
            return Error{Errc::kUnavailable,
                         std::string("no reply: ") + curl_easy_strerror(code)
                             + ": check the URL, and that the server is running"};
        }
        if (status == 200 || status == 204) return std::move(exchange.body);
        // A bucket that is missing, or a proxy in between, says 404 too.
        const std::string reason = textOf(exchange.body, "Code");
        if (status == 404 && reason == "NoSuchKey" && !name.empty())
            return noSuchObject(address_.prefix + name);
        return Error{Errc::kUnavailable,
                     method + " is refused with " + std::to_string(status) + " " + readable(reason)
                         + ": check bucket, region, credentials and this machine's clock"};
    }

    const S3Address address_;
    const S3Credentials credentials_;
    const std::atomic<bool>& ending_;
    Handle<CURL, curl_easy_cleanup> curl_;
};

std::string fromEnvironment(const char* name)
{
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody changes it
    return value == nullptr ? "" : value;
}

}  // namespace

Result<S3Address> parseS3Address(std::string_view url)
{
    const auto invalid = [](const std::string& why) {
        return Error{Errc::kInvalid, "the s3: URI is invalid: " + why
                                         + ": write s3:https://HOST/BUCKET/PREFIX?region=REGION"};
    };
    S3Address address;
    address.scheme = url.starts_with("http://") ? "http://" : "https://";
    if (!url.starts_with(address.scheme)) return invalid("it has neither http:// nor https://");
    url.remove_prefix(address.scheme.size());
    if (const std::size_t question = url.find('?'); question != kNowhere) {
        constexpr std::string_view kRegion = "?region=";
        const std::string_view query = url.substr(question);
        if (!query.starts_with(kRegion) || !consistsOf(query.substr(kRegion.size()), "-_"))
            return invalid("a region is its only parameter");
        address.region = query.substr(kRegion.size());
        url = url.substr(0, question);
    }
    if (url.ends_with('/')) url.remove_suffix(1);
    const std::vector<std::string_view> parts = splitAt(url, '/');
    if (!consistsOf(parts[0], ".-_:[]"))
        return invalid(
            "its server is not of the form HOST:PORT (credentials come from the environment)");
    if (parts.size() < 2) return invalid("it names no bucket");
    for (std::size_t i = 1; i < parts.size(); ++i) {
        if (!consistsOf(parts[i], "._-") || parts[i].starts_with('.'))
            return invalid(
                "bucket and prefix may contain only letters, digits and . _ -, and must not start "
                "with a dot");
        if (i > 1) address.prefix.append(parts[i]).append("/");
    }
    address.host = parts[0];
    address.bucket = parts[1];
    return address;
}

Result<MakeStore> s3Store(S3Address address, const std::string& cluster)
{
    const S3Credentials credentials{fromEnvironment("AWS_ACCESS_KEY_ID"),
                                    fromEnvironment("AWS_SECRET_ACCESS_KEY"),
                                    fromEnvironment("AWS_SESSION_TOKEN")};
    const std::string sent = credentials.keyId + credentials.token;
    const bool fit =
        std::all_of(sent.begin(), sent.end(), [](char c) { return c > ' ' && c <= '~'; });
    if (credentials.keyId.empty() || credentials.secret.empty() || !fit) {
        return Error{Errc::kInvalid,
                     "s3: has no credentials: they are missing, or contain a space or line break: "
                     "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"};
    }
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return Error{Errc::kIo, "libcurl cannot start: check its installation"};
    address.prefix += cluster + "/";
    return MakeStore([address, credentials](const std::atomic<bool>& ending) {
        return std::make_unique<S3Store>(address, credentials, ending);
    });
}

}  // namespace foreshard

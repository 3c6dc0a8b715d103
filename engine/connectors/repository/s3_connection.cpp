#include "engine/connectors/repository/s3_connection.h"

#include "engine/common/base/sha256.h"
#include "engine/connectors/repository/piece_reader.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

namespace foreshard {
namespace {

constexpr long kConnectMs = 2000;
// A request is abandoned once it has been slower than this for the stall limit.
constexpr long kSlowBytesPerSecond = 1000;
constexpr long kStallSecondsMin = 4;
constexpr long kStallSecondsMax = 512;
constexpr curl_off_t kObjectBytesMax = 5LL << 30U;  // unless the reply announces a larger size
constexpr curl_off_t kTextBytesMax = 16U << 20U;    // of any other reply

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
    CURL* curl = nullptr;
    bool readsObject = false;
    Bytes body = {};

    std::size_t bodyMax() const
    {
        curl_off_t announced = 0;
        curl_easy_getinfo(curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
        return static_cast<std::size_t>(readsObject ? std::max(announced, kObjectBytesMax)
                                                    : kTextBytesMax);
    }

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
        if (exchange.body.size() + size * count > exchange.bodyMax()) return 0;
        exchange.body.append(from, size * count);
        return size * count;
    }
    static int goesOn(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t)
    {
        return static_cast<Exchange*>(self)->ending ? 1 : 0;
    }

    void attach()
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
    }
};

Error transportError(CURLcode code)
{
    const char* const advice = code == CURLE_PEER_FAILED_VERIFICATION
                                   ? ": use a host name from the server's certificate, and add its "
                                     "CA to the system's trust store"
                                   : ": check the URL, and that the server is running";
    return {Errc::kUnavailable, std::string("no reply: ") + curl_easy_strerror(code) + advice};
}

}  // namespace

S3Connection::S3Connection(S3Address address, std::shared_ptr<S3CredentialSource> credentials,
                           const std::atomic<bool>& ending)
    : address_(std::move(address)),
      credentials_(std::move(credentials)),
      ending_(ending),
      writeStallSeconds_(kStallSecondsMin)
{
}

Status S3Connection::prepare()
{
    FS_TRY_STATUS(S3CredentialSource::check());
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return Error{Errc::kIo, "libcurl cannot start: check its installation"};
    return {};
}

Error S3Connection::refusal(const std::string& request, const S3Reply& reply)
{
    return s3Refusal(request, reply, S3CredentialSource::isRenewable());
}

Result<S3Reply> S3Connection::send(const S3Call& call)
{
    if (!curl_) curl_.reset(curl_easy_init());
    if (!curl_ || ending_) return Error{Errc::kUnavailable, "libcurl cannot start a request"};
    FS_TRY(const S3Credentials keys, credentials_->current(ending_));
    const Bytes hash = Sha256().addAll(call.payload).digest();
    std::vector<std::string> lines = signedHeaders(
        {call.method, address_.host, call.path, call.query, address_.region, timeNow(), hash},
        keys);
    lines.emplace_back("Expect:");  // saves a round trip
    if (!call.header.empty()) lines.push_back(call.header);
    Handle<curl_slist, curl_slist_free_all> headers;
    for (const std::string& line : lines) {
        curl_slist* const head = curl_slist_append(headers.get(), line.c_str());
        if (!headers) headers.reset(head);
    }
    Result<S3Reply> reply = perform(call, headers.get());
    curl_easy_reset(curl_.get());  // drops the pointers to this request, but keeps the connection
    if (reply.ok() && reply->status >= 400 && reply->status <= 403) credentials_->invalidate();
    return reply;
}

Result<S3Reply> S3Connection::perform(const S3Call& call, curl_slist* headers)
{
    CURL* const curl = curl_.get();
    const bool writes = call.method == "PUT" || call.method == "POST";
    const std::string url =
        address_.scheme + address_.host + call.path + (call.query.empty() ? "" : "?" + call.query);
    Exchange exchange{PieceReader(call.payload), ending_, curl,
                      call.method == "GET" && call.query.empty()};
    exchange.attach();
    curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
    curl_easy_setopt(curl, CURLOPT_UPLOAD, writes ? 1L : 0L);
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(sizeOf(call.payload)));
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, writes ? writeStallSeconds_ : kStallSecondsMin);
    const CURLcode code = curl_easy_perform(curl);
    // The quick requests of a multipart upload say nothing about the time its completion takes.
    if (writes && (code != CURLE_OK || call.query.empty())) adaptStallLimit(code);
    if (code != CURLE_OK) return transportError(code);
    S3Reply reply;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &reply.status);
    reply.body = std::move(exchange.body);
    struct curl_header* etag = nullptr;
    if (curl_easy_header(curl, "ETag", 0, CURLH_HEADER, -1, &etag) == CURLHE_OK)
        reply.etag = etag->value;
    return reply;
}

// With a fixed limit, no write would succeed on a server that always needs longer to confirm it.
void S3Connection::adaptStallLimit(CURLcode outcome)
{
    long sentBytes = 0;
    double seconds = 0;
    curl_easy_getinfo(curl_.get(), CURLINFO_REQUEST_SIZE, &sentBytes);
    curl_easy_getinfo(curl_.get(), CURLINFO_TOTAL_TIME, &seconds);
    if (outcome == CURLE_OPERATION_TIMEDOUT && sentBytes > 0) {
        writeStallSeconds_ = std::min(2 * writeStallSeconds_, kStallSecondsMax);
    } else if (outcome == CURLE_OK && 4 * seconds < static_cast<double>(writeStallSeconds_)) {
        writeStallSeconds_ = std::max(writeStallSeconds_ / 2, kStallSecondsMin);
    }
}

}  // namespace foreshard

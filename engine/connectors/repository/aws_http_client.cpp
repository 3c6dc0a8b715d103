#include "engine/connectors/repository/aws_http_client.h"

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
                                   ? "use a host name from the server's certificate, and add its "
                                     "CA to the system's trust store"
                                   : "check the URL, and that the server is running";
    return Error{Errc::kUnavailable, std::string("no reply: ") + curl_easy_strerror(code)}
        .withAdvice(advice);
}

std::string replyHeader(CURL* curl, const char* name)
{
    struct curl_header* header = nullptr;
    const bool found = curl_easy_header(curl, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK;
    return found ? header->value : "";
}

}  // namespace

std::string signingTimeNow()
{
    const std::time_t now = std::time(nullptr);
    std::tm parts{};
    ::gmtime_r(&now, &parts);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

AwsHttpClient::AwsHttpClient(const std::atomic<bool>& ending)
    : ending_(ending), writeStallSeconds_(kStallSecondsMin)
{
}

Result<S3Reply> AwsHttpClient::send(const AwsHttpCall& call)
{
    if (!curl_) curl_.reset(curl_easy_init());
    if (!curl_ || ending_) return Error{Errc::kUnavailable, "libcurl cannot start a request"};
    std::vector<std::string> lines = call.headers;
    lines.emplace_back("Expect:");  // saves a round trip
    Handle<curl_slist, curl_slist_free_all> headers;
    for (const std::string& line : lines) {
        curl_slist* const head = curl_slist_append(headers.get(), line.c_str());
        if (!headers) headers.reset(head);
    }
    Result<S3Reply> reply = perform(call, headers.get());
    curl_easy_reset(curl_.get());  // drops the pointers to this request, but keeps the connection
    return reply;
}

Result<S3Reply> AwsHttpClient::perform(const AwsHttpCall& call, curl_slist* headers)
{
    CURL* const curl = curl_.get();
    const bool writes = call.method == "PUT" || call.method == "POST";
    Exchange exchange{PieceReader(call.payload), ending_, curl,
                      call.method == "GET" && call.transfersObject};
    exchange.attach();
    curl_easy_setopt(curl, CURLOPT_URL, call.url.c_str());
    if (call.isLocal) curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
    curl_easy_setopt(curl, CURLOPT_UPLOAD, writes ? 1L : 0L);
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(sizeOf(call.payload)));
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, writes ? writeStallSeconds_ : kStallSecondsMin);
    const CURLcode code = curl_easy_perform(curl);
    // The quick requests of a multipart upload say nothing about the time its completion takes.
    if (writes && (code != CURLE_OK || call.transfersObject)) adaptStallLimit(code);
    if (code != CURLE_OK) return transportError(code);
    S3Reply reply;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &reply.status);
    reply.body = std::move(exchange.body);
    reply.etag = replyHeader(curl, "ETag");
    reply.bucketRegion = replyHeader(curl, "x-amz-bucket-region");
    return reply;
}

// With a fixed limit, no write would succeed on a server that always needs longer to confirm it.
void AwsHttpClient::adaptStallLimit(CURLcode outcome)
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

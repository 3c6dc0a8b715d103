#include "engine/common/http/http_client.h"

#include "engine/common/base/piece_reader.h"

#include <algorithm>
#include <array>
#include <curl/curl.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kPollMs = 100;
constexpr long kStallBytesPerSecond = 1000;

using HeaderList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

template <class T>
T infoOf(CURL* easy, CURLINFO info)
{
    T value{};
    curl_easy_getinfo(easy, info, &value);
    return value;
}

// Null if memory is short.
HeaderList headerListOf(const HttpRequest& request)
{
    // Without Expect, a body does not wait for a round trip.
    HeaderList list(curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);
    for (const std::string& line : request.headers)
        if (list && curl_slist_append(list.get(), line.c_str()) == nullptr) list.reset();
    return list;
}

void setConnectionOptions(CURL* easy, const HttpRequest& request)
{
    curl_easy_setopt(easy, CURLOPT_URL, request.url.c_str());
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "foreshard");
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);  // does not wait for a hanging name server
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, long{request.limits.total / 1ms});
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, long{request.limits.connecting / 1ms});
    if (request.limits.stall > 0s) {
        curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, kStallBytesPerSecond);
        curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, long{request.limits.stall / 1s});
    }
    if (!request.usesProxy) curl_easy_setopt(easy, CURLOPT_PROXY, "");
    if (!request.allowsHttp2)
        curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    if (!request.tls.authority.empty()) curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
    for (const auto& [option, text] : {std::pair{CURLOPT_USERPWD, &request.login},
                                       {CURLOPT_CAINFO, &request.tls.authority},
                                       {CURLOPT_SSLCERT, &request.tls.certificate},
                                       {CURLOPT_SSLKEY, &request.tls.key}})
        if (!text->empty()) curl_easy_setopt(easy, option, text->c_str());
}

Errc errcOfTransfer(CURLcode code)
{
    if (code == CURLE_OPERATION_TIMEDOUT) return Errc::kTimeout;
    const bool isMisconfigured =
        code == CURLE_URL_MALFORMAT || code == CURLE_PEER_FAILED_VERIFICATION
        || code == CURLE_SSL_CACERT_BADFILE || code == CURLE_SSL_CERTPROBLEM;
    return isMisconfigured ? Errc::kInvalid : Errc::kUnavailable;
}

Error cancelledRequest() { return {Errc::kTimeout, "no reply in time"}; }

// One request and its reply. libcurl points into this object until the next request.
class HttpTransfer {
public:
    HttpTransfer(CURL* easy, const HttpRequest& request)
        : easy_(easy), request_(request), headers_(headerListOf(request)), upload_(request.body)
    {
        curl_easy_reset(easy);
        setConnectionOptions(easy, request);
        curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
        curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers_.get());
        curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, details_.data());
        curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, receive);
        curl_easy_setopt(easy, CURLOPT_READFUNCTION, readBody);
        curl_easy_setopt(easy, CURLOPT_SEEKFUNCTION, rewindBody);
        for (const CURLoption data : {CURLOPT_WRITEDATA, CURLOPT_READDATA, CURLOPT_SEEKDATA})
            curl_easy_setopt(easy, data, this);
        if (request.method != "PUT" && request.method != "POST" && request.method != "PATCH")
            return;
        curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
        curl_easy_setopt(easy, CURLOPT_INFILESIZE_LARGE,
                         static_cast<curl_off_t>(sizeOf(request.body)));
    }
    ~HttpTransfer() { curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, nullptr); }
    HttpTransfer(const HttpTransfer&) = delete;
    HttpTransfer& operator=(const HttpTransfer&) = delete;

    Result<HttpResponse> run(CURLM* multi)
    {
        if (!headers_ || curl_multi_add_handle(multi, easy_) != CURLM_OK)
            return Error{Errc::kUnavailable, "libcurl cannot start a request"};
        const Status status = awaitEnd(multi);
        curl_multi_remove_handle(multi, easy_);
        if (!status.ok()) return status.error();
        return HttpResponse{infoOf<long>(easy_, CURLINFO_RESPONSE_CODE), std::move(body_)};
    }

private:
    Status awaitEnd(CURLM* multi)
    {
        while (true) {
            int count = 0;
            if (const CURLMcode code = curl_multi_perform(multi, &count); code != CURLM_OK)
                return Error{Errc::kUnavailable, curl_multi_strerror(code)};
            if (const CURLMsg* const end = curl_multi_info_read(multi, &count))
                return statusOf(end->data.result);
            if (request_.isCancelled && request_.isCancelled(transferredBytes()))
                return cancelledRequest();
            curl_multi_poll(multi, nullptr, 0, kPollMs, nullptr);
        }
    }

    std::uint64_t transferredBytes() const
    {
        return static_cast<std::uint64_t>(infoOf<curl_off_t>(easy_, CURLINFO_SIZE_UPLOAD_T)
                                          + infoOf<curl_off_t>(easy_, CURLINFO_SIZE_DOWNLOAD_T));
    }

    Status statusOf(CURLcode code) const
    {
        if (code == CURLE_OK) return {};
        if (code == CURLE_WRITE_ERROR)
            return request_.onPiece ? cancelledRequest()
                                    : Error{Errc::kUnsupported, "the reply is too large"};
        std::string text = curl_easy_strerror(code);
        // The details of these two contain times, and would make a lasting failure look new.
        if (code != CURLE_COULDNT_CONNECT && code != CURLE_OPERATION_TIMEDOUT
            && details_.front() != '\0' && text != details_.data())
            text.append(": ").append(details_.data());
        // Details can quote the server.
        std::ranges::replace_if(
            text, [](char c) { return c < ' ' || c > '~'; }, '?');
        return Error{errcOfTransfer(code), text};
    }

    bool accept(BytesView piece)
    {
        if (request_.onPiece) return request_.onPiece(piece);
        const std::size_t size = body_.size() + piece.size();
        const bool isAnnounced =
            request_.limits.allowsAnnouncedSize
            && std::cmp_less_equal(size,
                                   infoOf<curl_off_t>(easy_, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T));
        if (size > request_.limits.replyBytes && !isAnnounced) return false;
        body_ += piece;
        return true;
    }

    static std::size_t receive(char* data, std::size_t /*one*/, std::size_t bytes, void* self)
    {
        return static_cast<HttpTransfer*>(self)->accept({data, bytes}) ? bytes : 0;
    }

    static std::size_t readBody(char* to, std::size_t size, std::size_t count, void* self)
    {
        return static_cast<HttpTransfer*>(self)->upload_.read(to, size * count);
    }

    // A kept connection has ended, and libcurl sends the request again.
    static int rewindBody(void* self, curl_off_t offset, int origin)
    {
        if (offset != 0 || origin != SEEK_SET) return CURL_SEEKFUNC_CANTSEEK;
        static_cast<HttpTransfer*>(self)->upload_.rewind();
        return CURL_SEEKFUNC_OK;
    }

    CURL* easy_;
    const HttpRequest& request_;
    HeaderList headers_;
    PieceReader upload_;
    Bytes body_;
    std::array<char, CURL_ERROR_SIZE> details_{};
};

}  // namespace

struct HttpClient::Handles {
    // The first call initialises the library, so `easy` comes first.
    std::unique_ptr<CURL, void (*)(CURL*)> easy{curl_easy_init(), curl_easy_cleanup};
    std::unique_ptr<CURLM, CURLMcode (*)(CURLM*)> multi{curl_multi_init(), curl_multi_cleanup};
};

HttpClient::HttpClient() = default;
HttpClient::~HttpClient() = default;

Result<HttpResponse> HttpClient::send(const HttpRequest& request)
{
    if (!handles_) handles_ = std::make_unique<Handles>();
    if (!handles_->easy || !handles_->multi) {
        handles_.reset();
        return Error{Errc::kUnavailable, "libcurl cannot start a request"};
    }
    return HttpTransfer(handles_->easy.get(), request).run(handles_->multi.get());
}

std::string HttpClient::replyHeader(const char* name) const
{
    curl_header* header = nullptr;
    const bool isFound =
        handles_
        && curl_easy_header(handles_->easy.get(), name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK;
    return isFound ? header->value : "";
}

bool HttpClient::wasSent() const
{
    return handles_ && infoOf<long>(handles_->easy.get(), CURLINFO_REQUEST_SIZE) > 0;
}

Nanos HttpClient::duration() const
{
    return handles_ ? infoOf<curl_off_t>(handles_->easy.get(), CURLINFO_TOTAL_TIME_T) * 1us : 0us;
}

}  // namespace foreshard

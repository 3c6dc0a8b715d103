#include "engine/cluster/etcd/http_line.h"

#include "engine/common/model/plain_text.h"

#include <array>
#include <curl/curl.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kPollMs = 100;

std::size_t onPiece(char* data, std::size_t, std::size_t bytes, void* take)
{
    return (*static_cast<const HttpLine::Take*>(take))({data, bytes}) ? bytes : 0;
}

}  // namespace

struct HttpLine::Handles {
    CURLcode library = curl_global_init(CURL_GLOBAL_DEFAULT);  // counts its users
    CURLM* multi = curl_multi_init();
    CURL* easy = curl_easy_init();
    curl_slist* headers = nullptr;
    std::array<char, CURL_ERROR_SIZE> why{};
};

HttpLine::HttpLine(const EtcdUri& uri) : handles_(std::make_unique<Handles>())
{
    authorize({});
    CURL* const easy = handles_->easy;
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);  // waits for no name server that hangs
    curl_easy_setopt(easy, CURLOPT_PROXY, "");       // not the one of the environment
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, handles_->why.data());
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, onPiece);
    if (!uri.cacert.empty()) {
        curl_easy_setopt(easy, CURLOPT_CAINFO, uri.cacert.c_str());
        curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);  // that authority and no other
    }
    if (uri.cert.empty()) return;
    curl_easy_setopt(easy, CURLOPT_SSLCERT, uri.cert.c_str());
    curl_easy_setopt(easy, CURLOPT_SSLKEY, uri.key.c_str());
}

HttpLine::~HttpLine()
{
    curl_easy_cleanup(handles_->easy);
    curl_multi_cleanup(handles_->multi);
    curl_slist_free_all(handles_->headers);
    if (handles_->library == CURLE_OK) curl_global_cleanup();
}

void HttpLine::authorize(const std::string& token)
{
    curl_slist_free_all(std::exchange(handles_->headers, nullptr));
    // By the last one, a server that is cut off from the others says so instead of waiting.
    for (const char* header :
         {"Content-Type: application/json", "Expect:", "Grpc-Metadata-hasleader: true"})
        handles_->headers = curl_slist_append(handles_->headers, header);
    const std::string line = "Authorization: " + token;
    if (!token.empty()) handles_->headers = curl_slist_append(handles_->headers, line.c_str());
    curl_easy_setopt(handles_->easy, CURLOPT_HTTPHEADER, handles_->headers);
}

Result<long> HttpLine::post(const std::string& url, BytesView body, const Take& take,
                            const GoesOn& goesOn)
{
    CURL* const easy = handles_->easy;
    curl_easy_setopt(easy, CURLOPT_URL, url.c_str());
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, body.data());
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, &take);
    handles_->why.front() = '\0';
    if (curl_multi_add_handle(handles_->multi, easy) != CURLM_OK)
        return Error{Errc::kUnavailable, "libcurl cannot start a request"};
    Status status = await(goesOn);
    curl_multi_remove_handle(handles_->multi, easy);
    FS_TRY_STATUS(status);
    long code = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &code);
    return code;
}

Status HttpLine::await(const GoesOn& goesOn)
{
    for (;;) {
        int count = 0;
        if (const CURLMcode code = curl_multi_perform(handles_->multi, &count); code != CURLM_OK)
            return Error{Errc::kUnavailable, curl_multi_strerror(code)};
        if (const CURLMsg* const end = curl_multi_info_read(handles_->multi, &count)) {
            if (end->data.result == CURLE_OK) return {};
            const char* const why = handles_->why.data();
            return Error{Errc::kUnavailable,
                         printable(*why != '\0' ? why : curl_easy_strerror(end->data.result))};
        }
        curl_off_t sent = 0;
        curl_off_t received = 0;
        curl_easy_getinfo(handles_->easy, CURLINFO_SIZE_UPLOAD_T, &sent);
        curl_easy_getinfo(handles_->easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
        if (!goesOn(static_cast<std::uint64_t>(sent + received)))
            return Error{Errc::kTimeout, "no reply in time"};
        curl_multi_poll(handles_->multi, nullptr, 0, kPollMs, nullptr);
    }
}

}  // namespace foreshard

#include "engine/connectors/repository/s3_reply.h"

#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

std::string unescaped(std::string_view xml)
{
    static constexpr std::array<std::pair<std::string_view, char>, 7> kEntities = {
        {{"&amp;", '&'},
         {"&lt;", '<'},
         {"&gt;", '>'},
         {"&quot;", '"'},
         {"&apos;", '\''},
         {"&#34;", '"'},
         {"&#39;", '\''}}};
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

// Refusals that every retry would meet again. A bare status may come from a proxy during
// maintenance, so all but 413 need an error code of S3.
std::optional<std::string> permanentS3Cause(const S3Reply& reply, const std::string& code)
{
    if (reply.status == 413 || code == "EntityTooLarge")
        return "the request is too large: let the server and any proxy accept requests of 64 MiB";
    if (code == "AuthorizationHeaderMalformed") {
        const std::string region = reply.text("Region");
        return "the region is wrong: end the URI with ?region="
               + (region.empty() ? "REGION" : readable(region));
    }
    if (code == "PermanentRedirect") {
        return "the bucket is in another region: use its region and its endpoint "
               + readable(reply.text("Endpoint"), 200);
    }
    if (code == "InvalidBucketName" || code == "KeyTooLongError")
        return "the server does not accept the name: correct the bucket, or shorten the prefix";
    if (code == "NotImplemented" || code == "MethodNotAllowed" || code == "EntityTooSmall")
        return "the server does not support this request: use another bucket or server";
    return {};
}

Error s3Advice(const S3Reply& reply, const std::string& code, bool renewable)
{
    if (const auto cause = permanentS3Cause(reply, code)) return {Errc::kUnsupported, *cause};
    if (code == "ExpiredToken" && !renewable) {
        return {Errc::kUnsupported,
                "AWS_SESSION_TOKEN has expired: restart with new credentials; those in "
                "AWS_SHARED_CREDENTIALS_FILE can be renewed without a restart"};
    }
    if (code == "ExpiredToken" || code == "InvalidToken" || code == "InvalidAccessKeyId"
        || code == "SignatureDoesNotMatch") {
        return {Errc::kBusy,
                std::string("the credentials are wrong or have expired: ")
                    + (renewable ? "renew those of the profile or role; no restart is needed"
                                 : "correct the AWS_ variables and restart")};
    }
    if (code == "RequestTimeTooSkewed")
        return {Errc::kBusy, "this machine's clock differs from the server's: synchronise both"};
    if (code == "NoSuchBucket")
        return {Errc::kBusy, "the bucket does not exist: create it, or correct the URI"};
    if (code == "NoSuchUpload" || code == "InvalidPart")
        return {Errc::kBusy, "the server has discarded the parts: the upload starts again"};
    if (code == "SlowDown" || reply.status == 429) {
        return {Errc::kBusy,
                "the server limits the request rate: if this persists, use larger files, or "
                "checkpoint less often with `foreshard ctl policy`"};
    }
    if (code == "QuotaExceeded" || reply.status == 507)
        return {Errc::kBusy, "the storage is full: free some space or raise the quota"};
    if (reply.status == 401 || reply.status == 403) {
        return {Errc::kBusy,
                "access is denied: allow these credentials to put, get, list and "
                "delete objects under the prefix"};
    }
    if (reply.status >= 500 || code == "InternalError" || code == "RequestTimeout")
        return {Errc::kUnavailable, "the server is failing: if this persists, see its log"};
    if (code.empty())
        return {Errc::kBusy, "the reply is not from an S3 server: check the URL and any proxy"};
    return {Errc::kBusy, "look up this code in the server's documentation"};
}

}  // namespace

std::vector<std::string> S3Reply::texts(const std::string& element) const
{
    const std::string tag = "<" + element + ">";
    const BytesView xml = body;
    std::vector<std::string> found;
    for (std::size_t at = xml.find(tag); at != BytesView::npos; at = xml.find(tag, at)) {
        at += tag.size();
        found.push_back(unescaped(xml.substr(at, xml.find('<', at) - at)));
    }
    return found;
}

std::string S3Reply::text(const std::string& element) const
{
    const std::vector<std::string> all = texts(element);
    return all.empty() ? std::string{} : all.front();
}

bool S3Reply::isTransient() const
{
    if (status < 400) return false;
    const std::string code = text("Code");
    return (status >= 500 && status != 501 && status != 507) || status == 408 || status == 429
           || code == "RequestTimeout" || code == "SlowDown" || code.starts_with("Throttling")
           || code == "ConditionalRequestConflict" || code == "IDPCommunicationError";
}

bool S3Reply::refusesRegion() const
{
    return status == 301 || (status == 400 && text("Code") == "AuthorizationHeaderMalformed");
}

std::string describeStatus(long status, const std::string& code, const std::string& reason)
{
    return std::to_string(status) + (code.empty() ? "" : " " + readable(code))
           + (reason.empty() ? "" : " (\"" + readable(reason, 500) + "\")");
}

Error s3Refusal(const std::string& request, const S3Reply& reply, bool renewable)
{
    const std::string code = reply.text("Code");
    return s3Advice(reply, code, renewable)
        .during(request + " is refused with "
                + describeStatus(reply.status, code, reply.text("Message")));
}

}  // namespace foreshard

#include "engine/connectors/repository/s3_upload.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kUploadPartBytes = 16U << 20U;
constexpr std::size_t kUploadPartsMax = 10'000;  // the limit of S3

Bytes copyOfRange(const Pieces& data, std::size_t offset, std::size_t length)
{
    Bytes part;
    part.reserve(length);
    for (const SharedBytes& piece : data) {
        const std::size_t skipped = std::min(offset, piece.size());
        offset -= skipped;
        part += BytesView(piece).substr(skipped, length - part.size());
    }
    return part;
}

}  // namespace

Status S3Upload::resume(const Pieces& data)
{
    if (idQuery_.empty()) FS_TRY_STATUS(create());
    FS_TRY_STATUS(sendParts(data));
    return complete();
}

Status S3Upload::create()
{
    FS_TRY(const S3Reply reply, connection_.send({"POST", path_, "uploads="}));
    const std::string id = reply.text("UploadId");
    if (!reply.succeeded() || id.empty())
        return S3Connection::refusal("CreateMultipartUpload", reply);
    idQuery_ = "uploadId=" + uriEncoded(id);
    etags_.clear();
    return {};
}

Status S3Upload::sendParts(const Pieces& data)
{
    const std::size_t size = sizeOf(data);
    const std::size_t partBytes = std::max(kUploadPartBytes, size / kUploadPartsMax + 1);
    while (etags_.size() * partBytes < size) {
        S3Call call{"PUT", path_, "partNumber=" + std::to_string(etags_.size() + 1)};
        call.query.append("&").append(idQuery_);
        call.payload.emplace_back(copyOfRange(data, etags_.size() * partBytes, partBytes));
        FS_TRY(const S3Reply reply, connection_.send(call));
        if (!reply.succeeded() || reply.etag.empty()) return refused("UploadPart", reply);
        etags_.push_back(reply.etag);
    }
    return {};
}

Status S3Upload::complete()
{
    Bytes xml = R"(<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">)";
    for (std::size_t i = 0; i < etags_.size(); ++i) {
        xml.append("<Part><PartNumber>").append(std::to_string(i + 1)).append("</PartNumber>");
        xml.append("<ETag>").append(etags_[i]).append("</ETag></Part>");
    }
    xml += "</CompleteMultipartUpload>";
    FS_TRY(const S3Reply reply, connection_.send({"POST", path_, idQuery_, {std::move(xml)}}));
    // S3 sends status 200 before it assembles the object, and reports a failure in the body.
    if (reply.succeeded() && reply.body.find("<CompleteMultipartUploadResult") != Bytes::npos)
        return {};
    return refused("CompleteMultipartUpload", reply);
}

// Aborts an upload that cannot be resumed, because the server keeps and bills its parts.
Error S3Upload::refused(const std::string& request, const S3Reply& reply)
{
    Error error = S3Connection::refusal(request, reply);
    const std::string code = reply.text("Code");
    if (error.code == Errc::kUnsupported || code == "NoSuchUpload" || code == "InvalidPart")
        static_cast<void>(connection_.send({"DELETE", path_, std::exchange(idQuery_, {})}));
    return error;
}

}  // namespace foreshard

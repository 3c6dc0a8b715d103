#include "engine/connectors/repository/s3_signature.h"

#include "engine/common/base/hex.h"
#include "engine/common/base/sha256.h"

#include <algorithm>
#include <sodium.h>
#include <utility>

namespace foreshard {
namespace {

Bytes hmac(BytesView key, BytesView text)
{
    const auto bytes = [](BytesView v) { return reinterpret_cast<const unsigned char*>(v.data()); };
    crypto_auth_hmacsha256_state state;
    crypto_auth_hmacsha256_init(&state, bytes(key), key.size());
    crypto_auth_hmacsha256_update(&state, bytes(text), text.size());
    Bytes code(kSha256Bytes, '\0');
    crypto_auth_hmacsha256_final(&state, reinterpret_cast<unsigned char*>(code.data()));
    return code;
}

}  // namespace

bool S3Credentials::areUsable() const
{
    return !keyId.empty() && !secret.empty()
           && std::ranges::all_of(keyId + token, [](char c) { return c > ' ' && c <= '~'; });
}

std::vector<std::string> signedHeaders(const S3Request& request, const S3Credentials& credentials)
{
    const std::string payload = toHex(request.payloadHash);
    std::vector<std::pair<std::string, std::string>> sorted = {
        {"host", request.host}, {"x-amz-content-sha256", payload}, {"x-amz-date", request.time}};
    if (!credentials.token.empty()) sorted.emplace_back("x-amz-security-token", credentials.token);
    std::string canonical = request.method + "\n" + request.path + "\n" + request.query + "\n";
    std::string names;
    std::vector<std::string> lines;
    for (const auto& [name, value] : sorted) {
        canonical.append(name).append(":").append(value).append("\n");
        names.append(names.empty() ? "" : ";").append(name);
        lines.emplace_back(name).append(": ").append(value);
    }
    canonical += "\n" + names + "\n" + payload;
    const std::string day = request.time.substr(0, request.time.find('T'));
    const std::string scope = day + "/" + request.region + "/" + request.service + "/aws4_request";
    const Bytes regional = hmac(hmac("AWS4" + credentials.secret, day), request.region);
    const Bytes key = hmac(hmac(regional, request.service), "aws4_request");
    const Bytes signature = hmac(key, "AWS4-HMAC-SHA256\n" + request.time + "\n" + scope + "\n"
                                          + toHex(Sha256().add(canonical).digest()));
    lines.push_back("authorization: AWS4-HMAC-SHA256 Credential=" + credentials.keyId + "/" + scope
                    + ", SignedHeaders=" + names + ", Signature=" + toHex(signature));
    return lines;
}

std::string uriEncoded(BytesView text)
{
    static constexpr std::string_view kCapitals = "0123456789ABCDEF";
    std::string encoded;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
                           || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_'
                           || c == '~';
        if (plain)
            encoded += c;
        else
            encoded.append({'%', kCapitals[byte / 16U], kCapitals[byte % 16U]});
    }
    return encoded;
}

}  // namespace foreshard

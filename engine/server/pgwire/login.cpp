#include "engine/server/pgwire/login.h"

#include <algorithm>
#include <charconv>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <sodium.h>
#include <vector>

namespace foreshard::pg {
namespace {

constexpr std::size_t kLoginBytesMax = 10'000;
constexpr std::int64_t kCancelRequest = 80'877'102;
constexpr std::int64_t kTlsRequest = 80'877'103;
constexpr std::int64_t kGssRequest = 80'877'104;
constexpr std::int64_t kVersion3 = 3 << 16;
constexpr BytesView kMechanism = "SCRAM-SHA-256";
constexpr int kIterations = 4096;
constexpr std::size_t kDigestBytes = 32;

const unsigned char* rawOf(BytesView bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* bufferOf(Bytes& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }

Bytes hmacOf(BytesView key, BytesView text)
{
    Bytes digest(kDigestBytes, '\0');
    const auto* const done = HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                                  rawOf(text), text.size(), bufferOf(digest), nullptr);
    FS_CHECK(done != nullptr);
    return digest;
}

Bytes saltedPassword(BytesView password, BytesView salt, int iterations)
{
    Bytes salted(kDigestBytes, '\0');
    const int done = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                       rawOf(salt), static_cast<int>(salt.size()), iterations,
                                       EVP_sha256(), kDigestBytes, bufferOf(salted));
    FS_CHECK(done == 1);
    return salted;
}

Bytes digestOf(BytesView text)
{
    Bytes digest(kDigestBytes, '\0');
    crypto_hash_sha256(bufferOf(digest), rawOf(text), text.size());
    return digest;
}

std::string toBase64(BytesView bytes)
{
    std::string text(2 * bytes.size() + 4, '\0');
    return sodium_bin2base64(text.data(), text.size(), rawOf(bytes), bytes.size(),
                             sodium_base64_VARIANT_ORIGINAL);
}

// Empty if the text is invalid.
Bytes fromBase64(const std::string& text)
{
    Bytes bytes(text.size(), '\0');
    std::size_t size = 0;
    const int failed = sodium_base642bin(bufferOf(bytes), bytes.size(), text.data(), text.size(),
                                         nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL);
    return bytes.substr(0, failed != 0 ? 0 : size);
}

std::vector<std::string> splitAt(BytesView text, BytesView separators)
{
    std::vector<std::string> parts(1);
    for (const char c : text) {
        if (separators.find(c) == BytesView::npos)
            parts.back() += c;
        else
            parts.emplace_back();
    }
    return parts;
}

void sendLoginStep(Wire& wire, int step, BytesView data)
{
    Bytes body;
    putNumber(body, 4, step);
    wire.send('R', body.append(data));
}

Result<Bytes> challenge(Wire& wire, int step, BytesView data)
{
    sendLoginStep(wire, step, data);
    FS_TRY(const Wire::Packet reply, wire.receive(kLoginBytesMax));
    if (reply.type != 'p') return protocolError("the client has not logged in");
    return Bytes(reply.body);
}

Status readParameters(BodyReader& body, std::int64_t version, Wire& wire, Startup& startup)
{
    Bytes extensions;
    for (std::string name = body.text(); !name.empty(); name = body.text()) {
        std::string value = body.text();
        if (name.starts_with("_pq_."))
            extensions += terminated(name);
        else
            startup.parameters[name] = std::move(value);
    }
    if (version != kVersion3 || !extensions.empty()) {
        Bytes offer;
        putNumber(offer, 4, kVersion3);
        putNumber(offer, 4, std::ranges::count(extensions, '\0'));
        wire.send('v', offer + extensions);
    }
    return body.finish();
}

}  // namespace

Bytes secureRandom(std::size_t bytes)
{
    const int ready = sodium_init();
    FS_CHECK(ready >= 0);
    Bytes random(bytes, '\0');
    randombytes_buf(random.data(), bytes);
    return random;
}

Result<Startup> readStartup(Wire& wire, bool offersTls)
{
    Startup startup;
    for (int requests = 0;; ++requests) {
        FS_TRY(const Wire::Packet packet, wire.receive(kLoginBytesMax, false));
        BodyReader body(packet.body);
        const std::int64_t code = body.number(4);
        if (code == kCancelRequest) return Startup{.cancelKey = Bytes(body.rest())};
        if (code >> 16 == 3) {
            FS_TRY_STATUS(readParameters(body, code, wire, startup));
            return startup;
        }
        if ((code != kTlsRequest && code != kGssRequest) || requests == 2 || startup.isEncrypted)
            return protocolError("the protocol version is not supported");
        startup.isEncrypted = offersTls && code == kTlsRequest;
        FS_TRY_STATUS(wire.negotiate(startup.isEncrypted));
    }
}

Status Users::add(const std::string& name, const std::string& secret, bool isOperator)
{
    if (name.empty() || secret.empty())
        return Error{Errc::kInvalid, "the name or password is missing: write NAME:PASSWORD"};
    if (verifiers_.contains(name))
        return Error{Errc::kInvalid, "user " + name + " has two passwords: remove one"};
    Verifier verifier = verifierOf(name);
    if (std::vector<std::string> parts = splitAt(secret, "$:"); parts[0] == kMechanism) {
        parts.resize(5);
        verifier = {parts[1], fromBase64(parts[2]), fromBase64(parts[3]), fromBase64(parts[4])};
        if (verifier.storedKey.size() != kDigestBytes || verifier.serverKey.size() != kDigestBytes)
            return Error{Errc::kInvalid, "the SCRAM verifier is incomplete: copy it again"};
    } else {
        const Bytes salted = saltedPassword(secret, verifier.salt, kIterations);
        verifier.storedKey = digestOf(hmacOf(salted, "Client Key"));
        verifier.serverKey = hmacOf(salted, "Server Key");
    }
    verifiers_[name] = std::move(verifier);
    if (isOperator) operators_.insert(name);
    return {};
}

Status Users::addAll(BytesView text, bool areOperators)
{
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    std::size_t number = 0;
    for (std::string& line : splitAt(text, "\n")) {
        ++number;
        if (line.ends_with('\r')) line.pop_back();
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t colon = line.find(':');
        const std::string secret = colon == std::string::npos ? "" : line.substr(colon + 1);
        FS_TRY_STATUS(add(line.substr(0, colon), secret, areOperators)
                          .during("line " + std::to_string(number)));
    }
    return {};
}

// An unknown user gets a stable salt too, so that the exchange does not reveal who exists.
Users::Verifier Users::verifierOf(const std::string& name) const
{
    Verifier unknown{std::to_string(kIterations), hmacOf(seed_, name).substr(0, 16), seed_, seed_};
    const auto found = verifiers_.find(name);
    return found == verifiers_.end() ? unknown : found->second;
}

bool Users::hasPassword(const std::string& name, BytesView password) const
{
    const Verifier verifier = verifierOf(name);
    const std::string& digits = verifier.iterations;
    int iterations = 1;
    std::from_chars(digits.data(), digits.data() + digits.size(), iterations);
    const Bytes salted = saltedPassword(password, verifier.salt, std::max(iterations, 1));
    const Bytes key = digestOf(hmacOf(salted, "Client Key"));
    return sodium_memcmp(key.data(), verifier.storedKey.data(), kDigestBytes) == 0
           && verifiers_.contains(name);
}

Status Users::authenticate(Wire& wire, const std::string& name) const
{
    const Error malformed = protocolError("the SCRAM-SHA-256 exchange is invalid");
    const Verifier verifier = verifierOf(name);
    FS_TRY(const Bytes initial, challenge(wire, 10, terminated(kMechanism) + '\0'));
    BodyReader body(initial);
    if (body.text() != kMechanism) return malformed;
    const Bytes first(body.value().value_or(""));
    const std::vector<std::string> offer = splitAt(first, ",");
    if ((!first.starts_with("n,,n=") && !first.starts_with("y,,n=")) || offer.size() < 4
        || !offer[3].starts_with("r="))
        return malformed;
    const std::string nonce = offer[3] + toBase64(secureRandom(18));
    const Bytes second = nonce + ",s=" + toBase64(verifier.salt) + ",i=" + verifier.iterations;
    FS_TRY(const Bytes third, challenge(wire, 11, second));
    const std::size_t proofAt = third.rfind(",p=");
    Bytes key = proofAt == Bytes::npos ? "" : fromBase64(third.substr(proofAt + 3));
    if (key.size() != kDigestBytes
        || !third.starts_with("c=" + toBase64(first.substr(0, 3)) + ',' + nonce + ','))
        return malformed;
    const Bytes transcript = first.substr(3) + ',' + second + ',' + third.substr(0, proofAt);
    const Bytes signature = hmacOf(verifier.storedKey, transcript);
    for (std::size_t i = 0; i < kDigestBytes; ++i)
        key[i] = static_cast<char>(key[i] ^ signature[i]);
    if (sodium_memcmp(digestOf(key).data(), verifier.storedKey.data(), kDigestBytes) != 0
        || !verifiers_.contains(name))
        return Error{Errc::kInvalid, "password authentication failed for user \"" + name
                                         + "\": check the user name and the password"};
    sendLoginStep(wire, 12, "v=" + toBase64(hmacOf(verifier.serverKey, transcript)));
    sendLoginStep(wire, 0, {});
    return {};
}

}  // namespace foreshard::pg

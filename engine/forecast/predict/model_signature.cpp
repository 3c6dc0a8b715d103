#include "engine/forecast/predict/model_signature.h"

#include "engine/common/model/plain_text.h"
#include "engine/forecast/predict/model_manifest.h"

#include <algorithm>
#include <array>
#include <optional>
#include <sodium.h>
#include <utility>

namespace foreshard {
namespace {

static_assert(kSigningSecretBytes == crypto_sign_SEEDBYTES);

constexpr const char* kKeyWord = "foreshard-key ";
constexpr const char* kSignatureWord = "foreshard-signature ";
constexpr std::size_t kKeyDigits = std::size_t{2} * crypto_sign_PUBLICKEYBYTES;
constexpr std::size_t kSignatureDigits = std::size_t{2} * crypto_sign_BYTES;
constexpr std::size_t kNameMax = 64;

// Signed with the manifest, so that a signature of anything else is none of a model.
Bytes signedBytes(BytesView manifest) { return "foreshard model 1\n" + Bytes(manifest); }

const unsigned char* unsignedOf(BytesView bytes)
{
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string hexOfBytes(const unsigned char* bytes, std::size_t size)
{
    std::string hex(2 * size + 1, '\0');
    sodium_bin2hex(hex.data(), hex.size(), bytes, size);
    hex.pop_back();
    return hex;
}

template <std::size_t kSize>
std::optional<std::array<unsigned char, kSize>> bytesOfHex(BytesView hex)
{
    std::array<unsigned char, kSize> bytes{};
    std::size_t size = 0;
    const char* end = nullptr;
    const int failed =
        sodium_hex2bin(bytes.data(), bytes.size(), hex.data(), hex.size(), nullptr, &size, &end);
    if (failed != 0 || size != kSize || end != hex.data() + hex.size()) return std::nullopt;
    return bytes;
}

// One line that begins with `word`, without both; empty when it is something else.
BytesView lineOf(BytesView text, BytesView word)
{
    if (text.ends_with('\n')) text.remove_suffix(1);
    const bool sound = text.starts_with(word) && text.find('\n') == BytesView::npos;
    return sound ? text.substr(word.size()) : BytesView();
}

struct KeyPair {
    explicit KeyPair(const Bytes& secret)
    {
        FS_CHECK(secret.size() == kSigningSecretBytes && sodium_init() >= 0);
        crypto_sign_seed_keypair(open.data(), hidden.data(), unsignedOf(secret));
    }
    ~KeyPair() { sodium_memzero(hidden.data(), hidden.size()); }
    KeyPair(const KeyPair&) = delete;
    KeyPair& operator=(const KeyPair&) = delete;

    std::array<unsigned char, crypto_sign_PUBLICKEYBYTES> open{};
    std::array<unsigned char, crypto_sign_SECRETKEYBYTES> hidden{};
};

}  // namespace

Bytes newSigningSecret()
{
    FS_CHECK(sodium_init() >= 0);
    Bytes secret(kSigningSecretBytes, '\0');
    randombytes_buf(secret.data(), secret.size());
    return secret;
}

SigningKey keyOfSecret(const Bytes& secret, std::string name)
{
    const KeyPair pair(secret);
    return {hexOfBytes(pair.open.data(), pair.open.size()), std::move(name)};
}

std::string keyText(const SigningKey& key)
{
    return kKeyWord + key.key + (key.name.empty() ? "" : " ") + key.name + "\n";
}

Result<SigningKey> parseKey(const std::string& path, BytesView text)
{
    const BytesView line = lineOf(text, kKeyWord);
    const BytesView digits = line.substr(0, kKeyDigits);
    const BytesView name = line.substr(std::min(line.size(), kKeyDigits + 1));
    const bool parted = line.size() <= kKeyDigits || line[kKeyDigits] == ' ';
    const auto bytes = bytesOfHex<crypto_sign_PUBLICKEYBYTES>(digits);
    if (!bytes || !parted || name.size() > kNameMax || printable(name) != name) {
        return Error{Errc::kInvalid, path + " is not a public signing key: it is another file, "
                                            "or damaged: use the signing.pub from `foreshard keys "
                                            "new`"};
    }
    return SigningKey{hexOfBytes(bytes->data(), bytes->size()), std::string(name)};
}

std::string signatureOf(const Bytes& secret, BytesView manifest)
{
    const KeyPair pair(secret);
    const Bytes message = signedBytes(manifest);
    std::array<unsigned char, crypto_sign_BYTES> signature{};
    crypto_sign_detached(signature.data(), nullptr, unsignedOf(message), message.size(),
                         pair.hidden.data());
    return kSignatureWord + hexOfBytes(pair.open.data(), pair.open.size()) + " "
           + hexOfBytes(signature.data(), signature.size()) + "\n";
}

Result<SigningKey> signerOf(const std::string& path, BytesView signature, BytesView manifest,
                            const std::vector<SigningKey>& trusted)
{
    const BytesView line = lineOf(signature, kSignatureWord);
    const BytesView digits = line.substr(0, kKeyDigits);
    const bool whole = line.size() == kKeyDigits + 1 + kSignatureDigits && line[kKeyDigits] == ' ';
    const auto made =
        whole ? bytesOfHex<crypto_sign_BYTES>(line.substr(kKeyDigits + 1)) : std::nullopt;
    const auto key = bytesOfHex<crypto_sign_PUBLICKEYBYTES>(digits);
    if (!made || !key) {
        return Error{Errc::kInvalid, path + " is not a valid signature: the file is damaged: "
                                            "get it again from the model's author"};
    }
    const auto signer = std::find_if(trusted.begin(), trusted.end(), [&](const SigningKey& one) {
        return one.key == hexOfBytes(key->data(), key->size());
    });
    if (signer == trusted.end()) {
        return Error{Errc::kInvalid, path + " was signed with key "
                                         + std::string(digits.substr(0, 16))
                                         + ": this key is not trusted here: verify the signer, "
                                           "then add that key with --model-key"};
    }
    const Bytes message = signedBytes(manifest);
    if (crypto_sign_verify_detached(made->data(), unsignedOf(message), message.size(), key->data())
        == 0)
        return *signer;
    return Error{Errc::kInvalid,
                 path + " does not match its manifest: one of them was changed after "
                     + signer->title() + " signed it: get the model, manifest and signature again"};
}

std::string signaturePathOf(const std::string& modelPath)
{
    std::string path = manifestPathOf(modelPath);
    return path.replace(path.size() - std::string_view("json").size(), std::string::npos, "sig");
}

}  // namespace foreshard

#pragma once
// A signature says who made a model, and that nothing of it was changed since: Ed25519 (RFC 8032)
// over the bytes of the manifest, which holds the SHA-256 of the model, so that one signature is
// for both. It gives a model no rights: whoever can sign can err. Pure: bytes in, values out; any
// thread.
//
// Key file: "foreshard-key KEY NAME", signature file: "foreshard-signature KEY SIGNATURE"; a line
// each, KEY and SIGNATURE in hex. A secret is 32 bytes and nothing else.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstddef>
#include <string>
#include <vector>

namespace foreshard {

inline constexpr std::size_t kSigningSecretBytes = 32;

// The half of a key that everybody may have: it checks signatures and cannot make one.
struct SigningKey {
    std::string key;   // 64 digits, lower-case hex
    std::string name;  // whose it is: the words of those who trust it, never of the model

    // The name, or the first digits of a key without one.
    std::string title() const { return name.empty() ? "key " + key.substr(0, 16) : name; }
};

Bytes newSigningSecret();
// REQUIRES (here and below): `secret` has kSigningSecretBytes.
SigningKey keyOfSecret(const Bytes& secret, std::string name);
std::string keyText(const SigningKey& key);
// `path` is for messages. kInvalid when it is no key file.
Result<SigningKey> parseKey(const std::string& path, BytesView text);

// The text of the signature file.
std::string signatureOf(const Bytes& secret, BytesView manifest);
// Who of `trusted` has signed `manifest`. kInvalid when nobody has, which names `path`, the
// signature file.
Result<SigningKey> signerOf(const std::string& path, BytesView signature, BytesView manifest,
                            const std::vector<SigningKey>& trusted);
// "dir/x.pt" -> "dir/x.sig"
std::string signaturePathOf(const std::string& modelPath);

}  // namespace foreshard

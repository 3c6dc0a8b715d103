#pragma once
// SHA-256, as 32 bytes. Pure; a target that includes this header links libcrypto.
#include "engine/common/base/shared_bytes.h"

#include <openssl/sha.h>

namespace foreshard {

inline constexpr std::size_t kSha256Bytes = SHA256_DIGEST_LENGTH;

// The EVP interface that replaces these calls reads a configuration file, allocates for each hash
// and must not be used while the process exits.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
class Sha256 {
public:
    Sha256() { SHA256_Init(&state_); }
    Sha256& add(BytesView bytes)
    {
        SHA256_Update(&state_, bytes.data(), bytes.size());
        return *this;
    }
    Sha256& addAll(const Pieces& pieces)
    {
        for (const SharedBytes& piece : pieces)
            add(piece);
        return *this;
    }
    Bytes digest()
    {
        Bytes hash(kSha256Bytes, '\0');
        SHA256_Final(reinterpret_cast<unsigned char*>(hash.data()), &state_);
        return hash;
    }

private:
    SHA256_CTX state_{};
};
#pragma GCC diagnostic pop

}  // namespace foreshard

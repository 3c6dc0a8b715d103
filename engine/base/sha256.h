#pragma once
// SHA-256, as 32 bytes. Pure; a target that includes this header links libsodium.
#include "engine/base/shared_bytes.h"

#include <sodium.h>

namespace foreshard {

inline constexpr std::size_t kSha256Bytes = crypto_hash_sha256_BYTES;

class Sha256 {
public:
    Sha256() { crypto_hash_sha256_init(&state_); }
    Sha256& add(BytesView bytes)
    {
        crypto_hash_sha256_update(&state_, reinterpret_cast<const unsigned char*>(bytes.data()),
                                  bytes.size());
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
        crypto_hash_sha256_final(&state_, reinterpret_cast<unsigned char*>(hash.data()));
        return hash;
    }

private:
    crypto_hash_sha256_state state_{};
};

}  // namespace foreshard

#pragma once
// The self-signed certificate of a private broker. Clients trust only this one, so it never
// expires.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

struct BrokerCertificate {
    // Clients expect this name, whatever the broker's address is.
    static constexpr const char* kName = "foreshard-broker";

    static Result<BrokerCertificate> create();

    std::string certificate;  // both in PEM
    std::string privateKey;
};

}  // namespace foreshard

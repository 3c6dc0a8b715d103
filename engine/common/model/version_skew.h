#pragma once
// A client and an engine of different protocols: the client may ask, and change nothing.
#include "engine/common/model/protocol.h"

#include <cstdint>
#include <string>

namespace foreshard {

// `said`: the protocol in a snapshot. An engine that names none is from before they had numbers.
constexpr std::uint32_t protocolMeant(std::uint32_t said) { return said == 0 ? 1 : said; }
constexpr bool isSkewed(std::uint32_t said) { return protocolMeant(said) != kProtocol; }

struct Protocols {
    std::uint32_t client = kProtocol;
    std::uint32_t engine = kProtocol;
};
// Both of them, what follows, and the next step. REQUIRES: they differ.
std::string skewText(Protocols protocols);

}  // namespace foreshard

#pragma once
// Whose public key it is, and what its holder may do: a line of the allow-list that a process has
// for its tcp endpoints (engine/common/env/zmq/FORMAT.md). Pure.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace foreshard {

enum class PeerRole : std::uint8_t {
    kViewer,    // asks an engine
    kOperator,  // gives it commands, too
    kControl,   // an engine, or a member of its control log
    kProducer,
    kSink,
    kPredictor,
    kEdge,   // a machine of a cluster that may lead it
    kNode,   // one that has no copy of the control log
    kJoiner  // the holder of a token
};
template <>
inline constexpr std::array kNames<PeerRole> = {
    "viewer", "operator", "control", "producer", "sink", "predictor", "edge", "node", "joiner"};

inline constexpr std::size_t kCurveKeyBytes = 32;

struct PeerKey {
    PeerRole role = PeerRole::kViewer;
    std::string name;  // 1 to 40 letters, digits and ._-
    std::string key;   // Curve25519, in hex
    friend bool operator==(const PeerKey&, const PeerKey&) = default;
};

// "ROLE NAME KEY". kInvalid says which of them is wrong.
Result<PeerKey> parsePeerKey(std::string_view line);
std::string lineOf(const PeerKey& peer);
// For people: "key 1a2b3c4d", and "ann (key 1a2b3c4d)".
std::string keyTitle(std::string_view key);
std::string describe(const PeerKey& peer);

// On the Network, a peer that has proven a key has its line behind its name.
std::string provenName(const std::string& name, const PeerKey& peer);
std::optional<PeerKey> provenKey(std::string_view name);

}  // namespace foreshard

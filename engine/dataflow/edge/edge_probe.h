#pragma once
// How the program asks whether the edge's strand runs.

namespace foreshard {

// The edge sends back whatever comes from this name, which no outsider can have.
inline constexpr const char* kEdgeProbe = "probe";

}  // namespace foreshard

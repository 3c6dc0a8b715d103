#pragma once
// The specific reasons of errors. Add one when a caller must distinguish an error from others with
// the same Errc. Numbers are sent to peers and names appear in JSON, so only append. Include this
// file in sources, not in headers.
#include "engine/common/base/error.h"
#include "engine/common/base/names.h"

#include <cstdint>

namespace foreshard {

enum class ErrorReason : std::uint8_t {
    kUnspecified = 0,
    kDifferentJob = 1,   // the data directory was created for another job
    kFileLost = 2,       // a file is missing or damaged, and a copy of that file repairs it
    kNeedsResink = 3,    // a sink does not match the data directory; `foreshard resink` repairs it
    kFenced = 4,         // another worker has claimed the partition
    kLossAccepted = 5,   // input is gone, and the source's on-loss option permits continuing
    kBrokerRefused = 6,  // a broker's limit, policy or permission forbids the request
    kNoCredentials = 7,  // a login without a password has failed; another environment may have one
    kBrokerLoss = 8,     // a partition log lacks acknowledged messages
    kNeedsPartial = 9,   // a change would lose rows, which `--accept-partial` permits
};
template <>
inline constexpr std::array kNames<ErrorReason> = {
    "unspecified",   "different-job",  "file-lost",      "needs-resink", "fenced",
    "loss-accepted", "broker-refused", "no-credentials", "broker-loss",  "needs-partial"};

}  // namespace foreshard

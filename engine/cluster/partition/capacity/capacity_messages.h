#pragma once
// The messages between the partitions, the predictor's machine and the coordinator (FORMAT.md).
#include "engine/common/base/bytes.h"
#include "engine/control/scaling/capacity_link.h"

#include <string>

namespace foreshard {

inline constexpr char kDemandService[] = "demand";
inline constexpr char kPredictService[] = "predict";
inline constexpr char kAdviceService[] = "advice";

struct OutlookMessage {
    std::string predictor = {};  // a machine; empty: the partition must not ask one
    JobOutlook outlook = {};
    friend bool operator==(const OutlookMessage&, const OutlookMessage&) = default;
};

Bytes encodeDemand(const PartitionDemand& demand);
// Both return nothing for a damaged message or an unknown version.
std::optional<PartitionDemand> decodeDemand(BytesView bytes);

Bytes encodeOutlook(const OutlookMessage& message);
std::optional<OutlookMessage> decodeOutlook(BytesView bytes);

}  // namespace foreshard

#pragma once
// Generates the events of Nexmark (Tucker, Tufte, Papadimos and Maier, 2002), with the proportions,
// sizes and hot keys of the variant that Apache Beam and Flink use.
#include "engine/common/base/result.h"

namespace foreshard {

// Writes the CSV files of resources/nexmark/tables.sql. The same count gives the same bytes.
Status writeAuctionEvents(const std::string& folder, std::uint64_t events);

}  // namespace foreshard

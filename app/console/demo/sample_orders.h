#pragma once
// The sample's job and its generated input. Pure.
#include <cstdint>
#include <string>

namespace foreshard::sample_orders {

// The job reads orders.jsonl in `folder`, and writes its sink there.
std::string sql(const std::string& folder);
// Order `number` as a line of JSON.
std::string line(std::uint64_t number);

}  // namespace foreshard::sample_orders

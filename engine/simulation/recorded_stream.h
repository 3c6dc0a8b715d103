#pragma once
// RecordedStream turns recorded loads into a stream that causes them again: a shard that had more
// to do gets more records, each of which costs the same. Pure.
#include "engine/common/base/ids.h"
#include "engine/connectors/source/source.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace foreshard::sim {

class RecordedStream {
public:
    // By second and shard: work, in seconds.
    using Loads = std::vector<std::map<ShardId, double>>;
    // Gives the key of the shard's record number `n`, from 0 on.
    using KeyOf = std::function<const std::string&(ShardId shard, std::uint64_t n)>;

    RecordedStream(const Loads& loads, const KeyOf& keyOf);

    // CSV with the columns key and cost (microseconds).
    const std::string& text() const { return text_; }
    // At which the source of the text is to be opened.
    double ratePerSecond() const { return rate_; }
    // Lets the records of each second come in that second.
    std::unique_ptr<Source> paced(std::unique_ptr<Source> source) const;

private:
    std::string text_;
    std::vector<double> until_;  // by second: records up to its end
    double rate_ = 1;
};

}  // namespace foreshard::sim

#pragma once
// The synthetic streams: events with skewed, drifting and bursting load, for benches and tests, and
// a whole shop for demos (shop_stream.h).
//
// A record of all but the shop is one line `type,key,value,timeMs,payload\n`. Types: view, search,
// cart, order, report (rare, long and dear, see model/work_cost.h). Keys: k00000...; values:
// multiples of 0.25, so that sums are exact. timeMs = 2023-11-14T22:13:20Z + virtual time.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/format/value_fields.h"
#include "engine/connectors/source/made_stream.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/shop_script.h"
#include "engine/connectors/source/source.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

struct SynthOptions {
    std::uint64_t seed = 1;
    std::uint64_t rate = 5000;  // mean records per virtual second
    bool paced = true;          // false (rate=0): hand out as fast as asked, at 5000/s virtually
    std::uint64_t count = 0;    // records in all; 0: endless
    std::uint32_t keys = 5000;
    std::uint32_t types = 5;       // the first so many of the five
    bool skewed = true;            // keys by Zipf's law (exponent 1); else all alike
    std::uint64_t driftEvery = 0;  // records after which the hot set moves on by one key; 0: never
    bool bursts = false;           // the rate swells and has bursts of three times as much
    bool shop = false;             // it is the shop, which has none of the five above
    Scenario scenario = {};        // of the shop
    bool byCustomer = false;       // of the shop: a customer is the key, not an article
};

// NAME: uniform, skew, drift (skew that moves), bursts (skew with bursts), mixed (all of it), shop.
// Parameters: seed, rate, count, keys, types; of the shop seed, rate, count, scenario. kInvalid:
// anything else, or a schema field that is not the stream's own.
Result<SynthOptions> synthOptions(const SourceUri& uri, const StreamSchema& schema);
// The stream of these options.
std::unique_ptr<const MadeStream> madeStream(const SynthOptions& options);

// Every stream but the shop.
class SynthGenerator final : public MadeStream {
public:
    static constexpr std::array<BytesView, 4> kColumns{"type", "key", "value", "time"};

    explicit SynthGenerator(const SynthOptions& options);

    Nanos timeOf(std::uint64_t i) const override;
    RecordView record(std::uint64_t i, ByteArena& arena) const override;
    std::span<const BytesView> columns() const override { return kColumns; }

private:
    std::uint32_t keyOf(std::uint64_t i, std::uint64_t draw) const;

    SynthOptions options_;
    std::uint64_t base_;
    Popularity popularity_;  // by rank
    // One cycle of the rate: start of each block of records, and the cycle's length, in ns.
    std::vector<std::int64_t> blockStarts_;
};

// Hands out records as their virtual time passes, counted from the first read.
class SynthSource final : public Source {
public:
    // ratePerSecond: a further limit; 0: none.
    SynthSource(std::string uri, const SynthOptions& options, ValueFields values,
                const SourcePosition& resumeAt, double ratePerSecond);

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return uri_; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    // Of the records from `first` to the position.
    SourceTiming dueOf(Offset first, Instant now) const;

    std::string uri_;
    SynthOptions options_;
    std::unique_ptr<const MadeStream> stream_;
    ValueFields values_;
    SourcePosition position_;
    Pacer pacer_;
    std::optional<Instant> zero_;  // when virtual time was 0
};

}  // namespace foreshard

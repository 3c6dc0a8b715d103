#pragma once
// ShopStream is the stream of a made-up online shop, for demos: page views, cart changes, orders,
// payments and stock updates. Its rate follows the hours of the shop's day (Scenario::day);
// the time in the records is the shop's own. Its scenario's customers play their part in it: see
// shop_script.h.
//
// A record is one line `type,time,customer,article,quantity,amount,note\n`, such as
// `payment,1700040031000,C-00017,shoes-0003,2,119.50,card`. The amount is money that has come in,
// in quarters, so that sums are exact. A stock update has the warehouse in the place of the
// customer.
#include "engine/common/base/split_mix.h"
#include "engine/connectors/source/made_stream.h"
#include "engine/connectors/source/shop_script.h"

#include <array>
#include <cstdint>
#include <span>
#include <vector>

namespace foreshard {

// The shop's clock at the first record, and how much faster than real time that clock runs.
std::int64_t shopStartMs(const Scenario& scenario);
inline std::int64_t shopSpeed(const Scenario& scenario) { return 24h / scenario.day; }

class ShopStream final : public MadeStream {
public:
    static constexpr std::array<BytesView, 7> kColumns{"type",     "time",   "customer", "article",
                                                       "quantity", "amount", "note"};
    struct Options {
        std::uint64_t seed = 1;
        std::uint64_t rate = 50'000;  // mean records per second
        Scenario scenario = {};       // without acts: ordinary days
        bool byCustomer = false;      // who is the key; usually the article
    };

    explicit ShopStream(Options options);

    Nanos timeOf(std::uint64_t i) const override { return timeAt(placeOf(i)); }
    RecordView record(std::uint64_t i, ByteArena& arena) const override;
    std::span<const BytesView> columns() const override { return kColumns; }
    // Records a second. A negative time is on a day before the stream's start.
    double rateAt(Nanos time) const;

private:
    struct Step {                  // of the days that differ, a quarter of a second each
        std::uint64_t before = 0;  // records since the first of them
        std::uint32_t sale = 0;    // records of a flash sale, in 1000
        bool hot = false;
    };
    // Where record i stands.
    struct Place {
        std::uint64_t round = 0;  // of the days that differ
        std::uint64_t step = 0;
        std::uint64_t number = 0;  // within the step
    };
    // Gives its weight beside the others.
    std::uint64_t addStep(std::uint64_t day, std::uint64_t number);
    Place placeOf(std::uint64_t i) const;
    Nanos timeAt(const Place& place) const;
    Article articleOf(const Place& place, bool hot, SplitMix64& random) const;

    Options options_;
    std::uint64_t base_;
    std::uint64_t stepsADay_;
    Popularity articles_;
    std::array<Popularity, kOtherDays> sales_;  // within the group of each day's flash sale
    Popularity customers_;
    std::vector<Step> steps_;  // and one more, which holds the count of all
};

}  // namespace foreshard

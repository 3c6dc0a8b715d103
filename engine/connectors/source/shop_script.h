#pragma once
// What happens in the made-up shop of demos, and to the cluster that serves it. A scenario is a
// list of acts at fixed times of the shop's day, usually a minute long, every day again. Its stream
// (shop_stream.h) plays the customers' acts; ShopScript gives those of the cluster, and the words
// for all of them, to whoever runs the engine. Pure: time is handed in, as the stream's virtual
// time.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/model/command.h"

#include <array>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

inline constexpr Nanos kShopDay = 60s;

enum class ActKind : std::uint8_t {
    kFlashSale,  // the articles of one group are asked for five times as much
    kHotKey,     // one customer asks for one article again and again: half of all records
    kSlowNode,   // a node does nothing for two seconds, again and again
    kDeadNode,   // a node is killed
    kDailyPeak   // demand for all articles nearly triples
};
struct Act {
    ActKind kind = ActKind::kFlashSale;
    Nanos at{0};     // since the day's begin
    Nanos lasts{0};  // within the day
};
struct Scenario {
    std::string name;
    std::string what;       // for people, behind the name
    std::vector<Act> acts;  // by time
    Nanos day = kShopDay;
    std::int64_t firstHour = 8;  // on the shop's clock, when `day` begins
};
inline constexpr const char* kDailyPeakScenario = "daily-peak";

// The first one is the default demo.
const std::vector<Scenario>& scenarios();
// kInvalid: there is none of this name; says which there are.
Result<Scenario> scenarioNamed(const std::string& name);

// Articles have a group and a number. A sale and a hot key are about others each day.
struct Article {
    std::uint32_t group = 0;
    std::uint32_t number = 0;
};
inline constexpr std::array kArticleGroups{"phones", "shoes", "books",  "toys",  "coffee", "lamps",
                                           "chairs", "games", "plants", "tools", "shirts", "tea"};
inline constexpr std::uint64_t kOtherDays = 4;  // then all comes again
std::uint32_t saleGroupOn(std::uint64_t day);
Article hotArticleOn(std::uint64_t day);
std::string nameOf(const Article& article);  // "shoes-0017"

class ShopScript {
public:
    // What was due longer ago is left out: a machine that was busy must not kill every node at
    // once.
    static constexpr Nanos kMissed = 2s;

    // What is to be said, or to be done to the cluster.
    using Cue = std::variant<std::string, DrillCommand>;

    // For a cluster of so many nodes, from `begin` on.
    ShopScript(Scenario scenario, std::uint32_t nodes, Nanos begin);
    // What has become due since the last call, in its order. REQUIRES: `now` never goes backwards.
    std::vector<Cue> due(Nanos now);

private:
    void addDay(std::uint64_t day, Nanos from, Nanos to, std::vector<Cue>& due) const;

    Scenario scenario_;
    std::uint32_t nodes_;
    Nanos done_;
};

}  // namespace foreshard

#include "engine/connectors/source/shop_script.h"

#include "engine/common/base/check.h"
#include "engine/connectors/format/nearest_name.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kStillEvery = 3s;  // a drill's two seconds, and one in which the node works

std::string secondsOf(Nanos span) { return std::to_string(span / 1s) + " s"; }

// One cue and when it is due, since the day's begin.
using Due = std::pair<Nanos, ShopScript::Cue>;

void addAct(const Act& act, std::uint64_t day, std::uint32_t nodes, std::vector<Due>& cues)
{
    const Nanos end = act.at + act.lasts;
    const auto node = [&](std::uint64_t first) {
        return NodeId{static_cast<std::uint32_t>((first + day) % nodes)};
    };
    switch (act.kind) {
        case ActKind::kFlashSale: {
            const std::string group = kArticleGroups[saleGroupOn(day)];
            cues.emplace_back(act.at, "flash sale: demand for " + group + " rises fivefold, for "
                                          + secondsOf(act.lasts));
            cues.emplace_back(end, "the flash sale of " + group + " is over");
            return;
        }
        case ActKind::kHotKey: {
            const std::string article = nameOf(hotArticleOn(day));
            cues.emplace_back(act.at, "hot key: one customer requests " + article
                                          + " repeatedly, producing half of all records, for "
                                          + secondsOf(act.lasts));
            cues.emplace_back(end, "the customer who requested " + article + " has stopped");
            return;
        }
        case ActKind::kSlowNode:
            for (Nanos at = act.at; at < end; at += kStillEvery)
                cues.emplace_back(at, DrillCommand{DrillKind::kFreezeNode, node(3), {}});
            return;
        case ActKind::kDeadNode:
            cues.emplace_back(act.at, DrillCommand{DrillKind::kKillNode, node(1), {}});
            return;
        case ActKind::kDailyPeak:
            cues.emplace_back(3s, "the shop has a peak every evening");
            cues.emplace_back(act.at, "the daily peak begins: demand nearly triples");
            cues.emplace_back(end, "the daily peak is over");
            return;
    }
}

}  // namespace

const std::vector<Scenario>& scenarios()
{
    static const std::vector<Scenario> kAll{
        {kDailyPeakScenario,
         "nodes start before a forecast peak, and one fails during it",
         {{ActKind::kDailyPeak, 24s, 20s}, {ActKind::kDeadNode, 34s, 0s}},
         144s,
         14},
        {"shop",
         "the four scenarios below, one after another",
         {{ActKind::kDeadNode, 4s, 0s},
          {ActKind::kFlashSale, 6s, 12s},
          {ActKind::kHotKey, 24s, 14s},
          {ActKind::kSlowNode, 44s, 8s}}},
        {"flash-sale",
         "demand for one group of articles rises fivefold",
         {{ActKind::kFlashSale, 4s, 12s}, {ActKind::kFlashSale, 34s, 12s}}},
        {"hot-key",
         "one customer and one article produce half of all records",
         {{ActKind::kHotKey, 4s, 14s}, {ActKind::kHotKey, 34s, 14s}}},
        {"slow-node",
         "a node freezes repeatedly",
         {{ActKind::kSlowNode, 4s, 8s}, {ActKind::kSlowNode, 34s, 8s}}},
        {"kill",
         "a node fails and recovers",
         {{ActKind::kDeadNode, 4s, 0s},
          {ActKind::kDeadNode, 24s, 0s},
          {ActKind::kDeadNode, 44s, 0s}}},
    };
    return kAll;
}

Result<Scenario> scenarioNamed(const std::string& name)
{
    std::vector<std::string> names;
    for (const Scenario& scenario : scenarios()) {
        if (scenario.name == name) return scenario;
        names.push_back(scenario.name);
    }
    return Error{Errc::kInvalid,
                 "scenario '" + name + "' not found: the shop " + nameAdvice(name, names)};
}

// With four nodes and sixteen shards each day's load falls on another node.
std::uint32_t saleGroupOn(std::uint64_t day)
{
    static constexpr std::array<std::uint32_t, kOtherDays> kGroups{0, 1, 4, 2};
    return kGroups[day % kOtherDays];
}

Article hotArticleOn(std::uint64_t day)
{
    static constexpr std::array<Article, kOtherDays> kArticles{{{3, 5}, {2, 3}, {4, 4}, {5, 5}}};
    return kArticles[day % kOtherDays];
}

std::string nameOf(const Article& article)
{
    const std::string number = std::to_string(article.number);
    return std::string(kArticleGroups[article.group]) + "-"
           + std::string(number.size() < 4 ? 4 - number.size() : 0, '0') + number;
}

ShopScript::ShopScript(Scenario scenario, std::uint32_t nodes, Nanos begin)
    : scenario_(std::move(scenario)), nodes_(nodes), done_(begin)
{
    FS_CHECK(nodes > 0 && begin >= Nanos{0});
}

std::vector<ShopScript::Cue> ShopScript::due(Nanos now)
{
    FS_CHECK(now >= done_);
    const Nanos from = std::max(done_, now - kMissed);
    const Nanos length = scenario_.day;
    std::vector<Cue> due;
    for (std::int64_t day = from / length; day <= now / length; ++day)
        addDay(static_cast<std::uint64_t>(day), from - day * length, now - day * length, due);
    done_ = now;
    return due;
}

void ShopScript::addDay(std::uint64_t day, Nanos from, Nanos to, std::vector<Cue>& due) const
{
    std::vector<Due> cues;
    for (const Act& act : scenario_.acts)
        addAct(act, day, nodes_, cues);
    for (auto& [at, cue] : cues)
        if (at > from && at <= to) due.push_back(std::move(cue));
}

}  // namespace foreshard

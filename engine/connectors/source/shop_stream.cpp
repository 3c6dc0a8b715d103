#include "engine/connectors/source/shop_stream.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

constexpr std::int64_t kOpensMs = 1'700'035'200'000;  // 2023-11-15T08:00:00Z
constexpr std::int64_t kShopHours = 24;
constexpr std::int64_t kOpensHour = 8;
constexpr Nanos kStep = 250ms;
constexpr std::uint64_t kStepNanos = kStep.count();
constexpr std::uint32_t kSaleTimes = 5;
constexpr std::uint32_t kHotOneIn = 2;
constexpr std::uint32_t kHotCustomer = 41;
// The rate from 8 o'clock on, in percent of an even one.
constexpr std::array<std::uint32_t, kShopHours> kHours{80,  88,  96,  102, 106, 106, 104, 106,
                                                       110, 116, 122, 126, 126, 120, 110, 98,
                                                       88,  80,  74,  70,  68,  68,  70,  74};

constexpr std::uint32_t kArticles = 6000;
constexpr std::uint32_t kCustomers = 20'000;
// Nobody is far ahead of all others: ranks begin further down.
constexpr std::uint64_t kFirstArticleRank = 3;
constexpr std::uint64_t kFirstCustomerRank = 200;
constexpr std::uint32_t kGroups = kArticleGroups.size();
constexpr std::uint32_t kWarehouses = 6;

// Articles by popularity: the groups take turns.
Article articleAt(std::uint32_t rank) { return {rank % kGroups, rank / kGroups + 1}; }
std::uint64_t weightAt(std::uint32_t rank)
{
    return Popularity::weightOf(rank + kFirstArticleRank);
}

struct TypeShape {
    BytesView name;
    std::uint32_t perMille;
};
constexpr std::array<TypeShape, 5> kTypes{
    {{"view", 700}, {"cart", 130}, {"order", 40}, {"payment", 40}, {"stock", 90}}};
constexpr BytesView kView = kTypes[0].name;
constexpr BytesView kCart = kTypes[1].name;
constexpr BytesView kPayment = kTypes[3].name;
constexpr BytesView kStock = kTypes[4].name;

BytesView drawType(SplitMix64& random)
{
    std::uint64_t draw = random.below(1000);
    for (const TypeShape& type : kTypes) {
        if (draw < type.perMille) return type.name;
        draw -= type.perMille;
    }
    return kView;
}

// In quarters; 5 to 205.
std::uint64_t priceOf(const Article& article)
{
    return 20 + SplitMix64(article.number * kGroups + article.group).below(800);
}

struct Deal {
    std::int64_t quantity = 0;
    std::uint64_t quarters = 0;  // paid
};
Deal drawDeal(BytesView type, const Article& article, SplitMix64& random)
{
    const std::uint64_t draw = random.next();
    const auto some = static_cast<std::int64_t>(1 + draw % 3);
    if (type == kView) return {};
    if (type == kCart) return {draw % 4 == 0 ? -1 : 1, 0};  // one in four puts it back
    if (type == kStock) return {10 * some, 0};
    if (type == kPayment) return {some, static_cast<std::uint64_t>(some) * priceOf(article)};
    return {some, 0};
}

// Being written, and where its fields begin.
struct Line {
    std::array<char, 160> text;  // NOLINT(cppcoreguidelines-pro-type-member-init): overwritten
    char* to = text.data();
    std::array<std::size_t, ShopStream::kColumns.size()> starts{};
    std::size_t column = 0;

    void next()
    {
        *to++ = ',';
        starts[++column] = static_cast<std::size_t>(to - text.data());
    }
};

char* putArticle(char* to, const Article& article)
{
    return putNumber(putText(putText(to, kArticleGroups[article.group]), "-"), article.number, 4);
}

char* putMoney(char* to, std::uint64_t quarters)
{
    constexpr std::array<BytesView, 4> kParts{".00", ".25", ".50", ".75"};
    return putText(putNumber(to, static_cast<std::int64_t>(quarters / 4)), kParts[quarters % 4]);
}

char* putNote(char* to, BytesView type, std::uint64_t i, SplitMix64& random)
{
    constexpr std::array<BytesView, 4> kWays{"search", "home", "advert", "mail"};
    constexpr std::array<BytesView, 4> kMeans{"card", "card", "invoice", "wallet"};
    const std::uint64_t draw = random.below(4);
    if (type == kView || type == kCart) return putText(putText(to, "from "), kWays[draw]);
    if (type == kPayment) return putText(to, kMeans[draw]);
    if (type == kStock) return putText(to, "delivery");
    return putNumber(putText(to, "order "), static_cast<std::int64_t>(i % 100'000'000), 8);
}

// Demand at `at`, in thousandths of the daily peak.
std::uint64_t shareOfPeak(const Act& peak, Nanos at)
{
    constexpr Nanos kRamp = 1500ms;
    constexpr std::int64_t kOffPeak = 370;
    const Nanos inside = std::min(at - peak.at, peak.at + peak.lasts - at);
    return static_cast<std::uint64_t>(
        kOffPeak + (1000 - kOffPeak) * std::clamp(inside, Nanos{0}, kRamp) / kRamp);
}

}  // namespace

std::int64_t shopStartMs(const Scenario& scenario)
{
    return kOpensMs + (scenario.firstHour - kOpensHour) * (1h / 1ms);
}

ShopStream::ShopStream(Options options)
    : options_(std::move(options)),
      base_(SplitMix64(options_.seed).next()),
      stepsADay_(static_cast<std::uint64_t>(options_.scenario.day / kStep))
{
    FS_CHECK(options_.rate > 0 && options_.rate <= 100'000'000);
    for (std::uint32_t rank = 0; rank < kArticles; ++rank)
        articles_.add(weightAt(rank));
    for (std::uint32_t rank = 0; rank < kCustomers; ++rank)
        customers_.add(Popularity::weightOf(rank + kFirstCustomerRank));
    std::vector<std::uint64_t> weights;
    for (std::uint64_t day = 0; day < kOtherDays; ++day) {
        for (std::uint32_t rank = saleGroupOn(day); rank < kArticles; rank += kGroups)
            sales_[day].add(weightAt(rank));
        for (std::uint64_t i = 0; i < stepsADay_; ++i)
            weights.push_back(addStep(day, i));
    }
    steps_.emplace_back();
    const std::uint64_t all = std::accumulate(weights.begin(), weights.end(), std::uint64_t{0});
    // At most 5.8e10 records and a sum of weights below 2e8: the product fits.
    const std::uint64_t records =
        options_.rate * kOtherDays * static_cast<std::uint64_t>(options_.scenario.day / 1s);
    std::uint64_t before = 0;
    for (std::size_t i = 0; i < weights.size(); ++i) {
        before += weights[i];
        steps_[i + 1].before = records * before / all;
    }
}

std::uint64_t ShopStream::addStep(std::uint64_t day, std::uint64_t number)
{
    const Nanos at = kStep * static_cast<std::int64_t>(number);
    Step& step = steps_.emplace_back();
    std::uint64_t more = 0;  // beside 1000 usual ones
    for (const Act& act : options_.scenario.acts) {
        if (act.kind == ActKind::kDailyPeak) return shareOfPeak(act, at);
        if (at < act.at || at >= act.at + act.lasts) continue;
        if (act.kind == ActKind::kHotKey) step.hot = true;
        if (act.kind == ActKind::kFlashSale)
            more = (kSaleTimes - 1) * 1000 * sales_[day].total() / articles_.total();
    }
    step.sale = static_cast<std::uint32_t>(1000 * more / (1000 + more));
    return kHours[number * kShopHours / stepsADay_] * (1000 + more);
}

ShopStream::Place ShopStream::placeOf(std::uint64_t i) const
{
    const std::uint64_t inRound = i % steps_.back().before;
    const auto next = std::upper_bound(
        steps_.begin(), steps_.end(), inRound,
        [](std::uint64_t number, const Step& step) { return number < step.before; });
    const auto step = static_cast<std::uint64_t>(next - steps_.begin()) - 1;
    return {i / steps_.back().before, step, inRound - steps_[step].before};
}

Nanos ShopStream::timeAt(const Place& place) const
{
    const std::uint64_t count = steps_[place.step + 1].before - steps_[place.step].before;
    const std::uint64_t step = place.round * kOtherDays * stepsADay_ + place.step;
    return Nanos{static_cast<std::int64_t>(step * kStepNanos + place.number * kStepNanos / count)};
}

double ShopStream::rateAt(Nanos time) const
{
    const Nanos round = options_.scenario.day * static_cast<std::int64_t>(kOtherDays);
    const auto step = static_cast<std::size_t>((time % round + round) % round / kStep);
    return static_cast<double>(steps_[step + 1].before - steps_[step].before) / toSeconds(kStep);
}

Article ShopStream::articleOf(const Place& place, bool hot, SplitMix64& random) const
{
    const std::uint64_t day = place.step / stepsADay_;
    const bool onSale = random.below(1000) < steps_[place.step].sale;
    const std::uint64_t draw = random.next();
    if (hot) return hotArticleOn(day);
    if (onSale) return articleAt(saleGroupOn(day) + kGroups * sales_[day].drawn(draw));
    return articleAt(articles_.drawn(draw));
}

RecordView ShopStream::record(std::uint64_t i, ByteArena& arena) const
{
    // As SynthGenerator does it.
    SplitMix64 random(base_ + i * 0xD1342543DE82EF95ULL);
    const Place place = placeOf(i);
    const bool hot = random.below(kHotOneIn) == 0 && steps_[place.step].hot;
    const BytesView drawn = drawType(random);
    const BytesView type = hot && drawn == kStock ? kCart : drawn;
    const Article article = articleOf(place, hot, random);
    const std::uint32_t someone = customers_.drawn(random.next());
    const std::uint32_t customer = hot ? kHotCustomer : someone;
    const Deal deal = drawDeal(type, article, random);

    RecordView record;
    record.eventTimeMs =
        shopStartMs(options_.scenario) + timeAt(place) / 1us * shopSpeed(options_.scenario) / 1000;
    record.value = static_cast<double>(deal.quarters) / 4;
    Line line;
    line.to = putText(line.to, type);
    line.next();
    line.to = putNumber(line.to, record.eventTimeMs);
    line.next();
    line.to = putText(line.to, type == kStock ? "W-" : "C-");
    line.to = putNumber(line.to, 1 + (type == kStock ? customer % kWarehouses : customer), 5);
    line.next();
    line.to = putArticle(line.to, article);
    line.next();
    line.to = putNumber(line.to, deal.quantity);
    line.next();
    line.to = putMoney(line.to, deal.quarters);
    line.next();
    line.to = putNote(line.to, type, i, random);
    *line.to++ = '\n';

    const BytesView text{line.text.data(), static_cast<std::size_t>(line.to - line.text.data())};
    record.raw = arena.store(text);
    record.type = record.raw.substr(0, type.size());
    const std::size_t key = options_.byCustomer ? 2 : 3;
    record.key = record.raw.substr(line.starts[key], line.starts[key + 1] - line.starts[key] - 1);
    return record;
}

}  // namespace foreshard

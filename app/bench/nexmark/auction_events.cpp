#include "app/bench/nexmark/auction_events.h"

#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/files/whole_file.h"
#include "engine/common/model/job/event_time.h"

#include <array>
#include <cmath>
#include <vector>

namespace foreshard {
namespace {

// A cycle of 50 events is one person, three auctions and 46 bids.
constexpr std::uint64_t kCycleEvents = 50;
constexpr std::uint64_t kCycleAuctions = 3;
constexpr std::uint64_t kEventsPerMs = 10;
constexpr std::uint64_t kFirstId = 1000;
constexpr std::uint64_t kOpenAuctions = 100;
constexpr std::uint64_t kActivePeople = 1000;
constexpr std::uint64_t kChannels = 10'000;
constexpr std::uint64_t kLabels = 10'000;
// Five seconds before midnight, so that even a short run has two days and two windows.
constexpr std::uint64_t kStartMs = 1'772'409'595'000;
constexpr std::array kHotChannels = {"Apple", "Baidu", "Facebook", "Google"};

std::string csvRow(std::initializer_list<std::string> fields)
{
    std::string row;
    for (const std::string& field : fields)
        row.append(field).push_back(',');
    row.back() = '\n';
    return row;
}

std::string sqlTimestamp(std::uint64_t ms)
{
    std::string text = isoMoment(static_cast<std::int64_t>(ms));
    text[text.find('T')] = ' ';
    text.pop_back();
    return text;
}

class AuctionSite {
public:
    AuctionSite()
    {
        for (std::uint64_t i = 0; i < kChannels + kHotChannels.size(); ++i) {
            std::string url = "https://www.example.com/";
            for (int folder = 0; folder < 3; ++folder)
                url += word(5) + '/';
            url += "item.htm?query=1";
            if (i < kChannels && random_.chance(900))
                url += "&channel_id=" + std::to_string(random_.below(INT32_MAX));
            channels_.push_back(
                (i < kChannels ? "channel-" + std::to_string(i) : kHotChannels[i - kChannels]) + ','
                + url);
        }
    }

    std::string person(std::uint64_t ms)
    {
        constexpr std::array kStates = {"AZ", "CA", "ID", "OR", "WA", "WY"};
        std::string mail = word(7) + '@';
        mail += word(5) + ".example";
        return csvRow({std::to_string(kFirstId + people_++), word(20), mail, letters(19), word(13),
                       kStates[random_.below(kStates.size())], sqlTimestamp(ms), padding(136)});
    }

    std::string auction(std::uint64_t ms)
    {
        constexpr std::uint64_t kMeanMs =
            kOpenAuctions * kCycleEvents / kCycleAuctions / kEventsPerMs;
        const std::int64_t initial = price();
        return csvRow({std::to_string(kFirstId + auctions_++), word(20), word(100),
                       std::to_string(initial), std::to_string(initial + price()), sqlTimestamp(ms),
                       sqlTimestamp(ms + 1 + random_.below(2 * kMeanMs)),
                       recentId(people_, kActivePeople, 750, 0),
                       std::to_string(10 + random_.below(5)), padding(390)});
    }

    std::string bid(std::uint64_t ms)
    {
        const std::uint64_t channel = random_.chance(500)
                                          ? kChannels + random_.below(kHotChannels.size())
                                          : random_.below(kChannels);
        return csvRow({recentId(auctions_, kOpenAuctions, 500, 0),
                       recentId(people_, kActivePeople, 750, 1), std::to_string(price()),
                       channels_[channel], sqlTimestamp(ms), padding(68)});
    }

private:
    std::string letters(std::size_t count)
    {
        std::string text(count, ' ');
        for (char& letter : text)
            letter = static_cast<char>('a' + random_.below(26));
        return text;
    }
    std::string word(std::size_t lengthMax) { return letters(3 + random_.below(lengthMax - 3)); }
    // Brings events to their mean size: 200 bytes for a person, 500 for an auction, and 100 for a
    // bid without its channel and URL.
    std::string padding(std::size_t mean)
    {
        return letters(mean - mean / 5 + random_.below(2 * mean / 5));
    }
    // In cents, log-uniform from one dollar to a million.
    std::int64_t price() { return std::llround(std::pow(10.0, 2 + 6 * random_.unit())); }

    // One id in each hundred is hot. Any other is among the newest, or one of the next ten.
    std::string recentId(std::uint64_t count, std::uint64_t newest, std::uint32_t hotPerMille,
                         std::uint64_t hotPlace)
    {
        if (random_.chance(hotPerMille))
            return std::to_string(kFirstId + (count - 1) / 100 * 100 + hotPlace);
        const std::uint64_t active = std::min(count, newest);
        return std::to_string(kFirstId + count - active + random_.below(active + 10));
    }

    SplitMix64 random_{1};
    std::uint64_t people_ = 0;
    std::uint64_t auctions_ = 0;
    std::vector<std::string> channels_;  // name and URL
};

}  // namespace

Status writeAuctionEvents(const std::string& folder, std::uint64_t events)
{
    const auto table = [&folder](const char* name) {
        return WholeFile("events", folder + '/' + name + ".csv", "folder");
    };
    WholeFile people = table("person");
    WholeFile auctions = table("auction");
    WholeFile bids = table("bid");
    WholeFile labels = table("side_input");
    FS_TRY_STATUS(people.write("id,name,email_address,credit_card,city,state,date_time,extra\n"));
    FS_TRY_STATUS(auctions.write(
        "id,item_name,description,initial_bid,reserve,date_time,expires,seller,category,extra\n"));
    FS_TRY_STATUS(bids.write("auction,bidder,price,channel,url,date_time,extra\n"));
    FS_TRY_STATUS(labels.write("id,label\n"));
    AuctionSite site;
    for (std::uint64_t event = 0; event < events; ++event) {
        const std::uint64_t ms = kStartMs + event / kEventsPerMs;
        const std::uint64_t place = event % kCycleEvents;
        FS_TRY_STATUS(place == 0                ? people.write(site.person(ms))
                      : place <= kCycleAuctions ? auctions.write(site.auction(ms))
                                                : bids.write(site.bid(ms)));
    }
    for (std::uint64_t id = 0; id < kLabels; ++id)
        FS_TRY_STATUS(labels.write(csvRow({std::to_string(id), "label-" + std::to_string(id)})));
    for (WholeFile* const file : {&people, &auctions, &bids, &labels})
        FS_TRY_STATUS(file->finish());
    return {};
}

}  // namespace foreshard

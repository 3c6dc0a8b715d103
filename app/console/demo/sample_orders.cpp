#include "app/console/demo/sample_orders.h"

#include "engine/common/base/split_mix.h"

#include <array>

namespace foreshard::sample_orders {

std::string sql(const std::string& folder)
{
    std::string path;
    for (const char letter : folder)
        path.append(letter == '\'' ? 2 : 1, letter);
    return "CREATE TABLE orders (shop TEXT, customer BIGINT, total BIGINT)\n    WITH (path = '"
           + path + "/orders.jsonl');\nCREATE TABLE shops WITH (connector = 'sqlite', path = '"
           + path + R"(/shops.db');

-- Stands for a fraud model, and is the job's only notable cost.
CREATE FUNCTION risk(customer BIGINT, total BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
    local score = customer
    for rule = 1, 50000 do score = (score * 31 + total + rule) % 1000003 end
    return score % 100
$$;

INSERT INTO shops
SELECT shop, count(*) AS orders, sum(total) AS revenue,
       last_value(risk(customer, total)) AS latest_risk
FROM orders GROUP BY shop;
)";
}

// The two busy shops hash to different shards that begin on the same node or machine.
std::string line(std::uint64_t number)
{
    constexpr std::array kQuietShops{"shoes", "tools", "games", "music", "garden"};
    SplitMix64 random(number);
    const std::uint64_t percent = random.below(100);
    const char* shop = percent < kQuietShops.size() ? kQuietShops.at(percent)
                       : percent < 45               ? "sports"
                                                    : "toys";
    const std::uint64_t customer = random.below(100'000);
    return R"({"shop":")" + std::string(shop) + R"(","customer":)" + std::to_string(customer)
           + R"(,"total":)" + std::to_string(1 + random.below(200)) + "}\n";
}

}  // namespace foreshard::sample_orders

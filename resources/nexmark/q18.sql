-- The latest bid of each bidder in each auction.
WITH numbered AS (
    SELECT *, row_number() OVER (PARTITION BY bidder, auction ORDER BY date_time DESC) AS place
    FROM bid
)
SELECT auction, bidder, price, channel, url, date_time, extra FROM numbered WHERE place = 1;

-- The highest bids of each window.
WITH peak AS (
    SELECT window_end, max(price) AS price
    FROM tumble(bid, date_time, INTERVAL '10' SECOND)
    GROUP BY window_start, window_end
)
SELECT b.auction, b.price, b.bidder, b.date_time, b.extra
FROM bid b
JOIN peak p ON p.price = b.price
    AND b.date_time BETWEEN p.window_end - INTERVAL '10' SECOND AND p.window_end;

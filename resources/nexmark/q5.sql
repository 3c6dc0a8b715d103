-- The auctions with the most bids in each sliding window.
WITH activity AS (
    SELECT auction, window_start, window_end, count(*) AS bids
    FROM hop(bid, date_time, INTERVAL '2' SECOND, INTERVAL '10' SECOND)
    GROUP BY auction, window_start, window_end
), peak AS (
    SELECT window_start, window_end, max(bids) AS bids
    FROM activity GROUP BY window_start, window_end
)
SELECT a.auction, a.bids
FROM activity a
JOIN peak p ON p.window_start = a.window_start AND p.window_end = a.window_end AND a.bids >= p.bids;

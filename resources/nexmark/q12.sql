-- The number of bids of each bidder, by time of arrival.
WITH received AS (SELECT bidder, proctime() AS arrival FROM bid)
SELECT bidder, count(*) AS bids, window_start, window_end
FROM tumble(received, arrival, INTERVAL '10' SECOND)
GROUP BY bidder, window_start, window_end;

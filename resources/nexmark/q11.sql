-- The number of bids in each session of a bidder.
SELECT bidder, count(*) AS bids, window_start, window_end
FROM session(bid, date_time, INTERVAL '10' SECOND)
GROUP BY bidder, window_start, window_end;

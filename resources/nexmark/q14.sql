-- High bids with computed columns.
SELECT auction, bidder, price * 0.908 AS euros,
    CASE
        WHEN extract(HOUR FROM date_time) BETWEEN 8 AND 18 THEN 'day'
        WHEN extract(HOUR FROM date_time) NOT BETWEEN 7 AND 19 THEN 'night'
        ELSE 'other'
    END AS time_of_day,
    date_time, extra, char_length(extra) - char_length(replace(extra, 'c', '')) AS letters
FROM bid
WHERE price * 0.908 > 1000000 AND price * 0.908 < 50000000;

-- Every bid with a value from a lookup table.
SELECT b.auction, b.bidder, b.price, b.date_time, s.label
FROM bid b
JOIN side_input FOR SYSTEM_TIME AS OF proctime() AS s ON s.id = b.auction % 10000;

-- The ten highest bids of each auction.
WITH numbered AS (
    SELECT *, row_number() OVER (PARTITION BY auction ORDER BY price DESC) AS place FROM bid
)
SELECT * FROM numbered WHERE place <= 10;

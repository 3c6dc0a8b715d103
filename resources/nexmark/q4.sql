-- The mean winning bid of each category.
WITH sale AS (
    SELECT a.category, max(b.price) AS price
    FROM auction a
    JOIN bid b ON b.auction = a.id AND b.date_time BETWEEN a.date_time AND a.expires
    GROUP BY a.id, a.category
)
SELECT category, avg(price) AS mean_price FROM sale GROUP BY category;

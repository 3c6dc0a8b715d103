-- People who registered and opened an auction in the same window.
WITH newcomer AS (
    SELECT id, name, window_start, window_end
    FROM tumble(person, date_time, INTERVAL '10' SECOND)
    GROUP BY id, name, window_start, window_end
), selling AS (
    SELECT seller, window_start, window_end
    FROM tumble(auction, date_time, INTERVAL '10' SECOND)
    GROUP BY seller, window_start, window_end
)
SELECT n.id, n.name, n.window_start
FROM newcomer n
JOIN selling s ON s.seller = n.id AND s.window_start = n.window_start AND s.window_end = n.window_end;

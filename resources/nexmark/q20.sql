-- The bids of one category, with their auctions.
SELECT b.*, a.item_name, a.description, a.initial_bid, a.reserve, a.date_time AS opened,
    a.expires, a.seller, a.category, a.extra AS auction_extra
FROM bid b JOIN auction a ON a.id = b.auction
WHERE a.category = 10;

-- The tables of the Nexmark benchmark, an online auction. `foreshard bench nexmark` generates them.
SET dialect = 'flink';

CREATE TABLE person (
    id BIGINT, name TEXT, email_address TEXT, credit_card TEXT, city TEXT, state TEXT,
    date_time TIMESTAMP, extra TEXT,
    WATERMARK FOR date_time AS date_time - INTERVAL '4' SECOND
) WITH (connector = 'file', format = 'csv', path = 'person.csv');

CREATE TABLE auction (
    id BIGINT, item_name TEXT, description TEXT, initial_bid BIGINT, reserve BIGINT,
    date_time TIMESTAMP, expires TIMESTAMP, seller BIGINT, category BIGINT, extra TEXT,
    WATERMARK FOR date_time AS date_time - INTERVAL '4' SECOND
) WITH (connector = 'file', format = 'csv', path = 'auction.csv');

CREATE TABLE bid (
    auction BIGINT, bidder BIGINT, price BIGINT, channel TEXT, url TEXT,
    date_time TIMESTAMP, extra TEXT,
    WATERMARK FOR date_time AS date_time - INTERVAL '4' SECOND
) WITH (connector = 'file', format = 'csv', path = 'bid.csv');

CREATE TABLE side_input (id BIGINT, label TEXT)
WITH (connector = 'file', format = 'csv', path = 'side_input.csv');

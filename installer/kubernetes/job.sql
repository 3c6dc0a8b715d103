-- Replace this with your job. See docs/operating/kubernetes.md.
CREATE TABLE orders (customer TEXT, total BIGINT)
WITH (connector = 'kafka', brokers = 'kafka:9092', topic = 'orders', format = 'json');

CREATE MATERIALIZED VIEW spent AS
SELECT customer, SUM(total) AS total FROM orders GROUP BY customer;

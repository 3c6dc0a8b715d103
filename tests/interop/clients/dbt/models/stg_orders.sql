with orders as (select * from {{ source('raw', 'orders') }})
select id as order_id, customer_id, ordered_at::date as order_date, status from orders

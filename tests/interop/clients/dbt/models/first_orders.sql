{{ config(materialized='table') }}
select customer_id, min(order_date) as first_order from {{ ref('order_totals') }} group by 1

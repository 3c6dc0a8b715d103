{{ config(materialized='materialized_view') }}
with paid as (select order_id, sum(amount) as total from {{ ref('stg_payments') }} group by 1)
select orders.*, coalesce(paid.total, 0.00) as total
from {{ ref('stg_orders') }} as orders left join paid using (order_id)

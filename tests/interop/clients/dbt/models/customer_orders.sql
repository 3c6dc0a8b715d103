{{ config(materialized='materialized_view') }}
select c.customer_id, c.name, c.country, count(o.order_id) as orders, sum(o.total) as spent
from {{ ref('stg_customers') }} c
left join {{ ref('order_totals') }} o on o.customer_id = c.customer_id and o.status <> 'returned'
group by 1, 2, 3

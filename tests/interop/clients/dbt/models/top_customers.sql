{{ config(materialized='materialized_view') }}
select name, spent from {{ ref('customer_orders') }} where spent > 0 order by spent desc limit 2

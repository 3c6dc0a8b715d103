{{ config(materialized='materialized_view') }}
select order_date, sum(total) as revenue from {{ ref('order_totals') }} group by order_date

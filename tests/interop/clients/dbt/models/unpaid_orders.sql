{{ config(materialized='materialized_view') }}
select order_id from {{ ref('stg_orders') }} o
where not exists (select 1 from {{ ref('stg_payments') }} p where p.order_id = o.order_id)

select order_id, (cents / 100.0)::numeric(9, 2) as amount from {{ source('raw', 'payments') }}

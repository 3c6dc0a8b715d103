select country, count(*) as customers, sum(spent) as spent from {{ ref('customer_orders') }} group by 1

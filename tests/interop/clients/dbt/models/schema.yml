sources:
  - name: raw
    tables: [{name: orders}, {name: payments}]
models:
  - name: stg_orders
    columns:
      - name: order_id
        data_tests: [unique, not_null]
      - name: status
        data_tests:
          - accepted_values: {arguments: {values: [placed, shipped, returned]}}
      - name: customer_id
        data_tests:
          - relationships: {arguments: {to: "ref('stg_customers')", field: customer_id}}
  - name: order_totals
    columns:
      - name: order_id
        data_tests: [unique, not_null]
  - name: customer_orders
    columns:
      - name: customer_id
        data_tests:
          - unique
          - relationships: {arguments: {to: "ref('customers')", field: id}}

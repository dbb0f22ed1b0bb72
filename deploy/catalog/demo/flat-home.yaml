# Flat-rate home internet: a fee every 30 days in advance, and free usage.
id: flat-home
name: Home flat rate
currency: EUR
service: internet
recurring:
  - name: recurring
    price: "20.00"
    every: 30 days
profile:
  up: 20Mbit
  down: 100Mbit
  session_limit: 3
  interim: 60s
overrun: absorbed

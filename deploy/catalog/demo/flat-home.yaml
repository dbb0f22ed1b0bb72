# Flat-rate home internet: a fee every 30 days in advance, and free usage.
id: flat-home
name: Home flat rate
names: {ru: Домашний безлимит, ar: المنزل بسعر ثابت}
currency: EUR
service: internet
recurring:
  - name: recurring
    names: {en: subscription fee}
    price: "20.00"
    every: 30 days
profile:
  up: 20Mbit
  down: 100Mbit
  session_limit: 3
  interim: 60s
overrun: absorbed

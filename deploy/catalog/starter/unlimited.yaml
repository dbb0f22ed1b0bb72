# Unlimited home internet for a monthly fee.
# The fee is paid in advance, and a part of a month is charged by the day.
id: unlimited
name: Home 100
names: {ru: Домашний 100, ar: المنزلية 100}
currency: EUR
service: internet
# To let customers choose it in self-care, add:
# eligibility: {channels: [office, self-care]}
recurring:
  - name: monthly fee
    price: 30              # tax included
    every: month
    anchor: calendar
    proration: actual-days
    cancel: unused         # the unused days are refunded
profile:
  up: 40Mbit
  down: 100Mbit
  session_limit: 1
  interim: 5m
overrun: owed

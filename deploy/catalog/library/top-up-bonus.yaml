# A top-up bonus that pays for calls for 30 days.
# The bonus is spent before the subscriber's money. The allowance starts empty; only top-ups fill it.
id: top-up-bonus
name: Charge and talk
names: {ru: Пополни и говори, ar: اشحن وتكلم}
currency: EUR
service: mobile
services: [voice]
usage:
  - {name: data, unit: bytes, rates: [{price: 0.01 per MB, next: 1MB}]}
  - {name: calls, service: voice, unit: seconds, rates: [{price: 0.12 per minute, next: 1s}]}
allowances:
  - {name: bonus, unit: money, amount: "0.00", priority: -10, valid_for: 30 days, filter: {services: [voice]},
     names: {ru: бонус, ar: المكافأة}}
profile: {down: 10Mbit, session_limit: 1, interim: 60s}
promotions:
  - id: top-up
    name: Top-up bonus
    names: {ru: Бонус за пополнение, ar: مكافأة الشحن}
    kind: top-up
    gives: bonus
    bonus: [{from: "10.00", percent: 10%}, {from: "25.00", percent: 20%}, {from: "50.00", amount: "15.00"}]
    per_person: 10
    budget: "100000.00"
thresholds:
  - {name: credit is low, on: money, metric: left, value: "1.00"}
reservation: {quota: 5MB, ttl: 180s}
overrun: owed

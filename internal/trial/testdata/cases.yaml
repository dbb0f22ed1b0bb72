# Cases of `meridian rate`, each computed independently of
# the product; how is said by `why`. `sheet` lacks what all share: id, name, currency,
# service, profile, reservation and overrun. A line of `want` is what an event comes to:
# its cost, then what differs from nothing of payable (with a rounding only), paid,
# refused, overrun, payments, raised.
- id: M001
  why: the flat part of a period's first tier is due with zero usage, once; then 10 a unit
  sheet: 'usage: [{name: u, unit: units, counted: period, rates: [{mode: graduated, tiers: [{up_to: 10, price: "10", flat: "2"}, {up_to: 20, price: "5", flat: "3"}, {price: "5", flat: "3"}]}]}]'
  usage: [2026-03-02T10:00:00Z 0, 2026-03-02T10:00:00Z 0, 2026-03-02T10:00:00Z 10.000001]
  balances: {money: "200"}
  want: ["2.00 money=2.00", "0.00", "103.000005 money=103.000005"]
- id: M002
  why: volume tiers in one session; 90 x 2 + 10, 110 x 1 (80 given back), 201 x 0.5 + 50
  sheet: 'usage: [{name: u, unit: units, rates: [{mode: volume, tiers: [{up_to: 100, price: "2", flat: "10"}, {up_to: 200, price: "1"}, {price: "0.5", flat: "50"}]}]}]'
  usage: [2026-03-02T10:00:00Z 90 s, 2026-03-02T10:00:01Z 20 s, 2026-03-02T10:00:02Z 91 s]
  want: ["190.00 money=190.00", "-80.00 money=-80.00", "40.50 money=40.50"]
- id: M003
  why: of package rounding, an exact multiple is no package more; 100 - 20 free are 8, a millionth more 9
  sheet: 'usage: [{name: u, unit: units, free: {units: 20}, rates: [{price: 100 per 10, next: 10}]}]'
  usage: [2026-03-02T10:00:00Z 100, 2026-03-02T10:00:00Z 100.000001, 2026-03-02T10:00:00Z 20]
  want: ["800.00 money=800.00", "900.00 money=900.00", "0.00"]
- id: M004
  why: free are 3 events or 250 of money, whichever ends first - of 50, 100, 250, 400 the third pays 2 + 1.3 % of 150
  sheet: 'usage: [{name: u, unit: money, counted: period, free: {events: 3, units: "250"}, rates: [{price: 1.3%, fee: "2.00"}]}]'
  usage: [2026-03-02T10:00:00Z 50, 2026-03-02T10:00:00Z 100, 2026-03-02T10:00:00Z 250, 2026-03-02T10:00:00Z 400]
  want: ["0.00", "0.00", "3.95 money=3.95", "7.20 money=7.20"]
- id: M005
  why: 0.50 + 2.99 % within 1.75 and 12; at 41.806020 the price is 1.749999998, at 384.615385 it is 12.00 rounded down
  sheet: 'usage: [{name: u, unit: money, min_event: "1.75", max_event: "12", rates: [{price: 2.99%, fee: "0.50"}]}]'
  usage: [2026-03-02T10:00:00Z 41.806020, 2026-03-02T10:00:00Z 80, 2026-03-02T10:00:00Z 384.615384, 2026-03-02T10:00:00Z 10000]
  want: ["1.75 money=1.75", "2.892 money=2.892", "11.999999 money=11.999999", "12.00 money=12.00"]
- id: M006
  why: a minimum with tiers over a session - 2 cost 5, up to 5 nothing more, 10 are 3 + 3.5
  sheet: 'usage: [{name: u, unit: events, min_event: "5.00", rates: [{mode: graduated, tiers: [{up_to: 3, price: "1.00"}, {price: "0.50"}]}]}]'
  usage: [2026-03-02T10:00:00Z 2 s, 2026-03-02T10:00:01Z 3 s, 2026-03-02T10:00:02Z 5 s]
  want: ["5.00 money=5.00", "0.00", "1.50 money=1.50"]
- id: M007
  why: a maximum with 'free after' counts the fee; 0.05 + 66 x 0.10 / 7 = 0.992857, a second more would be 1.007
  sheet: 'usage: [{name: c, unit: seconds, rates: [{price: 0.10 per 7s, next: 1s, fee: "0.05", max_cost: "1.00", after_max: free after}]}]'
  usage: [2026-03-02T10:00:00Z 66s, 2026-03-02T10:00:00Z 67s, 2026-03-02T10:00:00Z 3600s]
  want: ["0.992857 money=0.992857", "1.00 money=1.00", "1.00 money=1.00"]
- id: M008
  why: half-even to 2 places, from the exact price once - 0.125 is 0.12, 0.375 is 0.38
  sheet: "usage: [{name: u, unit: events, rates: [{price: \"0.125\"}]}]\nrounding: {mode: half-even, places: 2}"
  usage: [2026-03-02T10:00:00Z 1, 2026-03-02T10:00:00Z 3]
  want: ["0.125 payable=0.12 money=0.125", "0.375 payable=0.38 money=0.375"]
- id: M009
  why: a currency without places - 0.5 is 0, 1.5 is 2 half-even; a currency of three places is M010
  sheet: "usage: [{name: u, unit: events, rates: [{price: \"0.125\"}]}]\nrounding: {mode: half-even, places: 0}"
  currency: JPY
  usage: [2026-03-02T10:00:00Z 4, 2026-03-02T10:00:00Z 12]
  want: ["0.50 payable=0.00 money=0.50", "1.50 payable=2.00 money=1.50"]
- id: M010
  why: 20 s at 0.0255 a minute are 0.0085, to 3 places half-even 0.008; 100 s are 0.0425, 0.042
  sheet: "usage: [{name: c, unit: seconds, rates: [{price: 0.0255 per minute, next: 1s}]}]\nrounding: {mode: half-even, places: 3}"
  currency: KWD
  usage: [2026-03-02T10:00:00Z 20s, 2026-03-02T10:00:00Z 100s]
  want: ["0.0085 payable=0.008 money=0.0085", "0.0425 payable=0.042 money=0.0425"]
- id: M011
  why: spring - of 6 hours from midnight the night from 01:00 to 04:00 has two, 14400 x 0.01 + 7200 x 0.001
  zone: Europe/Berlin
  sheet: &night |
    windows: [{name: night, from: "01:00", to: "04:00"}]
    usage: [{name: c, unit: seconds, rates: [{price: 0.01 per 1s}, {window: night, price: 0.001 per 1s}]}]
  usage: [2026-03-28T23:00:00Z 21600s]
  want: ["151.20 money=151.20"]
- id: M012
  why: autumn - of 7 hours from midnight the night has four, 10800 x 0.01 + 14400 x 0.001
  zone: America/New_York
  sheet: *night
  usage: [2026-11-01T04:00:00Z 25200s]
  want: ["122.40 money=122.40"]
- id: M013
  why: a window of 15 minutes that the spring day skips costs nothing of its own, and the autumn day has it twice, 9000 x 0.01 + 1800 x 0.001
  zone: Europe/Berlin
  sheet: |
    windows: [{name: gap, from: "02:30", to: "02:45"}]
    usage: [{name: c, unit: seconds, rates: [{price: 0.01 per 1s}, {window: gap, price: 0.001 per 1s}]}]
  usage: [2026-03-29T00:00:00Z 7200s, 2026-10-24T23:30:00Z 10800s]
  want: ["72.00 money=72.00", "91.80 money=91.80"]
- id: M014
  why: holiday before night before weekend, from Thursday 24th 13:00 for four days. By day 9 + 13 h (Monday's first hours are of no night, as that would begin on Sunday) at 0.04, the 25th 24 h at 0.01, nights 2 + 6 h (Friday's, into Saturday) at 0.02, the weekend 18 + 24 h at 0.03
  zone: Europe/Paris
  sheet: |
    holidays: [2026-12-25]
    windows:
      - {name: weekend, days: [sat, sun], weight: 10}
      - {name: holiday, holidays: true, weight: 20}
      - {name: night, days: [mon-fri], from: "22:00", to: "06:00", weight: 15}
    usage: [{name: c, unit: seconds, rates: [{price: 0.04 per 1s}, {window: weekend, price: 0.03 per 1s}, {window: night, price: 0.02 per 1s}, {window: holiday, price: 0.01 per 1s}]}]
  usage: [2026-12-24T12:00:00Z 345600s]
  want: ["9144.00 money=9144.00"]
- id: M015
  why: allowances by priority, then by expiry, before money of the same priority
  sheet: |
    usage: [{name: u, unit: units, rates: [{price: "1.00"}]}]
    allowances:
      - {name: b, unit: units, amount: 10, valid_for: 60 days}
      - {name: a, unit: units, amount: 10, valid_for: 30 days}
      - {name: z, unit: units, amount: 10, priority: -1, valid_for: 90 days}
  usage: [2026-03-02T10:00:00Z 5, 2026-03-02T10:00:00Z 10, 2026-03-02T10:00:00Z 15, 2026-03-02T10:00:00Z 5]
  want: ["0.00 z=5", "0.00 z=5 a=5", "0.00 a=5 b=10", "5.00 money=5.00"]
- id: M016
  why: rollover keeps min(50, max(50, left)), the new amount does not come on top
  sheet: |
    usage: [{name: u, unit: units, rates: [{price: "1.00"}]}]
    allowances: [{name: a, unit: units, amount: 100, every: month, anchor: calendar, rollover: {max: 50, min: 50}}]
  usage: [2026-01-10T00:00:00Z 110, 2026-02-10T00:00:00Z 60]
  want: ["10.00 a=100 money=10.00", "10.00 a=50 money=10.00"]
- id: M017
  why: of 1.00 a fee of 0.15 and 12 s at 0.07; asking changes nothing; 13 s at once are refused
  sheet: &fee 'usage: [{name: c, unit: seconds, rates: [{price: 0.07 per 1s, next: 1s, fee: "0.15"}]}]'
  usage: [2026-03-02T10:00:00Z 1h authorize, 2026-03-02T10:00:00Z 13s debit, 2026-03-02T10:00:00Z 60s debit-max]
  balances: {money: "1.00"}
  want: ["0.99 paid=12s money=0.99", "0.00 paid=0s refused=insufficient credit", "0.99 paid=12s money=0.99"]
- id: M018
  why: a fee without a second is not due; 0.22 pay for one, 0.219999 for none
  sheet: *fee
  usage: [2026-03-02T10:00:00Z 60s debit-max]
  balances: {money: "0.219999"}
  want: ["0.00 paid=0s"]
- id: M019
  why: the longest call over tiers - 0.10 + 100 s at 0.01, then 0.90 at 0.005 are 180 s
  sheet: 'usage: [{name: c, unit: seconds, rates: [{mode: graduated, fee: "0.10", tiers: [{up_to: 100s, price: 0.01 per 1s}, {price: 0.005 per 1s}]}]}]'
  usage: [2026-03-02T10:00:00Z 1h authorize]
  balances: {money: "2.00"}
  want: ["2.00 paid=280s money=2.00"]
- id: M020
  why: the longest call over a window and a free allowance - 30 s free, 30 s at 0.02, then 1.40 at 0.01
  sheet: |
    windows: [{name: evening, from: "18:00", to: "24:00"}]
    usage: [{name: c, unit: seconds, rates: [{price: 0.02 per 1s}, {window: evening, price: 0.01 per 1s}]}]
    allowances: [{name: v, unit: seconds, amount: 30s}]
  usage: [2026-06-01T17:59:00Z 1h authorize]
  balances: {money: "2.00"}
  want: ["2.00 paid=200s v=30s money=2.00"]
- id: M021
  why: a maximum that ends the call is the longest call, whatever else there is
  sheet: 'usage: [{name: c, unit: seconds, rates: [{price: 1.00 per 1s, max_cost: "10.00", after_max: disconnect}]}]'
  usage: [2026-03-02T10:00:00Z 30m authorize]
  balances: {money: "11"}
  want: ["10.00 paid=10s money=10.00"]
- id: M022
  why: a bundle that another component rates gives 2 x 20 s, the fee and 9 s come from the 1.00
  sheet: |
    usage:
      - {name: c, unit: seconds, rates: [{price: 0.10 per 1s, next: 1s, fee: "0.01"}]}
      - {name: pk, unit: seconds, rates: [{price: 0 per 1s, next: 20s}]}
    allowances: [{name: v, unit: seconds, amount: 40s, rated_by: pk, filter: {usage: [c]}}]
  usage: [2026-03-02T10:00:00Z 60s debit-max c]
  balances: {money: "1.00"}
  want: ["0.91 paid=49s money=0.91 v=40s"]
- id: M023
  why: an allowance of money that blocks and lacks the fee lets nobody behind it pay
  sheet: |
    usage: [{name: c, unit: seconds, rates: [{price: 0.10 per 1s, next: 1s, fee: "0.15"}]}]
    allowances: [{name: b, unit: money, amount: "0.1152", priority: -1, blocking: true}]
  usage: [2026-03-02T10:00:00Z 10s debit-max]
  balances: {money: "1.50"}
  want: ["0.00 paid=0s"]
- id: M024
  why: one debit crosses two thresholds; each fires once a period, and the one that is not recurring once
  sheet: |
    usage: [{name: u, unit: units, rates: [{price: "1.00"}]}]
    allowances: [{name: a, unit: units, amount: 100, every: month, anchor: calendar}]
    thresholds:
      - {name: four fifths, on: a, metric: used-percent, value: 80%, recurring: true}
      - {name: ten left, on: a, metric: left, value: 10}
  usage: [2026-01-10T00:00:00Z 95, 2026-01-10T00:00:00Z 1, 2026-02-10T00:00:00Z 95]
  want: ["0.00 a=95 raised=four fifths,ten left", "0.00 a=1", "0.00 a=95 raised=four fifths"]
- id: M025
  why: a minimum that the money lacks by a cent pays for nothing; 0.59 pay for the five that the minimum buys, as a sixth would be 0.60
  sheet: 'usage: [{name: u, unit: events, min_event: "0.50", rates: [{price: "0.10"}]}]'
  usage: [2026-03-02T10:00:00Z 9 debit-max]
  balances: {money: "0.59"}
  want: ["0.50 paid=5 money=0.50"]
- id: M026
  why: 2^50 octets at 0.01 per 10^9 are 11258.99906842624, rounded down to a micro-unit
  sheet: 'usage: [{name: d, unit: bytes, rates: [{price: 0.01 per GB}]}]'
  usage: [2026-03-02T10:00:00Z 1125899906842624]
  want: ["11258.999068 money=11258.999068"]
- id: M027
  why: tickets at 8.50, from ten on 7.00 for all - ten are 70.00 and sold to who has that, though nine are 76.50; then 0.10 and 1.5 % of 24.00 lack a micro-unit
  sheet: &cinema |
    usage:
      - {name: tickets, unit: events, rates: [{mode: volume, tiers: [{up_to: 9, price: "8.50"}, {price: "7.00"}]}]}
      - {name: card, unit: money, rates: [{fee: "0.10", price: 1.5%}]}
  usage: [2026-03-02T10:00:00Z 9 debit tickets, 2026-03-02T10:00:00Z 10 debit tickets, 2026-03-02T10:00:00Z 24.00 debit card, 2026-03-02T10:00:00Z 23.999933 debit card]
  balances: {money: "70.459999"}
  want: ["0.00 paid=0 refused=insufficient credit", "70.00 paid=10 money=70.00", "0.00 paid=0.00 refused=insufficient credit", "0.459998 paid=23.999933 money=0.459998"]
- id: M028
  why: a price of all tickets is one; a bonus of 10.00 pays its part of 84.00, money the rest
  sheet: |
    usage: [{name: tickets, unit: events, rates: [{mode: volume, tiers: [{up_to: 9, price: "8.50"}, {price: "7.00"}]}]}]
    allowances: [{name: bonus, unit: money, amount: "10.00", priority: -1}]
  usage: [2026-03-02T10:00:00Z 12 debit]
  balances: {money: "74.00"}
  want: ["84.00 paid=12 bonus=10.00 money=74.00"]
- id: M029
  why: half used brings 1.00 of money, all used makes slow until it is given anew and takes 0.30; of 3.00 are left 4.00, then 2.70 after 2 more at 0.50, and 2.00 or less give 5 once - 1.20 after 3 more; of 7 five are free, 0.20. In February it is fast, and slow again after 10, which take the 0.20 that is left
  sheet: |
    usage: [{name: u, unit: units, rates: [{price: "0.50"}]}]
    allowances:
      - {name: a, unit: units, amount: 10, every: month, anchor: calendar, priority: -1}
      - {name: b, unit: units, amount: "0.000001", priority: -1}
    profiles: [{name: slow, up: 1Mbit, down: 1Mbit}]
    thresholds:
      - {name: half, on: a, metric: used-percent, value: 50%, actions: [{do: credit, balance: money, amount: "1.00"}]}
      - {name: all, on: a, metric: left, value: 0, recurring: true, actions: [{do: profile, profile: slow}, {do: debit, balance: money, amount: "0.30"}]}
      - {name: low, on: money, metric: left, value: "2.00", actions: [{do: credit, balance: b, amount: 5}]}
  usage: [2026-01-10T00:00:00Z 6, 2026-01-10T00:00:00Z 6, 2026-01-10T00:00:00Z 3, 2026-01-10T00:00:00Z 7, 2026-02-10T00:00:00Z 9, 2026-02-10T00:00:00Z 1]
  balances: {money: "3.00"}
  want: ["0.00 a=6 raised=half", "0.999999 a=4 b=0.000001 money=0.999999 raised=all profile=slow", "1.50 money=1.50 raised=low profile=slow", "1.00 b=5 money=1.00 profile=slow", "0.00 a=9", "0.00 a=1 raised=all profile=slow"]
- id: M030
  why: 10 each month for 40 days - from 15 January to 24 February; what is used after that is paid
  sheet: |
    usage: [{name: u, unit: units, rates: [{price: "1.00"}]}]
    allowances: [{name: a, unit: units, amount: 10, every: month, anchor: calendar, valid_for: 40 days}]
  usage: [2027-01-15T08:00:00Z 9, 2027-02-01T00:00:00Z 9, 2027-02-24T07:59:59Z 1, 2027-02-24T08:00:00Z 1, 2027-03-02T00:00:00Z 1]
  want: ["0.00 a=9", "0.00 a=9", "0.00 a=1", "1.00 money=1.00", "1.00 money=1.00"]
- id: M031
  why: what costs nothing ends with an allowance that blocks; what was used all the same is free
  sheet: |
    usage: [{name: c, unit: seconds, rates: [{price: 0 per 1s}]}]
    allowances: [{name: v, unit: seconds, amount: 50s, blocking: true}]
  usage: [2026-03-02T10:00:00Z 30s, 2026-03-02T10:01:00Z 30s debit-max, 2026-03-02T10:02:00Z 30s debit, 2026-03-02T10:03:00Z 30s]
  want: ["0.00 v=30s", "0.00 paid=20s v=20s", "0.00 paid=0s refused=insufficient credit", "0.00"]
- id: M032
  why: ten units are 600 s, in two calls 1.016666 and 8.983333 of them, and the millionth that is left pays for nothing more - all is used; so it is of 50 s that are given by 20 s
  sheet: |
    usage: [{name: c, unit: seconds, rates: [{price: 0.01 per 1s}]}]
    allowances: [{name: a, unit: units, amount: 10, factor: 1/60, priority: -2}, {name: b, unit: seconds, amount: 50s, step: 20s, priority: -1}]
    profiles: [{name: slow, up: 1Mbit, down: 1Mbit}]
    switches: [{when: [{kind: allowance-used, allowance: a}, {kind: allowance-used, allowance: b}], profile: slow}]
    thresholds: [{name: all, on: a, metric: used-percent, value: 100%}, {name: none, on: b, metric: left, value: 0s}]
  usage: [2026-03-02T10:00:00Z 61s, 2026-03-02T10:10:00Z 538s, 2026-03-02T10:20:00Z 1s, 2026-03-02T10:30:00Z 40s]
  want: ["0.00 a=1.016666", "0.00 a=8.966666", "0.00 a=0.016666 raised=all", "0.00 b=40s raised=none profile=slow"]

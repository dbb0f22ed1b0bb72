# A basic line with a speed boost sold by the half hour, at most 2.00 a day.
id: turbo
name: Home 10 with turbo
names: {ru: Дом 10 с турбо, ar: المنزل 10 مع توربو}
currency: EUR
zone: Europe/Berlin
service: internet
services: [turbo]
recurring:
  - {name: monthly fee, price: "12.00", every: month, anchor: calendar, proration: actual-days}
usage:
  - {name: data, unit: bytes, rates: [{price: 0 per GB}]}
  - {name: turbo time, service: turbo, unit: seconds, counted: period, every: day, max_period: "2.00", rates: [{price: 0.50 per 30m, next: 30m}],
     names: {ru: турбо, ar: وقت التوربو}}
profile: {up: 2Mbit, down: 10Mbit, session_limit: 1, interim: 60s}
profiles:
  - {name: fast, up: 40Mbit, down: 200Mbit}
switches:
  - {when: [{kind: turbo}], profile: fast}
overrun: owed

# A visitor's SIM card with 10 GB and an hour of calls for 30 days.
# Further usage is charged. Without money, each service stops when its allowance is used up or expires.
id: tourist-sim
name: Visitor 30
names: {ru: Гостевой 30, ar: الزائر 30}
currency: EUR
zone: Europe/Berlin
service: mobile
services: [voice]
one_time:
  - {name: card, price: "19.90", tax: STD,
     names: {ru: SIM-карта, ar: الشريحة}}
usage:
  - {name: data, unit: bytes, rates: [{price: 0.05 per MB, next: 1MB}]}
  - {name: calls, service: voice, unit: seconds, rates: [{price: 0.20 per minute, next: 60s}]}
allowances:
  - {name: visitor data, unit: bytes, amount: 10GB, valid_for: 30 days,
     names: {ru: гостевой трафик, ar: بيانات الزائر}}
  - {name: visitor minutes, unit: seconds, amount: 60m, valid_for: 30 days, step: 60s,
     names: {ru: гостевые минуты, ar: دقائق الزائر}}
profile: {down: 50Mbit, session_limit: 1, interim: 60s}
profiles:
  - {name: no data, bar_service: true}
  - {name: no calls, service: voice, bar_service: true}
switches:
  - {when: [{kind: balance-zero}, {kind: allowance-used, allowance: visitor data}], profile: no data}
  - {when: [{kind: balance-zero}, {kind: allowance-used, allowance: visitor minutes}], profile: no calls}
eligibility: {channels: [airport, shop]}
reservation: {quota: 10MB, ttl: 180s}
overrun: absorbed

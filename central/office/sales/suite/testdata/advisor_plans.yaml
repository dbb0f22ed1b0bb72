id: annual
name: A year ahead
currency: EUR
service: internet
recurring: [{name: yearly fee, price: 200, every: year}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: thirty
name: Thirty days
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 18, every: 30 days}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: net
name: Net prices
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 19, every: month, due: arrears}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: promo
name: Family
currency: EUR
service: internet
services: [tv]
recurring: [{name: monthly fee, price: 25, every: month}]
one_time: [{name: setup, price: 30}]
promotions: [{id: half, name: Half price, kind: discount, applies: [monthly fee], percent: 50%, periods: 3}]
profile: {session_limit: 4, interim: 60s}
overrun: owed
---
id: bundle
name: Bundle 60
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 10, every: month}]
usage: [{name: data, unit: bytes, rates: [{price: 0.50 per GB}]}]
reservation: {quota: 10MB, ttl: 180s}
allowances: [{name: bundle, unit: bytes, amount: 60GB, every: month, priority: -1}]
profiles: [{name: slow, down: 1Mbit}]
switches: [{when: [{kind: allowance-used, allowance: bundle}], profile: slow}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: credit
name: With credit
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 10, every: month}]
usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}]
reservation: {quota: 10MB, ttl: 180s}
allowances: [{name: included, unit: money, amount: "30.00", every: month, priority: -1}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: hourly
name: By the hour
currency: EUR
service: internet
usage: [{name: time, unit: seconds, rates: [{price: 0.05 per h}]}]
reservation: {quota: 120s, ttl: 180s}
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: night
name: Night owl
currency: EUR
service: internet
windows: [{name: night, from: "00:00", to: "06:00", weight: 10}]
usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}, {window: night, price: 0 per GB}]}]
reservation: {quota: 10MB, ttl: 180s}
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: capped
name: Capped 50
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 5, every: month}]
usage: [{name: data, unit: bytes, rates: [{price: 0 per GB}]}]
reservation: {quota: 10MB, ttl: 180s}
allowances: [{name: cap, unit: bytes, amount: 50GB, every: month, priority: -1, blocking: true}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: firms
name: Business
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 1, every: month}]
eligibility: {customer_types: [company]}
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: tv
name: Television
currency: EUR
service: tv
recurring: [{name: monthly fee, price: 5, every: month}]
requires: [home]
profile: {session_limit: 1, interim: 60s}
overrun: owed

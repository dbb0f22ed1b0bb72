# A company's shared pool of minutes, with a limit for each branch.
# The main line pays for the pool. Branches require it, pay no fee, and may use up to 400 minutes each.
id: company-pool
name: Company pool 600
names: {ru: Корпоративный пакет 600, ar: رصيد الشركة 600}
currency: EUR
zone: Europe/Berlin
service: voice
recurring:
  - {name: pool fee, price: "24.00", every: month, anchor: calendar, due: arrears, proration: actual-days,
     names: {ru: плата за общий пакет, ar: رسوم الرصيد المشترك}}
usage:
  - {name: calls, unit: seconds, rates: [{price: 0.05 per minute, next: 1s}]}
allowances:
  - {name: pool minutes, unit: seconds, amount: 600m, every: month, anchor: calendar, shared: {pool: company, per_child: 400m},
     names: {ru: общие минуты, ar: الدقائق المشتركة}}
profile: {session_limit: 10, interim: 60s}
thresholds:
  - {name: pool almost empty, on: pool minutes, metric: used-percent, value: 90%, recurring: true}
eligibility: {customer_types: [company]}
reservation: {quota: 10m, ttl: 180s}
overrun: owed
---
id: company-branch
name: Branch of company pool 600
names: {ru: Филиал корпоративного пакета 600, ar: فرع رصيد الشركة 600}
currency: EUR
zone: Europe/Berlin
service: voice
usage:
  - {name: calls, unit: seconds, rates: [{price: 0.05 per minute, next: 1s}]}
allowances:
  - {name: pool minutes, unit: seconds, amount: 600m, every: month, anchor: calendar, shared: {pool: company, per_child: 400m},
     names: {ru: общие минуты, ar: الدقائق المشتركة}}
profile: {session_limit: 10, interim: 60s}
thresholds:
  - {name: pool almost empty, on: pool minutes, metric: used-percent, value: 90%, recurring: true}
requires: [company-pool]
eligibility: {customer_types: [company]}
reservation: {quota: 10m, ttl: 180s}
overrun: owed

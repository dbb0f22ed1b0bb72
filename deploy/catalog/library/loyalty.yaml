# Discounts that grow with tenure, graduated monthly tiers, and 30 included minutes.
id: loyalty
name: Evergreen
names: {ru: Постоянный клиент, ar: الوفاء}
currency: EUR
zone: Europe/Berlin
service: voice
recurring:
  - {name: monthly fee, price: "15.00", every: month, proration: actual-days, cancel: unused}
usage:
  - name: calls
    unit: seconds
    counted: period
    rates:
      - mode: graduated
        tiers: [{up_to: 2h, price: 0.08 per minute}, {up_to: 10h, price: 0.06 per minute}, {price: 0.04 per minute}]
allowances:
  - {name: thank-you minutes, unit: seconds, amount: 30m, every: month, anchor: calendar,
     names: {ru: минуты в подарок, ar: دقائق الشكر}}
profile: {session_limit: 1, interim: 60s}
promotions:
  - id: years
    name: Loyalty discount
    names: {ru: Скидка за стаж, ar: خصم الولاء}
    kind: loyalty
    applies: [monthly fee]
    tenure: [{months: 12, percent: 5%}, {months: 24, percent: 10%}, {months: 60, percent: 20%}]
  - {id: callers, name: Loyal callers, kind: loyalty, applies: [calls], tenure: [{months: 24, percent: 10%}, {months: 60, percent: 20%}],
     names: {ru: Скидка на звонки за стаж, ar: خصم الولاء على المكالمات}}
thresholds:
  - {name: ten hours of calls, on: calls, metric: used, value: 10h, recurring: true}
reservation: {quota: 10m, ttl: 180s}
overrun: owed

# Unlimited home internet with a fair-use limit and speed packs.
# It slows down after 200 GB in a month, unless the subscriber buys a 5 GB pack at full speed.
id: home-fair-use
name: Home 100 unlimited
names: {ru: Дом 100 безлимит, ar: المنزل 100 بلا حدود}
currency: EUR
zone: Europe/Berlin
service: internet
recurring:
  - {name: monthly fee, price: "29.90", every: month, anchor: calendar, proration: actual-days, cancel: unused, tax: STD}
usage:
  - {name: data, unit: bytes, rates: [{price: 0 per GB}]}
  - {name: speed pack, unit: events, rates: [{price: "3.00"}],
     names: {ru: пакет скорости, ar: حزمة السرعة}}
allowances:
  - {name: fair use, unit: bytes, amount: 200GB, every: month, anchor: calendar, priority: -10,
     names: {ru: основной объём, ar: الاستخدام العادل}}
  - {name: full speed, unit: bytes, amount: 5GB, sold_by: speed pack, valid_for: 30 days,
     names: {ru: полная скорость, ar: السرعة الكاملة}}
profile: {up: 40Mbit, down: 100Mbit, session_limit: 2, interim: 5m}
profiles:
  - {name: slow, up: 2Mbit, down: 2Mbit}
switches:
  - {when: [{kind: allowance-used, allowance: fair use}, {kind: allowance-used, allowance: full speed}], profile: slow}
thresholds:
  - {name: four fifths used, on: fair use, metric: used-percent, value: 80%, recurring: true}
overrun: absorbed

id: fibre-100
name: Fibre 100
names: {ru: Оптика 100, ar: ألياف 100}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
recurring:
  - {name: monthly fee, price: 24.90, every: month, proration: actual-days, cancel: unused}
profile: {down: 100Mbit, up: 50Mbit, session_limit: 1, interim: 60s}
overrun: absorbed
---
id: fibre-500
name: Fibre 500
names: {ru: Оптика 500, ar: ألياف 500}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
recurring:
  - {name: monthly fee, price: 39.90, every: month, proration: actual-days, cancel: unused}
promotions:
  - {id: welcome, name: Welcome discount, kind: discount, applies: [monthly fee], percent: 25%, periods: 3, order: 1,
     names: {ru: Скидка новым клиентам, ar: خصم الترحيب}}
profile: {down: 500Mbit, up: 250Mbit, session_limit: 1, interim: 60s}
overrun: absorbed
---
id: wireless-200
name: Wireless 200 GB
names: {ru: Беспроводной 200 ГБ, ar: لاسلكي 200 غيغابايت}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
services: [turbo]
recurring:
  - {name: monthly fee, price: 17.50, every: month, proration: actual-days, cancel: unused}
usage:
  - {name: data, unit: bytes, rates: [{price: 0.50 per GB}]}
  - {name: data pack, unit: events, rates: [{price: "5.00"}],
     names: {ru: пакет трафика, ar: حزمة البيانات}}
  - {name: turbo time, service: turbo, unit: seconds, rates: [{price: 0.40 per 30m, next: 30m}],
     names: {ru: турбо, ar: وقت التوربو}}
allowances:
  - {name: extra data, unit: bytes, amount: 50GB, sold_by: data pack, valid_for: 30 days,
     names: {ru: дополнительный трафик, ar: بيانات إضافية}}
  - {name: included data, unit: bytes, amount: 200GB, every: month}
profile: {down: 50Mbit, up: 10Mbit, session_limit: 1, interim: 60s}
profiles: [{name: fast, down: 150Mbit, up: 30Mbit}]
switches: [{when: [{kind: turbo}], profile: fast}]
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
---
id: by-the-gigabyte
name: By the gigabyte
names: {ru: По гигабайтам, ar: بالغيغابايت}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
usage:
  - {name: data, unit: bytes, rates: [{price: 0.80 per GB}]}
profile: {down: 50Mbit, up: 10Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
---
id: business-1000
name: Business 1000
names: {ru: Бизнес 1000, ar: الأعمال 1000}
currency: EUR
service: internet
recurring:
  - {name: monthly fee, price: 149.00, every: month, proration: actual-days, cancel: unused}
profile: {down: 1000Mbit, up: 1000Mbit, session_limit: 2, interim: 60s}
overrun: absorbed
---
id: fibre-50
name: Fibre 50
names: {ru: Оптика 50, ar: ألياف 50}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
recurring:
  - {name: monthly fee, price: 15.90, every: month, proration: actual-days, cancel: unused}
profile: {down: 50Mbit, up: 25Mbit, session_limit: 1, interim: 60s}
overrun: absorbed
---
id: fibre-1000
name: Fibre 1000
names: {ru: Оптика 1000, ar: ألياف 1000}
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
recurring:
  - {name: monthly fee, price: 54.90, every: month, proration: actual-days, cancel: unused}
profile: {down: 1000Mbit, up: 500Mbit, session_limit: 1, interim: 60s}
overrun: absorbed

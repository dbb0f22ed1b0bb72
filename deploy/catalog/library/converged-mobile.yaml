# Minutes, messages and data in one package, with rollover.
# Up to 5 GB of unused data carries into the next month.
id: converged-mobile
name: Mobile M
names: {ru: Мобильный M, ar: الجوال M}
currency: EUR
zone: Europe/Berlin
service: mobile
services: [voice, sms]
recurring:
  - {name: monthly fee, price: "17.99", every: month, anchor: calendar, proration: actual-days, cancel: unused}
usage:
  - {name: data, unit: bytes, rates: [{price: 0.01 per MB, next: 100kB}]}
  - {name: calls, service: voice, unit: seconds, rates: [{price: 0.09 per minute, first: 60s, next: 1s}]}
  - {name: messages, service: sms, unit: events, rates: [{price: "0.07"}],
     names: {ru: сообщения, ar: الرسائل}}
allowances:
  - {name: gigabytes, unit: bytes, amount: 5GB, every: month, anchor: calendar, rollover: {max: 5GB, add: true}, step: 100kB,
     names: {ru: гигабайты, ar: الغيغابايت}}
  - {name: minutes, unit: seconds, amount: 300m, every: month, anchor: calendar,
     names: {ru: минуты, ar: الدقائق}}
  - {name: messages included, unit: events, amount: 100, every: month, anchor: calendar,
     names: {ru: включённые сообщения, ar: الرسائل المشمولة}}
profile: {down: 50Mbit, up: 10Mbit, session_limit: 1, interim: 60s}
thresholds:
  - {name: one gigabyte left, on: gigabytes, metric: left, value: 1GB, recurring: true}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed

# Family internet: a bundle for each line, plus a shared pool.
# A line that has used its bundle is slowed down. Once its share of the pool is used too, it pays for data.
# Money pays last, because its priority is 0. The volumes are small so that the demo reaches them.
id: family
name: Family
names: {ru: Семейный, ar: العائلة}
currency: EUR
service: internet
recurring:
  - {name: monthly fee, price: "10.00", every: 30 days}
usage:
  - {name: data, unit: bytes, rates: [{price: 1.00 per GB}]}
allowances:
  - {name: bundle, unit: bytes, amount: 10MB, every: 30 days, priority: -2,
     names: {ru: пакет, ar: الحزمة}}
  - {name: family pool, unit: bytes, amount: 4MB, every: 30 days, priority: -1, shared: {pool: family, per_child: 2MB},
     names: {ru: семейный пакет, ar: رصيد العائلة}}
profile: {up: 10Mbit, down: 40Mbit, session_limit: 1, interim: 60s}
profiles:
  - {name: slow, up: 1Mbit, down: 1Mbit}
switches:
  - {when: [{kind: allowance-used, allowance: bundle}], profile: slow}
thresholds:
  - {name: four fifths used, on: bundle, metric: used-percent, value: 80%, recurring: true}
promotions:
  - {id: half-at-first, name: First period at half price, kind: discount, applies: [monthly fee], percent: 50%, periods: 1, order: 1,
     names: {ru: Первый период за полцены, ar: الفترة الأولى بنصف السعر}}
reservation: {quota: 25MB, ttl: 180s}
overrun: owed

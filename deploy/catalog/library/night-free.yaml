# Metered by day, free at night and on holidays.
id: night-free
name: Night owl
names: {ru: Сова, ar: السهران}
currency: EUR
zone: Europe/Berlin
service: internet
holidays: [2026-12-25, 2026-12-26]
windows:
  - {name: night, from: "00:00", to: "06:00", weight: 10}
  - {name: holiday, holidays: true, weight: 20}
recurring:
  - {name: monthly fee, price: "9.90", every: month, proration: actual-days}
usage:
  - name: data
    unit: bytes
    rates:
      - {price: 1.00 per GB}
      - {window: night, price: 0 per GB}
      - {window: holiday, price: 0 per GB}
profile: {up: 10Mbit, down: 50Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 100MB, ttl: 180s}
overrun: owed

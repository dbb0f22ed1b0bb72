# A roaming day pass with data packages, and calls priced by zone.
# Data at home is free. Abroad, a day with data costs 2.99 and includes 500 MB; each further 100 MB costs 1.00.
# The NAS identifies roaming traffic: meridian ctl nas --nas GATEWAY --service roaming.
id: roaming-day-pass
name: Day pass
names: {ru: Роуминг на день, ar: تجوال يومي}
currency: EUR
zone: Europe/Berlin
service: mobile
services: [roaming, voice]
usage:
  - {name: data, unit: bytes, rates: [{price: 0 per GB}]}
  - name: data abroad
    names: {ru: трафик за границей, ar: البيانات في الخارج}
    service: roaming
    unit: bytes
    counted: period
    every: day
    rates:
      - mode: graduated
        tiers: [{up_to: 500MB, flat: "2.99", price: 0 per MB}, {price: 1.00 per 100MB, step: 100MB}]
  - name: calls
    service: voice
    unit: seconds
    rates: [{zone: europe, price: 0.19 per minute, next: 1s}, {zone: elsewhere, price: 1.49 per minute, next: 60s}]
    destinations: [{zone: europe, prefixes: ["+3", "+4"]}, {zone: elsewhere, prefixes: ["+1", "+2", "+5", "+6", "+7", "+8", "+9"]}]
profile: {down: 50Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed

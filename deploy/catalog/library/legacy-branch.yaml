# A grandfathered dial-up tariff, with another currency and rounding.
# It charges by the minute at day and night rates, and at least 0.50 for a session.
id: legacy-branch
name: Classic dial-up (east)
names: {ru: Классический дозвон (восток), ar: الاتصال الهاتفي الكلاسيكي (الشرق)}
currency: PLN
zone: Europe/Warsaw
grandfathered: true
service: internet
rounding: {mode: half-up, places: 2}
windows:
  - {name: night, from: "22:00", to: "07:00"}
usage:
  - name: dial-up
    names: {ru: коммутируемый доступ, ar: الاتصال الهاتفي}
    unit: seconds
    counted: period
    min_event: "0.50"
    rates:
      - {price: 0.06 per minute, next: 60s, fee: "0.10"}
      - {window: night, price: 0.02 per minute, next: 60s, fee: "0.10"}
profile: {down: 56kbit, session_limit: 1, interim: 60s}
eligibility: {until: 2020-01-01T00:00:00Z}
reservation: {quota: 10m, ttl: 180s}
overrun: owed

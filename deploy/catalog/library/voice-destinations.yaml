# Calls priced by destination from a prefix table, with evening and weekend rates.
id: voice-destinations
name: World voice
names: {ru: Звонки по миру, ar: مكالمات العالم}
currency: EUR
zone: Europe/Berlin
service: voice
windows:
  - {name: evening, days: [mon-fri], from: "18:00", to: "08:00"}
  - {name: weekend, days: [sat, sun]}
usage:
  - name: calls
    unit: seconds
    prefixes_csv: voice-destinations.zones.csv
    rates:
      - {zone: national, price: 0.06 per minute, first: 60s, next: 1s, fee: "0.05"}
      - {zone: national, window: evening, price: 0.03 per minute, first: 60s, next: 1s, fee: "0.05"}
      - {zone: national, window: weekend, price: 0.03 per minute, first: 60s, next: 1s}
      - {zone: mobile, price: 0.18 per minute, next: 30s}
      - {zone: world, price: 0.50 per minute, next: 60s, max_cost: "10.00", after_max: disconnect}
      - {zone: emergency, price: 0 per minute}
profile: {session_limit: 2, interim: 60s}
reservation: {quota: 5m, ttl: 180s}
overrun: owed

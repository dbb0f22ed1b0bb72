# Prepaid internet by the hour: each started hour is charged in full.
id: prepaid-hour
name: Hour by hour
names: {ru: Почасовой, ar: ساعة بساعة}
currency: EUR
service: internet
usage:
  - {name: time, unit: seconds, rates: [{price: 0.60 per hour, next: 1h}],
     names: {ru: время в сети, ar: وقت الاتصال}}
profile: {up: 5Mbit, down: 20Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 1h, ttl: 180s}
overrun: owed
offline_allowance: "0.60"

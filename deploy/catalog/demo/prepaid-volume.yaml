# Prepaid internet, charged by volume.
id: prepaid-volume
name: Prepaid by volume
names: {ru: Предоплата по трафику, ar: مسبق الدفع حسب الحجم}
currency: EUR
service: internet
usage:
  - name: usage
    unit: bytes
    rates:
      - price: 2.00 per GB
profile:
  up: 10Mbit
  down: 40Mbit
  session_limit: 1
  interim: 60s
# How much is reserved for a session, and for how long after its last accounting request.
reservation:
  quota: 25MB
  ttl: 180s
# Usage beyond the balance becomes the subscriber's debt.
overrun: owed
# Credit that a subscriber may use while the region cannot reach the centre.
offline_allowance: "0.02"

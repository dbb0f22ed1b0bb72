# Prepaid internet at 0.01 EUR per MB, with no monthly fee.
# It has no valid_from, so it takes effect when it is published.
id: starter
name: Starter
names: {ru: Стартовый, ar: المبتدئ}
currency: EUR
service: internet
usage:
  - name: data
    unit: bytes            # upload and download together
    rates:
      - price: 0.01 per MB
profile:
  up: 10Mbit
  down: 20Mbit
  session_limit: 1         # one device at a time
  interim: 60s             # how often the NAS reports usage
reservation:
  quota: 500MB             # money for this much is reserved while a session runs
  ttl: 5m                  # and released this long after its last report
overrun: owed              # usage beyond the balance becomes a debt

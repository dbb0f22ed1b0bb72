id: prepaid-fee
name: Prepaid, with a fee
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 24.90, every: 30 days}]
profile: {down: 100Mbit, up: 50Mbit, session_limit: 1, interim: 60s}
overrun: absorbed
---
id: prepaid-promoted
name: Prepaid, with an allowance and a promotion
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 19.90, every: month}]
usage: [{name: data, unit: bytes, rates: [{price: 0.50 per GB}]}]
allowances: [{name: included data, unit: bytes, amount: 100GB, every: month}]
promotions: [{id: welcome, name: Welcome discount, kind: discount, applies: [monthly fee], percent: 25%, periods: 3, order: 1}]
profile: {down: 100Mbit, up: 50Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
---
id: prepaid-metered
name: Prepaid, by the gigabyte
currency: EUR
service: internet
usage: [{name: data, unit: bytes, rates: [{price: 1.50 per GB}]}]
profile: {down: 100Mbit, up: 50Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 500MB, ttl: 180s}
overrun: owed
---
id: postpaid
name: Postpaid, with tax on top
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 39.00, every: month}]
profile: {down: 500Mbit, up: 250Mbit, session_limit: 1, interim: 60s}
overrun: absorbed

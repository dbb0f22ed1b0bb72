# Internet, television and a fixed address, with partners' shares.
# One film a month is included. Assign the address with: meridian ctl address --subscription ID --address 192.0.2.17.
# Until then the subscription gets an address from the pool.
id: triple-play
name: Home 100 + TV + fixed address
names: {ru: Дом 100 + ТВ + постоянный адрес, ar: المنزل 100 + تلفزيون + عنوان ثابت}
currency: EUR
zone: Europe/Berlin
service: internet
services: [tv]
one_time:
  - {name: installation, price: "49.00", tax: STD,
     names: {ru: установка, ar: التركيب}}
recurring:
  - {name: internet 100, price: "35.00", every: month, anchor: calendar, proration: actual-days, cancel: unused,
     names: {ru: интернет 100, ar: إنترنت 100}}
  - {name: television, price: "10.00", every: month, anchor: calendar, proration: actual-days, cancel: unused, shares: [{partner: broadcasters, percent: 40%}],
     names: {ru: телевидение, ar: التلفزيون}}
  - {name: fixed address, price: "3.00", every: month, anchor: calendar, proration: none,
     names: {ru: постоянный адрес, ar: عنوان ثابت}}
usage:
  - {name: data, unit: bytes, rates: [{price: 0 per GB}]}
  - name: films
    names: {ru: фильмы, ar: الأفلام}
    service: tv
    unit: events
    counted: period
    free: {events: 1}
    rates: [{price: "3.99"}]
    shares: [{partner: film distributor, percent: 60%}]
profile: {up: 100Mbit, down: 100Mbit, pool: fixed, session_limit: 1, interim: 5m}
overrun: owed

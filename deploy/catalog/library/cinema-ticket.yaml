# A partner's tickets, with volume tiers, a revenue share and a percentage fee.
# Ten or more tickets are all cheaper. Card payment costs 1.5 % plus 0.10. The cinema gets 80 % of ticket sales.
id: cinema-ticket
name: Cinema night
names: {ru: Вечер в кино, ar: ليلة السينما}
currency: EUR
service: partner
usage:
  - name: tickets
    names: {ru: билеты, ar: تذاكر السينما}
    unit: events
    rates:
      - mode: volume
        tiers: [{up_to: 9, price: "8.50"}, {price: "7.00"}]
    shares: [{partner: cinema, percent: 80%}]
  - {name: card payment, unit: money, rates: [{fee: "0.10", price: 1.5%}],
     names: {ru: оплата картой, ar: الدفع بالبطاقة}}
profile: {session_limit: 1, interim: 60s}
eligibility: {channels: [app, web]}
overrun: owed

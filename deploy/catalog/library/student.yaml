# Student discounts with budgets, and a daily cap on data charges.
# Half the fee for twelve months. Data is at most 1.00 a day, and half price up to 5.00 a student and 10 000 in all.
id: student
name: Campus
names: {ru: Кампус, ar: الجامعة}
currency: EUR
zone: Europe/Berlin
service: mobile
recurring:
  - {name: monthly fee, price: "8.00", every: month, anchor: calendar, proration: actual-days}
usage:
  - name: data
    unit: bytes
    counted: period
    every: day
    max_period: "1.00"
    rates: [{price: 0.30 per 100MB, next: 1MB}]
profile: {down: 20Mbit, up: 5Mbit, session_limit: 1, interim: 60s}
promotions:
  - {id: student-half, name: Student discount, kind: discount, applies: [monthly fee], percent: 50%, periods: 12, order: 1,
     names: {ru: Студенческая скидка, ar: خصم الطلاب}}
  - {id: data-half, name: Campus data, kind: discount, applies: [data], percent: 50%, budget_per_person: "5.00", budget: "10000.00",
     names: {ru: Студенческий трафик, ar: بيانات الجامعة}}
  - {id: first-month, name: First month free, kind: trial, applies: [monthly fee], periods: 1, group: welcome,
     names: {ru: Первый месяц бесплатно, ar: الشهر الأول مجانًا}}
eligibility: {segments: [student], customer_types: [person]}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed

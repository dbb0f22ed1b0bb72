-- Splynx, through version 2.0 of its API, in PostgreSQL's SQL. docs/admin/migration-splynx.md describes the rules.
-- To change one, edit this file and pass it to `meridian branch extract --queries`.

-- input table: customers admin/customers/customer
id int required, status required, billing_type required, login, password, name, category, email, billing_email, phone,
street_1, zip_code, city, date_add date
-- input table: billing admin/customers/customer-billing/{customer}
customer_id int required, deposit money required, enabled, billing_date int, billing_due int, min_balance money,
sub_billing_mode
-- input table: internet_tariffs admin/tariffs/internet
id int required, title required, price money required, with_vat required, vat_percent number, speed_download int,
speed_upload int, custom_period, billing_days_count int
-- input table: recurring_tariffs admin/tariffs/recurring
id int required, title required, price money required, with_vat required, vat_percent number, custom_period,
billing_days_count int
-- input table: internet_services admin/customers/customer/0/internet-services
id int required, customer_id int required, tariff_id int required, status required, quantity int, unit_price money,
start_date date, end_date date, discount, discount_type, discount_value number, discount_start_date date,
discount_end_date date, parent_id int, bundle_service_id int, period int, login, password, taking_ipv4, ipv4, mac
-- input table: recurring_services admin/customers/customer/0/recurring-services
id int required, customer_id int required, tariff_id int required, status required, quantity int, unit_price money,
start_date date, end_date date, discount, discount_type, discount_value number, discount_start_date date,
discount_end_date date, parent_id int, bundle_service_id int, period int
-- optional input table: voice_services admin/customers/customer/0/voice-services
id int, customer_id int, status, unit_price money
-- input table: transactions admin/finance/transactions
id int required, customer_id int required, type required, total money required, date date required, description,
tax_percent number, period_from date, period_to date, service_id int, service_type, payment_id int
-- input table: invoices admin/finance/invoices
id int required, customer_id int required, number, date_created date, date_till date, total money required, due money,
status required
-- input table: payments admin/finance/payments
id int required, payment_type int, receipt_number, comment
-- optional input table: methods admin/finance/payment-methods
id int, name
-- optional input table: routers admin/networking/routers
id int, title, model, ip, nas_ip, radius_secret
-- optional input table: statistics admin/customers/customer-statistics
id int, login, start_date date, start_time, end_date date, end_time, in_bytes number, out_bytes number, ipv4, mac
-- optional input table: tickets admin/support/tickets
id int, customer_id int, subject, priority, closed, trash, created_at time
-- optional input table: items admin/inventory/items
id int, customer_id int, product_id int, status, serial_number, barcode
-- optional input table: products admin/inventory/products
id int, name

-- shared query: tariffs
-- A tariff may name its tax only by an id. Its rate is then the usual one of its fees.
SELECT t.*, coalesce(nullif(t.vat_percent, 0), r.rate, 0) AS rate
FROM (SELECT 'internet' AS kind, id, title, price, with_vat, vat_percent, speed_download, speed_upload,
             CASE WHEN custom_period = '1' THEN billing_days_count END AS days FROM {internet_tariffs} t
      UNION ALL
      SELECT 'custom', id, title, price, with_vat, vat_percent, NULL, NULL,
             CASE WHEN custom_period = '1' THEN billing_days_count END FROM {recurring_tariffs} t) t
LEFT JOIN (SELECT s.kind, s.tariff_id AS id, mode() WITHIN GROUP (ORDER BY x.tax_percent) AS rate
           FROM (SELECT 'internet' AS kind, id, tariff_id FROM {internet_services} s
                 UNION ALL SELECT 'custom', id, tariff_id FROM {recurring_services} s) s
           JOIN {transactions} x ON x.service_type = s.kind AND x.service_id = s.id
           WHERE x.type = 'debit' AND x.date > {today} - 100 GROUP BY 1, 2) r USING (kind, id)

-- shared query: last_fees
SELECT DISTINCT ON (service_type, service_id) service_type AS kind, service_id AS id, date, period_from, period_to
FROM {transactions} x WHERE type = 'debit' AND service_id > 0 AND period_to IS NOT NULL
ORDER BY service_type, service_id, period_to DESC, date DESC

-- shared query: services
-- A prepaid customer pays a tariff for its own number of days, if it has one.
SELECT s.*, s.kind || '/' || s.id AS key, t.title, t.price AS list, c.billing_type, c.status AS customer_status,
       s.kind || '/' || s.tariff_id || coalesce('/' || d.days, '') AS plan, d.days, c.password AS portal_password,
       coalesce(s.unit_price, t.price) * coalesce(s.quantity, 1) AS price, f.period_from, f.period_to,
       coalesce(s.period = 0, false) OR coalesce(f.period_to < f.date, false) AS arrears,
       s.status IN ('disabled', 'hidden') AND coalesce(s.end_date < {today}, true)
         OR c.status = 'disabled' OR coalesce(s.end_date < {today}, false) AS ended,
       b.deposit < coalesce(b.min_balance, 0) OR b.deposit < 0 OR c.billing_type <> 'recurring' AS short,
       s.discount = '1' AND s.discount_value > 0 AND coalesce(s.discount_end_date >= {today}, true) AS discounted
FROM (SELECT 'internet' AS kind, id, customer_id, tariff_id, status, quantity, unit_price, start_date, end_date,
             discount, discount_type, discount_value, discount_start_date, discount_end_date,
             parent_id, bundle_service_id, period, login, password,
             CASE WHEN taking_ipv4 = '1' THEN ipv4 END AS ip, mac
      FROM {internet_services} s
      UNION ALL
      SELECT 'custom', id, customer_id, tariff_id, status, quantity, unit_price, start_date, end_date,
             discount, discount_type, discount_value, discount_start_date, discount_end_date,
             parent_id, bundle_service_id, period, NULL, NULL, NULL, NULL
      FROM {recurring_services} s) s
JOIN {customers} c ON c.id = s.customer_id JOIN {billing} b ON b.customer_id = c.id
LEFT JOIN {tariffs} t ON t.kind = s.kind AND t.id = s.tariff_id
LEFT JOIN {last_fees} f ON f.kind = s.kind AND f.id = s.id,
LATERAL (SELECT CASE WHEN c.billing_type = 'prepaid_monthly' THEN t.days END AS days) d

-- shared query: changes
-- A pending service takes the place of its parent, or of the service with its login.
SELECT DISTINCT ON (s.key) s.key, n.key AS next_key, n.plan, n.start_date, n.price <> n.list AS own_price
FROM {services} s JOIN {services} n USING (customer_id, kind)
WHERE n.status = 'pending' AND s.status <> 'pending' AND NOT s.ended AND (n.parent_id = s.id OR n.login = s.login)
ORDER BY s.key, n.start_date

-- shared query: states
SELECT s.*, CASE WHEN s.ended THEN 'closed' WHEN s.status = 'stopped' OR s.customer_status = 'new' THEN 'paused'
                 WHEN s.customer_status <> 'blocked' THEN 'active'
                 WHEN s.short THEN 'suspended' ELSE 'blocked' END AS state
FROM {services} s WHERE s.key NOT IN (SELECT next_key FROM {changes} c)

-- table: customers
SELECT id, name, category = 'company' AS company, split_part(phone, ',', 1) AS phone,
       split_part(coalesce(billing_email, email), ',', 1) AS email,
       concat_ws(', ', street_1, city, zip_code) AS address,
       date_add AS since, 'customers:' || id AS source
FROM {customers} c ORDER BY id

-- table: accounts
SELECT c.id, c.id AS customer, coalesce(c.login, c.id::text) AS number, b.deposit AS balance,
       recurring AS postpaid, c.status = 'disabled' AS closed, c.city AS "group",
       CASE WHEN NOT recurring THEN greatest(-b.min_balance, 0) ELSE 0 END AS credit_limit,
       CASE WHEN recurring THEN b.billing_date END AS billing_day,
       CASE WHEN recurring THEN b.billing_due END AS days_to_pay, 'customers:' || c.id AS source
FROM {customers} c JOIN {billing} b ON b.customer_id = c.id,
  LATERAL (SELECT c.billing_type = 'recurring' AS recurring) r
ORDER BY c.id

-- table: plans
-- A recurring tariff is an add-on if all its customers have internet too.
SELECT p.plan AS id, t.title || coalesce(' (' || p.days || ' days)', '') AS name, t.price,
       coalesce(p.days || ' days', '1 month') AS period, nullif(t.rate, 0) AS tax_rate,
       t.with_vat <> '1' AND t.rate > 0 AS net_price,
       t.speed_download AS down_kbps, t.speed_upload AS up_kbps, p.add_on,
       CASE WHEN t.kind = 'internet' THEN 'internet' WHEN t.title ~* '\m(ip)?tv\M' THEN 'tv'
            WHEN p.add_on THEN 'internet' ELSE 'partner' END AS service
FROM (SELECT plan, kind, tariff_id, days, kind = 'custom' AND bool_and(ended OR i.customer_id IS NOT NULL) AS add_on
      FROM {services} s
      LEFT JOIN (SELECT DISTINCT customer_id FROM {services} s WHERE kind = 'internet' AND NOT ended) i
        USING (customer_id)
      GROUP BY plan, kind, tariff_id, days) p
JOIN {tariffs} t ON t.kind = p.kind AND t.id = p.tariff_id
ORDER BY p.plan

-- table: subscriptions
-- A service without a password of its own has the customer's.
SELECT s.key AS id, s.customer_id AS account, s.plan, s.state AS status, s.login, 'services:' || s.key AS source,
       CASE WHEN s.login IS NOT NULL THEN coalesce(s.password, s.portal_password) END AS password,
       s.ip AS ip_address, CASE WHEN s.mac !~ ',' THEN s.mac END AS mac, nullif(s.price, s.list) AS price,
       s.start_date AS since, CASE WHEN s.start_date > {today} THEN s.start_date END AS starts_at,
       CASE WHEN c.key IS NULL THEN s.end_date + 1 END AS ends_at, s.arrears AS in_arrears,
       coalesce(s.period_to + 1, s.start_date) AS paid_until,
       CASE WHEN s.discounted AND s.discount_type = 'percent' THEN least(s.discount_value, 100) END AS discount_percent,
       CASE WHEN s.discounted AND s.discount_type = 'fixed' THEN s.discount_value ELSE 0 END AS discount_amount,
       CASE WHEN s.discounted THEN s.discount_end_date + 1 END AS discount_until,
       c.plan AS next_plan, c.start_date AS next_plan_at
FROM {states} s LEFT JOIN {changes} c USING (key) ORDER BY s.kind DESC, s.id

-- table: access
SELECT s.login, s.key AS subscription, s.ip AS ip_address, t.speed_download AS down_kbps, t.speed_upload AS up_kbps,
       CASE WHEN s.state = 'active' AND coalesce(s.start_date <= {today}, true)
            THEN 'accept' ELSE 'reject' END AS answer,
       nullif(s.state, 'active') AS reason
FROM {states} s LEFT JOIN {tariffs} t ON t.kind = s.kind AND t.id = s.tariff_id
WHERE s.login IS NOT NULL AND NOT s.ended ORDER BY s.id

-- table: nas
SELECT DISTINCT ON (address) address, title AS name, radius_secret AS secret,
       substring(lower(model) FROM 'mikrotik|cisco|juniper|huawei') AS vendor
FROM {routers} r, LATERAL (SELECT coalesce(nullif(nas_ip, '0.0.0.0'), ip) AS address) a
WHERE radius_secret IS NOT NULL AND address IS NOT NULL ORDER BY address, id

-- table: invoices
SELECT i.id, i.customer_id AS account, i.number, i.date_created AS date, i.date_till AS due, i.total,
       CASE WHEN i.status = 'paid' THEN 0 ELSE coalesce(i.due, i.total) END AS open
FROM {invoices} i JOIN {customers} c ON c.id = i.customer_id WHERE i.status <> 'deleted' ORDER BY i.id

-- table: payments
-- A debit takes money from the customer's balance, and a credit adds to it.
SELECT x.id, x.customer_id AS account, x.date AS time, x.total AS amount, p.receipt_number AS reference,
       CASE WHEN x.payment_id > 0 THEN coalesce(m.name, 'other') ELSE 'adjustment' END AS method,
       coalesce(p.comment, x.description) AS note, 'transactions:' || x.id AS source
FROM {transactions} x JOIN {customers} c ON c.id = x.customer_id
LEFT JOIN {payments} p ON p.id = x.payment_id LEFT JOIN {methods} m ON m.id = p.payment_type
WHERE x.type = 'credit' AND (x.payment_id > 0 OR coalesce(x.service_id, 0) = 0) ORDER BY x.id

-- table: charges
SELECT x.id, x.customer_id AS account, s.key AS subscription, x.date AS time, x.description AS note,
       CASE x.type WHEN 'debit' THEN x.total ELSE -x.total END AS amount,
       CASE WHEN s.key IS NULL THEN 'other' ELSE 'fee' END AS kind, 'transactions:' || x.id AS source
FROM {transactions} x JOIN {customers} c ON c.id = x.customer_id
LEFT JOIN {states} s ON s.kind = x.service_type AND s.id = x.service_id
WHERE x.type = 'debit' OR coalesce(x.payment_id, 0) = 0 AND x.service_id > 0 ORDER BY x.id

-- table: sessions
SELECT id, login, start_date + coalesce(start_time, '00:00')::time AS start,
       end_date + coalesce(end_time, '00:00')::time AS stop, in_bytes AS down_bytes, out_bytes AS up_bytes,
       ipv4 AS ip_address, mac
FROM {statistics} s WHERE login IS NOT NULL AND start_date IS NOT NULL

-- table: tickets
SELECT t.id, t.customer_id AS account, t.subject, replace(t.priority, 'medium', 'normal') AS priority,
       t.created_at AS opened_at
FROM {tickets} t JOIN {customers} c ON c.id = t.customer_id
WHERE t.closed IS DISTINCT FROM '1' AND t.trash IS DISTINCT FROM '1' ORDER BY t.id

-- table: equipment
SELECT coalesce(i.serial_number, i.barcode, 'ITEM' || i.id) AS serial, i.customer_id AS account, p.name AS model
FROM {items} i JOIN {customers} c ON c.id = i.customer_id LEFT JOIN {products} p ON p.id = i.product_id
WHERE i.status IN ('rent', 'assigned') ORDER BY i.id

-- table: problems
SELECT problem, s.customer_id AS account, s.price AS amount, NOT changes_bill AS carried_over, changes_bill,
       'services:' || s.key AS source
FROM {states} s LEFT JOIN {changes} c USING (key) JOIN {billing} b USING (customer_id),
LATERAL (VALUES
  (s.billing_type NOT IN ('recurring', 'prepaid_monthly'), true,
   'the billing type is not documented: compare the fees, and map the plan to a daily one'),
  (s.bundle_service_id > 0, true, 'the service is in a bundle, whose price is not read: give it a personal price'),
  (b.enabled = '0', true, 'billing is turned off for the customer: give the service a personal price'),
  (b.sub_billing_mode = 'aggregated', true, 'the customer is billed together with others: join their accounts'),
  (s.discounted AND s.discount_start_date > {today}, true, 'the discount begins later, and would apply at once'),
  (c.own_price, true, 'the next plan has a personal price: set it after the change'),
  (s.days IS NULL AND s.period_to - s.period_from > 45, false,
   'several months were paid at once, and later fees are monthly'),
  (s.login IS NOT NULL AND coalesce(s.password, s.portal_password) IS NULL, false,
   'the login has no password: let the API key view passwords, or identify the line by a login rule'),
  (s.mac ~ ',', false, 'the service has several MAC addresses, so the login is not bound')
) v (applies, changes_bill, problem)
WHERE applies AND NOT s.ended
UNION ALL
SELECT 'a voice service: sell it after the wave', customer_id, unit_price, false, true, 'services:voice/' || id
FROM {voice_services} v WHERE status = 'active'
UNION ALL
SELECT 'transactions of customers who were deleted', NULL,
       sum(CASE type WHEN 'credit' THEN total ELSE -total END), false, false, 'transactions'
FROM {transactions} x WHERE customer_id NOT IN (SELECT id FROM {customers} c) HAVING count(*) > 0

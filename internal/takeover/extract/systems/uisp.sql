-- The CSV exports of UISP CRM, in PostgreSQL's SQL. docs/admin/migration-uisp.md describes the rules.
-- To change one, edit this file and pass it to `meridian branch extract --queries`.

-- input table: clients
-- A client's row is followed by a row for each service, which has no id.
id int required, balance money required, service required, custom_id, name, first_name, last_name, company_name,
company_tax_id, company_registration_number, emails, phones, address, street_1, street_2, city, zip_code, state,
invoice_street_1, note, registration_date date, is_lead, archived ~is_archived, language ~language_custom_attribute,
login ~(service_)?((ppp|pppoe|radius)_?)?(user|user_?name|login)_custom_attribute,
password ~(service_)?((ppp|pppoe|radius)_?)?pass(word)?_custom_attribute,
ip ~(service_)?(static_)?ip(v4)?(_address)?_custom_attribute,
mac ~(service_)?mac(_address)?_custom_attribute,
months int ~service_period_months,
own_price money ~service_individual_price,
active_from date ~service_active_from.*,
active_to date ~service_active_to.*,
invoicing_from date ~service_invoicing_from.*,
invoicing_type ~service_invoicing_type.*,
start_day int ~service_invoicing_period_start_day.*,
days_ahead int ~service_create_invoice_x_days_in_advance.*,
contract_end date ~service_contract_end_date.*,
term_months int ~service_minimum_contract_length.*,
exit_fee money ~service_early_termination_fee.*

-- input table: invoices
number required, created_date date required, total money required, amount_due money required, due_date date, status,
taxes money, client_id int, client_name, client_address,
client_firstname, client_lastname, client_company_name -- the plugin's export has these for the name

-- optional input table: payments
client_id int required, created_date time required, amount_numeric money required, currency, method, note, admin_name

-- optional input table: plans
-- Written by hand, since UISP exports no plans.
plan required, months int, price money, download_mbps number, upload_mbps number, add_on, kind

-- optional input table: nas
-- Written by hand.
address required, secret required, name, vendor

-- shared query: lines
SELECT *, max(line) FILTER (WHERE id IS NOT NULL) OVER (ORDER BY line) AS client_line FROM {clients} c

-- shared query: people
SELECT *, coalesce(company_name, nullif(concat_ws(' ', first_name, last_name), ''), name) AS full_name,
       coalesce(lower(archived) IN ('1', 'yes', 'true'), false) AS is_archived
FROM {clients} c
WHERE id IS NOT NULL AND (coalesce(lower(is_lead) NOT IN ('1', 'yes', 'true'), true) OR balance <> 0)

-- shared query: issued
SELECT *, lower(coalesce(client_name, client_company_name, client_firstname || ' ' || client_lastname)) AS known_as,
       coalesce(client_address, '') AS place
FROM {invoices} i WHERE coalesce(status, '') !~* 'draft|void|proforma'

-- shared query: candidates
-- An invoice names its client only by name and address. Among namesakes, the closest address decides.
SELECT known_as, place, id
FROM (SELECT known_as, place, id,
             rank() OVER (PARTITION BY known_as, place
                          ORDER BY starts_with(place || ',', street || ',') IS TRUE DESC,
                                   starts_with(place || ',', street || ', ' || street_2 || ',') IS TRUE DESC,
                                   (strpos(place, city) > 0) IS TRUE DESC) AS rank
      FROM (SELECT DISTINCT known_as, place FROM {issued} i) i
      JOIN (SELECT DISTINCT id, coalesce(invoice_street_1, street_1) AS street, street_2, city,
                   lower(unnest(ARRAY[full_name, name, last_name || ' ' || first_name])) AS known_as
            FROM {people} p) p USING (known_as)) c
WHERE rank = 1

-- shared query: bills
SELECT i.*, coalesce(i.client_id, CASE WHEN c.clients = 1 THEN c.id END) AS client, c.clients
FROM {issued} i
LEFT JOIN (SELECT known_as, place, min(id) AS id, count(*) AS clients FROM {candidates} c GROUP BY 1, 2) c
  USING (known_as, place)

-- shared query: bill_days
-- For exports without the period's start day: the day of the month on which a client is usually invoiced.
SELECT DISTINCT ON (client) client, day
FROM (SELECT client, extract(day FROM created_date)::int AS day, count(*) AS times,
             sum(count(*)) OVER (PARTITION BY extract(day FROM created_date)::int) AS times_in_all
      FROM {bills} b GROUP BY 1, 2) d
ORDER BY client, times DESC, times_in_all DESC, day

-- shared query: services
SELECT s.line, p.id AS client, s.service AS name, coalesce(s.months, 1) AS months, s.own_price,
       s.service || '/' || coalesce(s.months, 1) AS plan,
       p.id || '/' || s.service || coalesce('/' || nullif(row_number() OVER same_plan, 1), '') AS id,
       s.active_from, s.active_to, coalesce(s.invoicing_from, s.active_from) AS invoicing_from,
       coalesce(s.invoicing_type ~* '^back', false) AS backward, coalesce(s.days_ahead, 0) AS days_ahead,
       coalesce(s.start_day, d.day, 1) AS start_day, s.exit_fee,
       coalesce(s.contract_end + 1, (s.active_from + s.term_months * interval '1 month')::date) AS term_until,
       p.is_archived OR coalesce(s.active_to < {today}, false) AS ended,
       coalesce(s.active_from > {today}, false) AS future,
       s.line > p.line AND coalesce(s.login, s.mac) IS NOT NULL AS own_login,
       coalesce(s.login, p.login) AS login, coalesce(s.password, p.password) AS password,
       coalesce(s.ip, p.ip) AS ip, coalesce(s.mac, p.mac) AS mac
FROM {lines} s JOIN {people} p ON p.line = s.client_line LEFT JOIN {bill_days} d ON d.client = p.id
WHERE s.service IS NOT NULL
WINDOW same_plan AS (PARTITION BY p.id, s.service ORDER BY s.active_from, s.line)

-- shared query: periods
-- The start of the period in which each invoice was made, for each service of its client.
SELECT s.line, s.client, b.line AS bill, b.created_date, b.total, b.taxes, t.start,
       t.start = b.created_date + s.days_ahead AS on_time
FROM {services} s JOIN {bills} b USING (client),
LATERAL (SELECT max(day) AS start
         FROM (SELECT least(month + (s.start_day - 1), (month + interval '1 month')::date - 1) AS day
               FROM (SELECT (date_trunc('month', b.created_date + s.days_ahead)
                             - back * interval '1 month')::date AS month
                     FROM (VALUES (0), (1)) v (back)) m) d
         WHERE day <= b.created_date + s.days_ahead) t

-- shared query: whole_bills
-- The invoices that are for a whole period of exactly the services that the client has now, the newest first.
SELECT client, total, taxes, row_number() OVER (PARTITION BY client ORDER BY created_date DESC, bill DESC) AS age
FROM (SELECT p.client, p.bill, p.created_date, p.total, p.taxes
      FROM {periods} p JOIN {services} s USING (line),
      LATERAL (SELECT (p.start - s.backward::int * s.months * interval '1 month')::date AS first_day) f
      WHERE NOT s.future
      GROUP BY p.client, p.bill, p.created_date, p.total, p.taxes
      HAVING count(DISTINCT s.months) FILTER (WHERE NOT s.ended) = 1
         AND bool_and(CASE WHEN s.ended THEN coalesce(s.active_to < f.first_day, false)
                           ELSE p.on_time AND coalesce(s.invoicing_from <= f.first_day, true)
                                AND coalesce(s.active_to + 1 >= f.first_day + s.months * interval '1 month', true)
                      END)) b

-- shared query: tax
-- The usual rate, and whether individual prices are without it.
SELECT rate, coalesce((SELECT sum((abs(b.total - b.taxes - s.price) < 0.02)::int)
                              > sum((abs(b.total - s.price) < 0.02)::int)
                       FROM {whole_bills} b
                       JOIN (SELECT client, sum(own_price) AS price FROM {services} s WHERE NOT ended AND NOT future
                             GROUP BY client HAVING count(own_price) = count(*)) s USING (client)
                       WHERE b.age = 1), false) AS net
FROM (SELECT mode() WITHIN GROUP (ORDER BY round(100 * taxes / (total - taxes), 1)) AS rate
      FROM {whole_bills} b WHERE age = 1 AND taxes > 0 AND total > 2 * taxes) r

-- shared query: priced_0
-- Prices with tax. First come those that are given. Three rounds then find a plan's price in the last invoices of the
-- clients whose other prices are known.
SELECT s.line, s.client, s.plan, s.ended OR s.future AS idle, g.price AS list,
       round(s.own_price * CASE WHEN t.net THEN 1 + t.rate / 100 ELSE 1 END, 2) AS own
FROM {services} s CROSS JOIN {tax} t
LEFT JOIN (SELECT lower(plan) AS name, coalesce(months, 1) AS months, max(price) AS price
           FROM {plans} p GROUP BY 1, 2) g ON g.name = lower(s.name) AND g.months = s.months

-- shared query: priced_1
SELECT line, client, plan, idle, own, coalesce(list, found) AS list
FROM {priced_0} s
LEFT JOIN (SELECT plan, mode() WITHIN GROUP (ORDER BY price DESC) AS found
           FROM (SELECT min(plan) FILTER (WHERE coalesce(own, list) IS NULL) AS plan,
                        min(total) - coalesce(sum(coalesce(own, list)), 0) AS price
                 FROM {priced_0} s JOIN {whole_bills} b USING (client) WHERE age = 1 AND NOT idle
                 GROUP BY client HAVING count(*) - count(coalesce(own, list)) = 1) c
           WHERE price >= 0 GROUP BY plan) f USING (plan)

-- shared query: priced_2
SELECT line, client, plan, idle, own, coalesce(list, found) AS list
FROM {priced_1} s
LEFT JOIN (SELECT plan, mode() WITHIN GROUP (ORDER BY price DESC) AS found
           FROM (SELECT min(plan) FILTER (WHERE coalesce(own, list) IS NULL) AS plan,
                        min(total) - coalesce(sum(coalesce(own, list)), 0) AS price
                 FROM {priced_1} s JOIN {whole_bills} b USING (client) WHERE age = 1 AND NOT idle
                 GROUP BY client HAVING count(*) - count(coalesce(own, list)) = 1) c
           WHERE price >= 0 GROUP BY plan) f USING (plan)

-- shared query: priced_3
SELECT line, client, plan, idle, own, coalesce(list, found) AS list
FROM {priced_2} s
LEFT JOIN (SELECT plan, mode() WITHIN GROUP (ORDER BY price DESC) AS found
           FROM (SELECT min(plan) FILTER (WHERE coalesce(own, list) IS NULL) AS plan,
                        min(total) - coalesce(sum(coalesce(own, list)), 0) AS price
                 FROM {priced_2} s JOIN {whole_bills} b USING (client) WHERE age = 1 AND NOT idle
                 GROUP BY client HAVING count(*) - count(coalesce(own, list)) = 1) c
           WHERE price >= 0 GROUP BY plan) f USING (plan)

-- shared query: ranked
-- A client's main service is the one whose plan is often sold alone, or else the most expensive.
SELECT s.*, p.own, p.list,
       row_number() OVER (PARTITION BY s.client ORDER BY s.ended, s.future, a.name IS NULL,
                          coalesce(p.own, p.list) / s.months DESC NULLS FIRST, s.line) = 1 AS main
FROM {services} s JOIN {priced_3} p USING (line)
LEFT JOIN (SELECT name FROM (SELECT name, count(*) OVER (PARTITION BY client) = 1 AS alone FROM {services} s
                             WHERE NOT ended AND NOT future) s
           GROUP BY name HAVING avg(alone::int) > 0.3) a USING (name)

-- shared query: plan_list
-- A plan that mostly runs beside a main service, and without a login of its own, is an add-on.
SELECT r.plan, r.name, r.months, coalesce(max(r.list), mode() WITHIN GROUP (ORDER BY r.own DESC)) AS price,
       max(g.down) AS down, max(g.up) AS up, max(g.kind) AS kind,
       coalesce(bool_or(g.add_on), bool_and(a.add_on)) AS add_on
FROM {ranked} r
JOIN (SELECT name,
             coalesce(avg((main OR own_login)::int) FILTER (WHERE NOT ended AND NOT future) < 0.3, false) AS add_on
      FROM {ranked} r GROUP BY name) a USING (name)
LEFT JOIN (SELECT lower(plan) AS name, max(download_mbps) AS down, max(upload_mbps) AS up, max(lower(kind)) AS kind,
                  bool_or(lower(add_on) IN ('1', 'yes', 'true')) AS add_on
           FROM {plans} p GROUP BY 1) g ON g.name = lower(r.name)
GROUP BY r.plan, r.name, r.months

-- shared query: gaps
-- By how much a client's last invoice differs from the prices. If the one before was the same, a discount or a
-- surcharge is at work, which the export does not show.
SELECT client, b.total - s.price AS gap, b.steady AND s.main_price + b.total - s.price >= 0 AS steady
FROM (SELECT client, sum(coalesce(own, list)) AS price, max(coalesce(own, list)) FILTER (WHERE main) AS main_price
      FROM {ranked} r WHERE NOT ended AND NOT future GROUP BY client HAVING count(coalesce(own, list)) = count(*)) s
JOIN (SELECT client, max(total) FILTER (WHERE age = 1) AS total, count(*) = 2 AND min(total) = max(total) AS steady
      FROM {whole_bills} b WHERE age <= 2 GROUP BY client) b USING (client)
WHERE abs(b.total - s.price) >= 0.02

-- shared query: invoiced
-- The end of what was invoiced. An invoice of under half a service's price is for it only if there is no other.
SELECT r.line,
       greatest(r.invoicing_from,
                (coalesce(max(p.start) FILTER (WHERE 2 * p.total >= coalesce(r.own, r.list, 0)), max(p.start))
                   + (NOT r.backward)::int * r.months * interval '1 month')::date) AS paid_until
FROM {ranked} r
LEFT JOIN {periods} p ON p.line = r.line AND coalesce(p.created_date + r.days_ahead >= r.invoicing_from, true)
GROUP BY r.line, r.invoicing_from, r.backward, r.months

-- table: customers
SELECT id, full_name AS name, company_name IS NOT NULL AS company, split_part(emails, ',', 1) AS email,
       split_part(phones, ',', 1) AS phone, company_tax_id AS tax_id, company_registration_number AS document,
       coalesce(nullif(concat_ws(', ', street_1, street_2, city, state, zip_code), ''), address) AS address,
       concat_ws(E'\n', note, CASE WHEN company_name IS NOT NULL THEN first_name || ' ' || last_name END,
                 substring(emails FROM ', *(.*)'), substring(phones FROM ', *(.*)')) AS note,
       registration_date AS since, language, 'clients:' || id AS source
FROM {people} p ORDER BY line

-- table: accounts
-- A client who came after the first exported invoice has a whole history, which the check can compare with the balance.
SELECT id, id AS customer, coalesce(custom_id, id::text) AS number, coalesce(balance, 0) AS balance, true AS postpaid,
       CASE WHEN registration_date > (SELECT min(created_date) FROM {bills} b)
                 AND EXISTS (SELECT FROM {payments} p) THEN 0
            ELSE coalesce(balance, 0) - coalesce(paid, 0) + coalesce(billed, 0) END AS earlier_balance,
       is_archived AS closed, city AS "group", 'clients:' || id AS source
FROM {people} p
LEFT JOIN (SELECT client_id AS id, sum(amount_numeric) AS paid FROM {payments} p GROUP BY 1) m USING (id)
LEFT JOIN (SELECT client AS id, sum(total) AS billed FROM {bills} b GROUP BY 1) b USING (id)
ORDER BY line

-- table: plans
SELECT plan AS id, name || CASE WHEN months > 1 THEN ' (' || months || ' months)' ELSE '' END AS name,
       coalesce(price, 0) AS price, months || CASE WHEN months > 1 THEN ' months' ELSE ' month' END AS period,
       rate AS tax_rate, round(down * 1000) AS down_kbps, round(coalesce(up, down) * 1000) AS up_kbps, add_on,
       down IS NULL AND NOT add_on AND coalesce(kind, 'internet') = 'internet' AS speed_unknown,
       coalesce(kind, CASE WHEN add_on AND name ~* '\m(ip)?tv\M' THEN 'tv' END) AS service
FROM {plan_list} p CROSS JOIN {tax} t ORDER BY plan

-- table: subscriptions
-- UISP puts ' before a cell that begins like a formula. A line with only a MAC address logs in by it.
SELECT r.id, r.client AS account, r.plan, 'clients:' || r.client AS source,
       CASE WHEN online THEN coalesce(r.login, r.mac) END AS login,
       CASE WHEN online THEN regexp_replace(r.password, '^''([-+=@])', '\1') END AS password,
       CASE WHEN online AND r.password IS NULL AND coalesce(r.login, r.mac) ~* '^([0-9a-f]{2}[-:]){5}[0-9a-f]{2}$'
            THEN 'any' END AS password_type,
       CASE WHEN online THEN r.ip END AS ip_address, CASE WHEN online AND r.login IS NULL THEN r.mac END AS mac,
       CASE WHEN r.ended THEN 'closed' ELSE 'active' END AS status,
       nullif(coalesce(r.own, r.list) + CASE WHEN r.main AND g.steady THEN g.gap ELSE 0 END, p.price) AS price,
       r.active_from AS since, CASE WHEN r.future THEN r.active_from END AS starts_at, r.active_to + 1 AS ends_at,
       r.backward AS in_arrears,
       CASE WHEN r.ended THEN least(i.paid_until, r.active_to + 1) ELSE i.paid_until END AS paid_until,
       CASE WHEN r.term_until > {today} THEN r.term_until END AS term_until,
       CASE WHEN r.term_until > {today} THEN r.exit_fee END AS exit_fee
FROM {ranked} r JOIN {plan_list} p USING (plan) JOIN {invoiced} i USING (line) LEFT JOIN {gaps} g USING (client),
LATERAL (SELECT NOT p.add_on AND (r.main OR r.own_login) AS online) o
ORDER BY r.line

-- table: nas
SELECT address, secret, name, lower(vendor) AS vendor FROM {nas} n

-- table: invoices
SELECT concat(client, '/', number) AS id, number, client AS account, created_date AS date, due_date AS due, total,
       amount_due AS open
FROM {bills} b WHERE client IS NOT NULL ORDER BY line

-- table: charges
SELECT concat(client, '/', number) AS id, client AS account, created_date AS time, total AS amount, 'fee' AS kind,
       'invoices:' || number AS source
FROM {bills} b WHERE client IS NOT NULL ORDER BY line

-- table: payments
SELECT concat_ws('/', client_id, created_date,
                 row_number() OVER (PARTITION BY client_id, created_date ORDER BY line)) AS id,
       client_id AS account, created_date AS time, amount_numeric AS amount, coalesce(method, 'other') AS method,
       note, admin_name AS employee
FROM {payments} p WHERE client_id IS NOT NULL ORDER BY line

-- table: problems
SELECT 'no invoice shows the price of the plan ' || r.name || ': give it in plans.csv' AS problem, r.client AS account,
       NULL::numeric AS amount, false AS carried_over, true AS changes_bill, 'clients:' || r.client AS source
FROM {ranked} r WHERE NOT r.ended AND coalesce(r.own, r.list) IS NULL
UNION ALL
SELECT 'the service ' || r.name || ' was not invoiced for the running period: check whether it is suspended', r.client,
       coalesce(r.own, r.list), false, true, 'clients:' || r.client
FROM {ranked} r JOIN {invoiced} i USING (line)
WHERE NOT r.ended AND coalesce(r.own, r.list) > 0
  AND coalesce(i.paid_until + r.backward::int * r.months * interval '1 month' < {today}, true)
UNION ALL
SELECT CASE WHEN steady
            THEN 'the last two invoices differ from the plans'' prices, and give a personal price without an end'
            ELSE 'the last invoice differs from the plans'' prices, which stay as they are' END,
       client, gap, true, false, 'clients:' || client
FROM {gaps} g
UNION ALL
SELECT 'the invoice fits several clients with this name: add the column Client ID to the invoices',
       c.id, b.total, false, true, 'invoices:' || b.number
FROM {bills} b JOIN {candidates} c USING (known_as, place) WHERE b.client IS NULL
UNION ALL
SELECT 'the invoice names no exported client', NULL, b.total, false, false, 'invoices:' || b.number
FROM {bills} b WHERE b.client IS NULL AND b.clients IS NULL
UNION ALL
SELECT 'invoices with the unknown status ' || status || ' count as issued: export them in English',
       NULL, sum(total), true, false, 'invoices'
FROM {bills} b WHERE status !~* '^(unpaid|paid|partially paid|overdue)$' GROUP BY status
UNION ALL
SELECT 'the payment has no client', NULL, amount_numeric, false, false, 'payments:' || line
FROM {payments} p WHERE client_id IS NULL
UNION ALL
SELECT 'the payment is in ' || currency || ', unlike most', client_id, amount_numeric, true, true, 'payments:' || line
FROM {payments} p WHERE currency <> (SELECT mode() WITHIN GROUP (ORDER BY currency) FROM {payments} p)
UNION ALL
SELECT 'the login has no password: set one, or identify the line by a login rule', client, NULL, true, false,
       'clients:' || client
FROM {ranked} r WHERE main AND NOT ended AND password IS NULL AND login !~* '^([0-9a-f]{2}[-:]){5}[0-9a-f]{2}$'
UNION ALL
SELECT 'leads are left out', NULL, NULL, true, false, 'clients'
FROM {clients} c LEFT JOIN {people} p USING (line) WHERE c.id IS NOT NULL AND p.id IS NULL HAVING count(*) > 0
UNION ALL
SELECT 'the service stands above the first client: export the clients again, and do not sort the rows',
       NULL, NULL, false, false, 'clients'
FROM {lines} l WHERE client_line IS NULL HAVING count(*) > 0
UNION ALL
SELECT 'UISP exports no speeds: give them in plans.csv, or map the plans to offerings', NULL, NULL, true, false, 'plans'
FROM {plan_list} p WHERE down IS NULL AND NOT add_on AND coalesce(kind, 'internet') = 'internet' HAVING count(*) > 0
UNION ALL
SELECT 'UISP exports no NAS: list them in nas.csv, or register them yourself', NULL, NULL, true, false, 'nas'
FROM {nas} n HAVING count(*) = 0

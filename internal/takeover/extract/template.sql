-- Queries for `meridian branch extract --queries FILE`. docs/reference/package.md describes every column,
-- and docs/admin/migration-queries.md the rest.
--
-- Each heading below is followed by one SELECT in the source's own SQL, or in PostgreSQL's for files of tables.
-- Replace the invented names before AS and after FROM, and delete what the old system does not have.
-- Only customers, accounts and subscriptions are required. NULL is an empty cell.
--
-- Times are dates, times in --zone, or Unix seconds. {as_of} stands for the time of the extract, in Unix seconds.
-- Every end is the first moment that is NOT covered: for "paid through 31 October", select 1 November.

-- table: branch
SELECT false AS logins_ignore_case,
       false AS no_money;                 -- true if the source has no prices or balances

-- table: customers
SELECT id,                                -- required
       full_name   AS name,
       is_company  AS company,
       phone, email, address, tax_id,
       ''          AS language,           -- of messages and documents, such as ru
       created     AS since,
       agent       AS "fields.agent"      -- an own field; subscriptions can have them too
FROM clients ORDER BY id;

-- table: accounts
SELECT id,                                -- required
       id          AS customer,           -- required
       balance,                           -- required; debt is negative, and includes open invoices
       0           AS earlier_balance,    -- before the first row of payments and charges
       contract    AS number,             -- what payers quote
       true        AS postpaid,
       billing_day, days_to_pay,
       iban        AS payer_accounts,     -- separated by commas
       0           AS cashback_percent,   -- of each payment, given as a bonus
       left_on     AS closed_at
FROM clients ORDER BY id;

-- table: plans
SELECT id, price,                         -- required
       name,
       '1 month'   AS period,
       false       AS net_price,          -- true if prices and discounts are without tax
       vat         AS tax_rate,           -- per cent
       'internet'  AS service,            -- or another kind, such as tv
       false       AS add_on,
       false       AS in_arrears,
       false       AS calendar,           -- true if the fee is for calendar months, also after a late payment
       down_kbps, up_kbps
FROM tariffs ORDER BY id;

-- table: subscriptions
-- One row for each service. Join the rows that only change its price.
SELECT id,                                -- required
       client_id   AS account,            -- required
       tariff_id   AS plan,
       login, password,                   -- an internet service needs a login
       ip          AS ip_address,         -- text or a 32-bit number
       'active'    AS status,             -- or suspended (for debt), blocked, paused, closed
       created     AS since,
       next_fee    AS paid_until,         -- the end of what was charged, whether or not it was paid
       ends_at,                           -- if notice was given
       paused_until,
       NULL        AS next_plan,          -- a plan that the customer has ordered
       NULL        AS next_plan_at,
       discount_percent, discount_amount, discount_until,
       term_from, term_until,             -- the minimum term
       exit_fee,                          -- with tax
       false       AS exit_fee_declines
FROM services ORDER BY id;

-- table: invoices
-- SELECT id, client_id AS account, number, issued AS date, due, total, total - paid AS open FROM bills;

-- table: payments
-- SELECT id, client_id AS account, booked AS time, amount, 'bank' AS method, reference FROM receipts;

-- table: charges
-- A charge is positive.
-- SELECT id, client_id AS account, service_id AS subscription, booked AS time, amount, 'fee' AS kind FROM fees;

-- table: sessions
-- SELECT username AS login, acctstarttime AS start, acctstoptime AS stop FROM radacct;

-- table: access
-- How the old system answers each login now. The dry run compares Meridian's answers with these.
-- SELECT login, id AS subscription, CASE WHEN enabled THEN 'accept' ELSE 'reject' END AS answer FROM services;

-- table: nas
-- SELECT nasname AS address, shortname AS name, secret, 'mikrotik' AS vendor FROM nas;

-- table: tickets
-- Open requests. The customer can see the text, and only staff the note.
-- SELECT id, client_id AS account, subject, body AS text, created AS opened_at FROM requests WHERE NOT done;

-- table: equipment
-- Items that customers rent. The deposit is what they have paid for one, apart from the balance.
-- SELECT serial, client_id AS account, model, deposit, handed_over AS since FROM devices WHERE client_id > 0;

-- table: bank_accounts
-- SELECT iban AS number FROM company_accounts;

-- table: problems
-- What the queries above leave out. Each row becomes a finding.
-- SELECT 'an instalment plan' AS problem, client_id AS account, remaining AS amount FROM instalments;

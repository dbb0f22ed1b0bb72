-- A worked example for `meridian branch extract --queries`, in PostgreSQL's SQL. It reads a subset of the tables of
-- LMS, a Polish ISP system, and is tested only with the invented rows that this command reads:
--
--   meridian branch extract --queries deploy/branch/normalised.sql --from internal/takeover/extract/testdata/normalised \
--     --name Lake --currency PLN --zone Europe/Warsaw --as-of 2026-09-17T00:00:00+02:00 --out lake.zip
--
-- The tables keep times as Unix seconds, where 0 is none, and addresses as integers. Both can be selected as they are.
-- Their end dates fall on the last covered day, so the queries add one day.
-- Before the dry run, add the own field "node" of services under Settings, Own fields.
-- "Operator" marks a fact that the tables lack, and that the operator states.

-- table: customers
SELECT c.id,
       concat_ws(' ', c.name, c.lastname) AS name,
       c.type = 1                         AS company,
       c.ten                              AS tax_id,
       c.ssn                              AS document,
       c.creationdate                     AS since,
       (SELECT min(contact) FROM customercontacts WHERE customerid = c.id AND type = 1) AS phone,
       (SELECT min(contact) FROM customercontacts WHERE customerid = c.id AND type = 8) AS email,
       (SELECT min(concat(a.street, ' ', a.house, ', ', a.city))
        FROM customer_addresses ca JOIN addresses a ON a.id = ca.address_id
        WHERE ca.customer_id = c.id)      AS address
FROM customers c
ORDER BY c.id;

-- table: accounts
SELECT c.id,
       c.id                       AS customer,
       (SELECT min(fullnumber) FROM documents WHERE customerid = c.id AND type = -1) AS number,
       b.balance,
       c.id NOT BETWEEN 61 AND 75 AS postpaid,       -- operator: these pay ahead
       a.billing_day,
       c.paytime                  AS days_to_pay,
       NULL                       AS payer_accounts, -- the tables have none
       c.status = 4               AS closed,
       CASE WHEN c.status = 4 THEN to_timestamp(nullif(a.last_day, 0))::date + 1 END AS closed_at
FROM customers c
LEFT JOIN customerbalances b ON b.customerid = c.id
LEFT JOIN (SELECT customerid, min(at) AS billing_day, max(dateto) AS last_day FROM assignments GROUP BY customerid) a
       ON a.customerid = c.id
ORDER BY c.id;

-- table: plans
SELECT t.id,
       t.name,
       t.netvalue AS price,
       true       AS net_price,
       x.value    AS tax_rate,
       -- An unknown code stays as it is, so that it is reported.
       CASE t.period WHEN 3 THEN '1 month' WHEN 5 THEN '1 year' ELSE t.period::text END AS period,
       CASE t.type WHEN 1 THEN 'internet' WHEN 5 THEN 'tv' ELSE t.type::text END        AS service,
       t.type = 5 AS add_on,
       t.downceil AS down_kbps,
       t.upceil   AS up_kbps
FROM tariffs t
LEFT JOIN taxes x ON x.id = t.taxid
ORDER BY t.id;

-- table: subscriptions
WITH assigned AS (
    SELECT id, customerid, tariffid, at, backwardperiod, suspended, pdiscount, vdiscount, datefrom,
           to_timestamp(datefrom)::date AS starts, to_timestamp(nullif(dateto, 0))::date + 1 AS ends
    FROM assignments
), sequels AS (
    -- A discount ends where a row at the full price follows on the next day. The two are one subscription.
    SELECT a.id AS discounted, b.id, b.ends
    FROM assigned a
    JOIN assigned b ON b.customerid = a.customerid AND b.tariffid = a.tariffid AND b.starts = a.ends
    WHERE a.pdiscount + a.vdiscount > 0 AND b.pdiscount + b.vdiscount = 0
), last_fees AS (
    SELECT customerid, comment, to_timestamp(max(time))::date AS charged
    FROM cash WHERE type = 0 GROUP BY customerid, comment
), terms AS (
    SELECT DISTINCT ON (d.customerid) d.customerid, dc.fromdate, to_timestamp(dc.todate)::date + 1 AS ends
    FROM documents d JOIN documentcontents dc ON dc.docid = d.id
    WHERE d.type = -1 AND dc.todate > 0
    ORDER BY d.customerid, dc.todate DESC
)
SELECT a.id,
       a.customerid         AS account,
       a.tariffid           AS plan,
       n.login,
       n.passwd             AS password,
       n.ipaddr             AS ip_address,
       n.name               AS "fields.node",
       CASE WHEN c.status = 4 OR service.ends <= to_timestamp({as_of}) THEN 'closed'
            WHEN a.suspended = 1 THEN 'paused'
            WHEN c.status = 5 THEN 'suspended'
            WHEN n.access = 0 THEN 'blocked'
            ELSE 'active' END AS status,
       NULL                 AS paused_until,         -- a pause lasts until staff end it
       a.starts             AS since,
       CASE WHEN a.datefrom > {as_of} THEN a.starts END AS starts_at,
       service.ends         AS ends_at,
       a.backwardperiod = 1 AS in_arrears,
       -- The end of what was charged. A fee in arrears covers the time before it. A free service has no charges, and
       -- is covered until its next billing day.
       CASE WHEN a.pdiscount = 100
            THEN date_trunc('month', to_timestamp({as_of}) - (a.at - 1) * interval '1 day')
                 + interval '1 month' + (a.at - 1) * interval '1 day'
            WHEN a.backwardperiod = 1 THEN coalesce(f.charged, a.starts)
            WHEN t.period = 5 THEN f.charged + interval '1 year'
            ELSE f.charged + interval '1 month' END AS paid_until,
       nullif(a.pdiscount, 0) AS discount_percent,
       a.vdiscount          AS discount_amount,
       CASE WHEN s.id IS NOT NULL THEN a.ends END AS discount_until,
       m.fromdate           AS term_from,
       m.ends               AS term_until,
       CASE WHEN m.ends IS NOT NULL THEN 300.00 END AS exit_fee, -- operator: for each bound internet service
       false                AS exit_fee_declines,                -- operator
       'assignments:' || a.id AS source
FROM assigned a
LEFT JOIN customers c ON c.id = a.customerid
LEFT JOIN tariffs t ON t.id = a.tariffid
LEFT JOIN sequels s ON s.discounted = a.id
LEFT JOIN nodeassignments na ON na.assignmentid = a.id
LEFT JOIN nodes n ON n.id = na.nodeid
LEFT JOIN last_fees f ON f.customerid = a.customerid AND f.comment = 'Abonament ' || t.name
LEFT JOIN terms m ON m.customerid = a.customerid AND t.type = 1
CROSS JOIN LATERAL (SELECT CASE WHEN s.id IS NULL THEN a.ends ELSE s.ends END AS ends) service
WHERE NOT EXISTS (SELECT 1 FROM sequels WHERE id = a.id)
ORDER BY a.id;

-- table: invoices
-- Payments settle the oldest invoices, so the debt is in the newest.
WITH totals AS (
    SELECT d.id, d.customerid, d.fullnumber, d.cdate, d.paytime,
           -(SELECT coalesce(sum(value), 0) FROM cash WHERE docid = d.id AND type = 0) AS total
    FROM documents d WHERE d.type = 1
)
SELECT i.id,
       i.customerid AS account,
       i.fullnumber AS number,
       i.cdate      AS date,
       to_timestamp(i.cdate)::date + i.paytime::int AS due,
       i.total,
       greatest(0, least(i.total, i.total - coalesce(b.balance, 0) - sum(i.total) OVER newest_first)) AS open
FROM totals i
LEFT JOIN customerbalances b ON b.customerid = i.customerid
WINDOW newest_first AS (PARTITION BY i.customerid ORDER BY i.cdate DESC, i.id DESC)
ORDER BY i.id;

-- table: payments
SELECT id, customerid AS account, time, value AS amount, comment AS note,
       CASE sourceid WHEN 1 THEN 'bank' WHEN 2 THEN 'cash' ELSE 'other' END AS method -- operator
FROM cash
WHERE type = 1
ORDER BY id;

-- table: charges
SELECT id, customerid AS account, time, -value AS amount, comment AS note,
       CASE WHEN comment LIKE 'Abonament %' THEN 'fee' ELSE 'other' END AS kind
FROM cash
WHERE type = 0
ORDER BY id;

-- table: sessions
SELECT s.id, n.login, s.start, s.stop, s.upload AS up_bytes, s.download AS down_bytes
FROM nodesessions s
JOIN nodes n ON n.id = s.nodeid
ORDER BY s.id;

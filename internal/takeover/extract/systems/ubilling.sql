-- Ubilling with Stargazer, on MySQL or MariaDB. docs/admin/migration-ubilling.md describes the rules.
-- To change one, edit this file and pass it to `meridian branch extract --queries`.

-- input table: users
login required, Password required, Tariff required, TariffChange, Cash required, Credit required, CreditExpire,
Passive required, PassiveTime, Down required, AlwaysOnline, IP
-- input table: tariffs
name required, Fee required, period, PriceDayA0, PriceDayB0, PriceNightA0, PriceNightB0
-- input table: payments
id required, login required, date required, summ required, balance, admin, cashtypeid, note
-- optional input table: paymentscorr
id, login, date, summ, balance, admin, cashtypeid, note
-- optional input table: fees
id, login, date, summ, from, to
-- optional input table: logs logs_??_????
login, text
-- optional input table: weblogs
date, event
-- optional input table: cashtype
id, cashtype
-- optional input table: realname
login, realname
-- optional input table: phones
login, phone, mobile
-- optional input table: emails
login, email
-- optional input table: notes
login, note
-- optional input table: passportdata
login, passportnum, birthdate, pinn
-- optional input table: userreg
login, date
-- optional input table: contracts
login, contract
-- optional input table: address
login, aptid
-- optional input table: apt
id, buildid, apt
-- optional input table: build
id, streetid, buildnum
-- optional input table: street
id, cityid, streetname
-- optional input table: city
id, cityname
-- optional input table: corp_users
login, corpid
-- optional input table: corp_data
id, corpname, address, edrpou, inncode, corpemail, notes
-- optional input table: cemetery
id, login, state, date
-- optional input table: discounts
login, percent
-- optional input table: speeds
tariff, speeddown, speedup
-- optional input table: userspeeds
login, speed
-- optional input table: vservices
id, tagid, price, cashtype, fee_charge_always, charge_period_days, exclude_tags
-- optional input table: tags
login, tagid
-- optional input table: tagtypes
id, tagname
-- optional input table: dealwithit
id, login, date, action, param
-- optional input table: nethosts
ip, netid, mac
-- optional input table: networks
id, nettype
-- optional input table: nas
id, netid, nasip, nasname, nastype
-- optional input table: mlg_nasoptions
nasid, usernametype
-- optional input table: mlg_nasattributes
nasid, attribute
-- optional input table: mlg_nascustom
ip, name, secret
-- optional input table: mlg_acct
radacctid, username, acctstarttime, acctstoptime, acctinputoctets, acctoutputoctets, nasipaddress, framedipaddress,
callingstationid
-- optional input table: invoices
id, login, invoice_num, invoice_date, invoice_sum
-- optional input table: ticketing
id, date, replyid, status, from, to, text
-- optional input table: pononu
id, login, serial, mac, onumodelid
-- optional input table: switchmodels
id, modelname
-- optional input table: cfitems
typeid, content
-- optional input table: cftypes
id, name

-- shared query: stargazer_changes
-- Stargazer logs each change of a user as: TIME -- Admin "NAME", IP: "WHAT" parameter changed from "OLD" to "NEW".
SELECT login, CAST(LEFT(text, 19) AS DATETIME) AS time, text LIKE '%Subscriber fee charge%' AS is_fee,
       SUBSTRING_INDEX(SUBSTRING_INDEX(text, '" parameter changed', 1), '"', -1) AS what,
       SUBSTRING_INDEX(SUBSTRING_INDEX(text, ' changed from "', -1), '"', 1) AS old_value,
       SUBSTRING_INDEX(SUBSTRING_INDEX(text, '" to "', -1), '"', 1) AS new_value
FROM {logs} l WHERE text LIKE '____-__-__ __:__:__ %" parameter changed from "%'

-- shared query: plan_fees
-- Ubilling copies the fees from a log file now and then. Stargazer's own log has those before and after its copies.
SELECT CONCAT('fees:', id) AS id, login, date AS time, CAST(-summ AS DECIMAL(18, 6)) AS amount,
       CAST(f.`from` AS DECIMAL(18, 6)) AS cash_before
FROM {fees} f
UNION ALL
SELECT CONCAT('logs:', c.login, ':', c.time), c.login, c.time,
       CAST(c.old_value AS DECIMAL(18, 6)) - CAST(c.new_value AS DECIMAL(18, 6)), CAST(c.old_value AS DECIMAL(18, 6))
FROM {stargazer_changes} c
JOIN (SELECT DATE(MIN(date)) AS first_day, DATE(MAX(date)) AS last_day FROM {fees} f) copied
WHERE c.is_fee AND c.what = 'cash'
  AND (copied.first_day IS NULL OR DATE(c.time) NOT BETWEEN copied.first_day AND copied.last_day)

-- shared query: fee_summary
-- Each user's fees in the last year.
SELECT u.login, COALESCE(t.period, 'month') = 'day' AS by_day, t.Fee AS fee, u.Cash + u.Credit AS funds,
       u.Passive = 0 AND t.Fee > 0 AS liable, COUNT(*) AS fees, MAX(f.time) AS last_fee,
       SUM(f.cash_before + u.Credit < -0.01) AS in_debt,
       MAX(IF(f.cash_before + u.Credit < -0.01, f.time, NULL)) AS last_in_debt,
       SUM(f.cash_before + u.Credit < f.amount - 0.01) AS into_debt
FROM {plan_fees} f JOIN {users} u ON u.login = f.login JOIN {tariffs} t ON t.name = u.Tariff
WHERE f.time > {today} - INTERVAL 1 YEAR
GROUP BY u.login, t.period, t.Fee, u.Cash, u.Credit, u.Passive

-- shared query: calendar
-- SpreadFee and DayFee of stargazer.conf, as the last 35 days show them. To set them, write:
-- SELECT true AS spread, 1 AS fee_day
SELECT spread, IF(spread, 1, fee_day) AS fee_day
FROM (SELECT COALESCE(2 * SUM(shares) > SUM(fees), false) AS spread,
             COALESCE(SUBSTRING(MAX(CONCAT(LPAD(fees, 12, '0'), day)), 13) + 0, 1) AS fee_day
      FROM (SELECT DAY(f.time) AS day, COUNT(*) AS fees, SUM(f.amount < t.Fee / 20) AS shares
            FROM {plan_fees} f JOIN {users} u ON u.login = f.login JOIN {tariffs} t ON t.name = u.Tariff
            WHERE f.time > {today} - INTERVAL 35 DAY AND COALESCE(t.period, 'month') = 'month'
            GROUP BY DAY(f.time)) days) seen

-- shared query: runs
-- The last and the next day on which monthly tariffs are charged.
SELECT spread, fee_day, IF(spread, {today}, last_day) AS last_run,
       IF(spread, {today} + INTERVAL 1 DAY, last_day + INTERVAL 1 MONTH) AS next_run
FROM (SELECT spread, fee_day, {today} - INTERVAL (DAY({today}) < fee_day) MONTH
                              - INTERVAL DAY({today} - INTERVAL (DAY({today}) < fee_day) MONTH) DAY
                              + INTERVAL fee_day DAY AS last_day
      FROM {calendar} c) c

-- shared query: debt_rule
-- FeeChargeType, by what happened to debtors: 0 is 'yes', 1 and 3 are 'once', 2 is 'no'. To set it, write:
-- SELECT 'once' AS into_debt
SELECT CASE WHEN charged_debtors > 0 AND charged_debtors >= spared_debtors THEN 'yes'
            WHEN into_debt = 0 AND (spared_short > 0 OR fees >= 200) THEN 'no'
            WHEN spared_debtors > 0 OR in_debt = 0 AND nightly_into_debt > 0 THEN 'once'
            ELSE 'yes' END AS into_debt
FROM (SELECT SUM(fees) AS fees, SUM(in_debt) AS in_debt, SUM(into_debt) AS into_debt,
             SUM(IF(nightly, into_debt, 0)) AS nightly_into_debt,
             SUM(funds < 0 AND COALESCE(last_in_debt >= due, false)) AS charged_debtors,
             SUM(liable AND last_fee < due AND funds < 0) AS spared_debtors,
             SUM(liable AND last_fee < due AND funds < fee) AS spared_short
      FROM (SELECT s.*, s.by_day OR r.spread AS nightly,
                   IF(s.by_day OR r.spread, {today} - INTERVAL 1 DAY, r.last_run) AS due
            FROM {fee_summary} s JOIN {runs} r) s) seen

-- shared query: full_fee
-- FullFee. Without it, a freeze reduces the next fee, which gives amounts that no tariff has. To set it, write:
-- SELECT true AS full_fee
SELECT COUNT(*) > 0 AND COALESCE(200 * SUM(odd), 0) <= (SELECT COUNT(*) FROM {users} u) AS full_fee
FROM (SELECT COUNT(*) <= 2 AND MAX(t.fee) IS NULL AS odd
      FROM {plan_fees} f LEFT JOIN (SELECT DISTINCT CAST(Fee AS DECIMAL(18, 2)) AS fee FROM {tariffs} t) t
        ON t.fee = ROUND(f.amount, 2)
      WHERE f.time > {today} - INTERVAL 1 YEAR GROUP BY ROUND(f.amount, 2)) amounts

-- shared query: entries
-- Payments, corrections and the fees of modules. A row that sets the balance has the new balance as its sum.
SELECT id, login, date AS time, admin, cashtypeid, note, correction,
       CASE WHEN summ NOT REGEXP '^ *[-+]?[0-9]*[.]?[0-9]+([eE][-+]?[0-9])?[.]? *$' THEN NULL
            WHEN note LIKE 'MOCK:%' THEN 0
            WHEN note NOT LIKE 'BALANCESET:%' THEN CAST(TRIM(summ) AS DECIMAL(18, 6))
            WHEN balance REGEXP '^-?[0-9]*[.]?[0-9]+([eE][-+]?[0-9]+)?$'
              THEN CAST(TRIM(summ) AS DECIMAL(18, 6)) - CAST(balance AS DECIMAL(18, 6)) END AS amount,
       IF(note REGEXP '^Service:[0-9]+$', SUBSTRING(note, 9) + 0, NULL) AS service,
       note REGEXP '^(MEGOGO|TRINITYTV|OLLTV|OMEGATV|PROSTOTV|YOUTV|TAXSUP|FROZEN FEE CHARGE|VISORCHARGE):' AS recurs,
       note REGEXP '^(DDT:|ECHARGE:|PENALTY:|TCHANGE:|SCFEE|AFFEE|REMINDER)' AS one_off
FROM (SELECT CONCAT('payments:', id) AS id, login, date, admin, cashtypeid, COALESCE(note, '') AS note, summ, balance,
             false AS correction FROM {payments} p
      UNION ALL
      SELECT CONCAT('paymentscorr:', id), login, date, admin, cashtypeid, COALESCE(note, ''), summ, balance, true
      FROM {paymentscorr} p) p

-- shared query: user_lines
-- Each user's state and login. The NAS's Multigen options name the login, and without them the type of the network.
SELECT login, password, tariff, next_tariff, ip, mac, kind, frozen, frozen_time, since, closed_at, in_debt, disabled,
       CASE WHEN closed_at IS NOT NULL THEN 'closed' WHEN frozen THEN 'paused' WHEN disabled THEN 'blocked'
            WHEN in_debt THEN 'suspended' ELSE 'active' END AS status,
       kind LIKE 'mac%' AND mac IS NOT NULL AS by_mac,
       COALESCE(CASE kind WHEN 'mac' THEN mac WHEN 'macup' THEN UPPER(mac) WHEN 'ip' THEN ip
                  WHEN 'macju' THEN INSERT(INSERT(REPLACE(mac, ':', ''), 9, 0, '.'), 5, 0, '.') END, login) AS user_name
FROM (SELECT u.login, u.Password AS password, t.name AS tariff, NULLIF(u.TariffChange, '') AS next_tariff,
             IF(INET_ATON(u.IP) > 0, u.IP, NULL) AS ip, h.mac, u.Passive <> 0 AS frozen, u.PassiveTime AS frozen_time,
             COALESCE(o.kind, IF(w.nettype LIKE 'dhcp%', 'mac', 'login')) AS kind, u.Cash < -u.Credit AS in_debt,
             u.Down <> 0 OR COALESCE(u.AlwaysOnline = 0 AND usual.always_online, false) AS disabled,
             CAST(g.since AS DATETIME) AS since,
             CAST(IF(d.state = 1 AND u.Passive <> 0, d.date, NULL) AS DATETIME) AS closed_at
      FROM {users} u
      JOIN (SELECT AVG(AlwaysOnline) > 0.5 AS always_online FROM {users} u) usual
      LEFT JOIN {tariffs} t ON t.name = u.Tariff
      LEFT JOIN (SELECT ip, MIN(netid) AS netid, MIN(NULLIF(mac, '')) AS mac FROM {nethosts} h GROUP BY ip) h
        ON h.ip = u.IP
      LEFT JOIN {networks} w ON w.id = h.netid
      LEFT JOIN (SELECT n.netid, MIN(o.usernametype) AS kind FROM {nas} n JOIN {mlg_nasoptions} o ON o.nasid = n.id
                 GROUP BY n.netid) o ON o.netid = h.netid
      LEFT JOIN (SELECT login, MAX(date) AS since FROM {userreg} g GROUP BY login) g ON g.login = u.login
      LEFT JOIN (SELECT login, MAX(id) AS id FROM {cemetery} d GROUP BY login) last_d ON last_d.login = u.login
      LEFT JOIN {cemetery} d ON d.id = last_d.id) u

-- shared query: tariff_speeds
SELECT tariff, unreadable, IF(unreadable, NULL, CONCAT('0', down) + 0) AS down,
       IF(unreadable, NULL, CONCAT('0', up) + 0) AS up
FROM (SELECT tariff, MAX(TRIM(speeddown)) AS down, MAX(TRIM(speedup)) AS up,
             MAX(CAST(CONCAT(TRIM(speeddown), TRIM(speedup)) AS CHAR) NOT REGEXP '^[0-9]*$') AS unreadable
      FROM {speeds} s GROUP BY tariff) s

-- shared query: tagged
-- A user has a virtual service if they have its tag, and none of its excluding tags.
SELECT t.login, v.id AS service
FROM {vservices} v JOIN {tags} t ON t.tagid = v.tagid
LEFT JOIN (SELECT DISTINCT t.login, v.id FROM {vservices} v
           JOIN {tags} t ON FIND_IN_SET(t.tagid, REPLACE(v.exclude_tags, ' ', ''))) excluded
  ON excluded.login = t.login AND excluded.id = v.id
WHERE excluded.id IS NULL

-- shared query: add_on_plans
SELECT v.id, COALESCE(n.tagname, CONCAT('Service ', v.id)) AS name, CAST(v.price AS DECIMAL(18, 6)) AS price,
       IF(v.charge_period_days BETWEEN 1 AND 27 OR v.charge_period_days > 31, v.charge_period_days, NULL) AS days,
       COALESCE(v.fee_charge_always, 1) <> 0 AS always
FROM {vservices} v LEFT JOIN {tagtypes} n ON n.id = v.tagid
WHERE v.price >= 0 AND COALESCE(v.cashtype, 'stargazer') <> 'virtual'

-- shared query: add_ons
-- The virtual services that users have, or have paid for.
SELECT s.login, s.service, MAX(s.held) AS held, DATE(MIN(s.time)) AS first_fee,
       IF(v.days IS NULL, LAST_DAY(MAX(s.time)) + INTERVAL 1 DAY,
          DATE(MAX(s.time)) + INTERVAL v.days DAY) AS paid_until,
       IF(v.days IS NULL, LAST_DAY({today}), {today}) + INTERVAL 1 DAY AS next_run
FROM (SELECT login, service, true AS held, NULL AS time FROM {tagged} t
      UNION ALL SELECT login, service, false, time FROM {entries} e WHERE service IS NOT NULL) s
JOIN {add_on_plans} v ON v.id = s.service
GROUP BY s.login, s.service, v.days

-- shared query: events
-- Freezes, blocks and changes of tariff. Ubilling's own log serves for the time that Stargazer's does not cover.
SELECT login, time, what, old_value, new_value FROM {stargazer_changes} c
WHERE what IN ('passive', 'disabled', 'tariffName')
UNION ALL
SELECT login, IF(next_month, LAST_DAY(date) + INTERVAL 1 DAY, date), what,
       IF(what = 'tariffName', NULL, IF(value = '1', '0', '1')), value
FROM (SELECT date, SUBSTRING_INDEX(SUBSTRING_INDEX(event, ')', 1), '(', -1) AS login,
             event REGEXP '^(TARIFF CHANGE NM|CHANGE TariffNM) ' AS next_month,
             CASE WHEN event REGEXP '^[^(]*(PASSIVE|Passive)' THEN 'passive'
                  WHEN event REGEXP '^[^(]*(DOWN|Down)' THEN 'disabled' ELSE 'tariffName' END AS what,
             REPLACE(SUBSTRING_INDEX(SUBSTRING_INDEX(event, ') ON ', -1), ' NOTE ', 1), '`', '') AS value
      FROM (SELECT date, CAST(event AS CHAR) AS event FROM {weblogs} w) w
      WHERE event REGEXP '^(ANDROID )?(CHANGE (Passive|Down|Tariff|TariffNM)|(PASSIVE|DOWN|TARIFF) CHANGE( NM)?) [(]') w
JOIN (SELECT MIN(time) AS first_time FROM {stargazer_changes} c) logged
WHERE IF(next_month, LAST_DAY(date) + INTERVAL 1 DAY, date) < COALESCE(logged.first_time, {today} + INTERVAL 1 DAY)

-- table: branch
SELECT true AS logins_ignore_case

-- table: customers
SELECT u.login AS id, CONCAT('users:', u.login) AS source, false AS company,
       (SELECT MAX(realname) FROM {realname} r WHERE r.login = u.login) AS name,
       (SELECT MAX(COALESCE(NULLIF(mobile, ''), phone)) FROM {phones} p WHERE p.login = u.login) AS phone,
       (SELECT MAX(email) FROM {emails} e WHERE e.login = u.login) AS email,
       (SELECT MAX(CONCAT_WS(', ', c.cityname,
                             CONCAT_WS('/', CONCAT_WS(' ', s.streetname, b.buildnum), NULLIF(NULLIF(a.apt, ''), '0'))))
        FROM {address} d JOIN {apt} a ON a.id = d.aptid JOIN {build} b ON b.id = a.buildid
        LEFT JOIN {street} s ON s.id = b.streetid LEFT JOIN {city} c ON c.id = s.cityid
        WHERE d.login = u.login) AS address,
       (SELECT MAX(note) FROM {notes} n WHERE n.login = u.login) AS note,
       (SELECT MAX(date) FROM {userreg} g WHERE g.login = u.login) AS since,
       p.document, p.tax_id, p.birthday
FROM {users} u
LEFT JOIN (SELECT login, MAX(passportnum) AS document, MAX(pinn) AS tax_id,
                  MAX(IF(DAY(birthdate) > 0 AND MONTH(birthdate) > 0, birthdate, NULL)) AS birthday
           FROM {passportdata} p GROUP BY login) p ON p.login = u.login
WHERE u.login NOT IN (SELECT k.login FROM {corp_users} k JOIN {corp_data} c ON c.id = k.corpid)
UNION ALL
SELECT CONCAT('corp:', c.id), CONCAT('corp_data:', c.id), true, c.corpname, k.phone,
       COALESCE(NULLIF(c.corpemail, ''), k.email), c.address, c.notes, NULL, NULL,
       COALESCE(NULLIF(c.edrpou, ''), c.inncode), NULL
FROM {corp_data} c
JOIN (SELECT k.corpid, MAX(COALESCE(NULLIF(p.mobile, ''), p.phone)) AS phone, MAX(e.email) AS email
      FROM {corp_users} k JOIN {users} u ON u.login = k.login
      LEFT JOIN {phones} p ON p.login = k.login LEFT JOIN {emails} e ON e.login = k.login
      GROUP BY k.corpid) k ON k.corpid = c.id

-- table: accounts
-- A user who came after the first known fee has a whole history, which the check can compare with the balance.
SELECT u.login AS id, CONCAT('users:', u.login) AS source, COALESCE(CONCAT('corp:', k.corpid), u.login) AS customer,
       (SELECT MAX(contract) FROM {contracts} c WHERE c.login = u.login) AS number,
       CAST(u.Cash AS DECIMAL(18, 6)) AS balance,
       IF(l.since > known.first_fee, 0,
          CAST(u.Cash AS DECIMAL(18, 6)) - COALESCE(e.amount, 0) + COALESCE(f.amount, 0)) AS earlier_balance,
       CAST(GREATEST(u.Credit, 0) AS DECIMAL(18, 6)) AS credit_limit,
       IF(u.Credit > 0, u.CreditExpire, NULL) AS credit_until, l.closed_at,
       (SELECT CAST(MAX(percent) AS DECIMAL(9, 4)) FROM {discounts} d
        WHERE d.login = u.login AND percent > 0 AND percent <= 100) AS cashback_percent,
       (SELECT MAX(c.cityname) FROM {address} d JOIN {apt} a ON a.id = d.aptid JOIN {build} b ON b.id = a.buildid
        JOIN {street} s ON s.id = b.streetid JOIN {city} c ON c.id = s.cityid WHERE d.login = u.login) AS `group`
FROM {users} u JOIN {user_lines} l ON l.login = u.login
JOIN (SELECT MIN(time) AS first_fee FROM {plan_fees} f) known
LEFT JOIN (SELECT k.login, MIN(k.corpid) AS corpid FROM {corp_users} k JOIN {corp_data} c ON c.id = k.corpid
           GROUP BY k.login) k ON k.login = u.login
LEFT JOIN (SELECT login, SUM(amount) AS amount FROM {entries} e GROUP BY login) e ON e.login = u.login
LEFT JOIN (SELECT login, SUM(amount) AS amount FROM {plan_fees} f GROUP BY login) f ON f.login = u.login

-- table: plans
SELECT t.name AS id, t.name, CAST(t.Fee AS DECIMAL(18, 6)) AS price, IF(t.by_day, '1 day', '1 month') AS period,
       s.down AS down_kbps, s.up AS up_kbps, s.unreadable AS speed_unknown, 'internet' AS service, false AS add_on,
       NOT t.by_day AND c.fee_day = 1 AS calendar, NOT t.by_day AND c.spread AS daily, d.into_debt,
       NOT t.by_day AND NOT c.spread AND f.full_fee AS whole_months, CONCAT('tariffs:', t.name) AS source
FROM (SELECT name, Fee, COALESCE(period, 'month') = 'day' AS by_day FROM {tariffs} t) t
JOIN {calendar} c JOIN {debt_rule} d JOIN {full_fee} f LEFT JOIN {tariff_speeds} s ON s.tariff = t.name
UNION ALL
SELECT CONCAT('service:', id), name, price, IF(days IS NULL, '1 month', CONCAT(days, IF(days = 1, ' day', ' days'))),
       NULL, NULL, false, IF(UPPER(CAST(name AS CHAR)) REGEXP '(^|[^A-Z])(IP)?TV', 'tv', 'internet'), true,
       days IS NULL, false, IF(always, 'yes', 'once'), days IS NULL, CONCAT('vservices:', id)
FROM {add_on_plans} v

-- table: subscriptions
-- Stargazer charges only in its runs, so a line that is not frozen owes nothing more until the next one.
SELECT l.login AS id, CONCAT('users:', l.login) AS source, l.login AS account, l.tariff AS plan, l.user_name AS login,
       IF(l.by_mac, NULL, l.password) AS password, IF(l.by_mac, 'any', 'clear') AS password_type,
       l.ip AS ip_address, IF(l.by_mac, l.mac, NULL) AS mac, l.status, l.since, l.closed_at AS ends_at,
       CASE WHEN NOT l.frozen THEN IF(t.period = 'day', {today} + INTERVAL 1 DAY, r.next_run)
            WHEN t.period = 'day' OR r.spread THEN f.last_day + INTERVAL 1 DAY
            ELSE f.last_day + INTERVAL 1 MONTH END AS paid_until,
       o.speed AS down_kbps, o.speed AS up_kbps, IF(l.status = 'paused', w.unfreeze, NULL) AS paused_until,
       n.name AS next_plan, IF(l.next_tariff IS NULL AND n.name IS NOT NULL, w.change_day, NULL) AS next_plan_at
FROM {user_lines} l JOIN {runs} r LEFT JOIN {tariffs} t ON t.name = l.tariff
LEFT JOIN (SELECT login, DATE(MAX(time)) AS last_day FROM {plan_fees} f GROUP BY login) f ON f.login = l.login
LEFT JOIN (SELECT login, MAX(speed) AS speed FROM {userspeeds} o WHERE speed > 0 GROUP BY login) o ON o.login = l.login
LEFT JOIN (SELECT login, MIN(IF(action = 'unfreeze', date, NULL)) AS unfreeze,
                  MIN(IF(action = 'tariffchange', date, NULL)) AS change_day,
                  SUBSTRING(MIN(IF(action = 'tariffchange', CONCAT(DATE(date), param), NULL)), 11) AS tariff
           FROM {dealwithit} w WHERE date > {today} GROUP BY login) w ON w.login = l.login
LEFT JOIN {tariffs} n ON n.name = COALESCE(l.next_tariff, w.tariff) AND n.name <> l.tariff AND l.status <> 'closed'
UNION ALL
SELECT CONCAT(a.login, ':service:', a.service), CONCAT('vservices:', a.service), a.login,
       CONCAT('service:', a.service), NULL, NULL, NULL, NULL, NULL,
       CASE WHEN NOT a.held OR l.status = 'closed' THEN 'closed' WHEN l.frozen THEN 'paused' ELSE 'active' END,
       COALESCE(a.first_fee, {today}),
       CASE WHEN a.held THEN l.closed_at WHEN a.paid_until < {today} THEN a.paid_until ELSE {today} END,
       IF(l.frozen OR NOT a.held, a.paid_until, IF(a.paid_until > a.next_run, a.paid_until, a.next_run)),
       NULL, NULL, NULL, NULL, NULL
FROM {add_ons} a JOIN {user_lines} l ON l.login = a.login

-- table: service_history
-- The state after each event, and before the first one. A tariff that was deleted is left out.
SELECT s.login AS subscription, s.time, t.name AS plan,
       CASE WHEN s.passive = '1' THEN 'paused' WHEN s.disabled = '1' THEN 'blocked' ELSE 'active' END AS status
FROM (SELECT m.login, m.time,
             COALESCE(SUBSTRING(MAX(IF(e.what = 'tariffName' AND e.time <= m.time,
                                       CONCAT(e.time, e.new_value), NULL)), 20),
                      SUBSTRING(MIN(IF(e.what = 'tariffName', CONCAT(e.time, COALESCE(e.old_value, '')), NULL)), 20),
                      u.Tariff) AS tariff,
             COALESCE(SUBSTRING(MAX(IF(e.what = 'passive' AND e.time <= m.time,
                                       CONCAT(e.time, e.new_value), NULL)), 20),
                      SUBSTRING(MIN(IF(e.what = 'passive', CONCAT(e.time, e.old_value), NULL)), 20),
                      IF(u.Passive, '1', '0')) AS passive,
             COALESCE(SUBSTRING(MAX(IF(e.what = 'disabled' AND e.time <= m.time,
                                       CONCAT(e.time, e.new_value), NULL)), 20),
                      SUBSTRING(MIN(IF(e.what = 'disabled', CONCAT(e.time, e.old_value), NULL)), 20),
                      IF(u.Down, '1', '0')) AS disabled
      FROM (SELECT login, time FROM {events} e
            UNION
            SELECT e.login, COALESCE(MAX(g.date), MIN(e.time) - INTERVAL 1 YEAR)
            FROM {events} e LEFT JOIN {userreg} g ON g.login = e.login GROUP BY e.login) m
      JOIN {users} u ON u.login = m.login JOIN {events} e ON e.login = m.login
      GROUP BY m.login, m.time, u.Tariff, u.Passive, u.Down) s
LEFT JOIN {tariffs} t ON t.name = s.tariff
ORDER BY s.login, s.time

-- table: access
SELECT l.user_name AS login, l.login AS subscription, IF(l.status = 'active', 'accept', 'reject') AS answer,
       NULLIF(l.status, 'active') AS reason, l.ip AS ip_address, COALESCE(o.speed, s.down) AS down_kbps,
       COALESCE(o.speed, s.up) AS up_kbps, o.speed IS NULL AND s.unreadable AS speed_unknown
FROM {user_lines} l LEFT JOIN {tariff_speeds} s ON s.tariff = l.tariff
LEFT JOIN (SELECT login, MAX(speed) AS speed FROM {userspeeds} o WHERE speed > 0 GROUP BY login) o ON o.login = l.login

-- table: nas
-- Multigen derives a secret from the address, unless the NAS has a custom one.
SELECT n.address, COALESCE(MAX(c.name), MAX(n.name)) AS name,
       COALESCE(CAST(MAX(c.secret) AS BINARY), LEFT(MD5(INET_ATON(n.address)), 12)) AS secret,
       CASE WHEN MAX(n.type = 'mikrotik' OR a.attribute LIKE 'Mikrotik-%') THEN 'mikrotik'
            WHEN MAX(a.attribute LIKE 'ERX-%') THEN 'juniper' WHEN MAX(a.attribute LIKE 'Cisco-%') THEN 'cisco'
            WHEN MAX(a.attribute LIKE 'Huawei-%') THEN 'huawei' END AS vendor
FROM (SELECT id, nasip AS address, nasname AS name, nastype AS type FROM {nas} n
      UNION ALL SELECT NULL, ip, name, NULL FROM {mlg_nascustom} c) n
LEFT JOIN {mlg_nascustom} c ON c.ip = n.address LEFT JOIN {mlg_nasattributes} a ON a.nasid = n.id
WHERE n.address <> '' GROUP BY n.address

-- table: invoices
-- They are printed forms. Ubilling keeps no debt on them.
SELECT i.id, i.login AS account, i.invoice_num AS number, i.invoice_date AS date,
       CAST(i.invoice_sum AS DECIMAL(18, 2)) AS total, 0 AS open
FROM {invoices} i JOIN {users} u ON u.login = i.login WHERE YEAR(i.invoice_date) > 1970

-- table: payments
SELECT e.id, e.id AS source, e.login AS account, e.time, e.amount, e.note,
       CASE WHEN e.note REGEXP '^(DISCOUNT|FRIENDSHIP):' OR e.service IS NOT NULL THEN 'bonus'
            WHEN e.correction OR e.note LIKE 'BALANCESET:%' THEN 'adjustment'
            ELSE COALESCE(c.cashtype, 'other') END AS method,
       IF(e.note REGEXP '^(DISCOUNT|FRIENDSHIP):' OR e.service IS NOT NULL, NULL, e.admin) AS employee
FROM {entries} e JOIN {users} u ON u.login = e.login LEFT JOIN {cashtype} c ON c.id = e.cashtypeid
WHERE e.amount > 0 OR e.amount < 0 AND NOT (e.service IS NOT NULL OR e.recurs OR e.one_off)

-- table: charges
SELECT f.id, f.id AS source, f.login AS account, f.login AS subscription, f.time, f.amount, 'fee' AS kind, NULL AS note
FROM {plan_fees} f JOIN {users} u ON u.login = f.login
UNION ALL
SELECT e.id, e.id, e.login, CONCAT(e.login, ':service:', v.id), e.time, -e.amount, IF(v.id IS NULL, 'other', 'fee'),
       e.note
FROM {entries} e JOIN {users} u ON u.login = e.login LEFT JOIN {add_on_plans} v ON v.id = e.service
WHERE e.amount < 0 AND (e.service IS NOT NULL OR e.recurs OR e.one_off)

-- table: sessions
SELECT radacctid AS id, username AS login, acctstarttime AS start, acctstoptime AS stop, nasipaddress AS nas,
       acctinputoctets AS up_bytes, acctoutputoctets AS down_bytes, framedipaddress AS ip_address,
       callingstationid AS mac
FROM {mlg_acct} a WHERE username <> '' AND YEAR(acctstarttime) > 1970

-- table: tickets
SELECT t.id, t.`from` AS account, LEFT(t.text, 80) AS subject, t.text, t.date AS opened_at,
       (SELECT r.text FROM {ticketing} r WHERE r.replyid = t.id ORDER BY r.id DESC LIMIT 1) AS note
FROM {ticketing} t JOIN {users} u ON u.login = t.`from`
WHERE t.status = 0 AND t.replyid IS NULL AND t.`to` IS NULL

-- table: equipment
SELECT COALESCE(NULLIF(o.serial, ''), o.mac) AS serial, o.login AS account, m.modelname AS model,
       CONCAT('pononu:', o.id) AS source
FROM {pononu} o JOIN {users} u ON u.login = o.login LEFT JOIN {switchmodels} m ON m.id = o.onumodelid
WHERE COALESCE(NULLIF(o.serial, ''), o.mac) <> ''

-- table: problems
SELECT 'the sum is not a number' AS problem, e.login AS account, NULL AS amount, false AS carried_over,
       false AS changes_bill, e.id AS source
FROM {entries} e WHERE e.amount IS NULL
UNION ALL
SELECT 'payments and corrections of users who were deleted', NULL, SUM(e.amount), false, false, 'payments'
FROM {entries} e LEFT JOIN {users} u ON u.login = e.login WHERE u.login IS NULL HAVING COUNT(*) > 0
UNION ALL
SELECT 'payments that changed no balance (MOCK) are left out', NULL, NULL, true, false, 'payments'
FROM {entries} e WHERE e.note LIKE 'MOCK:%' HAVING COUNT(*) > 0
UNION ALL
SELECT 'no fees were found, so the way of charging is Stargazer''s default: import them with the fees harvester',
       NULL, NULL, true, false, 'fees'
FROM {plan_fees} f HAVING COUNT(*) = 0
UNION ALL
SELECT CONCAT('a module charges ', SUBSTRING_INDEX(MAX(e.note), ':', 1), ': sell it as an add-on after the wave'),
       e.login, -SUM(e.amount), false, true, MAX(e.id)
FROM {entries} e JOIN {users} u ON u.login = e.login
WHERE e.recurs AND e.amount < 0 AND e.time > {today} - INTERVAL 35 DAY GROUP BY e.login, SUBSTRING_INDEX(e.note, ':', 1)
UNION ALL
SELECT 'the tariff has traffic prices: map it to an offering that has them', u.login, NULL, false, true,
       CONCAT('tariffs:', t.name)
FROM {users} u JOIN {tariffs} t ON t.name = u.Tariff
WHERE t.PriceDayA0 > 0 OR t.PriceDayB0 > 0 OR t.PriceNightA0 > 0 OR t.PriceNightB0 > 0
UNION ALL
SELECT 'a virtual service pays the user, uses the virtual balance, or is held twice: set it up after the wave', t.login,
       CAST(MAX(v.price) AS DECIMAL(18, 6)), false, true, CONCAT('vservices:', t.service)
FROM {tagged} t JOIN {users} u ON u.login = t.login JOIN {vservices} v ON v.id = t.service
LEFT JOIN {add_on_plans} p ON p.id = t.service
GROUP BY t.login, t.service HAVING MAX(p.id) IS NULL OR COUNT(*) > 1
UNION ALL
SELECT CONCAT_WS(' ', 'the task', w.action, NULLIF(w.param, ''), 'of', DATE(w.date), 'must be scheduled again'),
       w.login, NULL, false,
       w.action IN ('tariffchange', 'freeze', 'tagadd', 'tagdel', 'addcash', 'corrcash', 'setcash'),
       CONCAT('dealwithit:', w.id)
FROM {dealwithit} w JOIN {user_lines} l ON l.login = w.login
JOIN (SELECT login, action, MIN(date) AS date FROM {dealwithit} w WHERE date > {today} GROUP BY login, action) soonest
  ON soonest.login = w.login AND soonest.action = w.action
WHERE w.date > {today} AND w.action NOT IN ('noaction', 'reset') AND NOT (w.date = soonest.date AND
      (w.action = 'unfreeze' AND l.status = 'paused' OR w.action = 'tariffchange' AND l.next_tariff IS NULL))
UNION ALL
SELECT CASE WHEN l.kind = 'ip' THEN 'the login is the IP address, with the user''s password: check what the NAS sends'
            ELSE 'the NAS identifies the line by something that is not read: add an identifier after the wave' END,
       l.login, NULL, true, false, CONCAT('users:', l.login)
FROM {user_lines} l WHERE l.kind <> 'login' AND NOT l.by_mac AND l.status <> 'closed'
UNION ALL
SELECT 'the user is both frozen and disabled, and is carried over as paused', l.login, NULL, true, false,
       CONCAT('users:', l.login)
FROM {user_lines} l WHERE l.status = 'paused' AND l.disabled
UNION ALL
SELECT 'Stargazer would reduce the next fee for this month''s frozen days, and Meridian will not', l.login,
       CAST(t.Fee * LEAST(l.frozen_time / 86400 / DAY(LAST_DAY({today})), 1) AS DECIMAL(18, 2)), true, false,
       CONCAT('users:', l.login)
FROM {user_lines} l JOIN {tariffs} t ON t.name = l.tariff JOIN {calendar} c JOIN {full_fee} f
WHERE NOT l.frozen AND l.frozen_time >= 86400 AND COALESCE(t.period, 'month') = 'month' AND NOT c.spread
  AND NOT f.full_fee
UNION ALL
SELECT 'the user is frozen: Ubilling may go on charging the virtual services, and Meridian will not', a.login, NULL,
       true, false, CONCAT('vservices:', a.service)
FROM {add_ons} a JOIN {user_lines} l ON l.login = a.login WHERE a.held AND l.status = 'paused'
UNION ALL
SELECT 'the money does not cover the next fee: Stargazer would leave the line online, and Meridian will stop it',
       l.login, CAST(t.Fee - u.Cash - u.Credit AS DECIMAL(18, 2)), true, false, CONCAT('users:', l.login)
FROM {user_lines} l JOIN {users} u ON u.login = l.login JOIN {tariffs} t ON t.name = l.tariff
JOIN {debt_rule} d JOIN {calendar} c
WHERE d.into_debt = 'no' AND l.status = 'active'
  AND u.Cash + u.Credit < IF(c.spread AND COALESCE(t.period, 'month') = 'month', t.Fee / DAY(LAST_DAY({today})), t.Fee)
UNION ALL
SELECT CONCAT('the custom field ', t.name, ' is left out'), NULL, NULL, true, false, CONCAT('cftypes:', t.id)
FROM {cftypes} t WHERE t.id IN (SELECT typeid FROM {cfitems} i WHERE content <> '')

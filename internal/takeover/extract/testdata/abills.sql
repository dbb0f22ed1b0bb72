-- Invented rows, in the form in which ABillS writes them. The extract is of 2026-12-27 13:20 UTC.
CREATE TABLE tarif_plans (tp_id int, id int, name text, module text, month_fee int, activate_price int, age int, rad_pairs text);
INSERT INTO tarif_plans VALUES (2, 102, 'Small', 'Internet', 500, 0, 0, ''), (3, 103, 'Large', 'Internet', 800, 0, 0, ''), (7, 107, 'Films', 'Iptv', 150, 0, 0, ''),
(8, 108, 'Year', 'Internet', 0, 5000, 365, ''), (9, 109, 'Pairs', 'Internet', 300, 0, 0, 'Mikrotik-Rate-Limit=20M/20M');
CREATE TABLE intervals AS SELECT tp_id id, tp_id FROM tarif_plans WHERE tp_id IN (2, 3, 8);
CREATE TABLE trafic_tarifs AS SELECT 0 id, id interval_id, id * 10000 in_speed, id * 1000 out_speed FROM intervals;
CREATE TABLE users (uid int, id varchar(20), deposit int, activate date, credit int, credit_date date, bill_id int, password blob);
INSERT INTO users (uid, id, deposit) VALUES (1, 'tvunpaid', 100), (2, 'tvanniv', 100), (3, 'holdup', 398), (4, 'debtor', -600), (5, 'future', 600), (6, 'newline', 600),
(7, 'annual', 1), (8, 'pairs', 100), (9, 'twolines', 100), (10, 'credit', -600), (11, 'leaving', 2000), (12, 'odd', 100);
UPDATE users SET bill_id = uid, password = ENCODE(CONCAT(id, '-pw'), 'branch-key');
UPDATE users SET activate = '2027-01-15' WHERE id = 'future';
UPDATE users SET credit = 700, credit_date = '2027-01-05' WHERE id = 'credit';
CREATE TABLE bills AS SELECT uid id, deposit FROM users;
CREATE TABLE internet_main (id serial, uid int, tp_id int, disable int, activate date, expire date, cid text);
INSERT INTO internet_main (uid, tp_id, disable, activate, expire, cid) VALUES (1, 2, 5, NULL, NULL, ''), (2, 3, 0, '2026-12-03', NULL, ''), (3, 2, 3, NULL, NULL, ''),
(4, 3, 0, NULL, NULL, ''), (5, 2, 0, NULL, NULL, ''), (6, 2, 2, NULL, NULL, ''), (7, 8, 0, NULL, '2027-10-01', ''), (8, 9, 0, NULL, NULL, ''),
(9, 2, 0, NULL, NULL, '02:00:00:00:00:01'), (9, 3, 0, NULL, NULL, '02:00:00:00:00:02'), (10, 3, 0, NULL, NULL, ''), (11, 2, 0, NULL, '2027-01-01', ''), (12, 2, 42, NULL, NULL, '');
CREATE TABLE shedule (id serial, uid int, module text, type text, action text, y text, m text, d text);
INSERT INTO shedule (uid, module, type, action, y, m, d) VALUES (3, 'Internet', 'tp', '3:3', '2027', '02', '01'),
(3, 'Internet', 'tp', '3:9', '2027', '03', '01'), (4, 'Internet', 'status', '4:1', '2027', '01', '05');
CREATE TABLE payments (id int, bill_id int, date datetime, sum int);
CREATE TABLE fees (id serial, uid int, date datetime, sum int, method int, dsc text, bill_id int, last_deposit int);
INSERT INTO fees (uid, date, sum, method, dsc) VALUES (1, '2026-11-01', 500, 1, 'Internet: M/A'), (1, '2026-12-01', 150, 1, 'Iptv: M/A'),
(2, '2026-12-03', 800, 1, 'Internet: M/A Large (3) 2'), (2, '2026-12-20', 150, 1, 'Cinema: M/A Films (7)'), (3, '2026-11-01', 500, 1, 'Internet: M/A'), (3, '2026-12-26', 2, 1, 'Internet: hold up'),
(4, '2026-12-01', 800, 1, 'Internet: M/A'), (7, '2026-10-01', 5000, 0, 'Internet: activate'), (8, '2026-12-01', 300, 1, 'Internet: M/A'),
(9, '2026-12-01', 500, 1, 'Internet: M/A'), (9, '2026-12-01', 800, 1, 'Internet: M/A'), (10, '2026-12-01', 800, 1, 'Internet: M/A'), (11, '2026-12-01', 500, 1, 'Internet: M/A');
UPDATE fees SET bill_id = uid;
INSERT INTO payments SELECT uid, uid, '2026-09-30', deposit + (SELECT COALESCE(SUM(sum), 0) FROM fees WHERE fees.uid = users.uid) FROM users;

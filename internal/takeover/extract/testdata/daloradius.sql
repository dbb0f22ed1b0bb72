-- Invented rows, in the form in which daloRADIUS writes them. The extract is of 2026-12-27 13:20 UTC.
CREATE TABLE radcheck (id serial, username varchar(64), attribute text, op text, value text);
CREATE TABLE radgroupreply AS SELECT 1 id, 'basic' groupname, 'Mikrotik-Rate-Limit' attribute, ':=' op, '5M/20M' value;
CREATE TABLE billing_plans_profiles AS SELECT 'Monthly' plan_name, 'basic' profile_name;
CREATE TABLE billing_plans (id int, planName text, planType text, planCost text, planTax text, planRecurring text, planRecurringPeriod text);
INSERT INTO billing_plans VALUES (1, 'Monthly', 'Prepaid', '20', '10', 'Yes', 'Monthly'), (2, 'Firm', 'Postpaid', '50', '', 'Yes', 'Monthly'), (3, 'Pass', 'Prepaid', '15', '', 'No', 'Never');
CREATE TABLE userbillinfo (id int, username varchar(64), planName text, nextbill date);
INSERT INTO userbillinfo VALUES (1, 'passover', 'Pass', NULL), (2, 'noplanover', '', NULL), (3, 'pass', 'Pass', NULL), (4, 'noplan', '', NULL),
(5, 'expired', 'Monthly', '2027-01-01'), (6, 'prepaid', 'Monthly', '2026-11-01'), (7, 'postpaid', 'Firm', '2026-10-31'), (8, 'PIN1234', '', NULL),
(9, 'oddmethod', 'Monthly', '2027-01-01'), (10, 'markedpaid', 'Monthly', '2027-01-01'), (11, 'neverbilled', 'Monthly', '2026-10-05'), (12, 'off', 'Monthly', NULL);
CREATE TABLE userinfo AS SELECT id, username FROM userbillinfo;
CREATE TABLE radusergroup (username varchar(64), groupname varchar(64), priority int);
INSERT INTO radusergroup SELECT username, 'basic', 0 FROM userbillinfo;
INSERT INTO radusergroup VALUES ('off', 'daloRADIUS-Disabled-Users', -1);
INSERT INTO radcheck (username, attribute, op, value) SELECT username, 'Cleartext-Password', ':=', CONCAT(username, '-pw') FROM userbillinfo WHERE id <> 8;
INSERT INTO radcheck (username, attribute, op, value) VALUES ('PIN1234', 'Auth-Type', ':=', 'Accept'), ('passover', 'Expiration', ':=', '05 Dec 2026'),
('noplanover', 'Expiration', ':=', '20 Nov 2026'), ('pass', 'Expiration', ':=', '10 Jan 2027'), ('noplan', 'Expiration', ':=', '20 Jan 2027'), ('expired', 'Expiration', ':=', '10 Dec 2026');
CREATE TABLE invoice AS SELECT u.id * 100 + seq id, u.id user_id, MAKEDATE(2026, 1) + INTERVAL seq - 1 MONTH date, 5 status_id FROM userbillinfo u, seq_11_to_12 WHERE u.id IN (5, 6, 7, 9, 10);
CREATE TABLE invoice_items AS SELECT id, id invoice_id, IF(user_id = 7, 2, 1) plan_id, IF(user_id = 7, 50, 22) amount FROM invoice;
CREATE TABLE payment_type AS SELECT 1 id, 'Cash' value;
CREATE TABLE payment AS SELECT id, id invoice_id, amount, date, IF(id = 912, 99, 1) type_id FROM invoice JOIN invoice_items USING (id) WHERE user_id <> 10;

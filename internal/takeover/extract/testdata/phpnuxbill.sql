-- Invented rows, in the form in which phpNuxBill writes them. The extract is of 2026-12-27 13:20 UTC.
CREATE TABLE tbl_bandwidth AS SELECT 1 id, 10 rate_down, 'Mbps' rate_down_unit, 512 rate_up, 'Kbps' rate_up_unit;
CREATE TABLE tbl_plans (id int, name_plan text, type text, device text, price int DEFAULT 150, validity int DEFAULT 1, validity_unit text DEFAULT 'Months', id_bw int DEFAULT 1);
INSERT INTO tbl_plans (id, name_plan, type, device) VALUES (1, 'Router', 'PPPOE', 'MikrotikPppoe'), (2, 'Server', 'PPPOE', 'Radius'), (3, 'Spot', 'Hotspot', 'MikrotikHotspot');
CREATE TABLE tbl_customers (id int, username varchar(20), service_type text, balance int, plan int, password text, pppoe_username text, pppoe_password text);
INSERT INTO tbl_customers (id, username, service_type, balance, plan) VALUES (1, 'radius', 'PPPoE', 0, 2), (2, 'hotspot', 'Others', 0, 3), (3, 'router', 'Hotspot', 0, 1),
(4, 'saver', 'PPPoE', 250, 1), (5, 'giver', 'PPPoE', 50, 1), (6, 'taker', 'PPPoE', 0, 1), (7, 'lapsed', 'PPPoE', 200, 1);
UPDATE tbl_customers SET password = CONCAT(username, '-pw');
UPDATE tbl_customers SET pppoe_username = CONCAT(username, '@net'), pppoe_password = CONCAT('ppp-', username) WHERE id <= 3;
CREATE TABLE tbl_user_recharges AS SELECT id, id customer_id, plan plan_id, IF(id = 7, '2026-12-10', '2027-01-10') expiration, IF(id = 7, 'off', 'on') status FROM tbl_customers;
CREATE TABLE tbl_transactions (id serial, username text, price int, method text, type text, recharged_on date DEFAULT '2026-12-10');
INSERT INTO tbl_transactions (username, price, method, type) VALUES ('radius', 150, 'Cash - Admin', 'PPPOE'), ('hotspot', 150, 'Voucher - AB12', 'Hotspot'), ('router', 150, 'Paygate - QR', 'PPPOE'),
('saver', 400, 'Deposit - Admin', 'Balance'), ('saver', 150, 'Recharge Balance - Admin', 'PPPOE'), ('giver', 350, 'Deposit - Admin', 'Balance'), ('giver', 150, 'Customer - Balance', 'PPPOE'),
('taker', 150, 'giver - Balance', 'PPPOE'), ('lapsed', 200, 'Deposit - Admin', 'Balance');
CREATE TABLE tbl_payment_gateway (id int, username text, payment_channel text, plan_name text DEFAULT 'Router', price int DEFAULT 150, paid_date date DEFAULT '2026-12-10', status int DEFAULT 2);
INSERT INTO tbl_payment_gateway (id, username, payment_channel) VALUES (1, 'giver', 'Send Plan'), (2, 'taker', 'Received Plan');

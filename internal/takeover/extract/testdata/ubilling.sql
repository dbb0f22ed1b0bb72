-- Invented rows, with only some of Ubilling's tables and columns. The extract is of 2027-04-20.
CREATE TABLE tariffs (name varchar(40), Fee double, period varchar(9) DEFAULT 'month');
INSERT INTO tariffs VALUES ('Home', 300, 'month'), ('Fast', 450, 'month'), ('Day', 12, 'day');
CREATE TABLE speeds AS SELECT 'Home' tariff, '51200' speeddown, '10240' speedup UNION SELECT 'Fast', '1G', '1G';
CREATE TABLE users (login varchar(50) PRIMARY KEY, IP varchar(20), Cash double, Tariff varchar(40) DEFAULT 'Home',
  TariffChange varchar(40) DEFAULT '', Passive int DEFAULT 0, Down int DEFAULT 0, Credit double DEFAULT 0,
  CreditExpire int DEFAULT 0, Password varchar(20) DEFAULT 'pw');
INSERT INTO users (login, IP, Cash) VALUES ('ann', '10.0.0.1', 12345.67), ('debtor', '10.0.0.2', -600),
  ('ipoe', '10.0.1.3', 0), ('frozen', '10.0.0.4', 5), ('off', '*', 0), ('new', '10.0.0.6', 70);
UPDATE users SET TariffChange = 'Fast' WHERE login = 'ann';
UPDATE users SET Passive = 1 WHERE login = 'frozen';
UPDATE users SET Down = 1 WHERE login = 'off';
CREATE TABLE realname AS SELECT 'ann' login, 'Ганна Ліс' realname;
CREATE TABLE contracts AS SELECT 'ann' login, '1001' contract;
CREATE TABLE userreg AS SELECT 'new' login, TIMESTAMP '2027-04-10 09:00:00' date
  UNION SELECT 'frozen', TIMESTAMP '2025-05-05 09:00:00';
CREATE TABLE discounts AS SELECT 'ann' login, 10e0 percent;
CREATE TABLE networks AS SELECT 1 id, 'dhcpstatic' nettype;
CREATE TABLE nethosts AS SELECT '10.0.1.3' ip, 1 netid, '02:aa:00:00:00:03' mac;
CREATE TABLE nas AS SELECT 1 id, 1 netid, '192.0.2.1' nasip, 'bras' nasname, 'mikrotik' nastype
  UNION SELECT 2, 2, '192.0.2.2', 'spare', 'radius';
CREATE TABLE mlg_nascustom AS SELECT '192.0.2.2' ip, 'spare' name, 'chosen' secret;
CREATE TABLE tagtypes AS SELECT 7 id, 'IPTV' tagname;
CREATE TABLE vservices AS SELECT 1 id, 7 tagid, 80e0 price;
CREATE TABLE tags AS SELECT 'ann' login, 7 tagid;
CREATE TABLE dealwithit AS SELECT 1 id, 'frozen' login, DATE '2027-06-01' date, 'unfreeze' action, '' param
  UNION SELECT 2, 'ipoe', DATE '2027-05-05', 'freeze', '';
CREATE TABLE cashtype AS SELECT 1 id, 'Готівка' cashtype;
CREATE TABLE payments (id serial, login varchar(45), date datetime, summ varchar(45), note varchar(45),
  balance varchar(45) DEFAULT '0', cashtypeid int DEFAULT 1);
INSERT INTO payments (login, date, summ, note) VALUES ('ann', '2027-03-30', '400', ''),
  ('ann', '2027-03-31', '40', 'DISCOUNT:10'), ('ann', '2027-04-01', '-80', 'Service:1'),
  ('ipoe', '2027-02-01', '-80', 'Service:1'), ('ann', '2027-04-02', '1.2.3', ''), ('new', '2027-04-10', '100', ''),
  ('new', '2027-04-10', '500', 'MOCK:connection'), ('off', '2027-04-01', '-99', 'MEGOGO:2');
INSERT INTO payments (login, date, summ, note, balance) VALUES ('new', '2027-04-11', '70', 'BALANCESET:', '100');
CREATE TABLE fees (id serial, login varchar(45), date datetime, summ double, `from` double);
INSERT INTO fees (login, date, summ, `from`) VALUES ('ann', '2027-03-01', -300, 300), ('frozen', '2027-03-01', -300, 305),
  ('debtor', '2027-03-01', -300, 0);
-- April's fees are only in Stargazer's log.
CREATE TABLE logs_04_2027 (login varchar(40), text text);
INSERT INTO logs_04_2027 VALUES
  ('ann', '2027-04-01 00:00:01 -- Admin "a", 0.0.0.0: "cash" parameter changed from "440.000000" to "140.000000". Subscriber fee charge'),
  ('debtor', '2027-04-01 00:00:01 -- Admin "a", 0.0.0.0: "cash" parameter changed from "-300.000000" to "-600.000000". Subscriber fee charge'),
  ('ipoe', '2027-04-03 10:00:00 -- Admin "a", 0.0.0.0: "tariffName" parameter changed from "Fast" to "Home". '),
  ('ann', '2027-04-04 10:00:00 -- Connect, 10.0.0.1');
CREATE TABLE weblogs AS SELECT TIMESTAMP '2027-03-25 08:00:00' date, 'PASSIVE CHANGE (frozen) ON `1`' event;
CREATE TABLE ticketing (id int, date datetime, replyid int, status int, `from` varchar(9), `to` varchar(9), text text);
INSERT INTO ticketing VALUES (1, '2027-04-19', NULL, 0, 'ann', NULL, 'Slow'), (2, '2027-04-01', NULL, 1, 'ann', NULL, 'Done');
CREATE TABLE pononu AS SELECT 1 id, 'ann' login, 'HWTC0001' serial;

-- Invented logins, one for each rule of FreeRADIUS. The extract is of 2026-12-27 13:20 UTC.
CREATE TABLE radcheck (id serial, username varchar(64), attribute text, op text, value text);
CREATE TABLE radreply LIKE radcheck;
CREATE TABLE radgroupcheck (id serial, groupname varchar(64), attribute text, op text, value text);
CREATE TABLE radgroupreply LIKE radgroupcheck;
CREATE TABLE radusergroup (username varchar(64), groupname varchar(64), priority int);
CREATE TABLE radacct (radacctid serial, username text, acctstarttime datetime, acctstoptime datetime, nasipaddress text);
INSERT INTO radgroupcheck (groupname, attribute, op, value) VALUES
('off', 'Auth-Type', ':=', 'Reject'), ('over', 'Expiration', ':=', '1 Dec 2026'), ('open', 'Auth-Type', ':=', 'Accept'),
('elsewhere', 'NAS-IP-Address', '==', '192.0.2.9'), ('elsewhere', 'Auth-Type', ':=', 'Reject'), ('common', 'Simultaneous-Use', ':=', '2');
INSERT INTO radgroupreply (groupname, attribute, op, value) VALUES
('slow', 'Mikrotik-Rate-Limit', '=', '1M/2M'), ('fast', 'Mikrotik-Rate-Limit', ':=', '10M/20M'), ('common', 'Fall-Through', '=', 'Yes'),
('cisco', 'Cisco-AVPair', '+=', 'ip:sub-qos-policy-out=GOLD');
INSERT INTO radusergroup VALUES
('first', 'fast', 2), ('first', 'slow', 1), ('through', 'common', 1), ('through', 'fast', 2), ('unreached', 'slow', 1), ('unreached', 'off', 2),
('disabled', 'slow', 1), ('disabled', 'off', 0), ('ownwins', 'slow', 1), ('groupwins', 'fast', 1), ('nogroups', 'off', 1), ('groupend', 'over', 1),
('atnas', 'elsewhere', 1), ('atnas', 'slow', 2), ('policy', 'cisco', 1), ('template', 'fast', 1), ('guest', 'open', 1), ('emptygroup', 'nothing', 1), ('emptygroup', 'fast', 2);
INSERT INTO radcheck (username, attribute, op, value) VALUES
('first', 'Cleartext-Password', ':=', 'first-pw'), ('through', 'Cleartext-Password', ':=', 'through-pw'), ('unreached', 'Cleartext-Password', ':=', 'unreached-pw'),
('disabled', 'Cleartext-Password', ':=', 'disabled-pw'), ('ownwins', 'Cleartext-Password', ':=', 'ownwins-pw'), ('groupwins', 'Cleartext-Password', ':=', 'groupwins-pw'),
('nogroups', 'Cleartext-Password', ':=', 'nogroups-pw'), ('atnas', 'Cleartext-Password', ':=', 'atnas-pw'), ('policy', 'Cleartext-Password', ':=', 'policy-pw'),
('emptygroup', 'Cleartext-Password', ':=', 'emptygroup-pw'),
('groupend', 'Cleartext-Password', ':=', 'groupend-pw'), ('groupend', 'Expiration', ':=', '1 Mar 2027'),
('profile', 'Cleartext-Password', ':=', '"profile-pw"'), ('profile', 'User-Profile', ':=', 'template'),
('anyorder', 'Cleartext-Password', ':=', 'anyorder-pw'), ('anyorder', 'Expiration', ':=', '2027 JANUARY 5th 18:30'),
('iso', 'Cleartext-Password', ':=', 'iso-pw'), ('iso', 'Expiration', ':=', '2027-01-05'),
('compared', 'Cleartext-Password', '==', 'compared-pw'), ('equals', 'Cleartext-Password', '=', 'equals-pw'),
('old', 'User-Password', '==', 'old-pw'), ('oldonline', 'User-Password', '==', 'oldonline-pw'),
('noeffect', 'Cleartext-Password', ':=', 'noeffect-pw'), ('noeffect', 'Auth-Type', '==', 'Reject'),
('twice', 'Cleartext-Password', ':=', 'twice-pw'), ('twice', 'Cleartext-Password', ':=', 'later'),
('salted', 'SSHA-Password', ':=', 'dj2lH1ocucmj5OQsjP6mQrVx6FhOYUNs'), ('header', 'Password-With-Header', ':=', '{SSHA}dj2lH1ocucmj5OQsjP6mQrVx6FhOYUNs'),
('spent', 'Cleartext-Password', ':=', 'spent-pw'), ('spent', 'Max-All-Session', ':=', '3600'),
('hours', 'Cleartext-Password', ':=', 'hours-pw'), ('hours', 'Login-Time', ':=', 'Al0000-2359'),
('period', 'Cleartext-Password', ':=', 'period-pw'), ('period', 'Access-Period', ':=', '864000'),
('wispr', 'Cleartext-Password', ':=', 'wispr-pw'), ('garbled', 'Cleartext-Password', ':=', 'garbled-pw'), ('nopassword', 'Simultaneous-Use', ':=', '1');
INSERT INTO radreply (username, attribute, op, value) VALUES
('ownwins', 'Mikrotik-Rate-Limit', ':=', '3M/4M'), ('groupwins', 'Mikrotik-Rate-Limit', ':=', '3M/4M'), ('nogroups', 'Fall-Through', '=', 'No'),
('wispr', 'WISPr-Bandwidth-Max-Down', ':=', '8000000'), ('wispr', 'WISPr-Bandwidth-Max-Up', ':=', '1000000'), ('garbled', 'Mikrotik-Rate-Limit', ':=', 'quick');
INSERT INTO radacct (username, acctstarttime, acctstoptime, nasipaddress) VALUES
('atnas', '2026-12-20 10:00', '2026-12-20 12:00', '192.0.2.1'), ('oldonline', '2026-12-20 10:00', '2026-12-20 12:00', '192.0.2.1'),
('spent', '2026-12-20 10:00', '2026-12-20 12:00', '192.0.2.1'), ('period', '2026-12-20 10:00', '2026-12-20 12:00', '192.0.2.1');

package extract_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/internal/takeover/check"
	"meridian/internal/takeover/extract"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/pack"
)

// dirtyCase adds to a clean sample what years of use leave in a database.
type dirtyCase struct {
	system, script string
	facts          map[string]string // by login and fact
	problems       []string          // parts of "source amount carried text", one for each row of problems.csv
	lostFees       string            // the accounts and amounts of the findings fee-not-kept
	more           func(*testing.T, *mariadbtest.Server, extract.Options, *pack.Package)
}

func (c dirtyCase) run(t *testing.T, server *mariadbtest.Server) {
	data, _ := generate(t, c.system, true)
	o := load(t, server, c.system, append(data, c.script...))
	p, _ := run(t, o)
	for key, want := range c.facts {
		login, fact, _ := strings.Cut(key, " ")
		if got := facts(t, p, login)[fact]; got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	var problems []string
	for _, e := range all[pack.Problem](t, p) {
		problems = append(problems, fmt.Sprintln(e.Source, e.Amount, e.Carried, e.What))
	}
	text := strings.Join(problems, "")
	if len(problems) != len(c.problems) || strings.Contains(text, "s3cret") ||
		slices.ContainsFunc(c.problems, func(want string) bool { return !strings.Contains(text, want) }) {
		t.Errorf("problems:\n%swant %q", text, c.problems)
	}
	if got := lostFees(t, p); got != c.lostFees {
		t.Errorf("fees that are not kept: %q, want %q", got, c.lostFees)
	}
	for _, f := range findings(t, p) {
		if f.Rule == check.BalanceMismatch {
			t.Error(f.Message)
		}
	}
	if c.more != nil {
		c.more(t, server, o, p)
	}
}

func lostFees(t *testing.T, p *pack.Package) string {
	var list []string
	for _, f := range findings(t, p) {
		if f.Rule == check.FeeNotKept {
			list = append(list, fmt.Sprint(f.Accounts, f.Amount))
		}
	}
	return strings.Join(list, ", ")
}

func nuxBillWithTax(t *testing.T, server *mariadbtest.Server, o extract.Options, _ *pack.Package) {
	server.Exec(t, "phpnuxbill", `CREATE TABLE tbl_appconfig (id int, setting text, value text);
		INSERT INTO tbl_appconfig VALUES (1, 'enable_tax', 'yes'), (2, 'tax_rate', 'custom'), (3, 'custom_tax_rate', '11');
		ALTER TABLE tbl_customers ADD IF NOT EXISTS auto_renewal int; UPDATE tbl_customers SET auto_renewal = (id = 1)`)
	p, _ := run(t, o)
	f := facts(t, p, "u000001") // 12.00 with 11%, and 5.00 to which no tax is added
	if got := fmt.Sprintln(f["price"], f["tax"], lostFees(t, p)); got != "18.32/1 month 11 [1] 150.00, [2] 9.50, [1] 1.32\n" {
		t.Errorf("with tax: %s", got)
	}
	server.Exec(t, "phpnuxbill", `UPDATE tbl_appconfig SET value = 'some' WHERE id = 3`)
	refused(t, o, "tax_rate in tbl_appconfig")
}

func dirtyCases() []dirtyCase {
	return []dirtyCase{{
		system: "freeradius",
		script: `DELETE FROM radcheck WHERE attribute = 'Expiration' AND username IN ('u000002', 'u000003');
			INSERT INTO radcheck (username, attribute, op, value) VALUES ('U000001 ', 'Auth-Type', ':=', 'Reject'), ('u000001', 'MD5-Password', ':=', 'ab'),
				('u000002', 'Expiration', ':=', 'December 31 2027 18:30'), ('u000003', 'Expiration', ':=', 'soon'),
				('salted', 'PBKDF2-Password', ':=', 's3cret'),
				('u000004', 'Calling-Station-Id', '==', '0200.00ab.cdef'), ('u000005', 'Calling-Station-Id', '!=', '02-00-00-00-00-01');
			INSERT INTO radreply (username, attribute, op, value) VALUES ('gone', 'Framed-IP-Address', '=',
			'192.0.2.9'), ('u000002', 'Mikrotik-Rate-Limit', '=', '512k/1.5M 2M/4M');
			INSERT INTO nas (nasname, secret) VALUES ('bras.example', 's3cret');
			INSERT INTO radacct (username, acctstarttime, acctupdatetime) VALUES ('u000001', '0000-00-00', NULL), ('u000001', '2027-01-01', '2027-01-02');`,
		facts: map[string]string{"u000001 status": "blocked", "u000001 password": "pw-u000001",
			"u000002 paid": "2027-12-31 17:30:00", "u000002 speed": "1500 512",
			"u000004 mac": "02:00:00:AB:CD:EF", "u000005 mac": ""},
		problems: []string{
			`true FreeRADIUS 3 refuses the Expiration "soon"`, "PBKDF2-Password", "no password", "!=", `"gone"`,
			"bras.example", "no start", "lost its Stop",
		},
		more: func(t *testing.T, server *mariadbtest.Server, o extract.Options, _ *pack.Package) {
			refused(t, options("utm5", o.Source), "no table users")
			refused(t, options("freeradius", "mysql://root:s3cret@"+server.Address+"/freeradius"), "Access denied")
			refused(t, options("freeradius", "root:s3cret@tcp("+server.Address+")/freeradius"), "not a database URL")
		},
	}, {
		system: "daloradius",
		script: `UPDATE userinfo SET firstname = 'سلمى' WHERE id = 1;
			UPDATE userinfo SET firstname = 'Èâàí' WHERE id = 3; UPDATE userinfo SET firstname = 'João Müller' WHERE id = 4;
			UPDATE payment SET notes = 'card 4111 1111 1111 1111, order 4111111111111112' WHERE id = 100;
			DELETE FROM payment WHERE id DIV 100 = 2; DELETE FROM invoice WHERE id DIV 100 = 2; DELETE FROM invoice_items WHERE invoice_id DIV 100 = 2;
			INSERT INTO invoice VALUES (7, 7, '2027-04-02', 3); INSERT INTO invoice_items (invoice_id, amount) VALUES (7, 70), (8, 80);
			UPDATE billing_plans SET planTax = '20';
			INSERT INTO billing_plans (id, planName, planCost) VALUES (9, 'Odd', '1,500');`,
		facts: map[string]string{"u000001 name": "سلمى", "u000003 name": "Èâàí", "u000004 name": "João Müller", "u000002 balance": "0.00",
			"u000001 tax": "20"},
		problems: []string{"invoice:7 70.00 false", "invoice_items 80.00 false", `"1,500"`},
		more: func(t *testing.T, server *mariadbtest.Server, _ extract.Options, p *pack.Package) {
			if in := all[pack.Invoice](t, p); in[0].Number != "1" || in[0].Open != 300e6 || in[1].Number != "2" || in[1].Open != -300e6 {
				t.Errorf("an invoice and the negative one that cancels it: %+v", in[:2])
			}
			if note := all[pack.Payment](t, p)[0].Note; note != "card [card number], order 4111111111111112" {
				t.Errorf("the note is %q", note)
			}
			// This user can write nothing, and selecting the card number fails.
			server.Exec(t, "daloradius", `RENAME TABLE userbillinfo TO payers;
				CREATE VIEW userbillinfo AS SELECT id, username, planName, nextbill, (SELECT creditcardnumber FROM payers) creditcardnumber FROM payers;
				GRANT SELECT ON daloradius.* TO reader@'127.%' IDENTIFIED BY 'p@ss/word'`)
			o := options("freeradius", "mysql://reader@"+server.Address+"/daloradius")
			o.Password = "p@ss/word"
			if again, _ := run(t, o); !slices.Equal(all[pack.Account](t, again), all[pack.Account](t, p)) {
				t.Error("a read-only user got other accounts")
			}
		},
	}, {
		system: "abills",
		script: `INSERT INTO companies VALUES (1, 'Mill Ltd', 900, 20); INSERT INTO bills VALUES (900, -7.123456, 0), (901, 5, 3), (902, 6, 0);
			INSERT INTO fees VALUES (1, 1, 900, '2027-04-01', 10, 2.876544, 1, '');
			ALTER TABLE companies ADD bank_account text DEFAULT 'XX01'; UPDATE users SET reduction_date = '2027-07-01' WHERE uid = 3;
			INSERT INTO tarif_plans VALUES (90, 190, 'Iptv', 'Films', 4, 0, 0, 0);
			CREATE TABLE iptv_main AS SELECT 1 uid, 90 tp_id, 0 disable UNION SELECT 3, 90, 1;
			UPDATE users SET reduction = -10, reduction_date = '2027-01-01' WHERE uid = 6;
			UPDATE users SET company_id = 1 WHERE uid < 3;
			UPDATE users SET ext_bill_id = 901, reduction = 12.5, credit = 50, credit_date = '2027-01-01', registration = '2019-02-00' WHERE uid = 3;
			UPDATE users_pi SET fio = CAST('Пётр' AS BINARY) WHERE uid = 3; UPDATE users_pi SET fio = LEFT(CAST('Светлана' AS BINARY), 11) WHERE uid = 4;
			UPDATE internet_main SET login = 'own', password = ENCODE('пароль', 'branch-key'), disable = 3 WHERE id = 4;
			UPDATE payments SET date = '0000-00-00' WHERE id = 501;
			DELETE FROM payments WHERE uid IN (6, 32) AND date < '2027-02-01'; DELETE FROM fees WHERE uid IN (6, 32) AND date < '2027-02-01';
			UPDATE tarif_plans SET month_fee = 0, day_fee = 0.6 WHERE tp_id = 2;`,
		facts: map[string]string{"u000001 balance": "-7.123456", "u000002 name": "Mill Ltd", "u000002 credit": "20.00", "u000003 price": "30.00/1 month",
			"u000003 discount": "12.5% 0.00 until 2027-07-01", "u000001 payers": "XX01", "u000006 price": "33.00/1 month",
			"u000003 credit": "0.00", "u000003 name": "Пётр", "own name": "Светл", "own password": "пароль", "own status": "paused",
			"u000005 price": "0.60/1 day", "u000005 paid": "2027-04-01 22:00:00"},
		problems: []string{"bills:901 5.00 false a bonus", "bills:902 6.00 false", "2019-02-00", "payments:501 18.00 false",
			"of the module Iptv", `iptv_main:1 4.00 false the service "Films"`},
		lostFees: "[900] 4.00",
		more: func(t *testing.T, server *mariadbtest.Server, o extract.Options, p *pack.Package) {
			server.Exec(t, "abills",
				"RENAME TABLE internet_main TO dv_main, internet_log TO dv_log, internet_online TO dv_calls; "+
					"UPDATE dv_main SET tp_id = tp_id + 99")
			if old, _ := run(t, o); fmt.Sprint(facts(t, old, "u000010")) != fmt.Sprint(facts(t, p, "u000010")) {
				t.Errorf("the Dv module gave %v", facts(t, old, "u000010"))
			}
			o.Key = "s3cret"
			refused(t, o, "passwords are unreadable")
			o.Encoding = ""
			refused(t, o, "users_pi:2 has text that is not utf-8: pass --encoding")
		},
	}, {
		system: "utm5",
		script: `CREATE TABLE old_movements AS SELECT id, account_id, incoming_rest, outgoing_rest, discount_date,
			slink_id FROM discount_transactions_all WHERE id % 100 IN (3, 4);
			DELETE FROM discount_transactions_all WHERE id % 100 < 5 AND account_id < 30 OR id % 100 IN (3, 4);
			CREATE TABLE archives AS SELECT 1 id, 1 table_type, 'old_movements' table_name UNION SELECT 2, 1, 'other.gone';
			CREATE TABLE credits AS SELECT 1 id, 1 account_id,
			1 payment_trans_id; INSERT INTO payment_transactions (id, account_id, payment_absolute) VALUES (1, 1, 99);
			INSERT INTO dialup_service_links VALUES (10, 'first', 'x', '', 0), (1, 'deleted', 'x', '', 1); UPDATE ip_groups SET ip = -1062731519 WHERE id = 1;
			DELETE FROM discount_transactions_all WHERE account_id = 3; DELETE FROM old_movements
			WHERE account_id = 3; DELETE FROM payment_transactions WHERE account_id = 3;
			INSERT INTO discount_transactions_all VALUES (1, 3, 0, -19.5, 19.5, UNIX_TIMESTAMP('2027-04-20'),
			3); UPDATE accounts SET balance = -19.5, is_blocked = 16 WHERE id = 3;
			INSERT INTO periodic_services_data VALUES (900, 5, 0); INSERT INTO service_links VALUES (900, 5, 900, 0, 0);
			CREATE TABLE periodic_service_links AS SELECT 6 id, 0.5 cost_coef;
			CREATE TABLE invoices AS SELECT seq id, 3 account_id, 1800000000 invoice_date FROM seq_1_to_3;
			CREATE TABLE invoice_entry AS SELECT id, id invoice_id, 10 sum_cost, 2 tax_amount FROM invoices;`,
		facts: map[string]string{"first price": "12.00/1 month", "u000010 price": "0.00/1 month", "u000010 ip": "192.168.1.1",
			"u000006 price": "30.00/1 month", "u000006 discount": "% 15.00 until -", "u000006 tax": "20",
			"u000003 paid": "2027-04-20 22:00:00", "u000003 status": "blocked"},
		problems: []string{"other.gone", "99.00 was only promised", `"first" pays`, "block code 16", "has no login"},
		lostFees: "[5] 6.00",
		more: func(t *testing.T, _ *mariadbtest.Server, o extract.Options, p *pack.Package) {
			if in := all[pack.Invoice](t, p); len(in) != 2 || in[0].Open != 12e6 || in[1].Open != 7.5e6 {
				t.Errorf("invoices: %+v", in)
			}
			if _, summary := run(t, o); !strings.Contains(fmt.Sprint(summary.Notes), "69 amounts were rounded to six decimals, by -0.000000000690") {
				t.Errorf("notes: %q", summary.Notes)
			}
		},
	}, {
		system: "phpnuxbill",
		script: `INSERT INTO tbl_customers_fields VALUES (1, 1, 'TV Bill', '5'), (2, 1, 'Router Bill', '50:3'), (3, 1, 'Cable Bill', '50:0'),
				(4, 1, 'Pole No', '17'), (5, 2, 'Invoice', '9.50'), (6, 1, 'Invoice', '0');
			UPDATE tbl_customers SET email = '1', phonenumber = '0', pppoe_username = '', pppoe_password = '', balance = -4 WHERE id = 2;
			DELETE FROM tbl_transactions WHERE user_id = 2;
			INSERT INTO tbl_transactions VALUES (1, 'web-u000002', 0, 'Home', '18,50', '2027-04-01', '12:00', 'Cash - Anna', 'PPPOE', 1);
			CREATE TABLE tbl_payment_gateway AS SELECT 1 id, 'web-u000002' username, 'Send Balance' plan_name,
			'4' price, '2027-04-02 12:00:00' paid_date, 2 status;
			CREATE TABLE tbl_voucher AS SELECT 1 id, 3 id_plan, '0' status, 's3cret' code;`,
		facts: map[string]string{"u000001 price": "17.00/1 month", "web-u000002 contact": "", "web-u000002 password": "self-care",
			"u000001 fields": "&map[pole_no:17]",
			"web-u000002 history": "2027-04-01 10:00:00 +0000 UTC 18.50 cash anna\n" +
				"2027-04-02 10:00:00 +0000 UTC -4.00 transfer \n2027-04-01 10:00:00 +0000 UTC 18.50 fee\n"},
		problems: []string{"150.00 false 3 instalments", "9.50 false the next postpaid bill", "tbl_voucher:1 30.00 false"},
		lostFees: "[1] 150.00, [2] 9.50",
		more:     nuxBillWithTax,
	}, {
		system: "mikrotik",
		script: `add comment="\C8\E2\E0\ED \"12\"" name=a password="a\
			\_b\$c\\" profile=\
			20M remote-address=192.0.2.10 caller-id=192.168.100.200
			add name=broken password="s3cret
			add name=a password=s3cret
			/ip hotspot user
			add name=other
			/ppp/secret/add disabled=yes name=b !routes
			/ppp profile set *0 rate-limit=5M/20M
			/ppp secret add name=cut \`,
		facts: map[string]string{
			"a name": `Иван "12"`, "a password": `a b$c\`, "a plan": "20M", "a ip": "192.0.2.10", "b status": "blocked",
			"b speed": "20000 5000",
		},
		problems: []string{`"20M" has no speed`, "not one MAC", "quote is not closed", "an earlier one", "no password", "ends in the middle"},
		more: func(t *testing.T, _ *mariadbtest.Server, _ extract.Options, _ *pack.Package) {
			refused(t, load(t, nil, "mikrotik", []byte("/ppp secret\nadd name=a\n")), "show-sensitive")
			refused(t, load(t, nil, "mikrotik", nil), "no readable /ppp secret")
		},
	}}
}

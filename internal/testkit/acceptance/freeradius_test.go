package acceptance

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/database/embedded"
	"meridian/internal/pure/mschap"
)

const (
	oldPassword = "the-old-password"
	oldSecret   = "the-old-server's-secret"
)

// oldConfig has the order of modules of Debian's default site.
const oldConfig = `prefix = /usr
libdir = @ROOT@/usr/lib/freeradius
run_dir = ${confdir}
logdir = ${confdir}
pidfile = ${confdir}/pid
proxy_requests = no
log {
	destination = files
	file = ${confdir}/radius.log
	auth = yes
	auth_badpass = yes
	auth_goodpass = yes
}
security {
	reject_delay = 0
}
thread pool {
	start_servers = 2
	max_servers = 4
	min_spare_servers = 1
	max_spare_servers = 4
}
client all {
	ipaddr = 127.0.0.0/8
	secret = "@SECRET@"
}
modules {
	pap {
	}
	expiration {
	}
	sql {
		driver = rlm_sql_postgresql
		radius_db = "@DATABASE@"
		sql_user_name = "%{User-Name}"
		authorize_check_query = "SELECT id, username, attribute, value, op FROM radcheck WHERE username = '%{SQL-User-Name}' ORDER BY id"
		authorize_reply_query = "SELECT id, username, attribute, value, op FROM radreply WHERE username = '%{SQL-User-Name}' ORDER BY id"
		group_membership_query = "SELECT groupname FROM radusergroup WHERE username = '%{SQL-User-Name}' ORDER BY priority"
		authorize_group_check_query = "SELECT id, groupname, attribute, value, op FROM radgroupcheck WHERE groupname = '%{SQL-Group}' ORDER BY id"
		authorize_group_reply_query = "SELECT id, groupname, attribute, value, op FROM radgroupreply WHERE groupname = '%{SQL-Group}' ORDER BY id"
		pool {
			start = 1
			min = 1
			max = 4
			spare = 4
		}
	}
}
server old {
	listen {
		type = auth
		ipaddr = @ADDRESS@
		port = 1812
	}
	authorize {
		if (&User-Name == "in-a-file") {
			update control {
				&Cleartext-Password := "@PASSWORD@"
			}
		}
		sql
		expiration
		pap
	}
	authenticate {
		Auth-Type PAP {
			pap
		}
	}
}
`

// oldUser is a generated login of the old system.
type oldUser struct {
	login, traits string
	// An exotic user cannot be carried over, which Meridian must say.
	exotic bool
}

// passwordForms returns attributes and values for oldPassword.
func passwordForms(t *testing.T) [][2]string {
	pw, salt := []byte(oldPassword), []byte("pepper")
	salted := append([]byte(oldPassword), salt...)
	md, sha, saltedSHA, saltedMD := md5.Sum(pw), sha1.Sum(pw), sha1.Sum(salted), md5.Sum(salted)
	nt, err := mschap.NTHash(oldPassword)
	if err != nil {
		t.Fatal(err)
	}
	crypt := func(salt string) string {
		out, err := exec.CommandContext(t.Context(), "perl", "-e", "print crypt($ARGV[0], $ARGV[1])", oldPassword, salt).Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	b64 := base64.StdEncoding.EncodeToString
	return [][2]string{
		{"Cleartext-Password", oldPassword}, {"NT-Password", fmt.Sprintf("%X", nt[:])}, {"MD5-Password", fmt.Sprintf("%x", md)},
		{"SHA-Password", fmt.Sprintf("%x", sha)}, {"SHA2-Password", fmt.Sprintf("%x", sha256.Sum256(pw))},
		{"Crypt-Password", crypt("$1$saltsalt$")}, {"Crypt-Password", crypt("$6$saltsalt$")}, {"Cleartext-Password", oldPassword},
		{"Crypt-Password", crypt("ab")}, {"NT-Password", fmt.Sprintf("0x%x", nt[:])}, {"MD5-Password", b64(md[:])},
		{"SSHA-Password", b64(append(saltedSHA[:], salt...))}, {"SMD5-Password", b64(append(saltedMD[:], salt...))},
		{"Password-With-Header", "{SHA}" + b64(sha[:])}, {"Password-With-Header", "{clear}" + oldPassword},
		{"User-Password", oldPassword}, {"Auth-Type", "Accept"},
	}
}

// oldDatabase returns the script of a database with generated users.
func oldDatabase(t *testing.T, count int) (script string, users []oldUser) {
	var sql strings.Builder
	for table, owner := range map[string]string{"radcheck": "username", "radreply": "username", "radgroupcheck": "groupname", "radgroupreply": "groupname"} {
		fmt.Fprintf(&sql, "CREATE TABLE %s (id serial PRIMARY KEY, %s text, attribute text, op text, value text);\n", table, owner)
	}
	sql.WriteString("CREATE TABLE radusergroup (id serial PRIMARY KEY, username text, groupname text, priority integer);\n")
	row := func(table, owner, attribute, op, value string) {
		fmt.Fprintf(&sql, "INSERT INTO %s VALUES (DEFAULT, '%s', '%s', '%s', '%s');\n", table, owner, attribute, op, value)
	}
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format("02 Jan 2006") }
	const rate = "Mikrotik-Rate-Limit"
	row("radgroupreply", "slow", rate, "=", "2M/10M")
	row("radgroupreply", "fast", rate, ":=", "20M/100M 40M/200M 15M/80M 8/8")
	row("radgroupreply", "through", rate, "=", "5M/30M")
	row("radgroupreply", "through", "Fall-Through", "=", "Yes")
	row("radgroupreply", "slow", "Framed-Pool", "=", "homes")
	row("radgroupreply", "fast", "Service-Type", "=", "Framed-User")
	row("radgroupcheck", "disabled", "Auth-Type", ":=", "Reject")
	row("radgroupcheck", "trial", "Expiration", ":=", day(-9))
	row("radgroupreply", "trial", rate, "=", "512k/1M")
	groups := []string{"slow", "fast", "through", "slow", "fast", "through", "disabled", "trial", "empty"}
	random, forms := rand.New(rand.NewPCG(1, 2)), passwordForms(t)
	for n := range count {
		form := forms[n%len(forms)]
		u := oldUser{login: fmt.Sprintf("user%03d", n), traits: form[0] + " " + form[1]}
		row("radcheck", u.login, form[0], ":=", form[1])
		sometimes := func(oneIn int, table, attribute, op, value string) {
			if random.IntN(oneIn) == 0 {
				row(table, u.login, attribute, op, value)
				u.traits += fmt.Sprint(", ", attribute, op, value)
			}
		}
		sometimes(2, "radcheck", "Expiration", ":=", day([]int{-40, -2, 3, 20, 400}[random.IntN(5)]))
		if form[0] != "Auth-Type" {
			sometimes(10, "radcheck", "Auth-Type", ":=", "Reject")
		}
		sometimes(5, "radreply", rate, []string{"=", ":="}[n%2], "3M/7M 4M/10M 2M/5M 16/16")
		sometimes(5, "radreply", "Framed-IP-Address", ":=", fmt.Sprint("10.9.0.", n+1))
		sometimes(12, "radreply", "Fall-Through", "=", "No")
		sometimes(6, "radreply", "Framed-Pool", ":=", "public")
		sometimes(6, "radreply", "Filter-Id", "=", "no-smtp")
		sometimes(6, "radreply", "Mikrotik-Address-List", "+=", "kids")
		for _, priority := range random.Perm(random.IntN(4)) {
			group := groups[random.IntN(len(groups))]
			fmt.Fprintf(&sql, "INSERT INTO radusergroup VALUES (DEFAULT, '%s', '%s', %d);\n", u.login, group, priority)
			u.traits += fmt.Sprint(", ", group, "@", priority)
		}
		users = append(users, u)
	}
	row("radcheck", "zz-last", "Cleartext-Password", ":=", oldPassword)
	return sql.String(), append(users, oldUser{login: "zz-last"}, oldUser{login: "in-a-file", traits: "no row of the database", exotic: true})
}

// startFreeRADIUS serves a database on an address. It returns the database's URL and the authentication log.
func startFreeRADIUS(t *testing.T, ip, script string) (url, log string) {
	root, dir := "", t.TempDir()
	if _, err := os.Stat("/usr/lib/freeradius/rlm_sql_postgresql.so"); err != nil {
		root = "/usr/local/lib/meridian-freeradius" // see ops/setup.sh
	}
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer = filepath.Join(t.TempDir(), "store"), embedded.Postgres
	store, err := embedded.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	psql := exec.CommandContext(t.Context(), "psql", "-q1", "-v", "ON_ERROR_STOP=1", "-f", "-", store.URL())
	psql.Stdin = strings.NewReader(script)
	if out, err := psql.CombinedOutput(); err != nil {
		t.Fatalf("psql: %v\n%s", err, out)
	}
	config := strings.NewReplacer("@ROOT@", root, "@SECRET@", oldSecret, "@DATABASE@", store.URL(), "@ADDRESS@", ip,
		"@PASSWORD@", oldPassword).Replace(oldConfig)
	if err := os.WriteFile(filepath.Join(dir, "radiusd.conf"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	server := startBuild(t, "env", "TZ=UTC", root+"/usr/sbin/freeradius", "-f", "-d", dir)
	t.Cleanup(func() {
		server.signal(syscall.SIGKILL)
		<-server.done
	})
	log = filepath.Join(dir, "radius.log")
	eventually(t, patience, func() error {
		if text, _ := os.ReadFile(log); !strings.Contains(string(text), "Ready to process requests") {
			return fmt.Errorf("FreeRADIUS has not started; run `make setup` to install it: %s%s", text, server.output())
		}
		return nil
	})
	return store.URL(), log
}

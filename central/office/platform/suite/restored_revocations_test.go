package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/platform/restored"
	"meridian/central/office/testkit"
)

// backUp copies the tables that give access. The function that it returns puts them back, and records a restore.
func backUp(c *testkit.World) (restore func(restored.Restore)) {
	awaitFeed(c)
	rows, columns := map[string]string{}, map[string]string{}
	for table := range strings.FieldsSeq(`revocations operators roles staff_credentials regional_grants
		region_settings leads card_tokens portal_passwords notification_recipients payment_agents mass_changes
		voucher_batches counters feed_rows feed_heads`) {
		rows[table] = c.Text(`SELECT coalesce(json_agg(t), '[]')::TEXT FROM ` + table + ` AS t`)
		columns[table] = c.Text(`SELECT string_agg(quote_ident(column_name), ', ') FROM information_schema.columns
			WHERE table_schema = current_schema() AND table_name = $1 AND is_generated = 'NEVER'`, table)
	}
	return func(r restored.Restore) {
		awaitFeed(c)
		c.Server.Close()
		database, err := cockroach.Open(c.T.Context(), c.Config.StoreURL, cockroach.DefaultConfig())
		testkit.Must(c.T, err)
		defer database.Close()
		testkit.Must(c.T, database.Do(c.T.Context(), "test", func(ctx context.Context, tx store.Tx) error {
			for table, saved := range rows {
				if _, err := db.Exec(ctx, tx, "test", `DELETE FROM `+table); err != nil {
					return err
				}
				insert := fmt.Sprintf(`INSERT INTO %[1]s (%[2]s) SELECT %[2]s
					FROM json_populate_recordset(NULL::%[1]s, $1::TEXT::JSON)`, table, columns[table])
				if _, err := db.Exec(ctx, tx, "test", insert, saved); err != nil {
					return err
				}
			}
			return restored.Record(ctx, tx, time.Now(), r)
		}))
		c.Centre = testkit.Serve(c.T, c.Config)
	}
}

func awaitFeed(c *testkit.World) {
	c.Await("the feed is numbered", func() bool { return c.Number(`SELECT count(*) FROM feed_pending`) == 0 })
}

func withErasureFile(t *testing.T) func(*central.Config) {
	return func(cfg *central.Config) { cfg.Backups.ErasureFile = filepath.Join(t.TempDir(), "erasures") }
}

func statusOf(c *testkit.World, user testkit.User, path string) int {
	return testkit.NewClient(c.T, c.URL, user.Token).Do(http.MethodGet, path, "", nil).Status
}

func TestRevocationsOutliveARestore(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, withErasureFile(t))
	anna := c.Subscriber("Anna", "anna", "north", "")
	c.Post("/v1/roles", `{"name":"reader","permissions":["customers:read","books:read","money:read"]}`, nil)
	dismissed, demoted := c.User("dismissed", access.Admin), c.User("demoted", access.Finance)
	robbed, reader := c.User("robbed", access.Finance), c.User("reader", "reader")
	loyal := c.User("loyal", access.Finance)
	c.Post("/v1/users/robbed/sign-in/password", `{"password":"the stolen password"}`, nil)
	c.User("nina", access.NOC).Post("/v1/regional-credentials", `{"region":"north"}`, nil)
	c.Post("/v1/terminals/agents", `{"id":"kiosk","name":"Kiosk","secret":"the stolen secret"}`, nil)
	var lead, change struct{ ID, State string }
	c.Post("/v1/leads", `{"name":"Leo","phone":"+15550109911"}`, &lead)
	c.Post("/v1/mass-changes", `{"action":"tag","tag":"vip","reason":"a test","list":"customers","all":true}`, &change)
	c.Await("the preview", func() bool { return c.Text(`SELECT state FROM mass_changes`) == "ready" })
	c.Exec(`INSERT INTO card_tokens (account, gateway, sealed, saved_at) VALUES ($1, 'stripe', 'x', $2)`, anna.Account,
		c.Now())
	c.Exec(`INSERT INTO portal_passwords (customer, hash) VALUES ($1, 'stolen')`, anna.Customer)
	c.Exec(`INSERT INTO notification_recipients (customer, chat) VALUES ($1, 'stolen')`, anna.Customer)
	restore := backUp(c)

	const batch = `{"name":"Ten","amount":"10","currency":"EUR","size":1,"expires":"2099-01-01"}`
	for _, request := range [][2]string{
		{"/v1/users/dismissed/disable", `{}`},
		{"/v1/users/demoted", `{"role":"agent"}`},
		{"/v1/users/robbed/token", `{}`},
		{"/v1/users/robbed/sign-in/password", `{"password":"quite another password"}`},
		{"/v1/roles/reader", `{"permissions":["customers:read"],"limits":{}}`},
		{"/v1/regional-credentials/revoke", `{"region":"north","login":"nina"}`},
		{"/v1/regions/revoke-certificate", `{"region":"south","node":"all","reason":"stolen"}`},
		{"/v1/terminals/agents/kiosk", `{"name":"Kiosk","secret":"quite another secret"}`},
		{"/v1/leads/" + lead.ID + "/delete", `{}`},
		{"/v1/accounts/" + anna.Account + "/saved-card/remove", `{}`},
		{"/v1/customers/" + anna.Customer + "/portal/reset", `{}`},
		{"/v1/mass-changes/" + change.ID + "/cancel", `{}`},
		{"/v1/voucher-batches", batch},
	} {
		c.Post(request[0], request[1], nil)
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		return loginrules.HandedOver(ctx, c.Env, tx, anna.Subscription, time.Now())
	})
	const password = `SELECT max(password) FROM staff_credentials`
	const agent = `SELECT encode(secret, 'hex') FROM payment_agents`
	want := map[string]string{
		password: c.Text(password), agent: c.Text(agent),
		`SELECT count(secret_hash)::TEXT FROM regional_grants`:                             "0",
		`SELECT count(*)::TEXT FROM region_settings WHERE kind = 'certificate-revocation'`: "1",
		`SELECT count(*)::TEXT FROM region_settings WHERE kind = 'login-handover'`:         "1",
		`SELECT count(*)::TEXT FROM leads`:                                                 "0",
		`SELECT count(*)::TEXT FROM card_tokens`:                                           "0",
		`SELECT count(*)::TEXT FROM portal_passwords`:                                      "0",
		`SELECT count(chat)::TEXT FROM notification_recipients`:                            "0",
		`SELECT state FROM mass_changes`:                                                   "cancelling",
	}
	restore(restored.Restore{})

	for query, value := range want {
		c.Equal(query, c.Text(query), value)
	}
	for user, status := range map[*testkit.User]int{
		&dismissed: http.StatusUnauthorized, &robbed: http.StatusUnauthorized,
		&demoted: http.StatusForbidden, &reader: http.StatusForbidden, &loyal: http.StatusOK,
	} {
		c.Equal(user.Principal.Login, statusOf(c, *user, restored.HoldsPath), status)
	}
	c.Equal("north refuses the dismissed user", revokedIn(c, "north", dismissed), true)
	c.Equal("staff who wait", c.Waiting("staff"), int64(-1))
	var next struct{ Number int }
	c.Post("/v1/voucher-batches", batch, &next)
	c.Equal("the next batch", next.Number, 2)
	c.Release("background", false)
	c.Await("the change is withdrawn", func() bool { return c.Text(`SELECT state FROM mass_changes`) == "cancelled" })
}

func TestStaffWaitUnlessTheFileCoversTheRestore(t *testing.T) {
	t.Parallel()
	for name, how := range map[string]struct {
		file    func(kept []byte) []byte
		restore restored.Restore
	}{
		"the file is lost": {file: func([]byte) []byte { return nil },
			restore: restored.Restore{Region: "north"}},
		"the file is from a backup": {file: restored.RevocationsForBackup},
		"the machine may be an image": {file: func(kept []byte) []byte { return kept },
			restore: restored.Restore{WithFiles: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := testkit.Start(t, withErasureFile(t))
			dismissed, loyal := c.User("dismissed", access.Admin), c.User("loyal", access.Admin)
			kept, err := os.ReadFile(c.Config.Backups.ErasureFile)
			testkit.Must(t, err)
			restore := backUp(c)
			c.Config.Backups.ErasureFile += ".new"
			testkit.Must(t, os.WriteFile(c.Config.Backups.ErasureFile, how.file(kept), 0o600))
			c.Post("/v1/users/dismissed/disable", `{}`, nil)
			restore(how.restore)

			c.Want("403 403 2", statusOf(c, dismissed, "/v1/customers"), statusOf(c, loyal, "/v1/customers"),
				c.Waiting("staff"))
			c.Equal("north refuses the user", revokedIn(c, "north", loyal), how.restore.Region == "north")
			c.Equal("south refuses the user", revokedIn(c, "south", loyal), false)
			c.Post("/v1/users/dismissed/disable", `{}`, nil)
			c.Release("staff", false)
			c.Want("401 200 false", statusOf(c, dismissed, "/v1/customers"), statusOf(c, loyal, "/v1/customers"),
				revokedIn(c, "north", loyal))
		})
	}
}

func revokedIn(c *testkit.World, region string, user testkit.User) bool {
	awaitFeed(c)
	row := testkit.Value[[]byte](c.T, c.Env.DB, `SELECT body FROM feed_rows WHERE region = $1 AND entity = $2
		ORDER BY number DESC LIMIT 1`, region, user.Principal.ID)
	return strings.Contains(string(row), `"revoked":true`)
}

func TestAnOperatorWithOwnBackupsAnswersOnce(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Backups.MaxAge = time.Hour })
	admin := c.User("boss", access.Admin)
	raised := func(env *feature.Env) bool {
		for _, a := range env.Alarms() {
			if a.Name == "backup_overdue" {
				return a.Find(t.Context()) != nil
			}
		}
		return false
	}
	c.Await("the alarm", func() bool { return raised(c.Env) })
	c.Contains(c.Page(admin, "/console/setup").Text(), "Backups To do")
	c.Contains(c.Page(admin, "/console/backups").Text(), "I keep backups on another machine")
	c.SubmitPage(admin, "/console/backups/elsewhere?on=1")
	c.Await("the alarm ends", func() bool { return !raised(c.Env) })
	c.Contains(c.Page(admin, "/console/setup").Text(), "Backups Done")
	c.Equal("the alarm of another server", raised(testkit.Serve(t, c.Config).Env), false)
}

package suite_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
)

func person(c *testkit.World) {
	c.T.Helper()
	c.Post("/v1/customers", `{"id":"c1","kind":"individual","name":"Zelda Quimby","phones":["+447700900123"],"emails":["zq@postbox.example"]}`, nil)
}

func created(c *testkit.World, path string, body object) string {
	c.T.Helper()
	var out struct{ ID string }
	c.Post(path, body, &out)
	return out.ID
}

func TestErasureShowsDuplicatesAndErasesUnlinkedRecords(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	person(c)
	names := map[string]string{
		created(c, "/v1/leads", object{"name": "Z. Quimby", "phone": "07700 900123", "email": "ZQ@postbox.example"}):  "both",
		created(c, "/v1/leads", object{"name": "Zee", "email": "zq@postbox.example"}):                                 "mail",
		created(c, "/v1/leads", object{"name": "Her Lodger", "phone": "+447700900123"}):                               "lodger",
		created(c, "/v1/leads", object{"name": "Quimby Zelda", "phone": "+447700900999"}):                             "namesake",
		created(c, "/v1/leads", object{"name": "Far Away", "phone": "+447700900123", "region": "south"}):              "southern",
		created(c, "/v1/leads", object{"name": "Stranger", "phone": "+447700900777"}):                                 "stranger",
		created(c, "/v1/tickets", object{"sender": "zq@postbox.example", "subject": "Prices", "text": "How much?"}):   "ticket",
		created(c, "/v1/tickets", object{"sender": "other@postbox.example", "subject": "Hello", "text": "Hello"}):     "other ticket",
		created(c, "/v1/customers", object{"kind": "individual", "name": "Z Q", "phones": []string{"+447700900123"}}): "twin",
	}
	describe := func(list []records.Duplicate) (out []string) {
		for _, d := range list {
			out = append(out, fmt.Sprint(names[d.ID], " ", d.MatchedBy, " ", d.Erase))
		}
		return slices.Sorted(slices.Values(out))
	}
	c.Exec(`INSERT INTO customer_regions (customer, region) SELECT id, 'north' FROM customers`)
	c.Exec(`UPDATE leads SET region = 'north' WHERE region = ''`)
	officer, national := c.User("officer", access.Security, "north"), c.User("national", access.Security)
	var shown api.List[records.Duplicate]
	officer.Get("/v1/customers/c1/duplicates", &shown)
	want := []string{" [email] false", " [phone] false", "both [phone email] true", "lodger [phone] true",
		"mail [email] true", "namesake [name] false", "twin [phone] false"}
	c.Equal("duplicates", describe(shown.Items), want)
	page := c.Page(officer, "/console/customers/c1/erase").Text()
	c.Contains(page, "Possible duplicates", "Her Lodger", "Z Q")
	c.Lacks(page, "Far Away", "Prices", "Stranger") // a ticket without a customer has no region
	c.Contains(c.Page(national, "/console/customers/c1/erase").Text(), "Far Away", "Prices")

	lodger := shown.Items[slices.IndexFunc(shown.Items, func(d records.Duplicate) bool { return names[d.ID] == "lodger" })]
	c.SubmitPage(national, "/console/customers/c1/erase", "keep", lodger.Key(), "_step", "confirm")
	var left []string
	for _, id := range c.Texts(`SELECT id FROM leads UNION ALL SELECT id FROM tickets WHERE wrapped_key IS NOT NULL
		UNION ALL SELECT id FROM customers WHERE name <> $1`, records.ErasedName) {
		left = append(left, names[id])
	}
	slices.Sort(left)
	c.Equal("records left", left, []string{"lodger", "namesake", "other ticket", "stranger", "twin"})
}

//meridian:deep
func TestErasureLeavesNoLoginOrIdentifier(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	person(c)
	c.Post("/v1/accounts", `{"id":"a1","customer":"c1"}`, nil)
	c.Post("/v1/subscriptions", `{"id":"s1","account":"a1","home":"north","login":"zelda@line","password":"secret","offering":"home","birthday":"02-27"}`, nil)
	c.Post("/v1/subscriptions/password", `{"subscription":"s1","password":"another"}`, nil)
	for kind, value := range map[string]string{"alias": "quimby-home", "msisdn": "447700900123", "mac": "02:00:5e:10:aa:01", "imsi": "234150999999999"} {
		c.Post("/v1/subscriptions/s1/identifiers", object{"type": kind, "value": value}, nil)
	}
	c.Post("/v1/subscriptions/s1/identifiers/remove", object{"type": "imsi", "value": "234150999999999"}, nil)
	c.Post("/v1/subscriptions/s1/binding", object{"mac": "02:00:5e:10:aa:02"}, nil)
	texts := []string{"zelda@line", `"02-27"`, "quimby-home", "447700900123", "5e:10:aa:01", "5e:10:aa:02", "234150999999999"}
	left := func() (out []string) {
		for _, text := range texts {
			if tables := traces(c, text); tables != nil {
				out = append(out, fmt.Sprint(text, tables))
			}
		}
		return out
	}
	c.Equal("texts in the database before the erasure", len(left()), len(texts))
	send := func() {
		c.Await("the feed is numbered and the audit log sealed", func() bool {
			return c.Number(`SELECT (SELECT count(*) FROM feed_pending) + (SELECT count(*) FROM audit_log WHERE chain_seq = 0)`) == 0
		})
		c.Exec(`INSERT INTO feed_marks (region, sent, diverged) SELECT region, last, false FROM feed_heads
			ON CONFLICT (region) DO UPDATE SET sent = excluded.sent`)
	}
	send()
	c.Exec(`UPDATE subscriptions SET terminated = true`)
	c.Post("/v1/customers/c1/erase", nil, nil)

	c.Await("the first attempts", func() bool {
		return c.Number(`SELECT count(DISTINCT kind) FROM jobs WHERE kind LIKE '%.erase%' AND state = 'done'`) == 2
	})
	c.Equal("the login", append(traces(c, "zelda@line"), traces(c, `"02-27"`)...), []string(nil))
	c.Equal("an alias whose deletion the region has not read", traces(c, "quimby-home"), []string{"feed_rows", "region_settings"})
	send()
	c.Await("the last attempt", func() bool {
		return c.Number(`SELECT count(*) FROM jobs WHERE kind LIKE '%.erase%' AND state <> 'done'`) == 0
	})
	c.Equal("texts in the database", left(), []string(nil))

	key, err := access.LoadKey(c.Config.AuditKeyFile)
	testkit.Must(t, err)
	chain := auditchain.Chain{Runner: c.Env.DB, Stores: c.Env.DB.AuditChain, Key: key}
	_, err = chain.Verify(context.Background())
	testkit.Must(t, err)
	c.Exec(`UPDATE audit_log SET operator = 'somebody' WHERE redaction IS NOT NULL`)
	if _, err := chain.Verify(context.Background()); !errors.Is(err, auditchain.ErrBroken) {
		t.Errorf("after an edit of a redacted row, the check gives %v", err)
	}
}

package acceptance

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"meridian/central/office/testkit"
	"meridian/internal/format/bounded/boundedtest"
)

const (
	memoryCap = 1 << 30
	// The test judges memory. How long a request takes depends on the tests that run beside it.
	cappedUp = "env GOMEMLIMIT=768MiB MERIDIAN_CENTRAL_REQUEST_TIMEOUT=5m meridian up --dir billing"
)

// capped is an installation whose centre must stay below memoryCap.
type capped struct {
	*host
	base            string
	staff, customer *testkit.Client
}

// TestDeepSmallInputsStayUnderAMemoryCap judges by the peak of resident memory, which needs no cgroup that the test may
// write to. GOMEMLIMIT is what the centre derives from a cgroup of that size. RLIMIT_DATA would not do, because it also
// counts the pages that the runtime has given back.
func TestDeepSmallInputsStayUnderAMemoryCap(t *testing.T) {
	t.Parallel()
	c := &capped{host: newHost(t)}
	up := c.serve(cappedUp)
	centre := children(t, up)["centre"]
	c.signIn()
	for _, in := range largeStatements {
		c.refuseStatement(in)
	}
	c.sendJSON()
	c.sendFiles()
	c.sendForms()
	c.sendTogether()

	if now := children(t, up)["centre"]; now != centre {
		t.Fatalf("the centre was process %d, and is now %d", centre, now)
	}
	c.peakBelow(centre, memoryCap, "all inputs")
}

func (c *capped) peakBelow(pid, limit int, what string) {
	c.t.Helper()
	peak, _ := strconv.Atoi(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindStringSubmatch(readFile(c.t, "/proc", strconv.Itoa(pid), "status"))[1])
	if c.t.Logf("after %s, the centre's peak was %d MiB", what, peak>>10); peak<<10 > limit {
		c.t.Errorf("that is above %d MiB", limit>>20)
	}
}

type largeStatement struct{ name, head, item string }

// largeStatements repeat the smallest transaction of each format.
var largeStatements = []largeStatement{
	{"camt", "<Stmt><Ntry><NtryDtls>", "<TxDtls/>"},
	{"MT940", ":20:a\n:25:b\n:60F:C270101EUR0,\n", ":61:270101C1,NTRFa\n"},
	{"OFX", "OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>EUR<BANKTRANLIST>", "<STMTTRN><DTPOSTED>20270101<TRNAMT>1</STMTTRN>"},
	{"1C", "1CClientBankExchange\n", "СекцияДокумент=П\nКонецДокумента\n"},
	{"CSV", "date,amount,text\n", "2027-01-01,1,a\n"},
}

func (c *capped) refuseStatement(in largeStatement) {
	c.t.Helper()
	data := encoded("content", in.head+strings.Repeat(in.item, 27_000_000/len(in.item)))
	c.refused(c.staff, "/v1/bank/imports", boundedtest.Case{Name: in.name, Data: data, Limit: "100000"})
}

func (c *capped) signIn() {
	c.env = "export MERIDIAN_DIR=billing"
	c.write("plans.yaml", carePlans)
	c.run("meridian ctl catalog publish plans.yaml")
	c.base = c.expose("8080")
	c.staff = testkit.NewClient(c.t, c.base, readFile(c.t, c.dir, "billing", "keys", "admin.token"))
	anna := c.staff.Sell(testkit.Sale{Name: "Anna", Login: "anna", Password: "first", Region: "main"})
	var entry struct{ Login, Code, Token string }
	c.staff.Post("/v1/customers/"+anna.Customer+"/portal/access-code", "{}", &entry)
	testkit.NewClient(c.t, c.base, "").Post("/my/api/sign-in", map[string]string{"login": entry.Login, "code": entry.Code}, &entry)
	c.customer = testkit.NewClient(c.t, c.base, entry.Token)
}

// refused requires a client error that names a limit.
func (c *capped) refused(who *testkit.Client, path string, in boundedtest.Case) {
	c.t.Helper()
	if got := who.Do(http.MethodPost, path, "", in.Data); got.Status/100 != 4 || !strings.Contains(got.Body, in.Limit) {
		c.t.Errorf("%s to %s: got %d %.300s, want %q", in.Name, path, got.Status, got.Body, in.Limit)
	}
}

func emptyObjects(field string, n int) string {
	return `{"` + field + `":[` + strings.Repeat("{},", n-1) + `{}]}`
}

func encoded(field, file string) string {
	return `{"name":"f","` + field + `":"` + base64.StdEncoding.EncodeToString([]byte(file)) + `"}`
}

// sendJSON gives every route that takes JSON too deep a body, and those that take enough bytes too many values.
func (c *capped) sendJSON() {
	c.refused(c.customer, "/my/api/tickets", boundedtest.Case{Name: "a million files", Data: emptyObjects("files", 1_000_000), Limit: "50000 values"})
	var spec struct {
		Paths map[string]map[string]struct {
			RequestBody struct {
				Description string
				Content     map[string]any
			}
		}
	}
	c.staff.Get("/openapi.json", &spec)
	large := 0
	for path, methods := range spec.Paths {
		body := methods["post"].RequestBody
		if body.Content["application/json"] == nil {
			continue
		}
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "1")
		c.refused(c.staff, path, boundedtest.Case{Name: "depth", Data: strings.Repeat("[", 1000), Limit: "64 levels"})
		if kib, _ := strconv.Atoi(regexp.MustCompile(`\d+`).FindString(body.Description)); kib >= 200 {
			large++
			c.refused(c.staff, path, boundedtest.Case{Name: "values", Data: emptyObjects("rows", 60_000), Limit: "50000 values"})
		}
	}
	if large < 10 {
		c.t.Errorf("only %d routes take large bodies", large)
	}
}

func (c *capped) sendFiles() {
	c.staff.Post("/v1/branches", `{"id":"lake","name":"Lake","region":"main"}`, nil)
	workbooks := boundedtest.Workbooks()
	for _, in := range append(workbooks, boundedtest.Statements()...) {
		in.Data = encoded("content", in.Data)
		c.refused(c.staff, "/v1/bank/imports", in)
	}
	for _, in := range workbooks[:4] {
		c.refused(c.staff, "/v1/tables?id=zones", in)
	}
	for _, in := range boundedtest.Catalogs() {
		c.refused(c.staff, "/v1/offerings", in)
	}

	// A package's tables are read by a job, which must end at once and say why.
	c.staff.Post("/v1/branches/lake/packages", encoded("content", boundedtest.ZIP(map[string]string{
		"branch.csv": "name,currency,time_zone,extracted_at\nLake,EUR,UTC,2020-01-01T00:00:00Z\n", "plans.xlsx": workbooks[1].Data,
	})), nil)
	c.refuses("meridian ctl branch map lake 2>&1", workbooks[1].Limit)

	var mail struct{ Problem string }
	c.staff.Post("/v1/mailbox/messages", map[string][]byte{"raw": []byte(boundedtest.Mail())}, &mail)
	if mail.Problem == "" {
		c.t.Error("a message with a million header fields was taken as complete")
	}
}

func (c *capped) sendForms() {
	for _, path := range []string{"/console/sign-in", "/my/sign-in"} {
		for limit, form := range map[string]string{
			"larger than 6": url.Values{"login": {strings.Repeat("x", 70_000)}}.Encode(),
			"10,000 fields": strings.Repeat("a&", 20_000),
		} {
			r, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.base+path, strings.NewReader(form))
			if err != nil {
				c.t.Fatal(err)
			}
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			resp, err := http.DefaultClient.Do(r)
			if err != nil {
				c.t.Fatal(err)
			}
			page, err := io.ReadAll(resp.Body)
			if _ = resp.Body.Close(); err != nil || !strings.Contains(string(page), limit) {
				c.t.Errorf("%s: status %d without %q (%v)", path, resp.StatusCode, limit, err)
			}
		}
	}
}

// sendTogether sends inputs that are just within the limits, many at once. Each is refused for its content, or as busy.
func (c *capped) sendTogether() {
	var wg sync.WaitGroup
	send := func(n int, who *testkit.Client, path, body string) {
		for range n {
			wg.Go(func() {
				if got := who.Do(http.MethodPost, path, "", body); got.Status/100 != 4 && got.Status != http.StatusServiceUnavailable {
					c.t.Errorf("%s: %d %.200s", path, got.Status, got.Body)
				}
			})
		}
	}
	send(16, c.customer, "/my/api/tickets", emptyObjects("files", 49_000))
	send(32, c.customer, "/my/api/tickets", fmt.Sprintf(`{"text":%q}`, strings.Repeat("x", 4<<20)))
	send(3, c.staff, "/v1/offerings", "["+strings.Repeat("aaaa,", 195_000)+"]")
	wg.Wait()
}

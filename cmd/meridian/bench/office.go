package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"time"

	"meridian/central/office/customers/records"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

const (
	// leastRounds is the fewest rounds of a run. A round is one page and one search of each kind.
	leastRounds = 20
	searchLimit = 20
)

// officeBench measures the search and the customer page at two sizes of the customer base.
func officeBench(ctx context.Context, cfg Config) ([]Result, error) {
	if s := cfg.Customers; len(s) != 2 || s[0] < 100 || s[1] <= s[0] || s[1] > maxImportRows {
		return nil, exitcode.Misuse("--customers is %v: give two rising sizes from 100 to %d, such as 100000,1000000", s, maxImportRows)
	}
	return inPlant(measureOffice)(ctx, cfg)
}

func measureOffice(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	seeder, err := newOfficeSeeder(ctx, p)
	if err != nil {
		return nil, err
	}
	defer seeder.db.Close()
	c := &clerk{Plant: p, scripts: scripts()}
	if err := c.signIn(ctx); err != nil {
		return nil, err
	}
	defer c.browser.CloseIdleConnections()
	var results []Result
	var searches, pages [2][]float64
	for i, size := range cfg.Customers {
		if err := seeder.grow(ctx, &cfg, size); err != nil {
			return nil, err
		}
		for run := range cfg.Runs + 1 { // the first one warms the caches
			t, err := c.run(ctx, size, cfg.duration())
			if err != nil {
				return nil, err
			}
			if run > 0 {
				searches[i], pages[i] = append(searches[i], p95(slices.Concat(t.searches...))), append(pages[i], p95(t.pages))
				cfg.say("%d customers, run %d, 95th percentiles in ms: %s", size, run, &t)
			}
		}
		note := fmt.Sprintf("%d customers, one request at a time, %s, %s", size, p.StoreKind(), machine())
		search := newResult("office/search_p95_ms", "ms",
			fmt.Sprintf("GET /v1/customers?q= for %d results, %d kinds of query; %s", searchLimit, len(searchKinds()),
				note), searches[i])
		page := newResult("office/customer_page_p95_ms", "ms", "the console's page in a session, with the region offline; "+note, pages[i])
		search.Customers, page.Customers = size, size
		results = append(results, search, page)
	}
	growth := max(results[2].Value/results[0].Value, results[3].Value/results[1].Value)
	note := fmt.Sprintf("the worse of the two ratios between %d and %d customers", cfg.Customers[1], cfg.Customers[0])
	return append(results, newResult("office/growth", "ratio", note, []float64{growth})), nil
}

func p95(ms []float64) float64 { return slices.Sorted(slices.Values(ms))[(len(ms)*95+99)/100-1] }

// searchKind is one way in which a clerk looks for a customer.
type searchKind struct {
	name  string
	query func(r *resident, number string) string
	// unique means that the result must contain the customer. Other results must not be empty, unless none is set.
	unique, none bool
}

func searchKinds() []searchKind {
	start := func(word string, letters int) string { return string([]rune(word)[:letters]) }
	return []searchKind{
		{name: "two letters", query: func(r *resident, _ string) string { return start(r.family, 2) }},
		{name: "given name", query: func(r *resident, _ string) string { return r.given }},
		{name: "reversed name", query: func(r *resident, _ string) string { return r.family + " " + r.given }},
		{name: "whole name", query: func(r *resident, _ string) string { return r.name() }},
		{name: "two prefixes", query: func(r *resident, _ string) string { return start(r.given, 2) + " " + start(r.family, 3) }},
		{name: "common names apart", none: true, query: func(*resident, string) string { return "Anna Olivia" }},
		{name: "typing error", query: func(r *resident, _ string) string { return r.given + " " + start(r.family, 1) + r.family }},
		{name: "other script", query: func(*resident, string) string { return "Mohammed" }},
		{name: "last digits", query: func(r *resident, _ string) string { return r.phone[len(r.phone)-4:] }},
		{name: "phone", unique: true, query: func(r *resident, _ string) string { return "0" + r.phone[3:7] + " " + r.phone[7:] }},
		{name: "e-mail", unique: true, query: func(r *resident, _ string) string { return r.email }},
		{name: "login", unique: true, query: func(r *resident, _ string) string { return r.login }},
		{name: "account", unique: true, query: func(_ *resident, number string) string { return number }},
	}
}

// timings are the milliseconds of a run's requests. searches is by kind.
type timings struct {
	searches [][]float64
	pages    []float64
}

func (t *timings) String() string {
	var b strings.Builder
	for i, kind := range searchKinds() {
		fmt.Fprintf(&b, "%s %.1f, ", kind.name, p95(t.searches[i]))
	}
	return fmt.Sprintf("%spage %.1f", &b, p95(t.pages))
}

// clerk is a staff user who looks up customers, and checks what comes back.
type clerk struct {
	*plant.Plant
	browser *http.Client
	scripts []script
	round   int
}

func (c *clerk) signIn(ctx context.Context) error {
	form := url.Values{"login": {"admin"}, "password": {rand.Text()}}
	if _, err := c.Centre.Send(ctx, "/v1/users/admin/sign-in/password", rand.Text(), map[string]string{"password": form.Get("password")}); err != nil {
		return fmt.Errorf("set a password: %w", err)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		return err
	}
	c.browser = &http.Client{Jar: jar, Transport: &http.Transport{}}
	_, err = c.open(ctx, http.MethodPost, "/console/sign-in", form.Encode())
	return err
}

func (c *clerk) open(ctx context.Context, method, path, form string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, method, c.Centre.Addr()+path, strings.NewReader(form))
	if err != nil {
		return "", err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := c.browser.Do(r)
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(response.Body)
	if err = errors.Join(err, response.Body.Close()); err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: status %d", method, path, response.StatusCode)
	}
	return string(body), err
}

func (c *clerk) run(ctx context.Context, size int, length time.Duration) (timings, error) {
	kinds := searchKinds()
	t := timings{searches: make([][]float64, len(kinds))}
	since := func(began time.Time) float64 { return float64(time.Since(began)) / float64(time.Millisecond) }
	for start := time.Now(); len(t.pages) < leastRounds || time.Since(start) < length; c.round++ {
		// The page is of another customer than the searches, which would have warmed its rows.
		r, began := residentOf(c.scripts, pick(c.round, 20, size)), time.Now()
		page, err := c.open(ctx, http.MethodGet, "/console/customers/"+r.id, "")
		if t.pages = append(t.pages, since(began)); err != nil {
			return t, err
		}
		if !strings.Contains(page, r.name()) {
			return t, fmt.Errorf("the page of customer %s does not show their name", r.id)
		}
		r, number := residentOf(c.scripts, pick(c.round, 21, size)), ""
		for i := range kinds {
			began = time.Now()
			if number, err = c.search(ctx, &kinds[i], &r, number); err != nil {
				return t, err
			}
			t.searches[i] = append(t.searches[i], since(began))
		}
	}
	return t, nil
}

// search returns the customer's account number once a search has shown it.
func (c *clerk) search(ctx context.Context, kind *searchKind, r *resident, number string) (string, error) {
	q := kind.query(r, number)
	text, err := c.Centre.Raw(ctx, fmt.Sprintf("/v1/customers?limit=%d&q=%s", searchLimit, url.QueryEscape(q)))
	if err != nil {
		return "", err
	}
	var found records.Page
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		return "", err
	}
	for i := range found.Items {
		if item := &found.Items[i]; item.ID == r.id {
			return item.Accounts[0].Number, nil
		}
	}
	if kind.unique || kind.none != (len(found.Items) == 0) {
		return "", fmt.Errorf("the search for %q (%s) gives %d wrong results", q, kind.name, len(found.Items))
	}
	return number, nil
}

package suite_test

import (
	"html"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"meridian"
	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/platform/help"
	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

func startWithManual(t *testing.T) *testkit.Centre {
	return testkit.StartCentre(t, func(cfg *central.Config) { cfg.Manual = meridian.Manual() })
}

// helpReader fetches each page of the manual once, without signing in.
type helpReader struct {
	client *testkit.Client
	pages  map[string]testkit.Response
}

func (r helpReader) get(address string) testkit.Response {
	if _, ok := r.pages[address]; !ok {
		r.pages[address] = r.client.Do(http.MethodGet, address, "", nil)
	}
	return r.pages[address]
}

func (r helpReader) exists(link string) bool {
	address, anchor, _ := strings.Cut(link, "#")
	page := r.get(address)
	return page.Status == http.StatusOK && (anchor == "" || strings.Contains(page.Body, ` id="`+anchor+`"`))
}

var (
	pageLink = regexp.MustCompile(`<a href="((?:/help/|#)[^"?]*)"`)
	hitLink  = regexp.MustCompile(`<li><a href="([^"]*)"`)
)

//meridian:deep
//meridian:norace
func TestManual(t *testing.T) {
	c := startWithManual(t)
	r := helpReader{testkit.NewClient(t, c.URL, ""), map[string]testkit.Response{}}
	t.Run("links lead to every page, and all of them resolve", r.crawl)

	t.Run("every page of the console has a section", func(t *testing.T) {
		for _, p := range c.Env.Console.Registered() {
			if p.Method != http.MethodGet || p.Public {
				continue
			}
			if section := help.Section(p.Path); section == "" || !r.exists(section) {
				t.Errorf("%s has the section %q: name one that exists in central/office/platform/help/sections.go", p.Path, section)
			}
		}
	})

	t.Run("the console links to the section", func(t *testing.T) {
		user, anna := c.User("agent", access.Agent), c.Subscriber("Anna", "anna", "north", "")
		for page, section := range map[string]string{
			"/console/tickets": "/help/office/tickets",
			"/console/customers/" + anna.Customer + "/statement": "/help/office/customer-care#statement",
			"/console/no-such-page":                              "/help/",
		} {
			if !strings.Contains(c.Page(user, page).Body, `href="`+section+`"`) {
				t.Errorf("%s does not link to %s", page, section)
			}
		}
	})

	t.Run("a search finds the task among its first three results", func(t *testing.T) {
		for query, want := range map[string]string{
			"how+do+I+pause+a+service": "/help/office/pauses",
			"bank+statements":          "/help/office/bank",
			"credit+note":              "/help/office/invoices",
			"restore+a+backup":         "/help/admin/backup",
			"close+the+month":          "/help/office/books",
			"walled+garden":            "/help/network/replies",
			"MIKROTIK":                 "/help/network/nas",
			"vouch":                    "/help/office/cash-desk",
			"no_leader":                "/help/runbooks/no_leader",
		} {
			var found string
			for _, m := range hitLink.FindAllStringSubmatch(r.get("/help/search?q="+query).Body, 3) {
				found += " " + m[1]
			}
			if !strings.Contains(found, want) {
				t.Errorf("%s finds%s, want %s", query, found, want)
			}
		}
	})
}

func (r helpReader) crawl(t *testing.T) {
	seen := map[string]bool{"/help/": true}
	for queue := []string{"/help/"}; len(queue) > 0; queue = queue[1:] {
		for _, m := range pageLink.FindAllStringSubmatch(r.get(queue[0]).Body, -1) {
			link := html.UnescapeString(m[1])
			if strings.HasPrefix(link, "#") {
				link = queue[0] + link
			}
			if address, _, _ := strings.Cut(link, "#"); !r.exists(link) {
				t.Errorf("%s links to %s, which does not exist", queue[0], link)
			} else if !seen[address] {
				seen[address], queue = true, append(queue, address)
			}
		}
	}
	// The files on disk count, so a folder that is not embedded is noticed too.
	reached := map[string]bool{}
	for address := range seen {
		reached[r.get(address).Body] = true
	}
	err := fs.WalkDir(os.DirFS("../../../.."), "docs", func(file string, _ fs.DirEntry, err error) error {
		if path.Ext(file) == ".md" && !reached[r.get("/help/"+file).Body] {
			t.Errorf("no link of the manual leads to %s, or manual.go does not embed it", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

//meridian:deep
//meridian:norace
func TestManualInTheBrowser(t *testing.T) {
	c, site := startWithManual(t), http.NewServeMux()
	site.Handle("/console/", c.Env.Console.As(c.User("olga", access.Admin).Principal))
	site.Handle("/help/", help.Handler(meridian.Manual(), c.Config.Logger))
	server := httptest.NewServer(site)
	t.Cleanup(server.Close)
	b := webtest.New(t, server.URL)
	b.Open("/console/credit-classes")
	b.Axe()
	b.Click("Manual")
	b.See("A class holds a default limit")
	b.Fill("Search", "holiday pause")
	b.Wait(`document.querySelector("[data-suggestions] a") !== null`)
	b.Open("/help/search?q=credit+note")
	b.Axe()
	b.Screenshot("help-search")
	b.Resize(390, 800)
	b.Dark(true)
	b.Open("/help/office/pauses")
	b.Check("help-phone")
	b.Open("/help/office/invoices") // a screenshot and a diagram
	b.Wait(`[...document.querySelectorAll("article img")].filter(i => i.naturalWidth > 0).length == 2`)
}

package moneytest

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/html"
)

var pageStories = flag.Int("page-stories", 5, "how many stories TestEveryPageInEveryState plays, from the seed after -after")

// TestEveryPageInEveryState plays random stories. After each step it requests all that the customer's page, the service's
// page and self-care link to: as an admin, as the customer, and as one more role in turn, or with
// -all-variants as each.
func TestEveryPageInEveryState(t *testing.T) {
	t.Parallel()
	var stories []*story
	for seed := *after + 1; seed <= *after+*pageStories; seed++ {
		stories = append(stories, newStory(seed, nil, false))
	}
	table := newStoryTable(t, stories)
	desk := &pageDesk{world: table.world, admin: table.staff("admin"), faults: map[string]string{}}
	for role := range strings.FieldsSeq("agent cashier finance operator auditor noc analyst security") {
		desk.others = append(desk.others, table.staff(role))
	}
	desk.others = append(desk.others, table.staff("agent", mainRegion, otherRegion), table.staff("operator", mainRegion, otherRegion))
	table.afterStep = desk.visit
	table.play()
	for kind, example := range desk.faults {
		t.Errorf("%s\n  as in %s", kind, example)
	}
	t.Logf("%d pages were requested after %d steps", desk.requests.Load(), desk.steps.Load())
	if int(desk.steps.Load()) < len(desk.others) {
		t.Errorf("only %d steps were taken, so not every role has had its turn", desk.steps.Load())
	}
}

// reader requests pages as one user or customer, without a browser.
type reader struct {
	name, site string
	http       *http.Client
}

func (s *sandbox) newReader(name string) *reader {
	jar, err := cookiejar.New(nil)
	s.must(err)
	return &reader{name, s.client().url, &http.Client{Jar: jar, Timeout: patience}}
}

func (s *sandbox) staff(role string, regions ...string) *reader {
	const password = "a long enough password"
	r := s.newReader(strings.Join(append([]string{"the", role}, regions...), "-"))
	s.post("/v1/users", object{"login": r.name, "role": role, "regions": append([]string{}, regions...)})
	s.post("/v1/users/"+r.name+"/sign-in/password", object{"password": password})
	page, err := r.open("/console/sign-in", url.Values{"login": {r.name}, "password": {password}})
	s.must(err)
	if page.status != http.StatusOK || strings.Contains(page.path, "sign-in") {
		s.t.Fatalf("%s cannot sign in: %s", r.name, page.text)
	}
	return r
}

// selfCareSession signs a customer in with a code from the desk, and returns the cookie.
func (c *client) selfCareSession(customer string) *http.Cookie {
	var issued, session struct{ Login, Code, Token string }
	c.post("/v1/customers/"+customer+"/portal/access-code", object{}, &issued)
	anybody := &client{url: c.url, err: c.err}
	anybody.post("/my/api/sign-in", object{"login": issued.Login, "code": issued.Code}, &session)
	c.err = anybody.err
	return &http.Cookie{Name: "meridian_customer", Value: session.Token, Path: "/my"}
}

// shownPage is the main part of a page.
type shownPage struct {
	status     int
	path, text string
	links      []string
}

// open gets a page, or posts a form to it.
func (r *reader) open(path string, form url.Values) (p shownPage, err error) {
	var response *http.Response
	if form == nil {
		response, err = r.http.Get(r.site + path)
	} else {
		response, err = r.http.PostForm(r.site+path, form)
	}
	if err != nil {
		return p, err
	}
	defer func() { _ = response.Body.Close() }()
	p.status, p.path = response.StatusCode, response.Request.URL.Path
	if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		_, err := io.Copy(io.Discard, response.Body)
		return p, err
	}
	root, err := html.Parse(response.Body)
	if err != nil {
		return p, err
	}
	for main := range root.Descendants() {
		if main.Type == html.ElementNode && main.Data == "main" {
			p.read(main, response.Request.URL)
		}
	}
	return p, nil
}

func (p *shownPage) read(main *html.Node, base *url.URL) {
	var words []string
	for n := range main.Descendants() {
		if n.Type == html.TextNode {
			words = append(words, strings.Fields(n.Data)...)
		}
		for _, a := range n.Attr {
			target, err := base.Parse(a.Val)
			if n.Data == "a" && a.Key == "href" && err == nil && target.Host == base.Host {
				p.links = append(p.links, target.RequestURI())
			}
		}
	}
	p.text = strings.Join(words, " ")
}

// pageDesk collects one example of each kind of fault.
type pageDesk struct {
	*world
	admin     *reader
	others    []*reader
	customers sync.Map // readers by login

	steps, requests atomic.Int64

	mu     sync.Mutex
	faults map[string]string
}

var (
	anID     = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|s\d{3}[\w-]*`)
	aUUID    = regexp.MustCompile(`.{0,40}[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	aFailure = regexp.MustCompile(`(?i)something went wrong|with the permission|outside your regions|limited to regions`)
)

func (d *pageDesk) fault(l *storyLine, r *reader, path, what, detail string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	page, _, _ := strings.Cut(path, "?")
	kind := fmt.Sprintf("%s %s", anID.ReplaceAllString(page, "ID"), what)
	d.faults[kind] = fmt.Sprintf("%s for %s, after %q of story %d: %.300s", path, r.name, l.story[len(l.story)-1], l.s.seed, detail)
}

// check requests a page that was offered, and wants it to work and to show no id.
func (d *pageDesk) check(l *storyLine, r *reader, path string, form url.Values) shownPage {
	d.requests.Add(1)
	page, err := r.open(path, form)
	switch {
	case err != nil:
		d.fault(l, r, path, "fails", err.Error())
	case page.status != http.StatusOK || strings.HasSuffix(page.path, "/sign-in"):
		d.fault(l, r, path, fmt.Sprint("answers ", page.status), page.text)
	case aFailure.MatchString(page.text):
		d.fault(l, r, path, "shows a failure", page.text[max(aFailure.FindStringIndex(page.text)[0]-150, 0):])
	case aUUID.MatchString(page.text):
		d.fault(l, r, path, "shows an id", aUUID.FindString(page.text))
	}
	return page
}

// browse checks some pages and all that they link to. Each of the first must show a text, unless that is empty.
func (d *pageDesk) browse(l *storyLine, r *reader, text string, paths ...string) {
	var links []string
	for _, path := range paths {
		page := d.check(l, r, path, nil)
		if !strings.Contains(page.text, text) {
			d.fault(l, r, path, "lacks the next bill", text)
		}
		links = append(links, page.links...)
	}
	slices.Sort(links)
	for _, link := range slices.Compact(links) {
		if !slices.Contains(paths, link) {
			d.check(l, r, link, nil)
		}
	}
}

func (d *pageDesk) visit(l *storyLine) {
	turn := int(d.steps.Add(1)) % len(d.others)
	bill := l.nextBill(l.login).summary()
	customer := "/console/customers/" + l.login
	service := customer + "/service?service=" + l.service
	d.browse(l, d.admin, bill, customer, service)
	for i, other := range d.others {
		if i == turn || *allVariants {
			d.browse(l, other, "", customer, service)
		}
	}
	d.browse(l, d.customer(l), bill, "/my", "/my/services/"+l.service)
	d.previewEnd(l, customer+"/terminate?service="+l.service)
}

func (d *pageDesk) customer(l *storyLine) *reader {
	r, known := d.customers.LoadOrStore(l.login, d.newReader("the customer"))
	if site, err := url.Parse(l.url + "/my"); !known && err == nil {
		r.(*reader).http.Jar.SetCookies(site, []*http.Cookie{l.selfCareSession(l.login)})
	}
	return r.(*reader)
}

// previewEnd wants the form of a termination to show the door's amounts.
func (d *pageDesk) previewEnd(l *storyLine, path string) {
	var shown struct{ Card storyCard }
	request := object{"process": "termination", "subscription": l.service, "reason": "moving"}
	if !l.try("/v1/service-changes/preview", request, &shown) {
		return
	}
	page := d.check(l, d.admin, path, url.Values{"reason": {"moving"}})
	total := max(shown.Card.Total, -shown.Card.Total)
	for _, text := range []string{fmt.Sprint(" now ", total, " EUR"), shown.Card.NextBill.summary()} {
		if !strings.Contains(page.text, text) {
			d.fault(l, d.admin, path, "differs from the door", text+" is not in "+page.text)
		}
	}
}

// summary is how a page's text for the bill begins. It is empty if there is no bill.
func (b nextBill) summary() string {
	switch {
	case b.Date == "":
		return ""
	case b.Prepaid:
		return fmt.Sprint(max(b.Total, -b.Total), " EUR from the balance on")
	}
	return fmt.Sprint(max(b.Total, -b.Total), " EUR, invoiced on")
}

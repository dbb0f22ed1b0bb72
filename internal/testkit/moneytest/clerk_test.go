package moneytest

import (
	"context"
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // RADIUS uses it
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"layeh.com/radius"
	"layeh.com/radius/rfc2865"

	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/web/webtest"
)

// signIn opens the console as a user whose login is their role. The owner is a second admin.
func (s *sandbox) signIn(role string) *webtest.Browser {
	const password = "a long enough password"
	if s.client().try("/v1/users", object{"login": role, "role": strings.Replace(role, "owner", "admin", 1)}, nil) {
		s.post("/v1/users/"+role+"/sign-in/password", object{"password": password})
	}
	b := webtest.New(s.t, s.client().url)
	b.Open("/console/sign-in")
	b.Fill("Login", role)
	b.Fill("Password", password)
	b.Click("Sign in")
	return b
}

func (s *sandbox) admits(login, password string) bool {
	request := radius.New(radius.CodeAccessRequest, []byte(forecastSecret))
	s.must(errors.Join(rfc2865.UserName_SetString(request, login), rfc2865.UserPassword_SetString(request, password)))
	request.Add(80, make([]byte, 16)) // Message-Authenticator
	packet, err := request.Encode()
	s.must(err)
	mac := hmac.New(md5.New, request.Secret)
	mac.Write(packet)
	request.Set(80, mac.Sum(nil))
	router := radius.Client{Retry: time.Second, Dialer: net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(s.host)}}}
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	reply, err := router.Exchange(ctx, request, s.radiusAddress(1812))
	s.must(err)
	return reply.Code == radius.CodeAccessAccept
}

// clerk works in the console with the role of an agent.
type clerk struct {
	*customer
	*webtest.Browser
}

func (c clerk) wantInPDF(name, path string, parts ...string) {
	c.t.Helper()
	_, file, err := c.send(http.MethodGet, path, "", nil)
	c.site.must(err)
	text := strings.Join(strings.Fields(strings.Join(pdftest.Open(c.t, name, file).Pages(), " ")), " ")
	for _, part := range parts {
		if !strings.Contains(text, part) {
			c.t.Errorf("the %s lacks %q: %s", name, part, text)
		}
	}
}

// TestAClerksWeek has plans of 31.00 a month. Anna and Bob join on 10 January, and the rest happens on 20 March.
func TestAClerksWeek(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2028, time.January, 10, 9, 0, 0, 0, time.UTC))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/nas", object{"id": "router", "region": mainRegion, "address": s.host, "vendor": "mikrotik",
		"secret": forecastSecret})
	for _, name := range []string{"Home", "Fibre"} {
		s.post("/v1/offerings", "{id: "+strings.ToLower(name)+", name: "+name+", currency: EUR, recurring: "+
			"[{name: fee, price: 31.00, every: month, anchor: calendar, proration: actual-days, cancel: unused, tax: STD}]}")
	}
	s.post("/v1/promotions", object{"name": "Half price", "plans": []string{"fibre"}, "percent": "50", "periods": 6,
		"part_period": "counts",
		"term_months": 12, "exit_fee": "120", "declining": true})
	s.advance(object{"to": "2028-01-10T12:00:00Z"})
	for _, id := range []string{"anna", "carl", "dora"} {
		s.post("/v1/customers", object{"id": id, "kind": "individual", "name": id + " Weber",
			"phones":    []string{"+4915112345678"},
			"addresses": []object{{"kind": "service", "street": "1 Mill Lane", "city": "Ely"}}})
		s.post("/v1/accounts", object{"id": id, "customer": id})
		s.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "1000"})
	}
	c := clerk{&customer{client: s.client(), site: s, t: t, id: "bob"}, s.signIn("agent")}
	c.connect("home")
	c.sellAContract()
	c.Close()
	s.advance(object{"to": "2028-03-20T12:00:00Z"})
	c.wantInPDF("invoice", "/v1/invoices/"+c.documents("anna")[0].ID+"/pdf", "Fees for 1–31 Mar 2028", "Price",
		"31.00", "30 Jun 2028")
	c.Browser = s.signIn("agent")
	c.useEarlierDates()
	c.handOver()
	c.sendATechnician()
	s.wantNoWrongFees()
	s.verify()
}

func (c clerk) addService(customer, plan, date string) {
	c.Open("/console/customers/" + customer + "/add-service")
	c.Tick(plan, true)
	c.Fill("Login", customer)
	c.Fill("Password", "first-password")
	c.Fill("First day of service", date)
	c.Click("Show the cost")
}

func (c clerk) sellAContract() {
	c.addService("anna", "Fibre", "")
	c.See("Minimum term: 12 months. Leaving early costs up to 120.00 EUR")
	c.Screenshot("contract-offer")
	c.Click("Add service")
	c.See("Open the contract (PDF)")
	var contracts struct{ Items []struct{ ID string } }
	c.get("/v1/contracts?customer=anna", &contracts)
	c.want("contracts", len(contracts.Items), "1")
	c.wantInPDF("contract", "/v1/contracts/"+contracts.Items[0].ID+"/pdf", "Half price", "12 months", "120.00",
		"falls in equal steps")
}

func (c clerk) useEarlierDates() {
	c.addService("dora", "Home", "2027-12-20")
	c.See("more than 90 days ago")
	c.site.post("/v1/books/periods/2028-01/close", object{})
	c.addService("dora", "Home", "2028-01-31")
	c.See("closed month")
	c.addService("dora", "Home", "2028-02-01")
	c.See("50.00 EUR of this is for the days before today.") // February, and 19 days of March
	c.Screenshot("past-start")
	c.Click("Add service")
	c.See("The service was added")

	c.Open("/console/customers/bob/terminate?service=bob")
	c.Fill("Last day of service", "2028-02-20")
	c.Fill("Reason", "Moving away")
	c.Click("Show the cost")
	c.See("Credit note", "29.62") // 9 of February's 29 days, and 20 days of March
	c.Screenshot("past-end")
	c.Click("Terminate")
	c.site.advance(object{"by": "2hours"})
	c.want("Dora's balance", c.balance("dora"), "-62.00")
	c.post("/v1/accounts/dora/invoices", object{}, &c.invoice)
	c.wantInPDF("first-invoice", "/v1/invoices/"+c.invoice.ID+"/pdf", "1 Feb – 31 Mar 2028", "fee (earlier period)")
	c.wantMoney("-43.38", "0.00", "invoice 43.38")
}

func (c clerk) serviceOf(customer string) string {
	var list struct{ Items []struct{ ID string } }
	c.get("/v1/subscriptions?customer="+customer, &list)
	c.want("services of "+customer, len(list.Items), "1")
	return list.Items[0].ID
}

func (c clerk) handOver() {
	s := c.site
	s.post("/v1/equipment", object{"serials": []string{"ONT1"}, "model": "router", "deposit": "40.00"})
	s.post("/v1/equipment-rentals", object{"subscription": c.serviceOf("anna"), "serial": "ONT1"})
	s.session("anna", time.Unix(1, 0), 5000)
	for kind, value := range map[string]string{"mac": "02:00:5e:10:00:01", "msisdn": "4915112345678"} {
		s.post("/v1/subscriptions/"+c.serviceOf("anna")+"/identifiers", object{"type": kind, "value": value})
	}
	c.Open("/console/customers/anna/hand-over?service=" + c.serviceOf("anna"))
	c.Fill("New holder", "carl")
	c.Click("Apply")
	c.See("carl Weber")
	c.Check("handover-search")
	c.Click("carl Weber")
	c.Fill("Password", "second-password")
	c.Tick("The new holder takes over the minimum term", true)
	c.Tick("MAC address: 02:00:5e:10:00:01", true)
	c.Screenshot("handover-terms")
	c.Click("Show the cost")
	c.See("Already paid until", "ONT1", "Leaving early costs 100.00 EUR") // 10 of 12 months
	c.Axe()
	c.Screenshot("handover")
	c.Click("Hand over to another customer")
	c.See("The service was handed over")
	s.advance(object{"by": "1day"})
	c.want("the old and the new password work",
		[]bool{s.admits("anna", "first-password"), s.admits("anna", "second-password")}, "[false true]")
	var identifiers struct{ Items []struct{ Type string } }
	c.get("/v1/subscriptions/"+c.serviceOf("carl")+"/identifiers", &identifiers)
	c.want("Carl's identifiers", identifiers.Items, "[{mac}]")
	c.want("Anna's balance", c.balance("anna"), "-36.50") // half of 22.00, 31.00 and 20.00
	c.want("Carl's balance", c.balance("carl"), "-51.00") // the deposit, and 11 days
	for customer, want := range map[string]string{"anna": "1", "carl": "0"} {
		var sessions struct{ Items []object }
		c.get("/v1/customers/"+customer+"/sessions", &sessions)
		c.want("sessions of "+customer, len(sessions.Items), want)
	}
}

func (c clerk) sendATechnician() {
	var ticket struct{ ID string }
	c.post("/v1/tickets", object{"customer": "carl", "subject": "No light on the router", "text": "since today"}, &ticket)
	c.Open("/console/tickets/" + ticket.ID)
	c.Click("Send a technician")
	c.Check("repair-form")
	c.Click("Continue")
	c.Fill("Appointment", "2028-03-21T17:00")
	c.Fill("Installer", "agent")
	c.Click("Save the appointment")
	order := c.Path()
	c.Resize(375, 700)
	c.Open("/console/sales-orders")
	c.See("Repair visit")
	c.Click("My visits")
	c.See("1 Mill Lane", "+4915112345678", "No light on the router")
	c.want("the page fits a phone", c.Eval("String(document.documentElement.scrollWidth <= innerWidth)"), "true")
	c.Check("visits")
	c.Open(order)
	c.Fill("What was done", "Spliced the fibre")
	c.Screenshot("visit")
	c.Click("The visit is done")
	c.Open("/console/tickets/" + ticket.ID)
	c.See("Spliced the fibre")
	c.Open("/console/sales-orders/visits")
	c.See("No visits are left on this day.")
}

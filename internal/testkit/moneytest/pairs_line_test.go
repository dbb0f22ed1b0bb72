package moneytest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// ampleMoney pays for anything that a pair does.
const ampleMoney = 5000 * whole

// pairLine is a login, with its successive holders and what has been agreed with them.
type pairLine struct {
	*client
	pair          *pair
	world         *world
	login, region string
	origin        string

	holders     []*lineHolder // the present one is last
	service     string
	tier        tier
	addOns      int
	paid        amount // by all holders, less what they got back
	stops       []lineStop
	waiting     *tier // of a scheduled change
	waitsFor    day
	ended       bool
	creditWaits bool // for the next invoice, which may come with the night's fees
	bounds      costBounds

	steps   int      // how many actions it has taken
	refused string   // why the last one was refused
	then    []func() // checks for when the sandbox has settled
	later   map[day][]func()
	story   []string
}

type lineHolder struct {
	customer, account, payment string
	since                      day
}

// lineStop is a reason why a line may be without service.
type lineStop struct {
	cause string // pause, bar or no money
	until day
	end   func()
}

func newPairLine(w *world, p *pair, login, origin string) *pairLine {
	return &pairLine{client: w.client(), pair: p, world: w, login: login, region: mainRegion, origin: origin,
		tier: tier{perDay: soldPrice}, later: map[day][]func(){}, bounds: newCostBounds(p)}
}

func (l *pairLine) today() day { return dayOf(l.world.now) }

func (l *pairLine) holder() *lineHolder { return l.holders[len(l.holders)-1] }

func (l *pairLine) prepaid() bool { return l.pair.payment == "prepaid" }

func (l *pairLine) stoppedBy(cause string) bool {
	for _, s := range l.stops {
		if s.cause == cause {
			return true
		}
	}
	return false
}

func (l *pairLine) failf(format string, args ...any) {
	if l.err == nil {
		l.err = fmt.Errorf("on %s, %s", l.today(), fmt.Sprintf(format, args...))
	}
}

func (l *pairLine) want(what string, got, want any) {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		l.failf("%s: %v, want %v", what, got, want)
	}
}

// cost is what the line has cost all its holders so far.
func (l *pairLine) cost() amount {
	sum := l.paid
	for _, h := range l.holders {
		sum -= l.balance(h.account)
	}
	return sum
}

func (l *pairLine) pay(h *lineHolder, sum amount) (id string) {
	var payment struct{ ID string }
	if sum > 0 {
		l.post("/v1/deposits", object{"account": h.account, "amount": sum, "method": "card"}, &payment)
		l.paid += sum
	}
	return payment.ID
}

// fund gives a holder ample money, or the console's default limit.
func (l *pairLine) fund(h *lineHolder) {
	if l.prepaid() {
		h.payment = l.pay(h, ampleMoney)
		return
	}
	l.post("/v1/accounts/"+h.account+"/credit-limit", object{"amount": "50", "kind": "usage"}, nil)
}

func (l *pairLine) addHolder() *lineHolder {
	id := fmt.Sprint(l.login, "-", l.steps)
	h := &lineHolder{customer: id, account: id, since: l.today()}
	l.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
	l.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
	l.fund(h)
	l.holders = append(l.holders, h)
	return h
}

func (l *pairLine) connection(offering, login string) object {
	return object{"process": "new_connection", "customer": l.holder().customer, "account": l.holder().account,
		"region": l.region, "offering": offering, "login": login, "password": "secret"}
}

// sell starts the service on 1 July, which may be in the past.
func (l *pairLine) sell() {
	l.addHolder()
	request := l.connection(l.pair.planID(l.tier), l.login)
	request["date"] = soldOn.String()
	var made struct{ Subscription string }
	l.post("/v1/service-changes", request, &made)
	l.service = made.Subscription
}

// shownService is a service on the customer's page.
type shownService struct {
	ID        string
	PaidUntil time.Time `json:"paid_until"`
	NextFeeAt time.Time `json:"next_fee_at"`
	NextFee   amount    `json:"next_fee"`
}

// overview returns the line's service, and all services of its holder.
func (l *pairLine) overview() (own shownService, all []shownService) {
	var page struct{ Services []shownService }
	l.get("/v1/customers/"+l.holder().customer+"/overview", &page)
	for _, s := range page.Services {
		if s.ID == l.service {
			own = s
		}
	}
	return own, page.Services
}

// importLines takes lines over from an old system, which has charged them the same price since 1 July.
func (w *world) importLines(lines []*pairLine) {
	if len(lines) == 0 {
		return
	}
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\nold,EUR," + zone + "," + w.now.Format(time.RFC3339) + "\n",
		"plans":         "id,name,price,down_kbps,up_kbps\n",
		"customers":     "id,name\n",
		"accounts":      "id,customer,balance,postpaid\n",
		"subscriptions": "id,account,login,plan,password,since,paid_until," + statusColumns + "\n",
	}
	mapping := "map old"
	for _, l := range lines {
		plan := l.pair.planID(l.tier)
		if !strings.Contains(mapping, " "+plan+"=") {
			tables["plans"] += fmt.Sprintf("%s,%[1]s,93.00,20000,5000\n", plan)
			mapping += fmt.Sprintf(" --plan %s=%[1]s", plan)
		}
		tables["customers"] += fmt.Sprintf("%s,%[1]s\n", l.login)
		status := cmp.Or(l.pair.status, &importedStatus{columns: ",,,,"})
		l.paid = -status.debt
		tables["accounts"] += fmt.Sprintf("%s,%[1]s,%s,%t\n", l.login, -status.debt, status.debt > 0)
		tables["subscriptions"] += fmt.Sprintf("%s,%[1]s,%[1]s,%s,secret,%s,%s,%s\n",
			l.login, plan, soldOn, l.pair.kind.importedUntil, status.columns)
	}
	wave := fmt.Sprint("wave old --override test --count ", len(lines))
	file := w.writePackage(tables)
	for _, step := range []string{"create old --region main", "upload old " + file, mapping, "check old", wave} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	sideBySide(lines, (*pairLine).findImported)
}

func (s *sandbox) writePackage(tables map[string]string) (file string) {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for name, rows := range tables {
		table, err := archive.Create(name + ".csv")
		s.must(err)
		_, err = table.Write([]byte(rows))
		s.must(err)
	}
	s.must(archive.Close())
	file = filepath.Join(s.t.TempDir(), "old.zip")
	s.must(os.WriteFile(file, packed.Bytes(), 0o600))
	return file
}

func (l *pairLine) findImported() {
	var found struct {
		Items []struct{ ID, Account string }
	}
	l.get("/v1/subscriptions?login="+l.login, &found)
	l.want("the imported services", len(found.Items), 1)
	for _, s := range found.Items {
		var account struct{ Customer string }
		l.get("/v1/accounts/"+s.Account, &account)
		l.service = s.ID
		l.holders = []*lineHolder{{customer: account.Customer, account: s.Account}}
		l.paid += l.paidElsewhere()
		l.fund(l.holder())
	}
}

// paidElsewhere is what the old system has charged.
func (l *pairLine) paidElsewhere() amount {
	if l.origin != "imported" {
		return 0
	}
	return soldPrice * amount(l.pair.kind.importedUntil-soldOn)
}

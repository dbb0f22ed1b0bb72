package trial

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// workedCase is a case of testdata/cases.yaml.
type workedCase struct {
	ID       string            `yaml:"id"`
	Why      string            `yaml:"why"`
	Sheet    string            `yaml:"sheet"`
	Zone     string            `yaml:"zone"`
	Currency string            `yaml:"currency"`
	Usage    []string          `yaml:"usage"` // start, quantity or none, and an event, a component, a session's one letter, or a weight after /
	Balances map[string]string `yaml:"balances"`
	Want     []string          `yaml:"want"`
}

// input writes the case's files as a person would.
func (c *workedCase) input() (tariffs, usage, balances string) {
	currency, zone := c.Currency, c.Zone
	if currency == "" {
		currency = "EUR"
	}
	if zone == "" {
		zone = "UTC"
	}
	tariffs = fmt.Sprintf("id: case\nname: Case\ncurrency: %s\nzone: %s\nservice: main\nprofile: {session_limit: 1, interim: 60s}\noverrun: owed\n", currency, zone)
	for unit, quota := range map[tariff.Unit]string{tariff.Seconds: "60s", tariff.Bytes: "1MB", tariff.Units: "1"} {
		if strings.Contains(c.Sheet, "{name: c, unit: "+string(unit)) || strings.Contains(c.Sheet, "{name: u, unit: "+string(unit)) || strings.Contains(c.Sheet, "{name: d, unit: "+string(unit)) {
			tariffs += "reservation: {quota: " + quota + ", ttl: 180s}\n"
		}
	}
	usage, balances = "start,quantity,session,event,usage,weight\n", "subscription,balance,value\n"
	for _, line := range c.Usage {
		f := strings.Fields(line)
		session, event, component, weight := "", "", "", ""
		for _, x := range f[2:] {
			switch {
			case slices.Contains([]string{eventDebit, eventDebitMax, eventAuthorize, eventActivate, eventRenew, eventCancel, eventTopUp}, x):
				event = x
			case x[0] == '/':
				weight = x[1:]
			case x == "s":
				session = x
			default:
				component = x
			}
		}
		usage += strings.Join([]string{f[0], strings.TrimSuffix(f[1], "none"), session, event, component, weight}, ",") + "\n"
	}
	for name, value := range c.Balances {
		balances += "," + name + "," + value + "\n"
	}
	return tariffs + c.Sheet + "\n", usage, balances
}

// told is a result as testdata/cases.yaml has it.
func told(r *Rated, rounded bool) string {
	s := r.CostText
	for _, x := range []struct{ name, value string }{{"paid", r.Paid}, {"refused", r.Refused}, {"overrun", r.Overrun}} {
		if x.name == "paid" && rounded {
			s += " payable=" + r.Payable
		}
		if x.value != "" {
			s += " " + x.name + "=" + x.value
		}
	}
	for _, p := range r.Payments {
		s += " " + p.Balance + "=" + p.Amount
	}
	if len(r.Raised) > 0 {
		s += " raised=" + strings.Join(r.Raised, ",")
	}
	if r.Profile != "" {
		s += " profile=" + r.Profile
	}
	return s
}

// Cases that were worked out apart from the product come to the same, in order and to
// the micro-unit, through sheets written from the documentation.
func TestWorkedCases(t *testing.T) {
	t.Parallel()
	var list []workedCase
	for _, name := range []string{"cases", "cases_prices"} {
		b, err := os.ReadFile("testdata/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		var more []workedCase
		if err := yaml.Unmarshal(b, &more); err != nil {
			t.Fatal(err)
		}
		list = append(list, more...)
	}
	if len(list) < 36 {
		t.Fatalf("%d cases were read", len(list))
	}
	for _, c := range list {
		t.Run(c.ID, func(t *testing.T) {
			tariffs, usage, balances := c.input()
			rated := try(t, tariffs, usage, balances, why.English)
			var got []string
			for i := range rated {
				got = append(got, told(&rated[i], strings.Contains(c.Sheet, "rounding:")))
			}
			if !slices.Equal(got, c.Want) {
				t.Errorf("%s\n got %q\nwant %q", c.Why, got, c.Want)
			}
		})
	}
}

// What is asked changes neither sessions nor periods nor balances.
func TestAskingLeavesNoTrace(t *testing.T) {
	const offering = `id: ask
name: Ask
currency: EUR
service: voice
usage: [{name: c, unit: seconds, counted: period, rates: [{price: 0.10 per 10s, next: 10s, fee: "0.05"}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 60s, ttl: 180s}
overrun: owed
`
	asked := "start,quantity,session,event\n2026-03-02T10:00:00Z,60s,b,authorize\n2026-03-02T10:00:00Z,5s,a,\n2026-03-02T10:00:05Z,1h,a,authorize\n2026-03-02T10:00:05Z,1h,b,authorize\n2026-03-02T10:00:05Z,20s,a,\n2026-03-02T10:01:05Z,5s,b,\n"
	var plain []string
	for _, line := range strings.Split(asked, "\n") {
		if !strings.Contains(line, eventAuthorize) {
			plain = append(plain, line)
		}
	}
	const balances = "subscription,balance,value\n,money,1.00\n"
	var got []string
	var answers []string
	for _, r := range try(t, offering, asked, balances, why.English) {
		if r.Event == eventAuthorize {
			answers = append(answers, r.Paid)
			continue
		}
		got = append(got, told(&r, false))
	}
	var want []string
	for _, r := range try(t, offering, strings.Join(plain, "\n"), balances, why.English) {
		want = append(want, told(&r, false))
	}
	if !slices.Equal(got, want) || len(got) != 3 {
		t.Errorf("after asking: %q; without: %q", got, want)
	}
	// 1.00: 60 s and the fee are 0.65. After 0.15: 5 s of the step and 8 steps are 85 s; of
	// another call with its fee 80 s.
	if want := []string{"1m", "85s", "80s"}; !slices.Equal(answers, want) {
		t.Errorf("asked: %q, want %q", answers, want)
	}
}

// A word that is not a known event is told as such, also before any activation.
func TestAnEventThatIsNone(t *testing.T) {
	offerings, err := sheet.Read("t.yaml", []byte(converged), nil)
	if err != nil {
		t.Fatal(err)
	}
	x, err := New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = x.Rate("u.csv", []Event{{Line: 2, Start: "2026-03-02T10:00:00Z", Event: "actvate"}}, why.English)
	if err == nil || !strings.Contains(err.Error(), "is not a known event: use usage, debit, debit-max, authorize, balances, reset, overdue, paid, activate") {
		t.Errorf("got %v", err)
	}
}

// A grant that takes effect later, and one that is taken back: by hand, 20 of the first
// before the second pays in front of it from noon on; the first ends at one.
func TestGrantsTakeEffectAndEnd(t *testing.T) {
	const offering = `id: grants
name: Grants
currency: EUR
service: main
usage: [{name: u, unit: units, rates: [{price: "1.00"}]}]
allowances:
  - {name: late, unit: units, amount: 100, priority: -2}
  - {name: early, unit: units, amount: 100, priority: -1}
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 1, ttl: 180s}
overrun: owed
`
	usage := "start,quantity\n2026-01-01T11:59:59Z,20\n2026-01-01T12:00:00Z,30\n2026-01-01T13:00:00Z,80\n"
	balances := "subscription,balance,value,from,expires\n,late,100,2026-01-01T12:00:00Z,\n,early,80,,2026-01-01T13:00:00Z\n"
	var got []string
	for _, r := range try(t, offering, usage, balances, why.English) {
		got = append(got, told(&r, false))
	}
	if want := []string{"0.00 early=20", "0.00 late=30", "10.00 late=70 money=10.00"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

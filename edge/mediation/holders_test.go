package mediation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
)

// sell gives a login to a subscription for calls, which has an account of the same id.
func (r *region) sell(id, login string) {
	r.put(feed.KindLease, id+"/cash", &feed.Lease{Bucket: id + "/cash", Account: id, Unit: "EUR", Epoch: 1, Granted: granted})
	r.put(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: id, Login: login, Offering: "ann"})
	r.state.Apply(&command.Tick{Clocks: []int64{r.state.Now + 1e6}})
}

func (r *region) order(order feed.Order) {
	order.ID = fmt.Sprint("order-", r.rows)
	r.put(feed.KindOrder, order.ID, &order)
}

func (r *region) paidBy(account string) int64 { return granted - r.state.Account(account)[0].Available }

// callAt is a row of a call that begins at an hour of the region's clock.
func callAt(hour int64, who string, seconds int) string {
	start := time.Unix(began+hour*3600, 0).UTC()
	return fmt.Sprintf("%d,%s,004930123,%s,%d\n", hour, who, start.Format(time.DateTime), seconds)
}

func problems(m *Importer) (codes []string) {
	for _, row := range m.Queue(cdr.Selection{}) {
		codes = append(codes, row.Problem.Code)
	}
	return codes
}

// Cat has the login "100" and an MSISDN from hour 2, and Bob the login "200". Something changes at hour 4. The file
// arrives at hour 6, with a call of 30 s at hour 3, and one of 5 s at hour 5.
func TestARecordIsItsHoldersAtItsTime(t *testing.T) {
	msisdn := loginrule.Identifier{Type: loginrule.MSISDN, Value: "4915100"}.Key()
	end := func(r *region) { r.order(feed.Order{Subscription: "cat", Action: feed.ActionTerminate}) }
	for _, c := range []struct {
		name, who string
		change    func(*region)
		cat, bob  int64
		queued    []string
	}{
		{"the login passes on", "100", func(r *region) { r.sell("cat", "101"); r.sell("bob", "100") }, 30, 5, nil},
		{"the next holder's old login passes on too", "200", func(r *region) {
			r.sell("cat", "101")
			r.sell("bob", "100")
			r.sell("cat", "200")
		}, 5, 30, nil},
		{"the number passes on", "+4915100", func(r *region) { r.set(loginrule.KindIdentifier, msisdn, `"bob"`) }, 30, 5, nil},
		{"the service ends", "100", end, 30, 0, []string{cdr.NoHolder}},
		{"the service ends, and its login passes on", "100", func(r *region) {
			end(r)
			r.sell("bob", "100")
		}, 0, 5, []string{cdr.Closed}},
		{"the service begins", "300", func(r *region) { r.sell("dan", "300") }, 0, 0, []string{cdr.NoHolder}},
		{"an alias is given", "desk", func(r *region) { r.set(loginrule.KindAlias, "desk", `"bob"`) }, 0, 5, []string{cdr.NoHolder}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t)
			r.sell("cat", "100")
			r.sell("bob", "200")
			r.set(loginrule.KindIdentifier, msisdn, `"cat"`)
			r.at(4)
			c.change(r)
			r.at(6)
			m, file := r.node(), callAt(3, c.who, 30)+callAt(5, c.who, 5)
			r.upload(m, file, cdr.Counts{Charged: 2 - len(c.queued), Errors: len(c.queued)})
			r.upload(m, file, cdr.Counts{Repeated: 2 - len(c.queued), Errors: len(c.queued)})
			_, err := m.Replay(t.Context(), cdr.Replay{})
			r.must(err)
			if cat, bob := r.paidBy("cat"), r.paidBy("bob"); cat != c.cat || bob != c.bob {
				t.Errorf("cat paid %d and bob %d, want %d and %d", cat, bob, c.cat, c.bob)
			}
			if got := problems(m); !slices.Equal(got, c.queued) {
				t.Errorf("the queue has %v, want %v", got, c.queued)
			}
		})
	}
}

// byRADIUS reports the call of callAt.
func (r *region) byRADIUS(nas string, hour, seconds int64) {
	r.state.Apply(&command.Accounting{
		NAS: nas, SessionID: fmt.Sprint("radius-", hour), Login: "ann", Called: "004930123", Status: command.Stop,
		Event: began + hour*3600 + seconds, Seconds: seconds, Details: command.Details{Present: true, Dated: true},
	})
}

func TestACallByFileAndByRADIUSIsChargedOnce(t *testing.T) {
	r := newRegion(t)
	m := r.node()
	r.byRADIUS("pbx", 0, 100)
	r.upload(m, callAt(0, "ann", 100)+callAt(1, "ann", 20), cdr.Counts{Charged: 2})
	r.byRADIUS("pbx", 1, 20)
	r.spent(120)
	r.byRADIUS("another", 1, 3)
	r.spent(123)
}

func TestFilesLeaveWhatRADIUSChargedBeforeThem(t *testing.T) {
	r := newRegion(t)
	m := r.node()
	r.set(cdr.Kind, "pbx", "")
	r.byRADIUS("pbx", 0, 100)
	r.spent(100)
	r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC",`+mapping+`}`)
	r.at(4)
	r.upload(m, callAt(0, "ann", 100)+callAt(1, "ann", 20)+callAt(3, "ann", 3), cdr.Counts{Charged: 1, Errors: 2})
	if got := problems(m); !slices.Equal(got, []string{cdr.OtherSource, cdr.OtherSource}) {
		t.Fatalf("the queue has %v", got)
	}
	_, err := m.Replay(t.Context(), cdr.Replay{})
	r.must(err)
	r.spent(103)
	missed := cdr.Selection{ID: m.Queue(cdr.Selection{})[1].ID}
	_, err = m.Replay(t.Context(), cdr.Replay{Selection: missed})
	r.must(err)
	r.spent(123)
}

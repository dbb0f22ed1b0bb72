package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
)

const (
	oneCent  = money.Micro / 100
	megabyte = 1_000_000
	berlin   = "+493011002"
)

// convergent costs 0.01 for a second of a call to Germany or for a megabyte, and 0.03 for a message.
func convergent() *tariff.Offering {
	o := perGigabyte()
	rate := func(zone string, amount money.Amount, per int64) tariff.Rate {
		return tariff.Rate{Zone: zone, Price: tariff.Price{Amount: amount, Per: per}}
	}
	o.Services, o.Reservation.Quota = []string{"voice", "mobile", "sms"}, 10*megabyte
	o.Usage = []tariff.Usage{
		{Name: "line", Unit: tariff.Bytes, Rates: []tariff.Rate{rate("", oneCent, megabyte)}},
		{Name: "data", Service: "mobile", Unit: tariff.Bytes, Rates: []tariff.Rate{rate("", oneCent, megabyte)}},
		{Name: "calls", Service: "voice", Unit: tariff.Seconds, Rates: []tariff.Rate{rate("de", oneCent, 1), rate("uk", 5*oneCent, 1)},
			Destinations: []tariff.Destination{{Zone: "de", Prefixes: []string{"+49"}}, {Zone: "uk", Prefixes: []string{"+44"}}}},
		{Name: "texts", Service: "sms", Unit: tariff.Events, Rates: []tariff.Rate{rate("", 3*oneCent, 1)}},
	}
	return o
}

func (r *region) putSetting(kind feed.SettingKind, key, value string) {
	r.t.Helper()
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.want("setting", r.feed(feed.KindOperator, ref.ID(), ref.Row(value)).Code, command.OK)
}

// reload goes on with the state that a snapshot gives.
func (r *region) reload() {
	r.t.Helper()
	s, err := Load(r.s.Dump())
	if err != nil || s.Hash() != r.s.Hash() {
		r.t.Fatalf("the loaded state differs: %v", err)
	}
	r.s = s
}

func ccr(kind command.CreditKind, id string, number uint32, groups ...command.CreditGroup) *command.Credit {
	c := &command.Credit{Meta: command.Meta{Node: "north-1"}, NAS: "nas", SessionID: id, Number: number, Kind: kind, Groups: groups,
		Identities: []command.Identity{{Kind: command.ByName, Value: "u"}}, Origin: "gateway"}
	if len(groups) > 0 && groups[0].Service == "voice" {
		c.Called = berlin
	}
	return c
}

func talks(used, want int64) command.CreditGroup {
	return command.CreditGroup{ID: 100, Service: "voice", Seconds: used, Wants: want > 0, Want: command.Units{Seconds: want}}
}

func surfs(id uint64, used, want int64) command.CreditGroup {
	return command.CreditGroup{ID: id, Service: "mobile", Out: uint64(used), Wants: want > 0, Want: command.Units{Bytes: want}}
}

func texts1() command.CreditGroup { return command.CreditGroup{Service: "sms"} }

// asks applies a request and compares its answer, written as "ok: 30 s, 8 s final, balance used up".
func (r *region) asks(c *command.Credit, want string) command.Answer {
	r.t.Helper()
	res := r.apply(c)
	got := map[command.Code]string{
		command.OK: "ok", command.Repeated: "again", command.Quarantined: "recorded",
		command.Refused: res.Reason.String(), command.OutOfOrder: "conflict",
	}[res.Code]
	var grants []string
	for _, g := range res.Answer().Grants {
		text := g.Reason.String()
		switch {
		case g.Seconds > 0:
			text = fmt.Sprint(g.Seconds, " s")
		case g.Bytes > 0:
			text = fmt.Sprint(g.Bytes/megabyte, " MB")
		case g.Events > 0:
			text = fmt.Sprint(g.Events, " sold")
		case text == "":
			text = "-"
		}
		if g.Final {
			text += " final"
		}
		grants = append(grants, text)
	}
	if len(grants) > 0 {
		got += ": " + strings.Join(grants, ", ")
	}
	r.want(fmt.Sprintf("answer to request %d of %s", c.Number, c.SessionID), got, want)
	return res.Answer()
}

// spent checks what the ledger has charged once everything is cut, and what is still held.
func (r *region) spent(charged, held money.Amount) {
	r.t.Helper()
	r.ok(&command.CutAll{Limit: 1000})
	r.want("charged", r.sum(journal.KindCharge)-r.sum(journal.KindRefund), charged)
	r.want("held", r.s.buckets.get("a/cash").H, held)
}

func (r *region) toClient() string {
	var out []string
	for _, e := range r.s.CreditEffects(10, func(string) bool { return true }) {
		out = append(out, fmt.Sprint(e.SessionID, map[bool]string{true: " abort", false: " reauthorise"}[e.Abort], " ", e.Node, " ", e.Origin))
	}
	return strings.Join(out, "; ")
}

const (
	ccI, ccU, ccT = command.CreditInitial, command.CreditUpdate, command.CreditTerminate
	noMoney       = "balance used up"
	noSession     = "session is not known, or has ended"
)

// Faults that other charging systems and their clients have had.
func TestCreditCases(t *testing.T) {
	for _, c := range []struct {
		name    string
		balance money.Amount
		run     func(r *region)
	}{
		{"absurd duration", 100 * money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 30 s")
			r.tick(61)
			r.asks(ccr(ccT, "c", 1, talks(71_582_788, 0)), "ok")
			r.spent(61*oneCent, 0)
			r.want("anomalies", r.s.Anomalies, 1)
			r.want("refused", r.refused(), "[0MB 71582727s]")
		}},
		{"more than the line carries", 100 * money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, surfs(1, 0, megabyte)), "ok: 1 MB")
			r.tick(60)
			r.asks(ccr(ccU, "d", 1, surfs(1, 900_000*megabyte, megabyte)), "ok: 1 MB")
			r.asks(ccr(ccT, "d", 2, surfs(1, megabyte, 0)), "ok")
			r.spent(oneCent, 0)
			r.want("refused", r.refused(), "[900000MB 0s]")
		}},
		{"absurd volume", 100 * money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, surfs(1, 0, megabyte)), "ok: 1 MB")
			r.asks(ccr(ccT, "d", 1, surfs(1, 1<<62, 0)), "ok")
			r.spent(0, 0)
		}},
		{"no termination", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 30 s")
			r.tick(30)
			r.asks(ccr(ccU, "c", 1, talks(30, 30)), "ok: 30 s")
			r.spent(30*oneCent, 30*oneCent)
			r.tick(600)
			r.spent(30*oneCent, 0)
			r.tick(4000)
			r.want("open", r.s.Count().Open, 0)
			r.asks(ccr(ccT, "c", 2, talks(10, 0)), "ok")
			r.spent(40*oneCent, 0)
		}},
		{"termination before the first answer", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 30 s")
			r.asks(ccr(ccT, "c", 1, talks(0, 0)), "ok")
			r.asks(ccr(ccT, "d", 1, talks(0, 0)), "ok")
			r.asks(ccr(ccI, "d", 0, talks(0, 30)), noSession)
			r.spent(0, 0)
			r.want("open", r.s.Count().Open, 0)
		}},
		{"update after final units", 8 * oneCent, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 8 s final")
			r.tick(8)
			r.asks(ccr(ccU, "c", 1, talks(8, 30)), noMoney+": "+noMoney)
			r.asks(ccr(ccU, "c", 1, talks(8, 30)), noMoney+": "+noMoney)
			r.spent(8*oneCent, 0)
			r.want("balance", r.available(), 0)
			r.tick(abortAfter)
			r.want("a client that stays", r.toClient(), "c abort north-1 gateway")
		}},
		{"a thousand updates", 20 * money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, surfs(1, 0, megabyte)), "ok: 1 MB")
			size := 0
			for n := range uint32(1000) {
				r.asks(ccr(ccU, "d", n+1, surfs(1, megabyte, megabyte)), "ok: 1 MB")
				if n == 10 {
					size = len(r.s.Dump())
				}
			}
			r.spent(10*money.Micro, oneCent)
			r.want("the state grows", len(r.s.Dump()) > size+50, false)
		}},
		{"threshold and validity", money.Micro, func(r *region) {
			g := r.asks(ccr(ccI, "d", 0, surfs(1, 0, 10*megabyte)), "ok: 10 MB").Grants[0]
			r.want("threshold", g.Threshold, 2_000_000)
			r.want("validity", g.Validity, 60)
		}},
		{"three groups", 3 * money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, surfs(1, 0, 100*megabyte), surfs(2, 0, 200*megabyte), surfs(3, 0, 50*megabyte)), "ok: 100 MB, 200 MB, "+noMoney)
			r.asks(ccr(ccU, "d", 1, surfs(3, 0, 50*megabyte)), "ok: "+noMoney)
			r.asks(ccr(ccI, "e", 0, surfs(1, 0, megabyte)), "session limit reached: session limit reached")
			r.reload()
			r.asks(ccr(ccU, "d", 2, surfs(3, 0, 50*megabyte), surfs(1, 40*megabyte, 0)), "ok: 50 MB, -")
			r.asks(ccr(ccT, "d", 3, surfs(2, 7*megabyte, 0), surfs(3, megabyte, 0)), "ok")
			r.spent(48*oneCent, 0)
			r.want("records", strings.Count(r.kinds(), "usage"), 3)
		}},
		{"double debit", 5 * oneCent, func(r *region) {
			first := r.asks(ccr(command.CreditDebit, "A", 0, texts1()), "ok: 1 sold")
			r.want("the same answer", r.asks(ccr(command.CreditDebit, "A", 0, texts1()), "again: 1 sold"), first)
			r.want("cost", first.Cost, 3*oneCent)
			r.asks(ccr(command.CreditDebit, "A", 0, command.CreditGroup{Service: "sms", Want: command.Units{Events: 2}}), "conflict")
			r.asks(ccr(command.CreditDebit, "B", 0, texts1()), noMoney)
			r.tick(2 * refundWithin)
			r.asks(ccr(command.CreditDebit, "A", 0, texts1()), "again: 1 sold")
			r.want("left", r.available(), 2*oneCent)
		}},
		{"time reported with data", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, surfs(0, 0, megabyte)), "ok: 1 MB")
			r.tick(60)
			r.asks(ccr(ccT, "d", 1, command.CreditGroup{Service: "mobile", Seconds: 60, In: 400_000, Out: 600_000}), "ok")
			r.spent(oneCent, 0)
		}},
		{"no group, no size, no wish", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0), "ok")
			r.asks(ccr(ccU, "d", 1, surfs(1, 0, 0)), "ok: -")
			r.spent(0, 0)
			r.asks(ccr(ccU, "d", 2, command.CreditGroup{ID: 1, Service: "mobile", Wants: true}), "ok: 10 MB")
			r.spent(0, 10*oneCent)
		}},
		{"repeat at another node and peer", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 8)), "ok: 8 s")
			r.tick(6)
			c := ccr(ccU, "c", 1, talks(6, 8))
			first := r.asks(c, "ok: 8 s")
			r.reload()
			c.Node, c.NAS = "north-2", "relay"
			r.want("answer", r.asks(c, "again: 8 s"), first)
			r.spent(6*oneCent, 8*oneCent)
		}},
		{"numbers with gaps and out of order", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 8)), "ok: 8 s")
			r.asks(ccr(ccT, "c", 2, talks(3, 0)), "ok")
			for range 2 {
				r.asks(ccr(ccU, "c", 1, talks(6, 8)), noSession)
			}
			r.tick(1000)
			r.asks(ccr(ccT, "c", 2, talks(3, 0)), "recorded")
			r.spent(9*oneCent, 0)
		}},
		{"a long update that was overtaken", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "c", 0, talks(0, 60)), "ok: 60 s")
			r.tick(63)
			r.asks(ccr(ccT, "c", 2, talks(5, 0)), "ok")
			r.asks(ccr(ccU, "c", 1, talks(58, 60)), noSession)
			r.spent(63*oneCent, 0)
		}},
		{"events of the peer's own service", money.Micro, func(r *region) {
			r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "192.0.2.9", Service: "sms"})
			r.want("price", r.asks(ccr(command.CreditPrice, "p", 0, command.CreditGroup{}), "ok").Cost, 3*oneCent)
			r.asks(ccr(command.CreditDebit, "A", 0, command.CreditGroup{}), "ok: 1 sold")
			for _, kind := range []command.CreditKind{command.CreditPrice, command.CreditDebit} {
				r.want("seconds", r.apply(ccr(kind, "B", 0, command.CreditGroup{Want: command.Units{Seconds: 600}})).Reason, command.ReasonUnit)
			}
			r.spent(3*oneCent, 0)
		}},
		{"unknown session", money.Micro, func(r *region) {
			for range 2 {
				r.asks(ccr(ccU, "c", 4, talks(6, 8)), noSession)
			}
			r.spent(0, 0)
			r.want("recorded once", strings.Count(r.kinds(), "quarantine"), 1)
		}},
		{"called numbers", money.Micro, func(r *region) {
			c := ccr(ccI, "c", 0, talks(0, 30))
			c.Called = "+15550100"
			r.asks(c, "destination cannot be called: destination cannot be called")
			r.want("left behind", r.s.Count().Sessions, 0)
			c.Called = "+442071234567"
			r.asks(c, "ok: 20 s final")
			r.asks(ccr(ccT, "c", 1, talks(3, 0)), "ok")
			r.spent(15*oneCent, 0)
		}},
		{"refusals", money.Micro, func(r *region) {
			r.asks(ccr(ccI, "d", 0, command.CreditGroup{Service: "tv", Wants: true}), "offering has no such service: offering has no such service")
			r.want("reserved events", r.apply(ccr(ccI, "d", 0, command.CreditGroup{Service: "sms", Wants: true})).Reason, command.ReasonUnit)
			r.want("a group twice", r.apply(ccr(ccI, "d", 0, surfs(1, 0, 1), surfs(1, 0, 1))).Reason, command.ReasonMalformed)
			r.want("NUL", r.apply(ccr(ccI, "d\x00", 0)).Reason, command.ReasonMalformed)
			r.want("a debit of nothing", r.apply(ccr(command.CreditDebit, "d", 0)).Reason, command.ReasonMalformed)
		}},
		{"price and balance check", 10 * oneCent, func(r *region) {
			before := r.s.Hash()
			for _, q := range []struct {
				group  command.CreditGroup
				cost   money.Amount
				enough bool
			}{{texts1(), 3 * oneCent, true}, {talks(0, 10), 10 * oneCent, true}, {talks(0, 120), 120 * oneCent, false},
				{surfs(1, 0, 11*megabyte), 11 * oneCent, false}} {
				r.want("price", r.asks(ccr(command.CreditPrice, "p", 0, q.group), "ok").Cost, q.cost)
				r.want("enough", r.asks(ccr(command.CreditCheck, "p", 0, q.group), "ok").Enough, q.enough)
			}
			r.want("unchanged", r.s.Hash(), before)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t, c.balance, convergent())
			c.run(r)
			r.want("overrun", r.s.OverrunSum, 0)
			r.reload()
		})
	}
}

func TestCreditIdentities(t *testing.T) {
	r := newRegion(t, money.Micro, convergent())
	r.putSetting(loginrule.KindIdentifier, loginrule.Identifier{Type: loginrule.IMSI, Value: "262010000000001"}.Key(), `"sub"`)
	r.putSetting(loginrule.KindIdentifier, loginrule.Identifier{Type: loginrule.MSISDN, Value: "493011001"}.Key(), `"sub"`)
	for id, known := range map[command.Identity]bool{
		{Kind: command.ByIMSI, Value: "262010000000001"}: true, {Kind: command.ByMSISDN, Value: "+493011001"}: true,
		{Kind: command.ByName, Value: "sip:+493011001@ims.example;user=phone"}: true, {Kind: command.ByName, Value: "tel:+493011001"}: true,
		{Kind: command.ByName, Value: "<sip:u@ims.example>"}: true,
		{Kind: command.ByIMSI, Value: "493011001"}:           false, {Kind: command.ByMSISDN, Value: "u"}: false, {Kind: command.ByName, Value: ""}: false,
	} {
		c := ccr(command.CreditCheck, "p", 0, texts1())
		c.Identities = []command.Identity{{Kind: command.ByIMSI, Value: "999990000000001"}, id}
		r.want(id.Value, r.apply(c).Code == command.OK, known)
	}
}

func TestRefundReturnsOnlyWhatWasDebited(t *testing.T) {
	o := convergent()
	o.Allowances = []tariff.Allowance{{Name: "free", Unit: tariff.Events, Amount: 1, Priority: -1}}
	r := newRegion(t, 10*oneCent, o)
	const none = "no such debit can be refunded"
	refund := func(receipt, want string, back money.Amount) {
		t.Helper()
		c := ccr(command.CreditRefund, "R", 0)
		c.Receipt = receipt
		r.want("returned", r.asks(c, want).Cost, back)
	}
	refund("A", none, 0)
	for _, id := range []string{"A", "B", "C"} {
		r.want("receipt", r.asks(ccr(command.CreditDebit, id, 0, texts1()), "ok: 1 sold").Receipt, id)
	}
	r.tick(1000)
	r.reload()
	refund("A", "ok", 0)
	refund("B", "ok", 3*oneCent)
	refund("B", "again", 3*oneCent)
	r.asks(ccr(command.CreditDebit, "B", 0, texts1()), "again: 1 sold")
	r.want("the allowance pays again", r.asks(ccr(command.CreditDebit, "D", 0, texts1()), "ok: 1 sold").Cost, 0)
	r.tick(refundWithin)
	refund("C", none, 0)
	r.want("balance", r.available(), 7*oneCent)
}

func TestCreditEffects(t *testing.T) {
	r := newRegion(t, 8*oneCent, convergent())
	r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 8 s final")
	r.grant(8*oneCent, 0, 0)
	r.tick(1)
	r.want("without more money", r.toClient(), "")
	r.grant(money.Micro, 0, 0)
	r.tick(1)
	r.want("after a top-up", r.toClient(), "c reauthorise north-1 gateway")
	r.asks(ccr(ccU, "c", 1, talks(2, 30)), "ok: 30 s")
	r.asks(ccr(ccI, "d", 0, surfs(1, 0, megabyte), surfs(2, 0, megabyte)), "ok: 1 MB, 1 MB")
	r.want("after the update", r.toClient(), "")

	r.feed(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub", Action: feed.ActionBar})
	r.reload()
	r.want("after a bar", r.toClient(), "c abort north-1 gateway; d abort north-1 gateway")
	r.want("for RADIUS", len(r.s.Effects(10)), 0)
	list := r.s.CreditEffects(10, func(string) bool { return true })
	r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: list[0].ID}, {ID: list[1].ID, Outcome: command.EffectNoSession}}})
	r.want("open", r.s.Count().Open, 1)
	r.feed(feed.KindOrder, "unbar", &feed.Order{ID: "unbar", Subscription: "sub", Action: feed.ActionUnbar})
	r.asks(ccr(ccU, "c", 2, talks(5, 30)), "session was aborted: session was aborted")
	r.asks(ccr(ccT, "c", 3, talks(1, 0)), "ok")
	r.spent(8*oneCent, 0)
}

// A call, a mobile data session and a PPPoE session use all that they are granted, until the money ends.
func TestOneBalanceForThreeSessions(t *testing.T) {
	r := newRegion(t, 3*money.Micro, convergent())
	start, limit := r.now, r.login("p").LimitUnits
	r.acct(command.Start, "p", start, 0, 0)
	call := r.asks(ccr(ccI, "c", 0, talks(0, 30)), "ok: 30 s").Grants[0]
	data := r.asks(ccr(ccI, "d", 0, surfs(1, 0, 7*megabyte)), "ok: 7 MB").Grants[0]
	for n := uint32(1); n < 20; n++ {
		r.tick(30)
		r.acct(command.Interim, "p", start, r.now-start, uint64(limit))
		limit = r.s.bySessionID.first("nas", "p").Limit
		if call.Seconds > 0 {
			call = r.apply(ccr(ccU, "c", n, talks(call.Seconds, 30))).Answer().Grants[0]
		}
		if data.Bytes > 0 {
			data = r.apply(ccr(ccU, "d", n, surfs(1, data.Bytes, 7*megabyte))).Answer().Grants[0]
		}
	}
	r.spent(3*money.Micro, 0)
	r.want("overrun", r.s.OverrunSum, 0)
	r.want("refusals", fmt.Sprint(call.Reason, ", ", data.Reason), noMoney+", "+noMoney)
	r.want("PPPoE is disconnected", r.s.bySessionID.first("nas", "p").Disconnect, true)
}

// A session that only asks holds no period open.
func TestIdleGroupsLetTheWatermarkPass(t *testing.T) {
	r := newRegion(t, money.Micro, convergent())
	r.asks(ccr(ccI, "d", 0, surfs(1, 0, megabyte), surfs(2, 0, megabyte)), "ok: 1 MB, 1 MB")
	for n := range uint32(30) {
		r.tick(600)
		r.asks(ccr(ccU, "d", n+1, surfs(1, 0, megabyte)), "ok: 1 MB")
	}
	r.want("watermark", r.s.ClosedUntil, hourOf(r.now-eventAge))
}

// manySubscribers adds subscriptions s0, s1, … with the logins u0, u1, … and much money.
func (r *region) manySubscribers(n int) {
	for i := range n {
		id := fmt.Sprint(i)
		var rows []feed.Row
		for _, x := range []struct {
			kind   feed.Kind
			key    string
			entity any
		}{
			{feed.KindSubscription, "s" + id, &feed.Subscription{ID: "s" + id, Account: "a" + id, Login: "u" + id, Offering: "volume"}},
			{feed.KindLease, "a" + id + "/cash", &feed.Lease{Bucket: "a" + id + "/cash", Account: "a" + id, Unit: "EUR", Epoch: 1, Granted: 1 << 50}},
		} {
			body, err := feed.Encode(x.entity)
			if err != nil {
				r.t.Fatal(err)
			}
			r.number++
			rows = append(rows, feed.Row{Number: r.number, Kind: x.kind, ID: x.key, Version: 1, Body: body})
		}
		r.s.Apply(&command.Feed{Rows: rows})
	}
	r.s.TakeEntries()
}

// BenchmarkCreditUpdates is an update with one group, of 20 000 sessions in turn.
func BenchmarkCreditUpdates(b *testing.B) {
	const many = 20_000
	r := newRegion(b, 0, convergent())
	r.manySubscribers(many)
	var requests []*command.Credit
	for i := range many {
		c := ccr(ccI, fmt.Sprint("gateway;", i), 0, surfs(1, 0, megabyte))
		c.Identities[0].Value = fmt.Sprint("u", i)
		r.want("initial", r.s.Apply(c).Code, command.OK)
		c.Kind, c.Groups[0].Out = ccU, megabyte
		requests = append(requests, c)
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		c := requests[i*7919%many]
		c.Number++
		r.s.Apply(c)
		r.s.TakeEntries()
	}
}

package suite_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// feePlans returns the first and second versions of the plans. A second one takes effect on 1 March 2025.
func feePlans() (documents [2][]string) {
	const (
		arrears = "every: month, anchor: calendar, proration: actual-days, due: arrears"
		byDays  = "every: month, anchor: calendar, proration: actual-days, cancel: unused"
	)
	fee := func(name, price, terms string) string {
		return fmt.Sprintf("{name: %s, price: %s, %s}", name, price, terms)
	}
	volume := func(gigabytes string) string {
		return "[" + fee("fee", "31.00", byDays) + "], reservation: {quota: 1GB, ttl: 600s}, " +
			"usage: [{name: data, unit: bytes, rates: [{price: 2.00 per GB}]}], " +
			"allowances: [{name: included, unit: bytes, amount: " + gigabytes + "GB, every: month, anchor: calendar}]"
	}
	year := fee("fee", "365.00", "every: year")
	for _, p := range [][]string{
		{"rising", "[" + fee("fee", "31.00", arrears) + "]", "[" + fee("fee", "62.00", arrears) + "]"},
		{"falling", "[" + fee("fee", "62.00", arrears) + "]", "[" + fee("fee", "31.00", arrears) + "]"},
		{"retitled", "[" + fee("fee", "31.00", arrears) + "]", "[" + fee("rental", "31.00", arrears) + "]"},
		{"yearly", "[" + year + "]", "[" + fee("rental", "365.00", "every: year") + "]"},
		{"growing", "[" + year + "]", "[" + year + ", " + fee("router", "3.10",
			byDays) + "], one_time: [{name: setup, price: 20.00}]"},
		{"fixed-year", "[" + year + "]"},
		{"open-year", "[" + fee("fee", "365.00", "every: year, cancel: unused") + "]"},
		{"monthly", "[" + fee("fee", "15.50", byDays) + "]"},
		{"dear", "[" + fee("fee", "62.00", byDays) + "]"},
		{"small", volume("31")},
		{"large", volume("93")},
		{"tv", "[" + fee("fee", "3.10", byDays) + "], requires: [monthly]"},
	} {
		for i, fees := range p[1:] {
			documents[i] = append(documents[i], fmt.Sprintf(`{id: %s, name: %[1]s, currency: EUR, service: internet, overrun: owed,
  zone: UTC, valid_from: %s, profile: {session_limit: 1, interim: 60s}, recurring: %s}`, p[0], []string{"2024-01-01", "2025-03-01"}[i], fees))
		}
	}
	return documents
}

// in2025 reads a day such as "03-01". The day "13-01" is the next year's first.
func in2025(text string) time.Time {
	var month, day int
	if _, err := fmt.Sscanf(text, "%d-%d", &month, &day); err != nil {
		panic(err)
	}
	return time.Date(2025, time.Month(month), day, 0, 0, 0, 0, time.UTC)
}

// feeLedger writes a subscription's entries and orders.
type feeLedger struct {
	w           *assuranceWorld
	id, account string
}

func (w *assuranceWorld) feeLedger(name, plan string) feeLedger {
	w.line(name, plan)
	w.pay(name, "2000")
	return feeLedger{w, name, name}
}

func (l feeLedger) addOn() feeLedger {
	id := l.id + "-tv"
	l.w.Post("/v1/subscriptions", body{"id": id, "account": l.account, "home": l.w.region, "login": id,
		"password": "secret", "offering": "tv"}, nil)
	return feeLedger{l.w, id, l.account}
}

// entry adds an entry for a fee such as "yearly@2/rental". It is written at the start of its days, or in arrears at their end.
func (l feeLedger) entry(kind journal.Kind, fee, from, to, amount string) *journal.Entry {
	plan, rest, _ := strings.Cut(fee, "@")
	start, end := in2025(from), in2025(to)
	e := journal.Entry{Kind: kind, At: start.UnixMicro(), Account: l.account, Subscription: l.id, Bucket: l.account + "/cash",
		Unit: "EUR", Amount: testkit.Micro(amount), Quantity: end.Unix() - start.Unix(),
		Ref: fmt.Sprintf("%s/%s/%d", l.id, rest[2:], start.Unix()), Offering: plan, Version: uint32(rest[0] - '0')}
	if slices.Contains([]string{"rising", "falling", "retitled"}, plan) {
		e.At = end.UnixMicro()
	}
	l.w.entries = append(l.w.entries, e)
	return &l.w.entries[len(l.w.entries)-1]
}

func (l feeLedger) fee(fee, from, to, amount string) feeLedger {
	l.entry(journal.KindRecurring, fee, from, to, amount)
	return l
}

func (l feeLedger) refund(fee, from, amount string) feeLedger {
	l.entry(journal.KindCredit, fee, from, from, amount)
	return l
}

func (l feeLedger) begun(component, from, detail string) feeLedger {
	e := l.entry(journal.KindBegun, "@0/"+component, from, from, "0")
	e.Bucket, e.Unit, e.Detail = "", "", detail
	return l
}

func (l feeLedger) order(action, at, plan string) feeLedger {
	l.w.Exec(`INSERT INTO orders (id, subscription, account, region, action, body, placed_at, status, detail, done_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, 'executed', '', $7)`, l.id+action+at, l.id, l.account, l.w.region, action,
		fmt.Sprintf(`{"offering":%q}`, plan), in2025(at).UnixMicro())
	l.w.Exec(`UPDATE subscriptions SET offering = coalesce(nullif($2::TEXT, ''), offering), terminated = $3 WHERE id = $1`,
		l.id, plan, action == "terminate")
	return l
}

// upgrade writes a change from 31 GB to 93 GB on 11 January. The old allowance pays for 31 GB, and 50 GB are charged.
func (l feeLedger) upgrade() {
	const gigabyte = 1_000_000_000
	l.fee("small@1/fee", "01-01", "02-01", "31").refund("small@1/fee", "01-11", "21").order("change_offering", "01-11", "large").
		fee("large@1/fee", "01-11", "02-01", "21")
	for day, x := range map[string]journal.PaidSlice{
		"01-12": {Rule: "included", Kind: rating.KindCovered, Quantity: 31 * gigabyte},
		"01-13": {Rule: "large@1/data", Kind: rating.KindUsage, Quantity: 50 * gigabyte, Amount: 100 * money.Micro},
	} {
		at := in2025(day).Unix()
		part := journal.UsagePart{Component: "data", Start: at, Slices: []journal.PaidSlice{x}}
		part.Uses = []rating.Use{{Quantity: x.Quantity, From: at, To: at}}
		e := journal.Entry{Kind: journal.KindUsage, At: at * 1e6, Account: l.account, Subscription: l.id, Cut: 1}
		e.Session = journal.SessionKey{NAS: "volume", ID: day, Start: at}
		e.Usage = &journal.UsageRecord{Number: 1, From: at, To: at, OutOctets: uint64(x.Quantity), CumulativeOut: uint64(x.Quantity),
			Service: "internet", TerminateCause: 1, Offering: "large", OfferingVersion: 1, Parts: []journal.UsagePart{part}}
		l.w.entries = append(l.w.entries, e)
		if x.Amount > 0 {
			e.Kind, e.Usage, e.Bucket, e.Unit, e.Amount = journal.KindCharge, nil, l.account+"/cash", "EUR", int64(x.Amount)
			l.w.entries = append(l.w.entries, e)
		}
	}
}

// chargeAtLevel7 writes the faults as a region of that level did, and returns their cases.
func (w *assuranceWorld) chargeAtLevel7() []string {
	const change = "change_offering"
	w.feeLedger("rise", "rising").fee("rising@1/fee", "01-01", "02-01", "31").fee("rising@2/fee", "02-01", "03-01", "62")
	w.feeLedger("fall", "falling").fee("falling@2/fee", "02-01", "03-01", "31")
	w.feeLedger("drop", "retitled").fee("retitled@1/fee", "01-01", "02-01", "31").begun("rental", "03-01", "")
	w.feeLedger("rename", "yearly").fee("yearly@1/fee", "01-01", "13-01", "365").fee("yearly@2/rental", "03-01", "15-01", "365")
	added := w.feeLedger("added", "growing").fee("growing@1/fee", "01-01", "13-01", "365").
		fee("growing@2/router", "03-01", "04-01", "3.10").fee("growing@2/router", "04-01", "05-01", "3.10")
	added.entry(journal.KindOneTime, "growing@2/setup", "01-01", "01-01", "20").At = in2025("03-01").UnixMicro()
	w.feeLedger("escape", "fixed-year").fee("fixed-year@1/fee", "01-01", "13-01", "365").order(change, "01-02", "monthly").
		refund("monthly@1/fee", "01-12", "354").order("terminate", "01-12", "")
	w.feeLedger("upgrade", "fixed-year").fee("fixed-year@1/fee", "01-01", "13-01", "365").order(change, "10-20", "dear")
	w.feeLedger("trapped", "open-year").fee("open-year@1/fee", "01-01", "13-01", "365").order(change, "10-20", "monthly")

	gone := w.feeLedger("gone", "monthly")
	gone.addOn().fee("tv@1/fee", "01-01", "02-01", "3.10").fee("tv@1/fee", "02-01", "03-01", "3.10")
	gone.fee("monthly@1/fee", "01-01", "02-01", "15.50").refund("monthly@1/fee", "01-22", "5").order("terminate", "01-22", "")
	away := w.feeLedger("away", "monthly")
	away.addOn().fee("tv@1/fee", "01-01", "02-01", "3.10")
	away.pauseInJanuary()
	broke := w.feeLedger("broke", "monthly").fee("monthly@1/fee", "02-01", "03-01", "15.50").fee("monthly@1/fee",
		"03-21", "04-01", "5.50")
	broke.addOn().fee("tv@1/fee", "03-01", "04-01", "3.10")
	w.feeLedger("volume", "small").upgrade()
	return []string{
		"overcharged-fees added added charged-twice 6.20",
		"overcharged-fees added added later-set-up 20.00",
		"overcharged-fees away away-tv add-on-without-plan 1.00",   // 10 days
		"overcharged-fees broke broke-tv add-on-without-plan 2.00", // 20 days
		"overcharged-fees gone gone-tv add-on-without-plan 4.10",   // 10 days and February
		"overcharged-fees rename rename charged-twice 306.00",      // March to December
		"overcharged-fees rise rise later-price 31.00",
		"overcharged-fees trapped trapped period-ran-on 35.80",   // 73.00 less a fifth of 186.00
		"overcharged-fees volume volume missing-allowance 84.00", // 10 + 63 GB were included, and 31 GB given
		"undercharged-fees drop drop dropped-fee 31.00",
		"undercharged-fees escape escape refund 354.00",
		"undercharged-fees fall fall later-price 31.00",
		"undercharged-fees upgrade upgrade period-ran-on 75.80", // a fifth of 744.00, less 73.00
	}
}

func (l feeLedger) pauseInJanuary() {
	l.fee("monthly@1/fee", "01-01", "02-01", "15.50").refund("monthly@1/fee", "01-11", "10.50").order("pause", "01-11", "").
		order("resume", "01-21", "").fee("monthly@1/fee", "01-21", "02-01", "5.50")
}

// chargeAtLevel8 writes the same events by the rules.
func (w *assuranceWorld) chargeAtLevel8() {
	const change = "change_offering"
	w.feeLedger("rise8", "rising").fee("rising@1/fee", "02-01", "03-01", "31").fee("rising@2/fee", "03-01", "04-01", "62")
	w.feeLedger("drop8", "retitled").fee("retitled@1/fee", "02-01", "03-01", "31").begun("rental", "03-01", "")
	w.feeLedger("rename8", "yearly").fee("yearly@1/fee", "01-01", "13-01", "365").fee("yearly@2/rental", "13-01",
		"25-01", "365")
	w.feeLedger("added8", "growing").fee("growing@2/fee", "03-02", "15-02", "365").fee("growing@2/router", "03-02",
		"04-01", "3").
		entry(journal.KindOneTime, "growing@2/setup", "03-02", "03-02", "20")
	w.feeLedger("escape8", "fixed-year").fee("fixed-year@1/fee", "01-01", "13-01", "365").order(change, "01-02", "monthly").
		order("terminate", "01-12", "")
	w.feeLedger("upgrade8", "fixed-year").fee("fixed-year@1/fee", "01-01", "13-01", "365").order(change, "10-20", "dear").
		begun("fee", "10-20", journal.CarriedDetail(73*money.Micro)).
		entry(journal.KindRecurring, "dear@1/fee", "10-20", "11-01", "0").Detail = journal.CountedDetail(24 * money.Micro)
	w.feeLedger("trapped8", "open-year").fee("open-year@1/fee", "01-01", "13-01", "365").order(change, "10-20", "monthly").
		refund("open-year@1/fee", "10-20", "73").fee("monthly@1/fee", "10-20", "11-01", "6")

	gone := w.feeLedger("gone8", "monthly")
	gone.addOn().fee("tv@1/fee", "01-01", "02-01", "3.10").refund("tv@1/fee", "01-22", "1")
	gone.fee("monthly@1/fee", "01-01", "02-01", "15.50").refund("monthly@1/fee", "01-22", "5").order("terminate", "01-22", "")
	away := w.feeLedger("away8", "monthly")
	away.addOn().fee("tv@1/fee", "01-01", "02-01", "3.10").refund("tv@1/fee", "01-11", "2.10").fee("tv@1/fee",
		"01-21", "02-01", "1.10")
	away.pauseInJanuary()
}

// checkWrongFees wants a case for each fault of level 7, and none for level 8.
func (w *assuranceWorld) checkWrongFees() {
	w.region = "south"
	for _, documents := range feePlans() {
		w.Post("/v1/offerings", strings.Join(documents, "\n---\n"), nil)
	}
	w.alter(`UPDATE offerings SET published_at = $1`, in2025("01-01").UnixMicro())
	want := w.chargeAtLevel7()
	w.chargeAtLevel8()
	w.run() // the next run looks only at what has changed
	beginLedger(w.World, w.region, in2025("01-01"))
	slices.SortStableFunc(w.entries, func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
	w.Settle(w.region, w.entries...)

	var got []string
	for _, c := range w.run() {
		if !strings.HasSuffix(c.Rule, "charged-fees") {
			continue
		}
		got = append(got, strings.Join([]string{c.Rule, c.Subject, c.Subscription, c.Cause, c.Amount}, " "))
		if c.Subject == "rename" {
			w.Contains(w.Page(w.finance, "/console/assurance-cases/"+c.ID).Text(), "Paid days were charged again",
				"306.00", "Mx rename")
		}
	}
	slices.Sort(got)
	w.Equal("the wrong fees", strings.Join(got, "\n"), strings.Join(want, "\n"))
	w.alter(`UPDATE invoice_shares SET issued_at = issued_at - INTERVAL '2 hours'`)
	w.alter(`UPDATE centre_movements SET at_us = at_us - 7200000000`)
	for _, c := range w.run() {
		if !c.Found && slices.Contains([]string{"refunded-too-much", "overcharged-fees", "undercharged-fees"}, c.Rule) {
			w.T.Errorf("a run with nothing new no longer finds %s of %s", c.Rule, c.Subject)
		}
	}
}

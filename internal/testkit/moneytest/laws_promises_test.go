package moneytest

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file has law 9. It reads the English texts, as a customer does.

type storyMessage struct {
	Topic, Text string
	At          time.Time `json:"created_at"`
}

const (
	datePattern = `(\d+ \w{3} \d{4})`
	sumPattern  = `(-?[\d,]+\.\d\d) EUR`
)

var (
	invoiceText  = regexp.MustCompile(`(?:Invoice|Credit note) (\S+) for ` + sumPattern)
	toPayText    = regexp.MustCompile(`To pay by ` + datePattern + `: ` + sumPattern)
	nextStepText = regexp.MustCompile(`(a late fee is charged|your service is suspended) on ` + datePattern)
	shortText    = regexp.MustCompile(`will not cover the fee of ` + sumPattern + ` on ` + datePattern)
	newPriceText = regexp.MustCompile(`From ` + datePattern + `, the fee of your plan (\S+) is ` + sumPattern)
	introText    = regexp.MustCompile(`Intro until ` + datePattern)
)

func (l *storyLine) readDay(text string) day {
	at, err := time.Parse("2 Jan 2006", text)
	l.want("the error in a date", err, nil)
	return dayOf(at)
}

func (l *storyLine) readSum(text string) (sum amount) {
	l.want("the error in an amount", sum.UnmarshalText([]byte(strings.NewReplacer(",", "", "-", "").Replace(text))), nil)
	return sum
}

// plainSpaces replaces the spaces that keep a date or an amount on one line.
func plainSpaces(text string) string { return strings.Join(strings.Fields(text), " ") }

// checkMessages wants each message to agree with its document, and with what has happened since.
func (l *storyLine) checkMessages() {
	var log struct{ Items []storyMessage }
	l.get("/v1/customers/"+l.login+"/messages?limit=200", &log)
	for _, m := range log.Items {
		m.Text = plainSpaces(m.Text)
		l.checkDocumentMessage(m)
		if l.s.account == payer {
			l.law(9, !strings.HasPrefix(m.Topic, "collection."), "all was paid as asked, and yet: %q", m.Text)
		}
		if m.At.After(l.lastStep) {
			l.checkAnnouncement(m, log.Items)
		}
		if found := newPriceText.FindStringSubmatch(m.Text); found != nil {
			l.checkNewPrice(m, l.readDay(found[1]), found[2], l.readSum(found[3]))
		}
	}
}

func (l *storyLine) checkDocumentMessage(m storyMessage) {
	if !strings.HasPrefix(m.Topic, "invoice.") {
		return
	}
	found := invoiceText.FindStringSubmatch(m.Text)
	i := slices.IndexFunc(l.invoices, func(d storyInvoice) bool { return found != nil && d.Number == found[1] })
	if l.law(9, i >= 0, "no document fits the message %q", m.Text); i < 0 {
		return
	}
	d := l.invoices[i]
	l.law(9, l.readSum(found[2]) == max(d.Total, -d.Total), "the document's total is %s, and its message says %q", d.Total, m.Text)
}

// checkAnnouncement applies to messages after the story's last step, whose dates lie within the story.
func (l *storyLine) checkAnnouncement(m storyMessage, all []storyMessage) {
	sent := func(topic string, from, last day) bool {
		return slices.ContainsFunc(all, func(x storyMessage) bool {
			return x.Topic == topic && from <= localDay(x.At) && localDay(x.At) <= last
		})
	}
	today := localDay(m.At)
	// Exception: a debit note asks only for its own amount, so an older invoice may still lead to a suspension.
	asksForAll := !strings.Contains(strings.ToLower(m.Text), "overdue") && !strings.Contains(m.Text, "Invoice DN-")
	if found := toPayText.FindStringSubmatch(m.Text); found != nil && asksForAll {
		due := l.readDay(found[1])
		l.law(9, !sent("collection.suspend", today+1, due), "the service is suspended before the day in %q", m.Text)
	}
	if found := nextStepText.FindStringSubmatch(m.Text); found != nil {
		on, topic := l.readDay(found[2]), "collection.late_fee"
		if strings.HasSuffix(found[1], "suspended") {
			topic = "collection.suspend"
			l.law(9, !sent(topic, firstSale, min(on, lastStoryDay)-1), "the service is suspended before the day in %q", m.Text)
		}
		// Exception: an end that was ordered earlier may refund the debt, and leaves nothing to suspend.
		if on < lastStoryDay && !l.over() && len(l.pauses) == 0 {
			l.law(9, sent(topic, on, on), "nothing happens on the day in %q", m.Text)
		}
	}
	if found := shortText.FindStringSubmatch(m.Text); found != nil {
		// Exception: the last fee in arrears of a service that ends becomes a debt, and leaves nothing to stop.
		if on := l.readDay(found[2]); on < lastStoryDay && !l.over() {
			l.law(9, sent("service.suspended", today, on), "no service stops by the day in %q", m.Text)
		}
	}
}

// checkAmountsDue wants the invoices of a customer who has paid what they asked for to stay paid.
func (l *storyLine) checkAmountsDue() {
	for _, d := range l.invoices {
		if l.paidFor[d.ID] {
			l.law(9, d.Open == 0, "%s was paid as it asked, and %s of it is open", d.Number, d.Open)
		}
	}
}

// checkNewPrice wants each whole period from the announced day on to have the announced list price.
func (l *storyLine) checkNewPrice(m storyMessage, from day, plan string, price amount) {
	for _, p := range l.periods {
		isWhole := p.days() == l.s.plans[l.planOfPeriod(p)].fee.days
		if p.Offering == plan && isWhole && localDay(p.From) >= from {
			listed := p.Amount + p.Discount + p.Counted
			l.law(9, listed == price, "the period from %s costs %s before discounts, after %q", localDay(p.From), listed, m.Text)
		}
	}
}

// checkPromotionsEnd takes the invoices after the last step, and wants the discount to end when they say.
//
// Exception: a service that ends, changes its plan, is paused or is not paid for does not use its discount to the end.
// Exception: the timeline does not tell a personal discount from the promotion.
func (l *storyLine) checkPromotionsEnd() {
	// The last discounted day lies between these two. The timeline joins short periods, also those with and without it.
	var earliest, latest day
	for _, p := range l.periods {
		if p.Discount == 0 || l.planOfPeriod(p) != l.s.sold {
			continue
		}
		earliest, latest = localDay(p.From), localDay(p.Until.Add(-time.Second))
		if p.Discount >= p.Amount+p.Counted {
			earliest = latest
		}
	}
	runsOn := l.s.ample() && !l.interrupted && len(l.pauses) == 0 && !l.over()
	for _, d := range l.invoices {
		if d.Date <= localDay(l.lastStep).String() || d.Date >= lastStoryDay.String() || l.s.does("discount") {
			continue
		}
		for _, x := range d.Lines {
			found := introText.FindStringSubmatch(plainSpaces(x.Description))
			if found == nil {
				continue
			}
			last := l.readDay(found[1])
			tooShort := runsOn && last < lastStoryDay && latest < last
			l.law(9, earliest <= last && !tooShort, "invoice %s says %q, and the discount lasts until %s", d.Number, found[0], latest)
		}
	}
}

package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// pastLine is the line of a fee on an invoice, or the line of a credit note that reduces one.
type pastLine struct {
	Subscription, Invoice, Number   string
	Customer                        string
	N                               int
	Offering, Component, Unit       string
	IssueDate, PeriodFrom, PeriodTo time.Time
	Exact, Net, Tax                 money.Amount
	NetPrice                        bool
	CreatedAt                       time.Time
	Corrects                        string
	CorrectsLine                    int

	explained money.Amount // the part of Exact that has found its periods
}

// pastOutage is a service's compensation for one outage.
type pastOutage struct {
	Subscription   string
	Lost           uptime.Spans
	Given, Pending money.Amount
	Invoices       []string
}

// readPastDocuments reads the services' outages, and their documents' lines that reach a date or a later one.
func readPastDocuments(ctx context.Context, tx store.Tx, services map[string]*pastService, since time.Time) error {
	var accounts, ids []string
	for id, s := range services {
		accounts, ids = append(accounts, s.Account), append(ids, id)
	}
	const ofServices = ` WHERE account = ANY($1::TEXT[]) AND subscription = ANY($2::TEXT[])`
	lines, err := db.Rows[pastLine](ctx, tx, "read the lines of fees", `SELECT subscription, invoice, number, n, offering,
			component, unit, issue_date, period_from, period_to, exact, net, tax, net_price, corrects, corrects_line,
			created_at, customer
		FROM published.service_fee_lines`+ofServices+` AND period_to >= $3::DATE
		ORDER BY created_at, number, n`, accounts, ids, since)
	if err != nil {
		return err
	}
	for i := range lines {
		s := services[lines[i].Subscription]
		s.lines = append(s.lines, lines[i])
	}
	outages, err := db.Rows[pastOutage](ctx, tx, "read the compensation of services", `SELECT subscription, lost, pending,
		given, invoices FROM published.outage_credits`+ofServices+` ORDER BY outage`, accounts, ids)
	for _, o := range outages {
		s := services[o.Subscription]
		s.outages = append(s.outages, o)
	}
	return err
}

// attachDocuments gives the periods their invoice lines and credits.
func (s *pastService) attachDocuments(periods []*Period) {
	for _, p := range periods {
		for _, part := range p.Plan.Split(p.Component, 0, p.Paid) {
			s.attachLines(p, part)
		}
	}
	for i := range s.lines {
		if l := &s.lines[i]; l.CorrectsLine > 0 {
			s.attachCredit(periods, l)
		} else if l.explained < l.Exact {
			dispute(periods, l)
		}
	}
	for _, o := range s.outages {
		attachGoodwill(periods, o)
		attachPending(periods, o)
	}
}

// attachLines finds the lines of one part of a period. Short periods, and those that begin on one day, share a line.
// They are invoiced in order, so each takes the oldest line for its days that has an amount left.
func (s *pastService) attachLines(p *Period, part tariff.Portion) {
	first, last := p.Dates(uptime.Span{From: p.From.Unix(), To: p.Until.Unix()})
	for range 2 {
		for i := 0; i < len(s.lines) && part.Amount > 0; i++ {
			l := &s.lines[i]
			amount := min(part.Amount, l.Exact-l.explained)
			if amount <= 0 || l.Offering != p.entry.Offering || l.Component != part.Name || !l.isFor(first, last) {
				continue
			}
			l.explained, part.Amount = l.explained+amount, part.Amount-amount
			p.Lines = append(p.Lines, PeriodLine{
				Part: part.Name, Amount: amount, Invoice: l.Invoice, Number: l.Number, N: l.N, IssuedOn: l.IssueDate,
				First: l.PeriodFrom, Last: l.PeriodTo, NetPrice: l.NetPrice, Customer: l.Customer,
				Net:   fractionOf(l.Net, int64(amount), int64(l.Exact)),
				Gross: fractionOf(l.Net+l.Tax, int64(amount), int64(l.Exact)),
			})
		}
		first, last = first.AddDate(0, 0, -1), last.AddDate(0, 0, 1) // a line has the zone of the plan's newest version
	}
	if part.Amount > 0 {
		p.Lines = append(p.Lines, PeriodLine{Part: part.Name, Amount: part.Amount})
	}
}

// isFor reports whether the line may have a period with these dates.
func (l *pastLine) isFor(first, last time.Time) bool {
	latestStart := l.PeriodFrom
	if l.Unit == "days" {
		latestStart = l.PeriodTo
	}
	return !l.PeriodFrom.After(last) && !latestStart.Before(first)
}

// dispute marks the periods at and next to a line that the ledger does not explain. A minimum charge has no periods.
func dispute(periods []*Period, l *pastLine) {
	for _, p := range periods {
		sameFee := p.entry.Offering == l.Offering && (p.Component == l.Component || p.Plan.Part(l.Component) != nil)
		if sameFee && !p.Date(p.From).After(l.PeriodTo) && !p.Date(p.Until).Before(l.PeriodFrom) {
			p.Disputed = true
		}
	}
}

// correctedBy returns the period's part of the line that a credit note's line reduces, or nil.
func (p *Period) correctedBy(note *pastLine) *PeriodLine {
	for i := range p.Lines {
		if l := &p.Lines[i]; l.Invoice == note.Corrects && l.N == note.CorrectsLine {
			return l
		}
	}
	return nil
}

// attachCredit divides a credit note's line among the periods whose days it states. Compensation for days that carried
// value has paid belongs to those days, although it reduces the line of the value's source.
func (s *pastService) attachCredit(periods []*Period, note *pastLine) {
	i := slices.IndexFunc(periods, func(p *Period) bool { return p.correctedBy(note) != nil })
	if i < 0 {
		return
	}
	line := periods[i].correctedBy(note)
	days := periods[i].spanOf(note.PeriodFrom, note.PeriodTo)
	lost := s.lostTime(periods[i], note)
	paysFor := func(v CarriedValue) bool { return v.Period.correctedBy(note) != nil }
	byLine, byDays := make([]money.Amount, len(periods)), make([]money.Amount, len(periods))
	for k, p := range periods {
		own := p.correctedBy(note)
		if own != nil {
			byLine[k] = own.Amount
		}
		if lost != nil && (own != nil || slices.ContainsFunc(p.Sources, paysFor)) {
			byDays[k] = p.Worth(lost)
		} else if own != nil {
			byDays[k] = p.Worth(uptime.Spans{days})
		}
	}
	weights := byDays
	if slices.Max(byDays) == 0 { // the days have been refunded since
		weights = byLine
	}
	amount := -note.Net - note.Tax
	if line.NetPrice {
		amount = -note.Net
	}
	nets, grosses := Apportion(-note.Net, weights), Apportion(-note.Net-note.Tax, weights)
	for k, part := range Apportion(amount, weights) {
		r := Reduction{Day: note.IssueDate, Amount: part, Net: nets[k], Lost: lost, issued: note.CreatedAt}
		r.Note, r.Number, r.Customer, r.Part = note.Invoice, note.Number, note.Customer, note.Component
		r.line, r.gross = periods[k].correctedBy(note), grosses[k]
		periods[k].addCredit(r, days)
	}
}

// lostTime returns the time for which a note's line compensates, or nil. Such a line states the dates of an outage.
func (s *pastService) lostTime(p *Period, note *pastLine) uptime.Spans {
	days := p.spanOf(note.PeriodFrom, note.PeriodTo)
	for _, o := range s.outages {
		lost := o.Lost.Within(days.From, days.To)
		if slices.Contains(o.Invoices, note.Corrects) && p.spanOf(p.Dates(lost.Hull())) == days {
			return lost
		}
	}
	return nil
}

// attachPending divides what is pending of a compensation among the periods that wait for an invoice.
func attachPending(periods []*Period, o pastOutage) {
	waits := func(v CarriedValue) bool {
		return slices.ContainsFunc(v.Period.Lines, func(l PeriodLine) bool { return !slices.Contains(o.Invoices, l.Invoice) })
	}
	weights := make([]money.Amount, len(periods))
	for i, p := range periods {
		if o.Pending > 0 && slices.ContainsFunc(p.Payers(), waits) {
			weights[i] = p.Worth(o.Lost)
		}
	}
	if len(periods) == 0 {
		return
	}
	unit := periods[0].Plan.Currency.MinorUnit()
	for i, units := range Apportion(o.Pending/unit, weights) {
		periods[i].addCredit(Reduction{Amount: units * unit, Lost: o.Lost, Pending: true}, o.Lost.Hull())
	}
}

// addCredit adds a credit for the part of some time that lies in the period.
func (p *Period) addCredit(r Reduction, during uptime.Span) {
	if r.Amount <= 0 {
		return
	}
	if covered := p.Covered(r.Lost); len(covered) > 0 {
		r.Lost, during = covered, covered.Hull()
	}
	within := func(at int64) time.Time { return time.Unix(min(max(at, p.From.Unix()), p.Until.Unix()), 0).UTC() }
	r.Kind, r.From, r.Until = Credited, within(during.From), within(during.To)
	p.Reductions = append(p.Reductions, r)
}

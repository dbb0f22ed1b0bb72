package bank

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/internal/format/bankfile"
)

// This file pairs the lines of an intraday report with those of the statement, in whichever order they come.
//
// Of a pair, one line stands for the transaction. The other is stored as Repeated and points to it. A line is paired with
// at most one line of each format, so equal transactions stay as many as the fullest file has.

// listing has the sources of an upload that list a line, by its id and by its bank reference.
type listing map[string][]int

// referenceKey is empty unless the line has a bank reference of its own.
func (l *line) referenceKey() string {
	reference := bankfile.Compact(l.Details.BankReference)
	if reference == "" || slices.Contains(l.Details.Shared, reference) {
		return ""
	}
	return l.Day + " " + l.Amount.String() + " " + reference
}

func (in listing) add(l *line) {
	sources := l.Sources
	if sources == nil { // the draft of an earlier release
		sources = []int{0}
	}
	for _, key := range distinct(append(l.ids(), l.referenceKey())) {
		if key != "" {
			in[key] = append(in[key], sources...)
		}
	}
}

// beside reports whether a source that lists the line also lists the key.
func (in listing) beside(l *line, key string) bool {
	return slices.ContainsFunc(in[key], func(source int) bool { return slices.Contains(in[l.ID], source) })
}

// sameFile reports whether the file of l has the other line's transaction as well, which makes them two.
func (p *planner) sameFile(l, other *line) bool {
	other = cmp.Or(p.lines[other.ID], other)
	return p.inFile.beside(l, other.ID) || slices.ContainsFunc(other.repeatedBy, func(r *line) bool { return p.inFile.beside(l, r.ID) }) ||
		(l.Details.intraday() || other.Details.intraday()) &&
			!same(l.Details.BankReference, other.Details.BankReference) && p.inFile.beside(l, other.referenceKey())
}

// clues returns the terms that the same transaction may have in another format.
func (s *service) clues(l *line) (terms []string) {
	d, kind := &l.Details, "reference" // as in originalTerms, which earlier releases have stored
	if l.Amount < 0 {
		kind = "debit"
	}
	for _, reference := range d.references() {
		if !slices.Contains(d.Shared, reference) {
			terms = append(terms, s.hash(kind, l.Amount, l.Currency, reference))
		}
	}
	if d.Batch {
		terms = append(terms, s.hash("batch", l.Amount, l.Currency, ""))
	}
	for account, sum := range l.accounts() {
		terms = append(terms, accountTerm(account, sum))
	}
	return append(terms, s.hash("text", l.Amount, l.Currency, d.gist()))
}

// reported returns the terms that only lines of intraday reports have. Statements look for these alone, so they read
// nothing more where no reports are imported.
func (s *service) reported(terms []string) []string {
	return db.Column(terms, func(term string) string { return s.digest("reported", term) })
}

// terms returns all terms under which a line is found.
func (s *service) terms(l *line) []string {
	terms := s.clues(l)
	if w := l.Details.Whole; w != nil && w.First {
		terms = append(terms, s.clues(l.asWhole())...)
	}
	if l.Details.intraday() {
		terms = append(terms, s.reported(terms)...)
	}
	if l.Amount > 0 {
		terms = append(terms, s.originalTerms(l)...)
	}
	return distinct(terms)
}

// sought returns the terms of the lines that l, or its batch, may be paired with.
func (s *service) sought(l *line) []string {
	terms := s.clues(l)
	if l.Details.Whole != nil {
		terms = append(terms, s.clues(l.asWhole())...)
	}
	if l.Details.intraday() {
		return terms
	}
	return s.reported(terms)
}

// remember lets later lines find a line that is not stored yet, or that was read.
func (p *planner) remember(l *line, terms ...string) {
	p.lines[l.ID] = l
	for _, term := range terms {
		if key := [2]string{term, l.ID}; !p.indexed[key] {
			p.indexed[key], p.byTerm[term] = true, append(p.byTerm[term], l)
		}
	}
}

// loadNear reads the stored lines that these lines may be paired with, and those that repeat them.
func (p *planner) loadNear(ctx context.Context, lines []*line) error {
	var terms, from, to []string
	asked := map[[2]string]bool{}
	for _, l := range lines {
		day := midnight(l.Day)
		for _, term := range p.sought(l) {
			if key := [2]string{term, l.Day}; !asked[key] {
				asked[key], terms = true, append(terms, term)
				from, to = append(from, day.Add(-nearDays).Format(time.DateOnly)), append(to, day.Add(nearDays).Format(time.DateOnly))
			}
		}
	}
	type match struct{ Term, Line string }
	found, err := db.Rows[match](ctx, p.tx, "find lines to pair", `SELECT DISTINCT t.line, t.term
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS k (term, first_day, last_day)
		JOIN bank_terms AS t ON t.term = k.term AND t.day >= k.first_day AND t.day <= k.last_day ORDER BY t.line, t.term`, terms, from, to)
	if err != nil || len(found) == 0 {
		return err
	}
	ids := slices.DeleteFunc(db.Column(found, func(m match) string { return m.Line }), func(id string) bool { return p.lines[id] != nil })
	stored, err := p.readLines(ctx, p.tx, `id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	repeats, err := p.readLines(ctx, p.tx, `repeats = ANY($1::TEXT[]) AND repeats <> ''`, ids)
	if err != nil {
		return err
	}
	for _, l := range stored {
		p.remember(l)
	}
	for _, r := range repeats {
		p.lines[r.Repeats].repeatedBy = append(p.lines[r.Repeats].repeatedBy, r)
	}
	for _, m := range found {
		if l := p.lines[m.Line]; l != nil {
			p.remember(l, m.Term)
		}
	}
	return nil
}

// pair finds the lines that other files have brought already. They must be classified.
func (p *planner) pair(ctx context.Context, lines []*line) error {
	if err := p.loadNear(ctx, lines); err != nil {
		return err
	}
	for _, l := range lines {
		twin, sum := p.counterparts(l)
		switch {
		case twin != nil && p.supersedes(l, twin):
			p.repeat(twin, l)
		case twin != nil:
			p.repeat(l, twin)
			continue
		case sum != nil && len(sum.Bookings) > 0 && l.State == Credited: // a person has split the batch
			l.set(Unidentified, Duplicate)
		case sum != nil && sum.State == Unidentified && l.Details.Whole.First:
			p.repeat(sum, l)
		}
		p.remember(l, p.terms(l)...)
	}
	return nil
}

// counterparts returns the likeliest line for the same transaction, and the line that has only the sum of its batch.
func (p *planner) counterparts(l *line) (twin, sum *line) {
	best := 0
	for _, term := range p.sought(l) {
		for _, t := range p.byTerm[term] {
			if t.State == Repeated || t.Details.Format == l.Details.Format || p.sameFile(l, t) {
				continue
			}
			if sums(t, l) {
				sum = cmp.Or(sum, t)
			}
			if slices.ContainsFunc(t.repeatedBy, func(r *line) bool { return r.Details.Format == l.Details.Format }) {
				continue
			}
			score := likeness(l, t)
			if sums(l, t) && t.Details.Whole.First {
				score = 1
			}
			if score > best || score > 0 && score == best && t.ID < twin.ID {
				twin, best = t, score
			}
		}
	}
	return twin, sum
}

// supersedes reports whether a line can be booked where its twin, of which the bank said less, could not.
func (p *planner) supersedes(l, twin *line) bool {
	if twin.DecidedBy != "" || p.returned[twin.ID] != nil || l.Amount != twin.Amount {
		return false
	}
	if l.Amount > 0 {
		return l.State == Credited && twin.State == Unidentified && (twin.Reason == NoMatch || twin.Reason == Duplicate)
	}
	takesBack := func(d *details) bool { return d.Reversal || returnWords.MatchString(d.Text) }
	return takesBack(&l.Details) && (twin.Reason == NoOriginal || !takesBack(&twin.Details) && (twin.Reason == Outgoing || twin.Reason == PossibleReturn))
}

// repeat lets one line stand for another, and for those that the other stood for.
func (p *planner) repeat(l, by *line) {
	for _, r := range append(l.repeatedBy, l) {
		r.State, r.Reason, r.Bookings, r.Repeats = Repeated, "", nil, by.ID
		if by.repeatedBy = append(by.repeatedBy, r); r.Sealed != nil {
			p.changed = append(p.changed, r)
		}
	}
	l.repeatedBy = nil
}

// hold leaves for a person the lines that could not be paired and yet seem to be booked already.
func (p *planner) hold(ctx context.Context, lines ...*line) error {
	for _, l := range lines {
		for account, sum := range l.accounts() {
			term := accountTerm(account, sum)
			if slices.ContainsFunc(slices.Concat(p.byTerm[term], p.byTerm[p.digest("reported", term)]), func(t *line) bool {
				return (t.ImportID != l.ImportID || t.Position < l.Position) && sameDay(l, t) && !p.sameFile(l, t) &&
					t.accounts()[account] == sum && !differ(l, t)
			}) {
				l.set(Unidentified, Duplicate)
			}
		}
	}
	return p.holdDuplicates(ctx, p.tx, lines, p.sameFile, p.tied)
}

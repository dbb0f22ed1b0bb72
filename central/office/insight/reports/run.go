package reports

import (
	"cmp"
	"context"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// ReportResult is a report's figures.
type ReportResult struct {
	Name            string              `json:"name"`
	Title           string              `json:"title"`
	Definition      string              `json:"definition"`
	From            string              `json:"from"`
	Through         string              `json:"through"`
	PreviousFrom    string              `json:"previous_from,omitempty"`
	PreviousThrough string              `json:"previous_through,omitempty"`
	ComputedAt      time.Time           `json:"computed_at"`
	Columns         []ReportColumn      `json:"columns"`
	Items           []map[string]string `doc:"Values by column. A ratio without a base is empty." json:"items"`
	Totals          []map[string]string `doc:"Of all pages, for each currency and source." json:"totals"`
	Incomplete      []ReportGap         `json:"incomplete"`
	Next            string              `json:"next"`
	Branches        map[string]string   `doc:"The names of the acquired branches in the user's regions, by id." json:"branches,omitempty"`
}

// ReportColumn describes a column. In a comparison, a measure also has a value under previous_ and its name.
type ReportColumn struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	Type  kind   `doc:"A speed is in bits a second." enum:"text,count,money,percent,bytes,seconds,speed" json:"type"`
	Drill bool   `doc:"The measure can be split by customer." json:"drill,omitempty"`
}

// ReportGap names a region that may still add to the period.
type ReportGap struct {
	Region        string    `json:"region"`
	CompleteUntil time.Time `json:"complete_until,omitzero" required:"false"`
}

type row = map[string]string

const previousPrefix = "previous_"

// run computes a report in one snapshot.
func (s *Service) run(ctx context.Context, p *plan) (*ReportResult, error) {
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	case <-ctx.Done():
		return nil, fault.New(fault.Unavailable, "", "", "other reports are running", "try again in a minute")
	}
	c, err := store.Read(ctx, s.env.DB, "reports.catalog", s.readCatalog)
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, s.env.Replica, "reports.run", func(ctx context.Context, tx store.Tx) (_ *ReportResult, err error) {
		out := &ReportResult{Name: p.name, Title: p.title, Definition: p.text, ComputedAt: s.env.Now().UTC(), Columns: p.columns(),
			From: p.period.first.Format(time.DateOnly), Through: p.period.last().Format(time.DateOnly)}
		if err := p.checkLabels(ctx, tx); err != nil {
			return nil, err
		}
		if out.Items, out.Totals, err = s.read(ctx, tx, p, c, nil); err != nil {
			return nil, err
		}
		if len(out.Items) > p.limit {
			out.Items, out.Next = out.Items[:p.limit], strconv.Itoa(p.offset+p.limit)
		}
		if err := s.completeARPU(ctx, tx, *p, c, out); err != nil {
			return nil, err
		}
		if p.compare {
			if err := s.addPrevious(ctx, tx, *p, c, out); err != nil {
				return nil, err
			}
		}
		if out.Incomplete, err = s.gaps(ctx, tx, p); err != nil {
			return nil, err
		}
		if err := p.addBranches(ctx, tx, out); err != nil {
			return nil, err
		}
		return out, p.addNames(ctx, tx, c, out.Items)
	})
}

func (s *Service) parameters(p *plan, c catalog) parameters {
	start, end := s.midnight(p.period.first), s.midnight(p.period.end)
	asOf := earlier(end, s.env.Now())
	out := parameters{
		"zone": {"TEXT", s.zone.String()},
		"from": {"DATE", p.period.first}, "through": {"DATE", p.period.last()}, "as_of": {"DATE", earlier(p.period.last(), s.today())},
		"from_text": {"TEXT", p.period.first.Format(time.DateOnly)}, "through_text": {"TEXT", p.period.last().Format(time.DateOnly)},
		"start": {"TIMESTAMPTZ", start}, "end": {"TIMESTAMPTZ", end},
		"start_us": {"INT8", start.UnixMicro()}, "end_us": {"INT8", end.UnixMicro()},
		"as_of_us":   {"INT8", asOf.UnixMicro()},
		"cohorts_us": {"INT8", s.midnight(monthOf(p.period.first).AddDate(-2, 0, 0)).UnixMicro()},
	}
	for key, values := range p.filters {
		out["filter_"+key] = texts(values)
	}
	c.addLookups(out, asOf)
	out["plan_zones"], out["zones"] = parameter{"JSONB", jsonOf(c.zones())}, texts(c.zoneNames(s.zone))
	out.addTax(c.tax)
	out["minor_units"] = minorUnits()
	s.addParts(out, p)
	if p.name == recurringName {
		s.addFees(out, p, c)
	}
	return out
}

// read runs the plan's statement. If listed is not nil, it returns only the rows with those keys.
func (s *Service) read(ctx context.Context, tx store.Tx, p *plan, c catalog, listed []string) (items, totals []row, err error) {
	if err := p.useCarried(ctx, tx); err != nil {
		return nil, nil, err
	}
	items, totals, err = s.readOnce(ctx, tx, *p, c, listed)
	if p.rowsOnly {
		return items, []row{}, err
	}
	if err == nil && p.byService && slices.Contains(p.keys, "month") { // the totals count a customer once, not once a month
		whole := *p
		whole.keys, whole.sort, whole.nonzero = slices.DeleteFunc(slices.Clone(p.keys), func(key string) bool { return key == "month" }), p.measures[0].name, ""
		_, totals, err = s.readOnce(ctx, tx, whole, c, nil)
	}
	return items, totals, err
}

func (s *Service) readOnce(ctx context.Context, tx store.Tx, p plan, c catalog, listed []string) (items, totals []row, err error) {
	if p.name == arpuName && p.period.days() > 31 && !p.uses("month") {
		average := s.monthlyARPU(p.period)
		p.facts, p.measures = average.facts, average.measures
	}
	known := s.parameters(&p, c)
	known["listed"] = texts(listed)
	if err := s.useRollUps(ctx, tx, &p, c, known); err != nil {
		return nil, nil, err
	}
	if err := s.addDeferrals(ctx, tx, &p, known); err != nil {
		return nil, nil, err
	}
	if err := s.addBelowList(ctx, tx, &p, known); err != nil {
		return nil, nil, err
	}
	statement := p.statement(listed != nil)
	if err := known.addUnbilledAccounts(ctx, tx, statement, allAccounts); err != nil {
		return nil, nil, err
	}
	sql, args := known.bind(statement)
	found, err := db.Rows[struct {
		Total          bool
		N              int64
		Keys, Measures []string
	}](ctx, tx, "run the report "+p.name, sql, args...)
	items, totals = []row{}, []row{}
	for _, f := range found {
		r, keys, to := row{}, p.keys, &items
		if f.Total {
			keys, to = p.apart(), &totals
		}
		for i, key := range keys {
			r[key] = f.Keys[i]
		}
		for i, m := range p.measures {
			r[m.name] = m.format(f.Measures[i], r["currency"])
		}
		*to = append(*to, r)
	}
	order := func(r row) string { return r["currency"] + strings.TrimPrefix(r["source"], ownSource) } // imported ones last
	slices.SortFunc(totals, func(a, b row) int { return strings.Compare(order(a), order(b)) })
	return items, totals, err
}

// format turns the database's whole number into a decimal. Sums of money stay exact.
func (m measure) format(number, currency string) string {
	value, ok := new(big.Rat).SetString(number)
	if !ok {
		return ""
	}
	if m.kind != moneyKind && m.kind != percentKind {
		return value.FloatString(0)
	}
	value.Quo(value, big.NewRat(money.Micro, 1))
	if m.kind == percentKind {
		return value.FloatString(max(m.places, 2))
	}
	places := money.Currency(currency).Places()
	if exact, _ := value.FloatPrec(); !m.ratio {
		places = max(places, exact)
	}
	return value.FloatString(places)
}

func keyOf(r row, keys []string) string {
	return strings.Join(db.Column(keys, func(key string) string { return r[key] }), "\x1f")
}

// addPrevious runs the plan again for the period before. Days and months have no counterpart there, so a report by
// them compares only its totals.
func (s *Service) addPrevious(ctx context.Context, tx store.Tx, p plan, c catalog, out *ReportResult) error {
	var listed []string
	if out.Next != "" || p.offset > 0 || p.nonzero != "" || p.byCustomer() {
		listed = db.Column(out.Items, func(r row) string { return keyOf(r, p.keys) })
	}
	p.period, p.offset, p.limit = p.period.previous(s.today()), 0, maxRows
	out.PreviousFrom, out.PreviousThrough = p.period.first.Format(time.DateOnly), p.period.last().Format(time.DateOnly)
	items, totals, err := s.read(ctx, tx, &p, c, listed)
	if out.Totals = p.merge(out.Totals, totals, p.apart()); !slices.Contains(p.keys, "day") && !slices.Contains(p.keys, "month") {
		out.Items = p.merge(out.Items, items, p.keys)
	}
	return err
}

// merge puts the previous values beside the current ones. A row that one period lacks has zeros there.
func (p *plan) merge(current, previous []row, keys []string) []row {
	zero := func(r row, prefix string) {
		for _, m := range p.measures {
			if r[prefix+m.name] = ""; !m.ratio {
				r[prefix+m.name] = m.format("0", r["currency"])
			}
		}
	}
	byKey := map[string]row{}
	for _, r := range current {
		zero(r, previousPrefix)
		byKey[keyOf(r, keys)] = r
	}
	for _, old := range previous {
		r := byKey[keyOf(old, keys)]
		if r == nil {
			r = maps.Clone(old)
			zero(r, "")
			current = append(current, r)
		}
		for _, m := range p.measures {
			r[previousPrefix+m.name] = old[m.name]
		}
	}
	return current
}

// nameSuffix marks the column that has the name for another's id.
const nameSuffix = "_name"

func (p *plan) hasName(key string) bool {
	return slices.Contains(p.keys, key) && (strings.HasSuffix(key, "offering") || isTicketChoice(key) ||
		key == "branch" || key == "customer" && p.user.Can(access.PersonalRead))
}

func (p *plan) columns() (out []ReportColumn) {
	for _, key := range p.keys {
		out = append(out, ReportColumn{Name: key, Title: cmp.Or(dimensionTitles()[key], key), Type: textKind})
		if p.hasName(key) {
			out = append(out, ReportColumn{Name: key + nameSuffix, Title: web.Mark("Name"), Type: textKind})
		}
	}
	for _, m := range p.measures {
		out = append(out, ReportColumn{m.name, m.title, m.kind, !m.ratio && !m.books && !p.byCustomer() && p.user.Can(access.CustomersRead)})
	}
	return out
}

func (p *plan) addNames(ctx context.Context, tx store.Tx, c catalog, rows []row) error {
	for _, r := range rows {
		for _, key := range []string{"offering", "old_offering"} {
			if versions := c.offerings[r[key]]; versions != nil {
				r[key+nameSuffix] = versions[len(versions)-1].Name
			}
		}
	}
	if err := p.addChoiceNames(ctx, tx, rows); err != nil || !p.hasName("customer") {
		return err
	}
	found, err := db.Rows[struct{ ID, Name string }](ctx, tx, "name customers", `SELECT id, name FROM published.customers WHERE id = ANY($1::TEXT[])`,
		db.Column(rows, func(r row) string { return r["customer"] }))
	names := map[string]string{}
	for _, f := range found {
		names[f.ID] = f.Name
	}
	for _, r := range rows {
		r["customer"+nameSuffix] = names[r["customer"]]
	}
	return err
}

// addBranches names the rows' branches, and lists those that the user can choose.
func (p *plan) addBranches(ctx context.Context, tx store.Tx, out *ReportResult) error {
	found, err := db.Rows[struct{ Branch, Name, Region string }](ctx, tx, "name branches", `SELECT branch, name, region FROM branch_list`)
	names := map[string]string{"": noBranch}
	out.Branches = map[string]string{}
	for _, b := range found {
		if names[b.Branch] = b.Name; p.user.InRegion(b.Region) {
			out.Branches[b.Branch] = b.Name
		}
	}
	if p.hasName("branch") {
		for _, r := range out.Items {
			r["branch"+nameSuffix] = names[r["branch"]]
		}
	}
	return err
}

// In a period that is under way, a region counts as incomplete only if it is further behind than a healthy one.
const (
	usualLag  = 3 * time.Hour
	silentFor = 5 * time.Minute
)

// gaps finds the regions whose projected watermark has not passed the period.
func (s *Service) gaps(ctx context.Context, tx store.Tx, p *plan) ([]ReportGap, error) {
	if p.central {
		return []ReportGap{}, nil
	}
	now, end := s.env.Now(), s.midnight(p.period.end)
	regions, err := db.Rows[struct {
		Name          string
		Watermark     int64
		Silent, Young bool
	}](ctx, tx, "read the regions' watermarks", `SELECT r.name, coalesce((SELECT max(watermark)
		FROM published.projection_cursors WHERE region = r.name), 0) AS watermark,
			EXISTS (SELECT 1 FROM published.region_contacts WHERE region = r.name AND heard_at < $1) AS silent,
			NOT EXISTS (SELECT 1 FROM epochs WHERE region = r.name AND started_at < $2) AS young
		FROM published.regions AS r WHERE NOT r.revoked AND EXISTS (SELECT 1 FROM epochs WHERE region = r.name AND seq > 0) ORDER BY r.name`,
		s.env.Wall().Add(-silentFor), now.Add(-usualLag).UnixMicro())
	out := []ReportGap{}
	for _, r := range regions {
		gap, wanted := ReportGap{Region: r.Name}, end
		if r.Watermark > 0 {
			gap.CompleteUntil = time.Unix(r.Watermark, 0).UTC()
		}
		if end.After(now) && !r.Silent {
			if r.Young && r.Watermark == 0 { // its first watermark is not due yet
				continue
			}
			wanted = now.Add(-usualLag)
		}
		if asked := p.filters["region"]; gap.CompleteUntil.Before(wanted) && (asked == nil || slices.Contains(asked, r.Name)) {
			out = append(out, gap)
		}
	}
	return out, err
}

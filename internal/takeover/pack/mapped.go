package pack

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

// mapped reads the rows of an exported file.
type mapped struct {
	layout   layout
	row      any // the *T that the scan fills
	currency string
	stopped  map[string]string // the status of customers who are not active; for subscriptions, by account
	plans    map[string]string // ids, by id and by name
}

// eachRow also visits the rows that can be read only in part.
func eachRow[T Row](ctx context.Context, p *Package, visit func(T)) error {
	for row, err := range Rows[T](ctx, p) {
		if _, partial := errors.AsType[*RowError](err); err != nil && !partial {
			return err
		}
		visit(row)
	}
	return nil
}

// newMapped reads what the rows of a table need from other tables.
func (p *Package) newMapped(ctx context.Context, l layout, row any) (*mapped, error) {
	m := &mapped{layout: l, row: row, currency: p.Branch.Currency, stopped: map[string]string{}}
	_, accounts := row.(*Account)
	_, subscriptions := row.(*Subscription)
	if !accounts && !subscriptions {
		return m, nil
	}
	customers := m.stopped
	err := eachRow(ctx, p, func(c Customer) {
		if c.status != "" && c.status != "active" {
			customers[strings.Clone(c.ID)] = c.status
		}
	})
	if err != nil || accounts {
		return m, err
	}
	m.stopped = map[string]string{}
	if err := eachRow(ctx, p, func(a Account) {
		if status := customers[a.Customer]; status != "" {
			m.stopped[strings.Clone(a.ID)] = status
		}
	}); err != nil {
		return nil, err
	}
	m.plans, err = p.planIDs(ctx)
	return m, err
}

// planIDs gives "" for a name that several plans have.
func (p *Package) planIDs(ctx context.Context) (map[string]string, error) {
	ids := map[string]string{}
	err := eachRow(ctx, p, func(plan Plan) {
		switch other, taken := ids[plan.Name]; {
		case !taken:
			ids[plan.Name] = plan.ID
		case other != plan.Name:
			ids[plan.Name] = ""
		}
		ids[plan.ID] = plan.ID
	})
	delete(ids, "")
	return ids, err
}

// meaning returns the choice that a cell stands for, or "" if it is empty.
func (m *mapped) meaning(row *tabular.Row, field string) (string, error) {
	if m.layout[field] == nil {
		return "", nil
	}
	c := m.layout[field][0]
	cell := row.Text(c.Header)
	if c.Values[cell] == "" && cell != "" {
		return "", row.Problem(c.Header, "is not in the mapping", "add it to the column's values")
	}
	return c.Values[cell], nil
}

func (m *mapped) skips(row *tabular.Row) bool {
	direction, _ := m.meaning(row, "direction") // derive reports an unknown one
	return direction == "skip" && row.Err == nil
}

func (s *scan) fillMapped(row *tabular.Row) *RowError {
	var faults []error
	for i, c := range s.table.columns {
		faults = append(faults, s.parseMapped(s.fields[i], row, c))
	}
	if err := errors.Join(append(faults, s.mapped.derive(row))...); err != nil {
		return rowError(err)
	}
	return nil
}

func (s *scan) parseMapped(field any, row *tabular.Row, c column) error {
	switch from := s.mapped.layout[c.name]; {
	case from == nil:
		return nil
	case Choices(c.name) != nil:
		choice, err := s.mapped.meaning(row, c.name)
		parseSealed(field, choice, &c) // it sets a text or a flag
		return err
	case len(from) > 1:
		*field.(*string) = joinCells(row, from)
		return nil
	case c.required && (row.Text(from[0].Header) == "" || strings.HasPrefix(row.Text(from[0].Header), "0000-00-00")):
		return row.Problem(from[0].Header, "is empty", "fill it in")
	default:
		err := s.parseEdited(field, row, c, from[0].Header)
		if from[0].End == LastCovered && EndChoices(c.name) != nil {
			end := field.(*time.Time)
			*end = endOfDay(*end, s.p.zone)
		}
		return err
	}
}

func joinCells(row *tabular.Row, from []MappedColumn) string {
	var cells []string
	for _, c := range from {
		if cell := row.Text(c.Header); cell != "" {
			cells = append(cells, cell)
		}
	}
	if from[0].Field == "name" {
		return strings.Join(cells, " ")
	}
	return strings.Join(cells, ", ")
}

// derive applies the fields that a package does not have, and what other tables say about the row.
func (m *mapped) derive(row *tabular.Row) (err error) {
	switch v := m.row.(type) {
	case *Customer:
		v.status, err = m.meaning(row, "status")
		m.companyName(row, v)
	case *Account:
		v.Closed = v.Closed || m.stopped[v.Customer] == "closed"
		for _, c := range m.layout["debt"] {
			v.Balance, err = row.Money(c.Header, m.currency)
			v.Balance = -v.Balance
		}
	case *Plan:
		return errors.Join(m.megabits(row, "down_mbps", &v.DownKbps), m.megabits(row, "up_mbps", &v.UpKbps), m.taxBasis(row, v))
	case *Subscription:
		v.Plan = cmp.Or(m.plans[v.Plan], v.Plan)
		v.NextPlan = cmp.Or(m.plans[v.NextPlan], v.NextPlan)
		if cmp.Or(v.Status, "active") == "active" {
			v.Status = cmp.Or(m.stopped[v.Account], v.Status)
		}
		if v.Address == "0.0.0.0" {
			v.Address = ""
		}
		return errors.Join(m.megabits(row, "down_mbps", &v.DownKbps), m.megabits(row, "up_mbps", &v.UpKbps))
	case *Payment:
		return m.direct(row, &v.Amount)
	case *Charge:
		return m.direct(row, &v.Amount)
	}
	return err
}

// companyName makes a company of a customer who has such a name. The person's name then goes to the note.
func (m *mapped) companyName(row *tabular.Row, c *Customer) {
	for _, column := range m.layout["company_name"] {
		name := row.Text(column.Header)
		if name == "" {
			continue
		}
		if c.Name != name {
			c.Note = strings.TrimSpace(c.Name + "\n" + c.Note)
		}
		c.Name, c.Company = name, true
	}
}

func (m *mapped) taxBasis(row *tabular.Row, p *Plan) error {
	included, err := m.meaning(row, "tax_included")
	p.NetPrice = p.NetPrice || included == "no" || m.layout["price_without_tax"] != nil
	return err
}

func (m *mapped) direct(row *tabular.Row, amount *money.Amount) error {
	direction, err := m.meaning(row, "direction")
	if direction == "reverse" {
		*amount = -*amount
	}
	return err
}

func (m *mapped) megabits(row *tabular.Row, field string, kbps *int64) error {
	for _, c := range m.layout[field] {
		text, err := row.Decimal(c.Header)
		if err != nil || text == "" {
			return err
		}
		bits, err := money.Parse(text) // in millionths
		if err != nil {
			return row.Problem(c.Header, "is not a speed", "write it in Mbit/s")
		}
		*kbps = int64(bits) / 1000
	}
	return nil
}

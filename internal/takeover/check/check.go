// Package check looks for fraud, revenue leakage and bad rows in a migration package. It changes nothing.
//
// It keeps a small record of each account and login, and 16 bytes of each payment. History is streamed, in any order.
package check

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// Limits of a report.
const (
	MaxFindings = 50_000 // of one rule; one more finding sums up the rest
	MaxRows     = 100    // that one finding names
)

// Finding is one breach of a rule.
type Finding struct {
	Key      string // the same in a later extract, unless the facts have changed
	Rule     string
	Severity string
	Message  string
	Accounts []string // old account ids
	Rows     []string // file:line
	Amount   money.Amount
	Waiver   string // left to the caller; WriteXLSX shows it
}

// Total sums up one rule.
type Total struct {
	Rule, Severity string
	Count          int
	Amount         money.Amount // without signs, so that findings do not cancel each other
	Skipped        string       // why the rule could not be applied
}

// Report is the result of a check.
type Report struct {
	Branch, Currency string
	Findings         []Finding // by rule, the largest amount first
	Rules            []Total
	Notes            []string
}

// Count returns the number of findings of a severity.
func (r Report) Count(severity string) int {
	n := 0
	for _, f := range r.Findings {
		if f.Severity == severity {
			n++
		}
	}
	return n
}

// checker is one run. Times in its records are Unix seconds, and 0 is none.
type checker struct {
	p     *pack.Package
	now   int64
	rules map[string]*outcome
	keys  map[string]int
	base
	firstCharge, firstSession int64
	payments                  int
	adjustments               groups
	stopped                   []stoppedService
}

type outcome struct {
	Total
	findings []Finding
	rest     money.Amount
}

// Run applies every rule. It fails only when the package cannot be read.
func Run(ctx context.Context, p *pack.Package) (Report, error) {
	c := &checker{p: p, now: p.Branch.ExtractedAt.Unix(), rules: map[string]*outcome{}, keys: map[string]int{}, adjustments: groups{}}
	for _, r := range Rules() {
		c.rules[r.Name] = &outcome{Total: Total{Rule: r.Name, Severity: r.Severity}}
	}
	if p.Branch.NoMoney {
		c.skip("the source keeps no money", BelowListPrice, EndlessCredit, BalanceMismatch)
	}
	for _, step := range []func(context.Context) error{
		c.readPlans, c.readAccounts, c.readSubscriptions, c.readHistory,
		c.readCharges, c.readPayments, c.readSessions, c.readOthers,
	} {
		if err := step(ctx); err != nil {
			return Report{}, err
		}
	}
	c.checkAccounts()
	c.checkAdjustments()
	c.checkUse()
	c.checkStopped()
	c.checkSharing()
	for _, u := range p.Unread() {
		c.add(UnreadColumn, u.File+"/"+u.Header, one("", u.Origin, 0), "The column %q of %s is not read, and may hold money, "+
			"a speed, a date or a status. Rename it to a column of the package, or waive this finding.", u.Header, u.File)
	}
	return c.report(), nil
}

func (c *checker) report() Report {
	report := Report{Branch: c.p.Branch.Name, Currency: c.p.Branch.Currency, Notes: c.p.Warnings()}
	for _, r := range Rules() {
		o := c.rules[r.Name]
		slices.SortStableFunc(o.findings, func(a, b Finding) int { return cmp.Compare(abs(b.Amount), abs(a.Amount)) })
		report.Findings, report.Rules = append(report.Findings, o.findings...), append(report.Rules, o.Total)
		if more := o.Count - len(o.findings); more > 0 {
			report.Findings = append(report.Findings, Finding{Key: c.key(r.Name, fmt.Sprint("\x00rest ", more)), Rule: r.Name, Severity: r.Severity,
				Amount: o.rest, Message: fmt.Sprintf("%d more findings of this rule are not listed.", more)})
		}
	}
	return report
}

func (c *checker) skip(why string, rules ...string) {
	for _, rule := range rules {
		c.rules[rule].Skipped = cmp.Or(c.rules[rule].Skipped, why)
	}
}

// add records a finding. The subject identifies it within its rule, by facts that do not move between extracts.
func (c *checker) add(rule, subject string, e evidence, format string, args ...any) {
	o := c.rules[rule]
	if o.Skipped != "" {
		return
	}
	o.Count, o.Amount = o.Count+1, sum(o.Amount, abs(e.amount))
	if o.Count > MaxFindings {
		o.rest = sum(o.rest, abs(e.amount))
		return
	}
	slices.Sort(e.accounts)
	o.findings = append(o.findings, Finding{Key: c.key(rule, subject), Rule: rule, Severity: o.Severity,
		Message: fmt.Sprintf(format, args...), Accounts: slices.Compact(e.accounts), Rows: e.rows, Amount: e.amount})
}

// UnreadKey returns the key of the finding about a column.
func UnreadKey(u pack.Unread) string { return keyOf(UnreadColumn, u.File+"/"+u.Header) }

func keyOf(rule, subject string) string {
	hash := sha256.Sum256([]byte(rule + "\x00" + subject))
	return hex.EncodeToString(hash[:12])
}

func (c *checker) key(rule, subject string) string {
	key := keyOf(rule, subject)
	if c.keys[key]++; c.keys[key] > 1 {
		return key + "-" + strconv.Itoa(c.keys[key])
	}
	return key
}

// evidence is the rows behind a finding.
type evidence struct {
	accounts, rows []string
	amount         money.Amount
	count          int
}

func (e evidence) and(account string, at pack.Origin, amount money.Amount) evidence {
	if account != "" && (len(e.accounts) == 0 || e.accounts[len(e.accounts)-1] != account) {
		e.accounts = append(e.accounts, account)
	}
	if len(e.rows) < MaxRows {
		e.rows = append(e.rows, at.File+":"+strconv.Itoa(at.Line))
	}
	e.amount, e.count = sum(e.amount, amount), e.count+1
	return e
}

func one(account string, at pack.Origin, amount money.Amount) evidence {
	return evidence{}.and(account, at, amount)
}

// groups collects evidence by subject.
type groups map[string]evidence

func (g groups) add(subject, account string, at pack.Origin, amount money.Amount) {
	g[subject] = g[subject].and(account, at, amount)
}

func (g groups) sorted(yield func(string, evidence) bool) {
	subjects := make([]string, 0, len(g))
	for subject := range g {
		subjects = append(subjects, subject)
	}
	slices.Sort(subjects)
	for _, subject := range subjects {
		if !yield(subject, g[subject]) {
			return
		}
	}
}

// each visits the readable rows of a table, and reports the others.
func each[T pack.Row](ctx context.Context, c *checker, visit func(T)) error {
	for row, err := range pack.Rows[T](ctx, c.p) {
		if err == nil {
			visit(row)
		} else if bad, ok := errors.AsType[*pack.RowError](err); ok {
			c.add(BadRow, bad.File+bad.Column+bad.What, one("", pack.Origin{File: bad.File, Line: bad.Line}, 0), "%v", bad)
		} else {
			return err
		}
	}
	return nil
}

func (c *checker) bad(e evidence, format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	c.add(BadRow, message, e, "%s", message)
}

func (c *checker) date(at int64) string {
	return time.Unix(at, 0).In(c.p.Location()).Format(time.DateOnly)
}

func unix(t time.Time) int64 { return max(t.Unix(), 0) }

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

func abs(a money.Amount) money.Amount { return max(a, -a) }

// sum stops at the largest amount, so that absurd rows stay absurd and do not wrap around.
func sum(a, b money.Amount) money.Amount {
	total, err := money.Add(a, b)
	if err != nil {
		return money.Amount(cmp.Compare(b, 0)) * math.MaxInt64
	}
	return total
}

// scale returns a × n / d, and stops at the largest amount.
func scale(a money.Amount, n, d int64) money.Amount {
	scaled, err := money.MulDiv(int64(abs(a)), n, d, money.HalfUp)
	if err != nil {
		scaled = math.MaxInt64
	}
	return money.Amount(int64(cmp.Compare(a, 0)) * scaled)
}

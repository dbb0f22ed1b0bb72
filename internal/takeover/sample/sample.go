// Package sample invents a branch: subscribers with a consistent history, and planted defects with their list.
// It writes a migration package, or the form of a source system. The same options give the same bytes.
package sample

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
)

// ABillSKey encrypts the passwords of an ABillS sample.
const ABillSKey = "branch-key"

// MinWithDefects is the number of subscribers that the defects need.
const MinWithDefects = 30

// Options describe a branch. All but Subscribers and At have defaults.
type Options struct {
	Name        string
	Brand       string // begins the names of the plans, instead of "Home"
	Subscribers int
	Months      int       // whole months of history before the month of At: 1 to 12
	At          time.Time // of the extract; a later time in the same month only adds history
	Seed        uint64    // branches with different seeds have different people and addresses
	Clean       bool      // plant no defects
	Currency    string
	Zone        string
	LoginPrefix string
	NAS, Secret string
	Plans       []pack.Plan // instead of the sample's own; all are flat rates
	QuietMonths int         // how many of their last months those who leave have little traffic; default 1
}

// Login returns the login of subscriber n, counted from 1. The first ten are active and have no defect.
func (o Options) Login(n int) string { return fmt.Sprintf("%s%06d", cmp.Or(o.LoginPrefix, "u"), n) }

// Password returns the password of subscriber n.
func (o Options) Password(n int) string { return "pw-" + o.Login(n) }

// Defect is a planted breach of a rule of package check. Each gives one finding.
type Defect struct {
	Rule    string `json:"rule"`
	Account string `json:"account,omitempty"` // as in the package; empty if the finding has none
	Login   string `json:"login,omitempty"`
}

// Systems lists the forms that Write knows.
func Systems() []string {
	return []string{"package", "freeradius", "freeradius-postgresql", "daloradius", "abills", "utm5", "phpnuxbill", "mikrotik"}
}

// form is how one system stores a branch.
type form struct {
	write       func(io.Writer, *branch) error
	holds       []string // the defects that it can hold; nil is all
	metered     bool     // it charges for traffic
	byLogin     bool     // its accounts are known by their logins
	freePeriods bool     // otherwise service is given away by moving the paid-until date
}

func formOf(system string) form {
	// No source system records the bank account that received a payment.
	network := []string{check.SharedMAC, check.SharedAddress}
	radius := slices.Concat(network, []string{check.OnlineNotBilled, check.SpeedAbovePlan, check.EndlessFreePeriod})
	billing := slices.Concat(network, []string{
		check.OnlineNotBilled, check.BilledNeverOnline, check.DuplicatePayment, check.PaymentToUnknown, check.TestAccount,
	})
	ledger := slices.Concat(billing, []string{check.BelowListPrice, check.EndlessCredit, check.BalanceMismatch, check.PaymentToClosed, check.AdjustmentCluster})
	switch system {
	case "freeradius", "freeradius-postgresql":
		return form{write: asSQL(system != "freeradius", writeFreeRADIUS), holds: radius, byLogin: true}
	case "daloradius":
		return form{write: asSQL(false, writeDalo), holds: slices.Concat(billing, []string{check.SpeedAbovePlan}), byLogin: true}
	case "abills":
		return form{write: asSQL(false, writeABillS), holds: slices.Concat(radius, ledger), metered: true, freePeriods: true}
	case "utm5":
		return form{write: asSQL(false, writeUTM5), holds: ledger}
	case "phpnuxbill":
		return form{write: asSQL(false, writeNuxBill), holds: append(billing, check.EndlessFreePeriod, check.BalanceMismatch)}
	case "mikrotik":
		return form{write: writeMikroTik, holds: append(network, check.TestAccount), byLogin: true}
	case "package":
		return form{write: writePackage, metered: true, freePeriods: true}
	}
	return form{}
}

type branch struct {
	Options
	form
	zone    *time.Location
	plans   []pack.Plan
	defects []Defect
}

// Write writes the branch in a system's form, and returns the defects that it has planted.
func Write(w io.Writer, system string, o Options) ([]Defect, error) {
	b, err := newBranch(system, o)
	if err != nil {
		return nil, err
	}
	err = b.write(w, b)
	return b.defects, err
}

// Validate checks what Write would be given.
func (o Options) Validate(system string) error {
	_, err := newBranch(system, o)
	return err
}

func newBranch(system string, o Options) (*branch, error) {
	o.Name, o.Months, o.Currency, o.Zone = cmp.Or(o.Name, "North"), cmp.Or(o.Months, 3), cmp.Or(o.Currency, "EUR"), cmp.Or(o.Zone, "UTC")
	o.NAS, o.Secret = cmp.Or(o.NAS, "192.0.2.1"), cmp.Or(o.Secret, "sample-branch-nas-secret")
	b := &branch{Options: o, form: formOf(system), defects: []Defect{}}
	nas, _ := netip.ParseAddr(o.NAS) // a bad one is not IPv4
	var err error
	switch b.zone, err = zones.Load(zones.Latest, o.Zone); {
	case err != nil:
		return nil, fmt.Errorf("zone is %q: use a name such as Europe/Berlin", o.Zone)
	case b.write == nil:
		return nil, fmt.Errorf("system is %q: use one of %s", system, strings.Join(Systems(), ", "))
	case o.Subscribers < 1 || o.Subscribers > pack.MaxRows || !o.Clean && o.Subscribers < MinWithDefects:
		return nil, fmt.Errorf("subscribers is %d: use %d to %d; a clean branch needs only one", o.Subscribers, MinWithDefects, pack.MaxRows)
	case o.Months < 1 || o.Months > 12:
		return nil, fmt.Errorf("months is %d: use 1 to 12", o.Months)
	case money.Currency(o.Currency).Validate() != nil:
		return nil, fmt.Errorf("currency is %q: use a code such as EUR", o.Currency)
	case !nas.Is4():
		return nil, fmt.Errorf("nas is %q: use an IPv4 address", o.NAS)
	case o.At.IsZero():
		return nil, errors.New("the time of the extract is missing")
	}
	b.At, b.plans = o.At.In(b.zone).Truncate(time.Second), plans(o.Brand, b.metered)
	if len(o.Plans) > 0 {
		b.plans, b.metered = o.Plans, false
	}
	return b, nil
}

func writePackage(out io.Writer, b *branch) error {
	w := pack.NewWriter(out, pack.Branch{Name: b.Name, System: "sample", Currency: b.Currency, Zone: b.Zone, ExtractedAt: b.At, HistoryFrom: b.month(0)})
	add(w, b.plans...)
	add(w, pack.NAS{Name: "bras-1", Address: b.NAS, Secret: b.Secret, Vendor: "mikrotik"})
	add(w, pack.BankAccount{Number: ownBankAccount})
	for s := range b.subscribers {
		add(w, s.customer)
		add(w, s.account)
		add(w, s.Subscription)
		add(w, s.invoices...)
		add(w, s.payments...)
		add(w, s.charges...)
		add(w, s.sessions...)
	}
	return w.Close()
}

func add[T pack.Row](w *pack.Writer, rows ...T) {
	for _, row := range rows {
		_ = pack.Add(w, row) // Close returns the first error
	}
}

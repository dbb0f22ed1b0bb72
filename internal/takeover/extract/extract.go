// Package extract reads the database or export of another billing system, and writes a migration package.
// It never changes the source, and selects only the columns that a reader names. See docs/admin/migration-sources.md.
//
// A reader keeps the subscriber base in memory and streams the history. The first error that concerns the whole source
// stops all later reading. A row that cannot be carried over goes to problems.csv.
package extract

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/charset"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
	"meridian/internal/takeover/pack"
)

// Options say what to read, and what the source does not know about itself.
type Options struct {
	System   string
	Source   string // a mysql:// or postgres:// URL; for mikrotik, a file; for queries, also files or an API's URL
	Queries  string // the content of a file of queries, in place of System
	Scratch  string // if NeedsScratch: the URL of an empty private PostgreSQL, as its superuser
	Password string // of the database or the API key, unless the URL has it
	Name     string
	Currency string
	Zone     string // of the source's local times
	Encoding string // of text that is not UTF-8
	Key      string // ABillS's secretkey
	// DateOrder and Decimal settle the dates and amounts of input tables in files, as in tabular.Options.
	DateOrder string
	Decimal   string
	// SwapSpeeds is for an ABillS whose octets_direction is server.
	SwapSpeeds bool
	// HistoryFrom is a date. Earlier sessions are left out, and earlier money is summed up in earlier_balance.
	HistoryFrom string
	At          time.Time // now
}

// Summary says what was written.
type Summary struct {
	Rows    map[string]int `json:"rows"` // by file
	Balance string         `json:"balance"`
	LeftOut int            `json:"left_out"`
	Changed int            `json:"changed"`
	Notes   []string       `json:"notes"`
}

// ErrUnreachable is wrapped when the database cannot be opened.
var ErrUnreachable = errors.New("cannot open the source")

// Systems lists the readers.
func Systems() []string {
	return append([]string{"freeradius", "daloradius", "abills", "utm5", "phpnuxbill", "mikrotik"}, QuerySystems()...)
}

// extraction is one run.
type extraction struct {
	Options
	queryFile
	zone    *time.Location
	charset charset.Charset
	from    time.Time
	db      *database
	words   map[string]bool // see queriesName
	unclear []string        // columns of files; see unclearKind
	unread  []string        // sentences that name the files and columns which no query reads
	out     io.Writer
	w       *pack.Writer
	err     error
	summary Summary

	accounts map[string]*pack.Account // written last, since history changes them
	order    []*pack.Account
	unknown  map[string]int            // payments, by unknown method
	routers  []pack.NAS                // written last, when their vendors are known
	votes    map[string]map[string]int // logins, by NAS and by the vendor of their attributes
	rounded  int
	dust     big.Rat
}

// queryText returns the operator's file of queries, or else the system's own, if it has one.
func (o Options) queryText() string { return cmp.Or(o.Queries, SystemQueries(o.System)) }

// Validate checks the options without opening the source.
func (o Options) Validate() error {
	_, err := o.prepare()
	return err
}

func (o Options) prepare() (*extraction, error) {
	x := &extraction{Options: o, accounts: map[string]*pack.Account{}, unknown: map[string]int{}, summary: Summary{Notes: []string{}}}
	x.votes = map[string]map[string]int{}
	var err error
	switch x.zone, err = zones.Load(zones.Latest, o.Zone); {
	case o.Queries != "" && o.System != "":
		return nil, errors.New("both --system and --queries are given: keep one")
	case o.Queries == "" && !slices.Contains(Systems(), o.System):
		return nil, fmt.Errorf("--system is %q: use one of %s, or pass --queries", o.System, strings.Join(Systems(), ", "))
	case err != nil || o.Zone == "":
		return nil, fmt.Errorf("--zone is %q: name the zone of the branch's clocks, such as Europe/Berlin", o.Zone)
	case money.Currency(o.Currency).Validate() != nil:
		return nil, fmt.Errorf("--currency is %q: use a code such as EUR", o.Currency)
	case o.Name == "":
		return nil, errors.New("--name is empty: name the branch")
	case o.At.IsZero():
		return nil, errors.New("the time of the extract is missing")
	case o.System == "abills" && o.Key == "":
		return nil, errors.New("--key-file is needed for ABillS: put the secretkey of libexec/config.pl into a file")
	}
	if x.charset, err = charset.Named(o.Encoding); err != nil {
		return nil, fmt.Errorf("--encoding is %q: %w", o.Encoding, err)
	}
	if o.HistoryFrom != "" {
		if x.from, err = time.ParseInLocation(time.DateOnly, o.HistoryFrom, x.zone); err != nil || x.from.After(o.At) {
			return nil, fmt.Errorf("--history-from is %q: write a past date such as 2025-01-01", o.HistoryFrom)
		}
	}
	if o.Queries != "" {
		x.System = queriesSystem
	}
	if o.queryText() != "" {
		if x.queryFile, err = parseQueries(o.queryText()); err != nil {
			return nil, fmt.Errorf("--queries: %w", err)
		}
	}
	if err := x.fileOptions().Options().Validate(); err != nil {
		return nil, err
	}
	if o.readsAPI() {
		_, err = newSplynxAPI(o)
	} else if o.NeedsScratch() {
		if _, err := os.Stat(o.Source); err != nil { // it would quote a mistyped URL with its password
			return nil, errors.New("--from is neither a database URL nor a folder, ZIP file or workbook that can be read: correct it")
		}
	} else if o.System != "mikrotik" {
		_, err = sourceURL(o.Source)
	}
	return x, err
}

// Run writes the package to w. After an error in reading, it has written nothing.
func Run(ctx context.Context, w io.Writer, o Options) (Summary, error) {
	x, err := o.prepare()
	if err != nil {
		return Summary{}, err
	}
	if o.NeedsScratch() {
		o.Password = ""
		if o.Source, err = x.loadScratch(ctx); err != nil {
			return Summary{}, err
		}
	}
	if x.out = w; o.System != "mikrotik" {
		if x.db, err = openDatabase(ctx, o); err != nil {
			return Summary{}, fmt.Errorf("%w: %w", ErrUnreachable, err)
		}
		defer x.db.close()
	}
	read := map[string]func(*extraction){
		"freeradius": readFreeRADIUS, "daloradius": readFreeRADIUS, "abills": readABillS, "utm5": readUTM5, "phpnuxbill": readNuxBill, "mikrotik": readMikroTik,
	}[x.System]
	if x.queries != nil {
		read = readQueries
	}
	read(x)
	defer x.w.Discard()
	for _, n := range x.routers {
		x.writeNAS(n)
	}
	var balance money.Amount
	for _, a := range x.order {
		write(x, *a)
		balance = x.sum(balance, a.Balance)
	}
	if x.rounded > 0 {
		x.note("%d amounts were rounded to six decimals, by %s in all.", x.rounded, x.dust.FloatString(12))
	}
	if err := cmp.Or(x.err, ctx.Err()); err != nil {
		return Summary{}, err
	}
	x.summary.Rows, x.summary.Balance = x.w.Counts(), balance.String()
	return x.summary, x.w.Close()
}

// begin starts the package. Every reader calls it first.
func (x *extraction) begin(b pack.Branch) {
	b.Name, b.System, b.Currency, b.Zone, b.ExtractedAt, b.HistoryFrom = x.Name, x.System, x.Currency, x.Zone, x.At.Truncate(time.Second), x.from
	x.w = pack.NewWriter(x.out, b)
}

func (x *extraction) fail(err error) {
	if x.err == nil {
		x.err = err
	}
}

func (x *extraction) sum(a, b money.Amount) money.Amount {
	total, err := money.Add(a, b)
	if err != nil {
		x.fail(fmt.Errorf("the source's amounts are too large to add up: %w", err))
	}
	return total
}

// note tells the user something about the whole source, once.
func (x *extraction) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(x.summary.Notes, text) {
		x.summary.Notes = append(x.summary.Notes, text)
	}
}

func write[T pack.Row](x *extraction, row T) { x.fail(pack.Add(x.w, row)) }

func (x *extraction) problem(p pack.Problem) {
	if p.Carried {
		x.summary.Changed++
	} else {
		x.summary.LeftOut++
	}
	write(x, p)
}

// leaveOutFee lists a fee that the old system would charge, and Meridian would not. It holds the account back.
func (x *extraction) leaveOutFee(at pack.Origin, account string, amount money.Amount, format string, args ...any) {
	x.problem(pack.Problem{Origin: at, Account: account, Amount: amount, ChangesBill: true, What: fmt.Sprintf(format, args...)})
}

// leaveOut lists a row that is not in the package.
func (x *extraction) leaveOut(at pack.Origin, account string, amount money.Amount, format string, args ...any) {
	x.problem(pack.Problem{Origin: at, Account: account, Amount: amount, What: fmt.Sprintf(format, args...)})
}

// changed lists a row that is in the package, but not as it was.
func (x *extraction) changed(at pack.Origin, account, format string, args ...any) {
	x.doubt(at, account, 0, format, args...)
}

// doubt is changed for a row with an amount. The check makes one finding of all rows with the same text.
func (x *extraction) doubt(at pack.Origin, account string, amount money.Amount, format string, args ...any) {
	x.problem(pack.Problem{Origin: at, Account: account, Amount: amount, Carried: true, What: fmt.Sprintf(format, args...)})
}

func (x *extraction) addAccount(a pack.Account) {
	x.accounts[a.ID], x.order = &a, append(x.order, &a)
}

// inHistory reports whether a movement of the balance gets a row. An older one goes into the earlier balance.
func (x *extraction) inHistory(account string, at time.Time, change money.Amount) bool {
	a := x.accounts[account]
	if a == nil || !at.Before(x.from) {
		return true
	}
	a.Before = x.sum(a.Before, change)
	return false
}

// dated reports whether a movement has a date. One without is listed, and counts towards the earlier balance.
func (x *extraction) dated(origin pack.Origin, account string, at time.Time, change money.Amount) bool {
	if !at.IsZero() {
		return true
	}
	if a := x.accounts[account]; a != nil {
		a.Before = x.sum(a.Before, change)
	}
	x.leaveOut(origin, account, change, "it has no date, so its amount is part of the earlier balance")
	return false
}

func (x *extraction) payment(p pack.Payment) {
	if x.dated(p.Origin, p.Account, p.Time, p.Amount) && x.inHistory(p.Account, p.Time, p.Amount) {
		write(x, p)
	}
}

func (x *extraction) charge(c pack.Charge) {
	if x.dated(c.Origin, c.Account, c.Time, -c.Amount) && x.inHistory(c.Account, c.Time, -c.Amount) {
		write(x, c)
	}
}

// staleAfter is the silence after which an open session that has had interim updates counts as stopped.
const staleAfter = 48 * time.Hour

func (x *extraction) session(r *row, s pack.Session, updated time.Time) {
	if s.Origin = r.origin(); s.Start.IsZero() || s.Login == "" {
		r.reject("the session has no start or no login")
	}
	lost := s.Stop.IsZero() && updated.After(s.Start) && x.At.Sub(updated) > staleAfter
	if lost {
		s.Stop = updated
	}
	if r.ok("", 0) && (s.Stop.IsZero() || !s.Stop.Before(x.from)) {
		if write(x, s); lost {
			x.changed(s.Origin, "", "the session lost its Stop, and ends at its last update")
		}
	}
}

func (x *extraction) nas(r *row, n pack.NAS) {
	n.Origin, n.Vendor = r.origin(), vendorOf(n.Vendor)
	if !isAddressOrNetwork(n.Address) {
		r.reject("the NAS %q has no IP address: register it by its address", cmp.Or(n.Address, n.Name))
	} else if n.Secret == "" {
		r.reject("the NAS %s has no secret: register it with one", n.Address)
	}
	if r.ok("", 0) {
		x.routers = append(x.routers, n)
	}
}

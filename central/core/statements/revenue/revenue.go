// Package revenue sums what each price component has charged, posts from it what partners
// get, and tells the tax in it.
//
// It owns the rule of rounding: a partner's part is its percentage of all that a
// component has ever charged in a region, rounded down to the micro-unit. So parts are
// exact however small the charges are, and what is given back takes back what it had
// brought. Tax is included in prices, and computed once, of a sum.
//
// It decides no price and moves no subscriber's money.
package revenue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// Key names what is summed: what a component of an offering's version charges in a
// region. Region "" is the centre, which corrects.
type Key struct {
	Region    string
	Offering  string
	Version   uint32
	Component string
	Unit      journal.Unit
}

// AllTime is the day of the row that has a key's sum since the beginning.
const AllTime = 0

// Row is what was charged on a day of the offering's zone, counted from 1970-01-01; less
// what was given back.
type Row struct {
	Key
	Day    int32
	Amount int64
}

// Sum is what was charged in a span of days.
type Sum struct {
	Key
	Amount int64
}

// Store keeps the sums.
type Store interface {
	// Add adds to rows, making those that are not there; they are distinct, and sorted by
	// key and day. It gives, of the rows of AllTime, the sums after it modulo tariff.Hundred,
	// from 0 on, by key.
	Add(ctx context.Context, rows []Row) (map[Key]int64, error)
	// Between gives what was charged from one day on and before another, by key. It reads no
	// other days. money.ErrOverflow: a sum does not fit.
	Between(ctx context.Context, from, to int32) ([]Sum, error)
	// Rests gives, by key, all that was charged before a day modulo tariff.Hundred, from 0 on.
	// It reads the rows of AllTime and the days from that one on.
	Rests(ctx context.Context, day int32) (map[Key]int64, error)
	// InsertTaxRate adds to the table; store.ErrExists when it is there.
	InsertTaxRate(ctx context.Context, r TaxRate) error
	// TaxRates lists all of it by code, day and when it was set.
	TaxRates(ctx context.Context) ([]TaxRate, error)
}

// maxVersions bounds the versions that are kept at hand.
const maxVersions = 20_000

// maxAmount is the most that one component of one entry is taken to have charged: what
// is beyond it stands in suspense.
const maxAmount = 1 << 52

type versionID struct {
	id      string
	version uint32
}

// version is a published version's components, made ready.
type version struct {
	versionID
	currency   journal.Unit
	zone       *time.Location
	service    string
	meter      int // component that prices records without parts, −1 = none
	components []component
	bundle     *tariff.Offering // nil unless it is one
}

type component struct {
	name   string
	income string // account that it is posted to
	tax    string // code
	shares []tariff.Share
}

func (v *version) component(name string) int {
	for i := range v.components {
		if v.components[i].name == name {
			return i
		}
	}
	return -1
}

// day is the day of the version's zone in which an instant lies, Unix microseconds.
func (v *version) day(at int64) int32 {
	seconds := at / 1_000_000
	_, offset := time.Unix(seconds, 0).In(v.zone).Zone()
	return int32(min(max((seconds+int64(offset))/86400, AllTime+1), 1<<30))
}

// Service keeps the sums. It is safe for concurrent use.
type Service struct {
	// LoadDefaultTax is set by the office, which keeps that setting, while the server starts.
	LoadDefaultTax func(context.Context, store.Tx) (DefaultTax, error)

	runner  store.Runner
	stores  func(store.Tx) Store
	catalog func(store.Tx) catalog.Store
	now     func() time.Time

	mu       sync.Mutex
	versions map[versionID]*version
}

// New builds the service.
func New(runner store.Runner, stores func(store.Tx) Store, catalogs func(store.Tx) catalog.Store, now func() time.Time) *Service {
	return &Service{runner: runner, stores: stores, catalog: catalogs, now: now, versions: map[versionID]*version{}}
}

// version finds a published version, nil when there is none. Published versions never
// change, so they are kept.
func (s *Service) version(ctx context.Context, tx store.Tx, id versionID) (*version, error) {
	if id.id == "" || id.version == 0 || !utf8.ValidString(id.id) || strings.IndexByte(id.id, 0) >= 0 {
		return nil, nil
	}
	s.mu.Lock()
	v := s.versions[id]
	s.mu.Unlock()
	if v != nil {
		return v, nil
	}
	list, err := s.catalog(tx).Versions(ctx, id.id, id.version-1, 1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, fmt.Errorf("read offering %s version %d: %w", id.id, id.version, err)
	}
	if len(list) != 1 || list[0].Offering.ID != id.id || list[0].Offering.Version != id.version {
		return nil, nil
	}
	if v, err = newVersion(&list[0].Offering); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.versions) >= maxVersions {
		clear(s.versions)
	}
	s.versions[id] = v
	return v, nil
}

func newVersion(o *tariff.Offering) (*version, error) {
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		return nil, fmt.Errorf("offering %s version %d: %w", o.ID, o.Version, err)
	}
	v := &version{versionID: versionID{o.ID, o.Version}, currency: journal.Unit(o.Currency), zone: zone, service: o.Service, meter: -1}
	meter := o.Metering()
	for i := range o.Usage {
		if &o.Usage[i] == meter {
			v.meter = i
		}
		v.components = append(v.components, component{o.Usage[i].Name, journal.RevenueUsage, o.Usage[i].Tax, o.Usage[i].Shares})
	}
	for _, fee := range o.BookedFees() {
		income := journal.RevenueRecurring
		if part := o.Part(fee.Name); part != nil {
			income, v.bundle = bundleAccount(part.Service), o
		}
		v.components = append(v.components, component{fee.Name, income, fee.Tax, fee.Shares})
	}
	for i := range o.OneTime {
		v.components = append(v.components, component{o.OneTime[i].Name, journal.RevenueOneTime, o.OneTime[i].Tax, o.OneTime[i].Shares})
	}
	return v, nil
}

// bundleAccount is the income account of a bundle's part. Operators name their own services, and the chart is fixed.
func bundleAccount(service string) string {
	if !slices.Contains([]string{"internet", "voice", "mobile", tariff.TVService}, service) {
		service = "other"
	}
	return journal.RevenueBundles + service
}

// Rest is a sum less whole multiples of 100 %, from 0 on.
func Rest(sum int64) int64 {
	if rest := sum % int64(tariff.Hundred); rest < 0 {
		return rest + int64(tariff.Hundred)
	} else {
		return rest
	}
}

// Partner is what a partner gets of what a component charged in a span of days.
type Partner struct {
	Partner   string
	Offering  string
	Version   uint32
	Component string
	Unit      journal.Unit
	Charged   money.Amount
	Percent   tariff.Percent
	Part      money.Amount
}

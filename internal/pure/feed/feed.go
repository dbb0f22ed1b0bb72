// Package feed is the vocabulary of the feed: the versioned rows by which the
// centre tells a region what it owns there, and what an edge replies to orders.
//
// A row carries the whole new state of one entity. Rows are numbered densely per
// region by the centre's sequencer; an entity's versions come in order. The
// package owns the row bodies and their validation; both sides read it.
package feed

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Kind names the entity of a row.
type Kind string

// Entities that the feed carries.
const (
	KindOffering     Kind = "offering"
	KindNAS          Kind = "nas"
	KindSubscription Kind = "subscription"
	KindLease        Kind = "lease"
	KindOrder        Kind = "order"
	KindOperator     Kind = "operator"
	KindService      Kind = "service"
	KindEpoch        Kind = "epoch"
	KindTable        Kind = "table"
	KindHome         Kind = "home"
)

// MaxBody is the most octets of a row's body: a message to a region's leader takes 4 MiB,
// with what the row and its command add.
const MaxBody = 3 << 20

// Row is one numbered change. Body is the JSON of the entity's whole state. Of a
// region that is far behind, rows that newer ones have overtaken are left out:
// Skipped is how many with the numbers right before this one. None is left out across
// an order, which has to find what it was placed upon.
type Row struct {
	Number  uint64
	Skipped uint64
	Kind    Kind
	ID      string
	Version uint64
	Body    []byte

	ahead any // see Reader.ReadAhead
}

// Ahead is the entity that was read ahead, nil when none was.
func (r *Row) Ahead() any { return r.ahead }

// NAS is an entry of the NAS registry. Secret is sealed with the region's key,
// associated data "nas/<id>".
type NAS struct {
	ID      string `json:"id"`
	Address string `json:"address"` // source address of its packets; "" = it was removed
	Vendor  string `json:"vendor"`
	Secret  []byte `json:"secret"`
	CoA     string `json:"coa,omitempty"` // host:port that takes CoA and Disconnect

	// Service is what its sessions are of, "" = the main service of each subscription. Of a NAS
	// that gives calls too, Calls is the service of those that name a number.
	Service string `json:"service,omitempty"`
	Calls   string `json:"calls,omitempty"`
}

// Subscription is what a region needs to serve a subscriber. Password and NTHash
// are sealed with the region's key, associated data PasswordAAD and NTHashAAD.
type Subscription struct {
	ID         string `json:"id"`
	Account    string `json:"account"`
	Login      string `json:"login"`
	Password   []byte `json:"password"`
	NTHash     []byte `json:"nt_hash,omitempty"` // for MS-CHAPv2; none: the subscription cannot use it
	Offering   string `json:"offering"`
	Terminated bool   `json:"terminated,omitempty"`
	Moving     string `json:"moving,omitempty"` // region that is to be its home; the order that says so was carried out
	Gone       bool   `json:"gone,omitempty"`   // the region does not serve it any more, and says so in its ledger

	OverdueSince int64  `json:"overdue_since,omitempty"` // when the account's oldest unpaid invoice was due, Unix seconds; 0 = all are paid
	Address      string `json:"address,omitempty"`       // IPv4, fixed: of the sessions of its main service
	Since        int64  `json:"since,omitempty"`         // from when the customer's tenure counts, Unix seconds; 0 = the activation
	Birthday     string `json:"birthday,omitempty"`      // the customer's, month and day: 12-31; "" = not known

	// SpeedCap limits the main service in both directions, in bits per second; 0 = none. Regions below feature level 6
	// ignore it.
	SpeedCap int64 `json:"speed_cap,omitempty"`

	// CutOver is when the subscription was migrated from another billing system, in Unix seconds; 0 = it was not. A
	// region that does not know it yet starts it as PaidUntil and Barred say. Regions below feature level 6 ignore all three.
	CutOver   int64 `json:"cut_over,omitempty"`
	PaidUntil int64 `json:"paid_until,omitempty"`
	Barred    bool  `json:"barred,omitempty"`

	// Promotion was sold with Offering: see tariff.Offer. Like Offering, it counts where the subscription is new.
	// Regions below feature level 7 ignore it.
	Promotion string `json:"promotion,omitempty"`

	// FirstDay is when a service began that was entered later, in Unix seconds; 0 = it begins on arrival. It counts
	// where the subscription is new. Regions below feature level 9 ignore it.
	FirstDay int64 `json:"first_day,omitempty"`
	// Entered is when such a service was entered. Periods that begin later are charged only if they are served.
	Entered int64 `json:"entered,omitempty"`
}

// PasswordAAD is the associated data that a subscription's password is sealed with.
func PasswordAAD(subscription string) string { return "subscription/" + subscription }

// NTHashAAD is that of the password's NT hash.
func NTHashAAD(subscription string) string { return "subscription/" + subscription + "/nt" }

// Lease is the centre's side of a bucket's lease: monotonic totals of one epoch.
type Lease struct {
	Bucket    string       `json:"bucket"`
	Account   string       `json:"account"`
	Unit      journal.Unit `json:"unit"`
	Priority  int          `json:"priority"`
	ExpiresAt int64        `json:"expires_at,omitempty"` // Unix seconds, 0 = never
	Epoch     uint64       `json:"epoch"`
	Granted   int64        `json:"granted"`              // G
	ReclaimTo int64        `json:"reclaim_to,omitempty"` // X should reach this
	Allowance int64        `json:"allowance,omitempty"`  // most that B − P may be while isolated

	// Period is the start (Unix seconds) of the period of an allowance given there for which
	// more is granted than before: in any other it lapses.
	Period int64 `json:"period,omitempty"`

	// LowWater is below how much available of a slice of a promotion's budget the region asks
	// for more.
	LowWater int64 `json:"low_water,omitempty"`

	// CreditLimit is how much of an account's cash bucket is credit, promised payments included. The amount itself is
	// granted like money. Postpaid has fees booked whether or not the bucket can pay them. Regions below feature
	// level 6 ignore both fields.
	CreditLimit int64 `json:"credit_limit,omitempty"`
	Postpaid    bool  `json:"postpaid,omitempty"`

	// UsageLimit says that fees do not count against the credit limit. FeesUncounted is the total of such fees that
	// the centre has received from all regions, and FeesCleared how much of it is paid, or counts after all. Regions
	// below feature level 8 ignore all three.
	UsageLimit    bool  `json:"usage_limit,omitempty"`
	FeesUncounted int64 `json:"fees_uncounted,omitempty"`
	FeesCleared   int64 `json:"fees_cleared,omitempty"`

	// Overdue says that an account with a usage limit is late with a payment: see DueDates. ChargesUncounted is the
	// centre's own unpaid charges that the limit leaves out. Regions below feature level 9 ignore both.
	Overdue          bool  `json:"overdue,omitempty"`
	ChargesUncounted int64 `json:"charges_uncounted,omitempty"`

	// InSuspense is how much of the bucket's money an ended epoch has, less the debts that it will pay. Regions below
	// feature level 9 ignore it.
	InSuspense int64 `json:"in_suspense,omitempty"`

	// Debt is what the account owes beyond ReclaimTo and its money in suspense. Regions below feature level 10 ignore it.
	Debt int64 `json:"debt,omitempty"`
}

// Action is what an order asks the home edge to do.
type Action string

// Actions of orders.
const (
	ActionBar       Action = "bar"
	ActionUnbar     Action = "unbar"
	ActionChange    Action = "change_offering"
	ActionTerminate Action = "terminate"
	ActionDebit     Action = "debit"
	ActionTransfer  Action = "transfer"    // a debit that goes to account To
	ActionTopUp     Action = "top_up"      // give what promotions give for a payment that was made at NotBefore
	ActionTakeBack  Action = "top_up_back" // and take it back: Amount is what was taken back of the payment in all
	ActionReferral  Action = "referral"    // give what promotions give for a newcomer to who brought him
	ActionWelcome   Action = "welcome"     // and to himself
	ActionForgo     Action = "forgo"       // do not give a bonus that waits: the newcomer has left
	ActionCashback  Action = "cashback"    // give Amount as the account's own bonus for a payment; see Cashback
	ActionMove      Action = "move"
	ActionRenew     Action = "renew"  // begin the next period now, because the volume of this one is used
	ActionPause     Action = "pause"  // stop service and fees; To is the cause, PauseHoliday or PauseDebt
	ActionResume    Action = "resume" // end or cancel the pause whose order To names; without To, every running pause
)

// Gives is the kind of promotions whose bonus an action gives, "" when it gives none.
func (a Action) Gives() tariff.PromotionKind {
	switch a {
	case ActionTopUp:
		return tariff.TopUpBonus
	case ActionReferral:
		return tariff.Referral
	case ActionWelcome:
		return tariff.Welcome
	}
	return ""
}

// OfBonus tells whether an action gives a bonus, or takes one back.
func (a Action) OfBonus() bool {
	return a.Gives() != "" || a == ActionCashback || a == ActionTakeBack || a == ActionForgo
}

// Cashback is the id of the order that gives a payment's cashback, and its Payment.
func Cashback(payment string) string { return "cashback/" + payment }

// CashbackPromotion stands for a promotion's id in the entries of a cashback.
const CashbackPromotion = "account-cashback"

// Newcomer is what a bonus for a newcomer is for, as payments are what others are for: one
// of an action for each account that was brought.
func Newcomer(a Action, account string) string { return string(a) + "/" + account }

// BonusOrder is the id of the order that gives the bonus for a payment or a newcomer: there
// is one for each.
func BonusOrder(of string) string {
	if strings.Contains(of, "/") { // which no payment's id has
		return of
	}
	return "bonus/" + of
}

// Order asks the home edge to change a subscription or to debit leased money. It
// is executed or refused in log order, answered by an entry, and never executed
// twice. IfVersion 0 means any service-state version.
type Order struct {
	ID           string       `json:"id"`
	Subscription string       `json:"subscription"`
	Action       Action       `json:"action"`
	NotBefore    int64        `json:"not_before,omitempty"` // Unix seconds
	Expires      int64        `json:"expires,omitempty"`    // Unix seconds, 0 = never
	IfVersion    uint64       `json:"if_version,omitempty"`
	Offering     string       `json:"offering,omitempty"`
	Bucket       string       `json:"bucket,omitempty"` // that is debited, or that must cover a change in paid days
	Amount       money.Amount `json:"amount_micro,omitempty"`
	Payment      string       `json:"payment,omitempty"` // that a bonus is for, or Newcomer
	First        string       `json:"first,omitempty"`   // payment of the newcomer, for the centre
	To           string       `json:"to,omitempty"`      // region that becomes the home, account that a transfer goes to, or promotion that is sold with a change
	Reason       string       `json:"reason,omitempty"`
	PlacedAt     int64        `json:"placed_at,omitempty"` // Unix microseconds: orders that wait for one instant are carried out as they were placed
	Epoch        uint64       `json:"epoch,omitempty"`     // of the region when it was placed: it is not carried out in another; 0 = 1
}

// Operator may call the edge's API. TokenHash is the SHA-256 of the bearer token.
type Operator struct {
	ID        string `json:"id"`
	Login     string `json:"login"`
	Role      string `json:"role"` // admin, operator or auditor
	TokenHash []byte `json:"token_hash"`
	Revoked   bool   `json:"revoked,omitempty"`
}

// ErrRow is wrapped by every error about a row's content.
var ErrRow = errors.New("feed row is not well formed")

// published is the body of an offering's row: its fields, and the hash that the
// centre names them by.
type published struct {
	*tariff.Offering
	Content string `json:"content,omitempty"` // Offering.Hash in hex; rows of before 2026-11-25 have none
}

// publishedTable is the body of a table's row, the same way.
type publishedTable struct {
	*tariff.Table
	Content string `json:"content"`
}

// Encode returns the JSON body of an entity; an offering's and a table's carry their
// content hash.
func Encode(entity any) ([]byte, error) {
	switch e := entity.(type) {
	case *tariff.Offering:
		hash := e.Hash()
		entity = published{e, hex.EncodeToString(hash[:])}
	case *tariff.Table:
		entity = publishedTable{e, e.Content()}
	}
	b, err := json.Marshal(entity)
	if err != nil {
		return nil, fmt.Errorf("encode %T for the feed: %w", entity, err)
	}
	return b, nil
}

// Decode reads the row's body as the entity of its kind: *tariff.Offering, *NAS,
// *Subscription, *Lease, *Order, *Operator, *Service, *Epoch, *Home or *tariff.Table.
func (r *Row) Decode() (any, error) {
	if entity := r.ahead; entity != nil {
		r.ahead = nil
		return entity, nil
	}
	return new(Reader).Decode(r)
}

// Decode reads a row's body as Row.Decode does, but in the reader's memory: see Reset.
func (d *Reader) Decode(r *Row) (any, error) {
	var entity any
	var id *string
	switch r.Kind {
	case KindOffering:
		entity, id = &published{Offering: &tariff.Offering{}}, nil
	case KindHome:
		h := &Home{}
		entity, id = h, &h.Subscription.ID
	case KindTable:
		entity, id = &publishedTable{Table: &tariff.Table{}}, nil
	case KindNAS:
		n := &NAS{}
		entity, id = n, &n.ID
	case KindSubscription:
		s := fresh(&d.subscriptions)
		entity, id = s, &s.ID
	case KindLease:
		l := fresh(&d.leases)
		entity, id = l, &l.Bucket
	case KindOrder:
		o := &Order{}
		entity, id = o, &o.ID
	case KindOperator:
		o := &Operator{}
		entity, id = o, &o.ID
	case KindService:
		s := &Service{}
		entity, id = s, &s.Subscription.ID
	case KindEpoch:
		e := &Epoch{}
		entity, id = e, &e.Region
	default:
		return nil, fmt.Errorf("%w: row %d: kind %q is not known here: upgrade this node", ErrRow, r.Number, r.Kind)
	}
	if err := d.decode(r, entity); err != nil {
		return nil, fmt.Errorf("%w: row %d (%s %s): %w", ErrRow, r.Number, r.Kind, r.ID, err)
	}
	if p, ok := entity.(catalogRow); ok {
		if err := p.check(); err != nil {
			return nil, fmt.Errorf("%w: row %d (%s %s): %w", ErrRow, r.Number, r.Kind, r.ID, err)
		}
		var key string
		entity, key = p.content()
		id = &key
	}
	if fault := check(entity); fault != "" {
		return nil, fmt.Errorf("%w: row %d (%s %s): %s", ErrRow, r.Number, r.Kind, r.ID, fault)
	}
	if *id != r.ID || r.ID == "" {
		return nil, fmt.Errorf("%w: row %d: body is of %q, row of %q", ErrRow, r.Number, *id, r.ID)
	}
	return entity, nil
}

// catalogRow is the body of what the catalog publishes.
type catalogRow interface {
	check() error
	content() (entity any, key string)
}

func (p *published) content() (any, string) {
	return p.Offering, OfferingKey(p.ID, p.Version)
}

func (p *publishedTable) content() (any, string) {
	return p.Table, p.Table.Key()
}

// check reports what keeps an edge from using a table.
func (p *publishedTable) check() error {
	if here := p.Table.Content(); p.Content != here {
		return fmt.Errorf("its content hashes to %.12s… here and to %.12s… at the centre: upgrade this node to the centre's version", here, p.Content)
	}
	if err := p.Validate(); err != nil {
		return err
	}
	_, err := rating.NewTable(p.Table)
	return err
}

// check reports what keeps an edge from running what was published. An offering
// whose content does not hash to what the centre says was written by a version
// that knows more fields: to rate by the rest of it would be to rate otherwise
// than the centre.
func (p *published) check() error {
	hash := p.Hash()
	if here := hex.EncodeToString(hash[:]); p.Content != "" && p.Content != here {
		return fmt.Errorf("its content hashes to %.12s… here and to %.12s… at the centre: upgrade this node to the centre's version", here, p.Content)
	}
	return CheckOffering(p.Offering)
}

// CheckOffering reports what keeps an edge from running an offering: a fault, or a
// part that edges of this version do not execute. That the tables are there which it
// names is not asked.
func CheckOffering(o *tariff.Offering) error {
	if err := o.Live(); err != nil {
		return err
	}
	if o.TZData == "" && o.Zone != "" && o.Zone != "UTC" {
		return &tariff.Fault{Path: "tzdata", Value: "", Remedy: "name the version of the zone data, as publishing does"}
	}
	_, err := rating.Compile(o, rating.Env{NoTables: true})
	return err
}

// maxTotal bounds a lease's totals, so that sums of a few of them fit 64 bits.
const maxTotal = 1 << 60

// check returns what a replica could not carry out. A row that passed it may enter
// a region's log.
func check(entity any) string {
	outside := func(v int64) bool { return v < 0 || v > maxTotal }
	switch e := entity.(type) {
	case *Lease:
		switch {
		case outside(e.Granted) || outside(e.ReclaimTo) || outside(e.Allowance):
			return fmt.Sprintf("granted %d, reclaim_to %d, allowance %d: totals must be from 0 to 2^60", e.Granted, e.ReclaimTo, e.Allowance)
		case e.Account == "" || e.Unit == "" || e.Epoch == 0:
			return "account, unit and epoch must be named"
		case outside(e.LowWater):
			return fmt.Sprintf("low_water is %d: must be from 0 to 2^60", e.LowWater)
		case outside(e.CreditLimit):
			return fmt.Sprintf("credit_limit is %d: must be from 0 to 2^60", e.CreditLimit)
		case outside(e.FeesUncounted) || outside(e.FeesCleared):
			return fmt.Sprintf("fees_uncounted %d, fees_cleared %d: must be from 0 to 2^60", e.FeesUncounted, e.FeesCleared)
		case outside(e.ChargesUncounted):
			return fmt.Sprintf("charges_uncounted is %d: must be from 0 to 2^60", e.ChargesUncounted)
		case outside(e.ExpiresAt):
			return fmt.Sprintf("expires_at is %d: give Unix seconds, or 0", e.ExpiresAt)
		}
	case *Order:
		if outside(int64(e.Amount)) || outside(e.NotBefore) || outside(e.Expires) {
			return fmt.Sprintf("amount %d, not_before %d, expires %d: must not be negative", e.Amount, e.NotBefore, e.Expires)
		}
		if e.Action.OfBonus() && (e.Payment == "" || e.Amount <= 0) {
			return fmt.Sprintf("payment %q of %d: must be named, and more than 0", e.Payment, e.Amount)
		}
	case *Subscription:
		if e.Account == "" || e.Login == "" {
			return "account and login must be named"
		}
		if e.SpeedCap < 0 || e.SpeedCap > MaxSpeedCap {
			return fmt.Sprintf("speed_cap is %d: must be from 0 to 2^40", e.SpeedCap)
		}
		if e.CutOver < 0 || e.CutOver >= 1<<32 || outside(e.PaidUntil) {
			return fmt.Sprintf("cut_over is %d and paid_until is %d: give Unix seconds, or 0", e.CutOver, e.PaidUntil)
		}
		if e.FirstDay < 0 || e.FirstDay >= 1<<32 {
			return fmt.Sprintf("first_day is %d: give Unix seconds, or 0", e.FirstDay)
		}
		if outside(e.Since) {
			return fmt.Sprintf("since is %d: give Unix seconds, or 0", e.Since)
		}
		if _, _, ok := tariff.MonthDay(e.Birthday); !ok && e.Birthday != "" {
			return fmt.Sprintf("birthday is %q: give month and day, such as 12-31, or nothing", e.Birthday)
		}
	case *Home:
		return e.fault()
	case *Service:
		return e.fault()
	case *Epoch:
		if e.Epoch == 0 {
			return "the epoch must be numbered from 1"
		}
	}
	return ""
}

// OfferingKey is the entity id of an offering version, "id@version": a version
// never changes, so each is an entity of its own.
func OfferingKey(id string, version uint32) string {
	return string(AppendOfferingKey(nil, id, version))
}

// AppendOfferingKey appends OfferingKey to dst.
func AppendOfferingKey(dst []byte, id string, version uint32) []byte {
	dst = append(dst, id...)
	dst = append(dst, '@')
	return strconv.AppendUint(dst, uint64(version), 10)
}

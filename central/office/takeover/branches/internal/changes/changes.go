// Package changes follows accounts that have moved: what later extracts change about them, and which of their bars
// stand for a pause or an end. It turns both into the tasks of a mass change.
//
// It compares three values of each fact: the earlier extract's, the later extract's, and Meridian's. A fact has changed
// if the first two differ. The change can be applied only while Meridian still has the first.
package changes

import (
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Kinds of facts, with the text of their values.
const (
	End        = "termination" // the last day of service
	Plan       = "plan"        // the offering, or the key of a plan that is not mapped
	Status     = "status"      // Blocked, Paused, or empty
	Discount   = "discount"    // see DiscountText
	Term       = "term"        // only Until
	Credit     = "credit"      // a limit, Unlimited, or empty for prepaid
	DaysToPay  = "days_to_pay"
	NextPlan   = "next_plan" // as Plan; Until is its first day
	Cashback   = "cashback"  // such as 5%
	Language   = "language"
	Equipment  = "equipment" // the serial numbers, in order
	Password   = "password"  // a fingerprint, like all that follow
	IPAddress  = "ip_address"
	Name       = "name"
	Address    = "address"
	Contacts   = "contacts"
	NewService = "new_service" // of the login, or of the offering if it has none
)

// Count names the number of open changes in the result of a run.
const Count = "open_changes"

// Texts of values.
const (
	Blocked   = "blocked"
	Paused    = "paused"
	Unlimited = "unlimited"

	unknown = "?" // no earlier extract is recorded
)

func personal(kind string) bool {
	return slices.Contains([]string{Password, IPAddress, Name, Address, Contacts, NewService}, kind)
}

// addedLater reports whether the records of earlier releases lack a kind.
func addedLater(kind string) bool {
	return slices.Contains([]string{NextPlan, Cashback, Language, Equipment}, kind)
}

// Value is what one side says about a fact.
type Value struct {
	Text  string `json:"Text,omitempty"`
	Until string `json:"Until,omitempty"` // the first day on which it no longer holds
}

// on returns the value on a day. Running out is no change.
func (v Value) on(day string) Value {
	if v.Until != "" && v.Until <= day {
		return Value{}
	}
	return v
}

// Fact is what an extract says about one property of an account or a service.
type Fact struct {
	Kind    string `json:"Kind"`
	Service string `json:"Service,omitempty"` // its id in Meridian; of NewService, in the old system
	Now     Value  `json:"Now,omitzero"`

	PlanKey string `json:"PlanKey,omitempty"` // of Plan and NextPlan: mapping the same key to another offering is no change
	Closed  bool   `json:"Closed,omitempty"`  // of End: the service or its account is closed
	Missing bool   `json:"Missing,omitempty"` // of End: the extract lacks the service
	Undated bool   `json:"-"`                 // of End: the day is only that of the extract
	Hashed  bool   `json:"-"`                 // of Password: it cannot be compared with Meridian's
	Row     string `json:"-"`                 // in the package
}

// MovedChange is an item of a branch's lists of changes and of bars.
type MovedChange struct {
	Kind         string `doc:"Such as termination, plan, status or password." json:"kind"`
	Source       string `doc:"The old account id." json:"source"`
	Customer     string `json:"customer"`
	Account      string `json:"account"`
	Subscription string `json:"subscription,omitempty"`
	Message      string `json:"message"`
	Value        string `doc:"The new value, unless it is personal. Of a termination, the last day." json:"value,omitempty"`
	Until        string `doc:"The first day on which the value no longer holds." json:"until,omitempty"`
	ByHand       bool   `doc:"A mass change cannot apply it." json:"by_hand"`
	Remedy       string `json:"remedy"`
}

// Service reads and stores the changes.
type Service struct {
	*feature.Env
	Customers *records.Service
}

// Fingerprint stands for a personal value. It is keyed, so the database alone does not allow guessing a password.
func (s Service) Fingerprint(account string, texts ...string) Value {
	// Without the data key no record can be sealed or opened, and that reports the error.
	sum, _ := s.DataKey.Sum(sealPurpose, []byte(account), []byte(strings.Join(texts, "\x00")))
	return Value{Text: hex.EncodeToString(sum[:min(len(sum), 8)])}
}

// OfPerson returns the facts about an account's customer.
func (s Service) OfPerson(account, name string, p *records.Personal) []Fact {
	var address []string
	for _, a := range p.Addresses {
		address = append(address, a.Street, a.Postcode, a.City)
	}
	contacts := slices.Concat(p.Phones, p.Emails)
	slices.Sort(contacts)
	return []Fact{
		{Kind: Name, Now: s.Fingerprint(account, name)},
		{Kind: Address, Now: s.Fingerprint(account, address...)},
		{Kind: Contacts, Now: s.Fingerprint(account, contacts...)},
	}
}

// HasExpiries reports whether an old system's end dates are expiries that staff extend, and not notices.
func HasExpiries(system string) bool {
	return slices.Contains([]string{"freeradius", "daloradius", "abills", "phpnuxbill"}, system)
}

// DiscountText writes a discount as "50%", "5.00" or "50% 5.00".
func DiscountText(percent tariff.Percent, amount money.Amount) string {
	var parts []string
	if percent > 0 {
		parts = append(parts, percent.Text())
	}
	if amount > 0 {
		parts = append(parts, amount.String())
	}
	return strings.Join(parts, " ")
}

// Day writes the day of an instant in the zone of now. It is empty for none, and for one so far ahead that it means never.
func Day(at, now time.Time) string {
	const neverYears = 40
	if at.Unix() <= 0 || at.After(now.AddDate(neverYears, 0, 0)) {
		return ""
	}
	return at.In(now.Location()).Format(time.DateOnly)
}

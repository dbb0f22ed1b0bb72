// Package leads keeps people who may become customers, from the public form, the API or a call until they are won, or
// lost and deleted. See docs/office/leads.md.
package leads

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/events"
)

// Events that winning a lead adds to the customer's history. Their data: lead, source, code.
const (
	EventCreated events.Kind = "lead.created" // at the time of the first contact
	EventWon     events.Kind = "lead.won"
)

// States of a lead. Each is also the kind of the history entry that enters it.
const (
	stateNew       = "new"
	stateContacted = "contacted"
	stateOrdered   = "ordered"
	stateWon       = "won"
	stateLost      = "lost"
)

// Other kinds of history entries.
const (
	entryChanged   = "changed"
	entryAssigned  = "assigned"
	entryReopened  = "reopened"
	entryCancelled = "order_cancelled"
)

const (
	maxText    = 2000 // characters of a note
	maxHistory = 500  // entries after which staff can only close a lead
)

// Contact is a lead's personal data. All but the name is sealed.
type Contact struct {
	Name    string `json:"name,omitempty" needs:"personal:read"`
	Phone   string `json:"phone,omitempty" needs:"personal:read"`
	Email   string `json:"email,omitempty" needs:"personal:read"`
	Address string `doc:"Where the service is wanted." json:"address,omitempty" needs:"personal:read"`
}

// check normalises the fields. Its faults quote no value, because that is personal.
func (c *Contact) check(problems *fault.Collector) {
	c.Name, c.Address = strings.Join(strings.Fields(c.Name), " "), strings.Join(strings.Fields(c.Address), " ")
	problems.Need(c.Name != "", "name", "", "the name is missing", "fill it in")
	checkText(problems, "name", c.Name, 100)
	checkText(problems, "address", c.Address, 200)
	problems.Need(c.Phone+c.Email != "", "phone", "", "a phone number or an e-mail address is needed", "fill in one of them")
	phone, ok := normal.Phone(c.Phone)
	problems.Need(ok || c.Phone == "", "phone", "", "this is not a phone number", "write 5 to 15 digits")
	email, ok := normal.Email(c.Email)
	problems.Need(ok || c.Email == "", "email", "", "this is not an e-mail address", "write it as name@example.com")
	c.Phone, c.Email = phone, email
}

func checkText(problems *fault.Collector, field, text string, most int) {
	control := func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
	problems.Need(utf8.RuneCountInString(text) <= most, field, "", "the text is too long", "shorten it")
	problems.Need(utf8.ValidString(text) && !strings.ContainsFunc(text, control), field, "", "the text has unreadable characters", "type it again")
}

func (c *Contact) mask() {
	c.Phone, c.Address = normal.MaskPhone(c.Phone), normal.MaskText(c.Address)
	if c.Email != "" {
		c.Email = normal.MaskEmail(c.Email)
	}
}

// Applicant is who a lead is and what they want. An order starts from it.
type Applicant struct {
	Contact
	Kind     string `doc:"The default is individual." enum:"individual,company" json:"kind,omitempty"`
	Language string `enum:"@languages" json:"language,omitempty"`
	Region   string `doc:"Only staff without a region limit see a lead without one." json:"region,omitempty" maxLength:"200"`
	Offering string `json:"offering,omitempty" maxLength:"200"`
	Code     string `doc:"A dealer's code, or a customer's referral code." json:"code,omitempty" maxLength:"100"`
}

// Lead has masked contacts. The response to a write has neither contacts nor name.
type Lead struct {
	ID string `json:"id"`
	Applicant
	State     string     `enum:"new,contacted,ordered,won,lost" json:"state"`
	Source    string     `enum:"form,call,api" json:"source"`
	Dealer    string     `doc:"The name of the code's dealer." json:"dealer,omitempty"`
	Owner     string     `doc:"A staff user's login." json:"owner,omitempty"`
	Reason    string     `doc:"Why it was lost." json:"reason,omitempty"`
	Customer  string     `json:"customer,omitempty"`
	Order     string     `db:"sales_order" doc:"The id of the sales order." json:"order,omitempty"`
	NextCall  *time.Time `json:"next_call,omitempty"`
	ConsentAt *time.Time `doc:"When the person agreed to be contacted." json:"consent_at,omitempty"`
	CreatedAt time.Time  `json:"created_at"`
	UpdatedAt time.Time  `json:"updated_at"`
}

func (l *Lead) open() bool { return l.State == stateNew || l.State == stateContacted }

// Entry is one step in a lead's history.
type Entry struct {
	At     time.Time `json:"at"`
	Kind   string    `enum:"new,contacted,changed,assigned,ordered,order_cancelled,won,lost,reopened" json:"kind"`
	Actor  string    `json:"actor,omitempty"`
	Detail string    `doc:"The source, the new owner, the order, or the reason of a loss." json:"detail,omitempty"`
	Text   string    `json:"text,omitempty" needs:"personal:read"`
}

// Details is a lead with its history.
type Details struct {
	Lead
	History   []Entry  `doc:"The oldest first." json:"history" nullable:"false"`
	SamePhone []string `doc:"Up to five other leads with this phone number." json:"same_phone,omitempty"`
}

package accounts

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/internal/pure/money"
)

// Limits of what RADIUS can carry: User-Name and User-Password (RFC 2865
// sections 5.1 and 5.2).
const (
	MaxLogin    = 253
	MaxPassword = 128
	maxName     = 200
)

// idPattern is what an id may be: it appears in account codes, URLs and logs.
const idPattern = `^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`

// NewCustomer asks for a customer; an empty ID is chosen by the centre.
type NewCustomer struct {
	ID   string
	Kind CustomerKind
	Name string

	Segment string // "" = none
}

// NewAccount asks for an account.
type NewAccount struct {
	ID       string
	Customer string
	Currency money.Currency
}

// NewSubscription asks for a subscription. Password is in clear text here and
// nowhere else.
type NewSubscription struct {
	ID       string
	Account  string
	Home     string
	Login    string
	Password string
	Offering string
	Channel  string // of the sale, "" = not said

	Address  string // fixed IPv4 address, "" = of a pool
	Since    string // from when the customer's tenure counts, RFC 3339; "" = from the activation
	Birthday string // of the customer, month and day: 12-31; "" = not known

	ReferredBy string // account of who brought the customer, who is new then; "" = nobody

	PasswordType string // if Password is another system's hash, its type in package passhash

	PromoCode string // "" = the best promotion that needs no code
	Sale      string // the id under which a promotion was reserved, if any: see Sale

	// Continues marks a service that another customer hands over. Like a migrated one, it has no one-time charges and no
	// promotion, and no fee is due before PaidUntil, in Unix seconds.
	Continues bool
	PaidUntil int64
	Barred    bool // with Continues: it begins barred, so no fee falls due until the bar is lifted

	// FirstDay is when a service began that is entered late, in Unix seconds. Its home charges the fees from then on, and
	// needs feature level 9 for that.
	FirstDay int64

	Replaces *Replaced // nil unless it corrects another subscription
}

// NewNAS asks for a NAS registry entry. Secret is in clear text here and
// nowhere else. CoA is host:port, or empty.
type NewNAS struct {
	ID      string
	Region  string
	Address string
	Vendor  string
	Secret  string
	CoA     string
	Service string // see NASServices
	Calls   string
}

// rules checks requests; it holds the compiled pattern.
type rules struct{ id *regexp.Regexp }

func newRules() rules { return rules{id: regexp.MustCompile(idPattern)} }

// Path names a field of the i-th of n requests: "login", or "[2].login" in a batch.
func Path(n, i int, name string) string {
	if n == 1 {
		return name
	}
	return fmt.Sprintf("[%d].%s", i, name)
}

func (r rules) checkID(c *fault.Collector, field, id string) {
	c.Need(r.id.MatchString(id), field, id, "not a valid id", "use 1 to 64 letters, digits, '.', '_' or '-', starting with a letter or digit")
}

func checkText(c *fault.Collector, field, s string, most int) {
	ok := s != "" && len(s) <= most && utf8.ValidString(s) && strings.IndexFunc(s, unicode.IsControl) < 0
	c.Need(ok, field, s, "the text is empty, too long or contains invalid characters", fmt.Sprintf("use 1 to %d bytes of UTF-8 without control characters", most))
}

func (r rules) customer(c *fault.Collector, n, i int, in NewCustomer) {
	r.checkID(c, Path(n, i, "id"), in.ID)
	c.Need(in.Kind == Individual || in.Kind == Company, Path(n, i, "kind"), string(in.Kind), "unknown kind of customer", "use individual or company")
	checkText(c, Path(n, i, "name"), in.Name, maxName)
	if in.Segment != "" {
		checkText(c, Path(n, i, "segment"), in.Segment, 64)
	}
}

func (r rules) account(c *fault.Collector, n, i int, in NewAccount) {
	r.checkID(c, Path(n, i, "id"), in.ID)
	r.checkID(c, Path(n, i, "customer"), in.Customer)
	if err := in.Currency.Validate(); err != nil {
		c.Add(fault.Bad(Path(n, i, "currency"), string(in.Currency), "not a valid currency", "write an ISO 4217 code such as EUR"))
	}
}

func (r rules) subscription(c *fault.Collector, n, i int, in NewSubscription) {
	r.checkID(c, Path(n, i, "id"), in.ID)
	checkText(c, Path(n, i, "login"), in.Login, MaxLogin)
	if in.Replaces == nil {
		checkCredential(c, Path(n, i, "password"), in.PasswordType, in.Password)
	}
	checkAddress(c, Path(n, i, "address"), in.Address)
	checkBirthday(c, Path(n, i, "birthday"), in.Birthday)
	_, err := sinceOf(in.Since)
	c.Need(err == nil, Path(n, i, "since"), in.Since, "not a valid time after 1970", "write e.g. 2019-05-01T00:00:00Z, or leave it out")
}

// checkPassword never quotes the value. A NUL at the end would be lost in
// User-Password, which is padded with them.
func checkPassword(c *fault.Collector, field, password string) {
	ok := password != "" && len(password) <= MaxPassword && utf8.ValidString(password) && !strings.ContainsRune(password, 0)
	c.Need(ok, field, "", "the password is empty, too long or contains invalid characters", fmt.Sprintf("use 1 to %d bytes of UTF-8 without NUL", MaxPassword))
}

func (r rules) nas(c *fault.Collector, in NewNAS) {
	r.checkID(c, "id", in.ID)
	shared := checkNASAddress(c, in.Address)
	checkText(c, "vendor", in.Vendor, 64)
	checkServices(c, in.Service, in.Calls)
	c.Need(len(in.Secret) >= 8 && len(in.Secret) <= 256, "secret", "", "the shared secret is too short or too long", "use 8 to 256 bytes, preferably 16 or more (RFC 2865 section 3)")
	if in.CoA != "" && shared {
		checkSharedCoA(c, in.CoA)
	} else if in.CoA != "" {
		coa, err := netip.ParseAddrPort(in.CoA)
		c.Need(err == nil && coa.Port() != 0, "coa", in.CoA, "not an IP address with a port", "write e.g. 192.0.2.1:3799")
	}
}

// sameAddress writes an address that the rules have read as its region compares it, so that no two
// NAS have one.
func sameAddress(s string) string {
	if p, err := netip.ParsePrefix(s); err == nil && p.IsSingleIP() {
		s = p.Addr().String()
	} else if err == nil {
		return p.String()
	}
	ip, err := netip.ParseAddr(s)
	if err != nil {
		return s
	}
	return ip.Unmap().WithZone("").String()
}

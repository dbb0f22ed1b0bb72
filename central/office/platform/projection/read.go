package projection

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// Session is a network session as far as its usage records have reached the centre. An open session
// has its first record after the region's cut_age.
type Session struct {
	Subscription   string    `doc:"Empty for an unknown login." json:"subscription"`
	Account        string    `json:"account"`
	Login          string    `json:"login,omitempty" needs:"personal:read"`
	Region         string    `json:"region"`
	NAS            string    `json:"nas"`
	SessionID      string    `doc:"Acct-Session-Id or Diameter's Session-Id. A further rating group adds # and its number. The flows of a fixed address begin with flows/." json:"session_id"`
	Service        string    `json:"service,omitempty"`
	StartedAt      time.Time `json:"started_at"`
	LastSeen       time.Time `doc:"The end of the newest usage record. With a cause, the end of the session." json:"last_seen"`
	Seconds        int64     `json:"seconds"`
	BytesIn        int64     `doc:"Upload: bytes from the subscriber." json:"bytes_in"`
	BytesOut       int64     `doc:"Download: bytes to the subscriber." json:"bytes_out"`
	Cause          int64     `doc:"Acct-Terminate-Cause (RFC 2866). 0 while the session is open, or if its end was not recorded." json:"cause"`
	IPv4           string    `json:"ipv4,omitempty" needs:"personal:read"`
	IPv6           string    `json:"ipv6,omitempty" needs:"personal:read"`
	IPv6Prefixes   string    `doc:"The framed and delegated prefixes, separated by spaces." json:"ipv6_prefixes,omitempty" needs:"personal:read"`
	MAC            string    `json:"mac,omitempty" needs:"personal:read"`
	CallingStation string    `json:"calling_station,omitempty" needs:"personal:read"`
	CalledStation  string    `json:"called_station,omitempty" needs:"personal:read"`
	NASPort        string    `json:"nas_port,omitempty" needs:"personal:read"`
	Circuit        string    `doc:"The remote id and circuit id of DHCP option 82." json:"circuit,omitempty" needs:"personal:read"`
}

const sessionColumns = `subscription, started_at, region, nas, session_id, account, service, last_seen, seconds, bytes_in, bytes_out, cause,
	ipv4, ipv6, ipv6_prefixes, mac, calling_station, called_station, nas_port, circuit`

// Cursor is the session's position in a list.
func (s Session) Cursor() string {
	return db.Cursor(s.StartedAt, s.Subscription, s.Region, s.NAS, s.SessionID)
}

// SessionFilter selects sessions by subscription and start.
type SessionFilter struct {
	Subscriptions []string
	From, To      time.Time // the start is in [From, To); zero for no limit
	After         string    // the Cursor of the previous page's last session
	Limit         int
}

// Sessions lists sessions, newest first.
func Sessions(ctx context.Context, tx store.Tx, f SessionFilter) ([]Session, error) {
	last := Session{StartedAt: f.To}
	if f.To.IsZero() {
		last.StartedAt = time.Unix(maxUnix+1, 0)
	}
	if err := db.ParseCursor(f.After, &last.StartedAt, &last.Subscription, &last.Region, &last.NAS, &last.SessionID); err != nil {
		return nil, err
	}
	// A customer can have thousands of subscriptions. Only those with a session in the period are asked for theirs.
	ids, err := db.Values[string](ctx, tx, "subscriptions with sessions", `SELECT id FROM published.subscriptions AS s WHERE id = ANY($1::TEXT[])
		AND EXISTS (SELECT 1 FROM network_sessions WHERE subscription = s.id AND started_at >= $2 AND started_at <= $3)`,
		f.Subscriptions, f.From, last.StartedAt)
	if err != nil {
		return nil, err
	}
	list, err := db.PerKey[Session](ctx, tx, "sessions", `SELECT (SELECT login FROM published.subscriptions WHERE id = ?) AS login, `+sessionColumns+`
		FROM network_sessions WHERE subscription = ? AND started_at >= $1 AND started_at <= $2
			AND (started_at, subscription, region, nas, session_id) < ($2, $3, $4, $5, $6)
		ORDER BY started_at DESC, region DESC, nas DESC, session_id DESC LIMIT $7`, db.Column(ids, func(id string) []any { return []any{id, id} }),
		f.From, last.StartedAt, last.Subscription, last.Region, last.NAS, last.SessionID, f.Limit)
	slices.SortFunc(list, func(a, b Session) int {
		return cmp.Or(b.StartedAt.Compare(a.StartedAt), cmp.Compare(b.Subscription, a.Subscription), cmp.Compare(b.Region, a.Region),
			cmp.Compare(b.NAS, a.NAS), cmp.Compare(b.SessionID, a.SessionID))
	})
	return list[:min(len(list), f.Limit)], err
}

// DayTraffic is the traffic of one day in the offering's time zone.
type DayTraffic struct {
	Day      string `format:"date" json:"day"`
	BytesIn  int64  `doc:"Upload: bytes from the subscriber." json:"bytes_in"`
	BytesOut int64  `doc:"Download: bytes to the subscriber." json:"bytes_out"`
	Seconds  int64  `doc:"Time online." json:"seconds"`
}

// Traffic sums the traffic of subscriptions for the days from first to last, both included. The
// times stand for their dates. Days without usage are left out.
func Traffic(ctx context.Context, tx store.Tx, subscriptions []string, first, last time.Time) ([]DayTraffic, error) {
	return db.Rows[DayTraffic](ctx, tx, "traffic", `SELECT t.day::TEXT AS day, sum(bytes_in)::INT8 AS bytes_in,
		sum(bytes_out)::INT8 AS bytes_out, sum(seconds)::INT8 AS seconds
		FROM daily_traffic AS t WHERE subscription = ANY($1::TEXT[]) AND t.day >= $2::DATE AND t.day <= $3::DATE GROUP BY t.day ORDER BY t.day`,
		subscriptions, first, last)
}

// ChargeKind says what a charge is for.
type ChargeKind string

// Kinds of charges.
const (
	Usage      ChargeKind = "usage"      // net of refunds by volume tiers; with overrun that is owed
	Fee        ChargeKind = "fee"        // a recurring fee, paid or owed
	FeeRefund  ChargeKind = "fee_refund" // the unused part of a fee; negative
	OneTime    ChargeKind = "one_time"
	Debit      ChargeKind = "debit"      // ordered by staff; transfers are not charges
	Correction ChargeKind = "correction" // by re-rating; negative when money was refunded
)

// Charge is the sum of an account's charges for one day, subscription and price component.
type Charge struct {
	Account      string
	Day          time.Time // the date in the offering's time zone, as midnight UTC
	Subscription string
	Kind         ChargeKind
	Offering     string
	Component    string
	Currency     money.Currency
	Invoice      string // empty while the row is open
	Amount       money.Amount
}

const chargeKey = `account, day, subscription, kind, offering, component, currency, invoice`

// Cursor is the charge's position in a list.
func (c Charge) Cursor() string {
	return db.Cursor(c.Day, c.Account, c.Subscription, c.Kind, c.Offering, c.Component, c.Currency, c.Invoice)
}

// ChargeFilter selects charges.
type ChargeFilter struct {
	Accounts     []string
	Subscription string    // empty for all
	First, Last  time.Time // dates, both included
	After        string    // the Cursor of the previous page's last charge
	Limit        int
}

// Charges lists the charges that are not zero, oldest first.
func Charges(ctx context.Context, tx store.Tx, f ChargeFilter) ([]Charge, error) {
	c := Charge{Day: f.First}
	var kind, currency string
	if err := db.ParseCursor(f.After, &c.Day, &c.Account, &c.Subscription, &kind, &c.Offering, &c.Component, &currency, &c.Invoice); err != nil {
		return nil, err
	}
	const order = `day, account, subscription, kind, offering, component, currency, invoice`
	return db.Rows[Charge](ctx, tx, "charges", `SELECT `+chargeKey+`, amount FROM daily_charges
		WHERE account = ANY($1::TEXT[]) AND ($2::TEXT = '' OR subscription = $2::TEXT) AND day >= $4::DATE AND day <= $3::DATE AND amount <> 0
			AND (`+order+`) > ($4::DATE, $5, $6, $7, $8, $9, $10, $11) ORDER BY `+order+` LIMIT $12`,
		f.Accounts, f.Subscription, f.Last, c.Day, c.Account, c.Subscription, kind, c.Offering, c.Component, currency, c.Invoice, f.Limit)
}

// Status says whether a subscription's fee is paid, and its credit limit not reached. It does not cover barring,
// termination or a prepaid balance too low for usage. Lists can join the table subscription_status, where a missing
// row is the zero Status.
type Status struct {
	Subscription string     `json:"subscription"`
	Unpaid       bool       `doc:"A fee could not be paid, or the credit limit is reached, so logins are refused." json:"unpaid"`
	UnpaidSince  *time.Time `doc:"When that fee fell due." json:"unpaid_since,omitempty"`
	PaidUntil    *time.Time `doc:"The end of the period that is paid in advance, if any." json:"paid_until,omitempty"`
	AsOf         *time.Time `doc:"When the region last reported this. Absent until it has." json:"as_of,omitempty"`
	Cause        string     `doc:"Set if its fees go on: a fee or usage has reached the credit limit, or the plan charges into debt." enum:"over_limit,credit_used,in_debt" json:"cause,omitempty"`
}

// Statuses returns the status of every given subscription, by id.
func Statuses(ctx context.Context, tx store.Tx, subscriptions []string) (map[string]Status, error) {
	rows, err := db.Rows[Status](ctx, tx, "statuses", `SELECT subscription, unpaid, unpaid_since, paid_until, as_of, cause
		FROM subscription_status WHERE subscription = ANY($1::TEXT[])`, subscriptions)
	out := make(map[string]Status, len(subscriptions))
	for _, id := range subscriptions {
		out[id] = Status{Subscription: id}
	}
	for _, s := range rows {
		out[s.Subscription] = s
	}
	return out, err
}

// SubscriptionsByAddress returns the subscriptions of the newest sessions that had an IP address, or
// a prefix around it, or a MAC address in any notation. Text that is neither finds nothing.
func SubscriptionsByAddress(ctx context.Context, tx store.Tx, text string, limit int) ([]string, error) {
	const recent = 200 // sessions to look at
	if ip, err := netip.ParseAddr(text); err == nil {
		found, err := db.PerKey[Session](ctx, tx, "subscriptions by IP address", `SELECT subscription, started_at FROM session_addresses
			WHERE network = ? ORDER BY started_at DESC LIMIT $1`, db.Column(NetworksAround(ip), func(n string) []any { return []any{n} }), recent)
		slices.SortFunc(found, func(a, b Session) int { return b.StartedAt.Compare(a.StartedAt) })
		var ids []string
		for i := range found {
			if id := found[i].Subscription; len(ids) < limit && id != "" && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
		return ids, err
	}
	mac := NormalizeMAC(text)
	if mac == "" {
		return nil, nil
	}
	return db.Values[string](ctx, tx, "subscriptions by MAC address", `SELECT subscription FROM (
			SELECT subscription, started_at FROM network_sessions WHERE mac = $1 AND mac <> '' ORDER BY started_at DESC LIMIT $2) AS n
		WHERE subscription <> '' GROUP BY subscription ORDER BY max(started_at) DESC LIMIT $3`, mac, recent, limit)
}

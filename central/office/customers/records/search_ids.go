package records

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/platform/projection"
)

const (
	// minPrefix is the fewest characters that find a login by its beginning, or a document.
	minPrefix = 3
	// maxByAddress is how many of the latest users of an IP or MAC address are found.
	maxByAddress = 20

	subscribersSQL = `SELECT a.customer FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account`
)

// byAccount finds an account number, or the id of a customer, account or subscription.
func (x *search) byAccount(ctx context.Context, text string) error {
	const selection = `SELECT a.customer FROM ` + accountsFrom
	if number, ok := normal.AccountNumber(text); ok {
		q := &query{user: x.user}
		q.And("a.number = ?", number)
		q.visibleAccount()
		if err := x.lookup(ctx, "account", q, selection, ""); err != nil {
			return err
		}
	}
	if strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > unicode.MaxASCII }) {
		return nil // no id has such a character
	}
	account := among(x.user, "a.id", []string{text})
	account.visibleAccount()
	if err := x.lookup(ctx, "account", account, selection, ""); err != nil {
		return err
	}
	if err := x.lookup(ctx, "id", among(x.user, "c.id", []string{text}),
		`SELECT coalesce((SELECT m.survivor FROM customer_merges AS m WHERE m.customer = c.id), c.id)
			FROM customers AS c`, ""); err != nil {
		return err
	}
	return x.subscribers(ctx, "id", among(x.user, "s.id", []string{text}), "")
}

// byOldNumber finds the contract and invoice numbers that a migrated account had in its old billing system.
func (x *search) byOldNumber(ctx context.Context, text string) error {
	found, err := payref.Find(ctx, x.tx, text)
	if err != nil {
		return err
	}
	accounts := map[string][]string{}
	for _, n := range found {
		accounts[n.Kind] = append(accounts[n.Kind], n.Account)
	}
	if err := x.owners(ctx, "contract", accounts[payref.Contract]); err != nil {
		return err
	}
	return x.owners(ctx, "old_invoice", accounts[payref.Invoice])
}

// byBankAccount finds the customers for whom a bank account is known to pay.
func (x *search) byBankAccount(ctx context.Context, text string) error {
	key := payref.BankKey(x.s.env.DataKey, text)
	if key == "" {
		return nil
	}
	accounts, err := db.Values[string](ctx, x.tx, "search by bank account",
		`SELECT account FROM published.bank_payers WHERE bank_key = $1 ORDER BY account LIMIT $2`, key, maxFound)
	if err != nil {
		return err
	}
	return x.owners(ctx, "bank_account", accounts)
}

// owners adds the customers of those accounts that the user may see.
func (x *search) owners(ctx context.Context, by string, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	q := among(x.user, "a.id", accounts)
	q.visibleAccount()
	return x.lookup(ctx, by, q, `SELECT a.customer FROM `+accountsFrom, " ORDER BY a.customer LIMIT "+strconv.Itoa(maxFound))
}

func (x *search) subscribers(ctx context.Context, by string, q *query, rest string) error {
	q.inRegions("s.home")
	return x.lookup(ctx, by, q, subscribersSQL, rest)
}

// byLogin tries the text as typed and in both cases, because logins are case-sensitive.
func (x *search) byLogin(ctx context.Context, text string) error {
	return x.subscribers(ctx, "login", among(x.user, "s.login", []string{text, strings.ToLower(text), strings.ToUpper(text)}), " ORDER BY s.login")
}

// byLoginPrefix is skipped when the text is a whole login, so that user1 does not find user10.
func (x *search) byLoginPrefix(ctx context.Context, text string) error {
	if utf8.RuneCountInString(text) < minPrefix || x.wholeLogin {
		return nil
	}
	for _, prefix := range slices.Compact([]string{text, strings.ToLower(text)}) {
		q := &query{user: x.user}
		q.And("s.login >= ? AND s.login < ?", prefix, prefix+afterAll)
		limit := x.want
		if x.filter.query(x.user).narrows() {
			limit = maxFound
		}
		if err := x.subscribers(ctx, "login", q, " ORDER BY s.login LIMIT "+strconv.Itoa(limit)); err != nil {
			return err
		}
	}
	return nil
}

// byNetworkAddress finds a fixed IP address, and then the newest sessions that had an IP or MAC address.
func (x *search) byNetworkAddress(ctx context.Context, text string) error {
	by := "mac"
	if address, err := netip.ParseAddr(text); err == nil {
		by = "ip"
		q := &query{user: x.user}
		q.And("s.home IN (SELECT name FROM published.regions) AND s.address <> '' AND s.closed_at = 0")
		q.Filter("s.address = ?", address.Unmap().String())
		if err := x.subscribers(ctx, by, q, " ORDER BY s.id"); err != nil {
			return err
		}
	}
	ids, err := projection.SubscriptionsByAddress(ctx, x.tx, text, maxByAddress)
	if err != nil || len(ids) == 0 {
		return err
	}
	return x.subscribers(ctx, by, among(x.user, "s.id", ids), " ORDER BY array_position($1::TEXT[], s.id)")
}

// bySealed finds phone numbers, e-mail addresses, and document and tax numbers by their keyed hashes.
func (x *search) bySealed(ctx context.Context, text string) error {
	if x.s.env.DataKey.Err() != nil {
		return nil //nolint:nilerr // the other sources work without the key
	}
	h := hasher{s: x.s}
	if email, ok := normal.Email(text); ok {
		return x.byPairs(ctx, "email", []string{h.email(email)}, "", nil)
	}
	if digits, ok := normal.Digits(text); ok && len(digits) >= normal.MinTail {
		var verify verifier
		if len(digits) > normal.MaxTail {
			verify = func(ids []string) ([]string, error) { return x.withPhone(ctx, digits, ids) }
		}
		word, other := h.phone(digits)
		if err := x.byPairs(ctx, "phone", []string{word}, other, verify); err != nil {
			return err
		}
	}
	if len(normal.Code(text)) < minPrefix || !strings.ContainsFunc(text, unicode.IsDigit) {
		return nil
	}
	return x.byPairs(ctx, "document", h.taxForms(text), "", nil)
}

// withPhone returns those of the customers who have a phone number that the digits are a notation of.
func (x *search) withPhone(ctx context.Context, digits string, candidates []string) (ids []string, err error) {
	profiles, err := x.s.profiles(ctx, x.tx, candidates)
	for _, p := range profiles {
		if slices.ContainsFunc(p.Phones, func(phone string) bool { return normal.SamePhone(phone, digits) }) {
			ids = append(ids, p.ID)
		}
	}
	return ids, err
}

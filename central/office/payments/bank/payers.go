package bank

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/internal/format/bankfile"
)

// Payer is a known payer of an account, or an agent.
type Payer struct {
	ID          string `json:"id"`
	Account     string `doc:"The account that it pays for. Absent for an agent." json:"account,omitempty"`
	Name        string `json:"name,omitempty" needs:"personal:read"`
	BankAccount string `doc:"Masked, except for an agent." json:"bank_account,omitempty" needs:"personal:read"`
	Confirmed   bool   `doc:"Staff have said that it pays for the account." json:"confirmed,omitempty"`
}

// NewAgent is the request of POST /v1/bank/agents.
type NewAgent struct {
	Name        string `flag:",required" help:"the agent's {name}" json:"name" maxLength:"200"`
	BankAccount string `doc:"As the statement gives it." flag:",required" help:"the {number} of the account that the agent pays from" json:"bank_account" maxLength:"200"`
}

func (s *service) savePayers(ctx context.Context, tx store.Tx, list []Payer) (err error) {
	key := func(p Payer) string { return p.ID + " " + p.Account }
	slices.SortFunc(list, func(a, b Payer) int { return cmp.Compare(key(a), key(b)) })
	list = slices.CompactFunc(list, func(a, b Payer) bool { return key(a) == key(b) })
	sealed := make([][]byte, len(list))
	for i, p := range list {
		if sealed[i], err = s.seal("bank payer", p.ID, NewAgent{p.Name, p.BankAccount}); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "store known payers", `INSERT INTO bank_payers (payer, account, sealed, bank_key, confirmed)
		SELECT payer, account, sealed, bank_key, confirmed
		FROM unnest($1::TEXT[], $2::TEXT[], $3::BYTEA[], $4::TEXT[], $5::BOOL[]) AS t (payer, account, sealed, bank_key, confirmed)
		ON CONFLICT (payer, account) DO UPDATE SET bank_key = excluded.bank_key, confirmed = bank_payers.confirmed OR excluded.confirmed
		WHERE bank_payers.bank_key = '' OR excluded.confirmed`,
		db.Column(list, func(p Payer) string { return p.ID }), db.Column(list, func(p Payer) string { return p.Account }), sealed,
		db.Column(list, func(p Payer) string { return payref.BankKey(s.DataKey, p.BankAccount) }),
		db.Column(list, func(p Payer) bool { return p.Confirmed }))
	return err
}

// rememberPayers notes whom the payers of credited lines have paid for. A line that a person has decided confirms its payer.
func (s *service) rememberPayers(ctx context.Context, tx store.Tx, lines []*line) error {
	var list []Payer
	for _, l := range lines {
		if hash := s.payerHash(&l.Details); hash != "" && l.State == Credited {
			for account := range l.accounts() {
				list = append(list, Payer{ID: hash, Account: account, Name: l.Details.Party, BankAccount: l.Details.PartyAccount,
					Confirmed: l.Reason == ByPerson})
			}
		}
	}
	return s.savePayers(ctx, tx, list)
}

// AddAgent lists the bank account from which a terminal network or a card gateway transfers the sum of payments that it
// has already reported. Later imports credit no transfer from it. Adding an account again changes nothing.
func AddAgent(ctx context.Context, tx store.Tx, env *feature.Env, in NewAgent) error {
	_, err := (&service{Env: env}).addAgent(ctx, tx, &api.Call{}, in)
	return err
}

func (s *service) addAgent(ctx context.Context, tx store.Tx, c *api.Call, in NewAgent) (Payer, error) {
	const shortest = 5
	account := bankfile.Compact(in.BankAccount)
	if len(account) < shortest {
		return Payer{}, fault.Bad("bank_account", "", "this is not a bank account", "copy it from one of the agent's transfers")
	}
	p := Payer{ID: s.agentHash(account), Name: strings.TrimSpace(in.Name), BankAccount: account}
	c.Object = "bank-agent/" + p.ID
	return Payer{ID: p.ID}, s.savePayers(ctx, tx, []Payer{p})
}

func (s *service) readPayers(ctx context.Context, tx store.Tx, where string, args ...any) ([]Payer, error) {
	rows, err := db.Rows[struct {
		Payer, Account string
		Sealed         []byte
		Confirmed      bool
	}](ctx, tx, "list known payers", `SELECT payer, account, sealed, confirmed FROM bank_payers WHERE `+where, args...)
	out := make([]Payer, len(rows))
	for i, r := range rows {
		var plain NewAgent
		err = cmp.Or(err, s.open("bank payer", r.Payer, r.Sealed, &plain))
		out[i] = Payer{ID: r.Payer, Account: r.Account, Name: plain.Name, BankAccount: plain.BankAccount, Confirmed: r.Confirmed}
	}
	return out, err
}

type payersRequest struct {
	Account string `doc:"The id of the account whose payers are wanted. Without it, the agents are listed." query:"account"`
	api.Page
}

func (s *service) listPayers(ctx context.Context, tx store.Tx, _ *api.Call, in payersRequest) (api.List[Payer], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Payer]{}, err
	}
	list, err := s.readPayers(ctx, tx, `account = $1 AND payer > $2 ORDER BY payer LIMIT $3`, in.Account, after, in.Limit+1)
	page := api.ListOf(list, in.Limit, func(p Payer) string { return db.Cursor(p.ID) })
	if err != nil || in.Account == "" {
		return page, err
	}
	owners, err := holders(ctx, tx, []string{in.Account})
	page.Items = slices.DeleteFunc(page.Items, func(p Payer) bool {
		isImported := p.ID == payref.BankKey(s.DataKey, p.BankAccount)
		return !p.Confirmed && !isImported && !payref.SameName(p.Name, owners[in.Account].Name)
	})
	for i := range page.Items {
		page.Items[i].BankAccount = maskAccount(page.Items[i].BankAccount)
	}
	return page, err
}

type forgetRequest struct {
	ID      string `json:"-" path:"id"`
	Account string `doc:"Leave it out for an agent." json:"account,omitempty"`
}

func forgetPayer(ctx context.Context, tx store.Tx, _ *api.Call, in forgetRequest) (Payer, error) {
	n, err := deletePayer(ctx, tx, in.Account, in.ID)
	if err == nil && n == 0 {
		err = fault.Missing("id", in.ID, "the payer", "reload the list")
	}
	return Payer{ID: in.ID, Account: in.Account}, err
}

func deletePayer(ctx context.Context, tx store.Tx, account string, hashes ...string) (int64, error) {
	return db.Exec(ctx, tx, "forget a payer", `DELETE FROM bank_payers WHERE payer = ANY($1::TEXT[]) AND account = $2`, hashes, account)
}

// Conditions on the rows of the customer $1. An account's terms begin with its id and a space, and "!" follows the space.
const (
	payersOfCustomer = `account IN (SELECT id FROM published.accounts WHERE customer = $1)`
	linesOfCustomer  = `id IN (SELECT t.line FROM published.accounts AS a JOIN bank_terms AS t ON t.term > a.id || ' '
		AND t.term < a.id || '!' WHERE a.customer = $1)`
)

func (s *service) exportCustomer(ctx context.Context, tx store.Tx, customer string) (any, error) {
	payers, err := s.readPayers(ctx, tx, payersOfCustomer+` ORDER BY account, payer`, customer)
	if err != nil {
		return nil, err
	}
	lines, err := s.readLines(ctx, tx, linesOfCustomer+` ORDER BY day, id`, customer)
	return map[string]any{"payers": payers, "transactions": db.Column(lines, func(l *line) Line {
		v := l.bare()
		if len(l.accounts()) == 1 { // the text of a split transfer is about other customers too
			v.Party, v.PartyAccount, v.Text, v.Reference = l.Details.Party, l.Details.PartyAccount, l.Details.Text, l.Details.Reference
		}
		return v
	})}, err
}

// eraseCustomer keeps the lines' ids, so that an old file still adds nothing.
func eraseCustomer(ctx context.Context, tx store.Tx, customer string) error {
	if _, err := db.Exec(ctx, tx, "erase known payers", `DELETE FROM bank_payers WHERE `+payersOfCustomer, customer); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "erase bank lines", `UPDATE bank_lines SET sealed = NULL WHERE `+linesOfCustomer, customer)
	return err
}

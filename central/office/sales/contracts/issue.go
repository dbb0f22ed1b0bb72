package contracts

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

const maxTermMonths = 120

// Request asks for the contract of an order.
type Request struct {
	Order, Customer, Region, Offering string
	Account                           string    // optional
	Language                          string    // the default is the customer's, or English
	Address                           string    // of the service; optional
	TermMonths                        int       // the minimum term; 0 is none
	ExitFee, Currency                 string    // for leaving within the term, with tax; optional
	Declining                         bool      // that fee falls with each completed month
	TermFrom                          time.Time // of a term that is taken over, and so began earlier
	Promotion                         string    // the id of the one that was sold; optional
}

// Issue makes an order's contract. If the order has one with the same content, it returns that. Otherwise the new
// contract voids the old.
func (s *Service) Issue(ctx context.Context, tx store.Tx, in Request) (Contract, error) {
	d, err := s.draft(ctx, tx, &in)
	if err != nil {
		return Contract{}, err
	}
	ctx = s.in(ctx, d.language)
	old, err := s.OfOrder(ctx, tx, in.Order)
	if err != nil {
		return old, err
	}
	if old.Customer == in.Customer && old.Region == in.Region {
		if was, err := s.open(ctx, tx, &old); err != nil || reflect.DeepEqual(was, d.compose(ctx, &old)) {
			return old, err
		}
	}
	if err := s.Void(ctx, tx, in.Order); err != nil {
		return old, err
	}
	k := Contract{
		ID: s.env.NewID(), Order: in.Order, Customer: in.Customer, Region: in.Region, Language: d.language,
		IssuedAt: s.env.Now().UTC().Truncate(time.Microsecond),
	}
	if k.Number, err = nextNumber(ctx, tx, k.IssuedAt.In(s.zone).Year()); err != nil {
		return k, err
	}
	text, _ := json.Marshal(d.compose(ctx, &k)) // strings always encode
	sealed, err := s.people.SealText(ctx, tx, k.Customer, k.ID, string(text))
	if err != nil {
		return k, err
	}
	if _, err := db.Exec(ctx, tx, "store a contract", `INSERT INTO contracts (`+columns+`, content) VALUES ($1, $2, $3, $4, $5, $6, $7, NULL, $8)`,
		k.ID, k.Number, k.Order, k.Customer, k.Region, k.Language, k.IssuedAt, sealed); err != nil {
		return k, err
	}
	return k, s.env.Events.Emit(ctx, tx, events.Event{
		Kind: Issued, Customer: k.Customer, Account: in.Account,
		Data: map[string]string{"contract": k.ID, "number": k.Number},
	})
}

func nextNumber(ctx context.Context, tx store.Tx, year int) (string, error) {
	n, err := db.Value[int64](ctx, tx, "number a contract", `INSERT INTO contract_numbers (issue_year, used) VALUES ($1, 1)
		ON CONFLICT (issue_year) DO UPDATE SET used = contract_numbers.used + 1 RETURNING used`, year)
	return fmt.Sprintf("C-%d-%06d", year, n), err
}

// Void marks an order's contract as void, if it has one. The number stays used.
func (s *Service) Void(ctx context.Context, tx store.Tx, order string) error {
	_, err := db.Exec(ctx, tx, "void a contract", `UPDATE contracts SET voided_at = $2
		WHERE sales_order = $1 AND sales_order <> '' AND voided_at IS NULL`, order, s.env.Now())
	return err
}

// draft is a contract without its number and date.
type draft struct {
	language, template string
	values             map[string]string // by placeholder
}

func (d *draft) compose(ctx context.Context, k *Contract) *content {
	d.values["number"], d.values["date"] = web.LTR(ctx, k.Number), web.Date(ctx, k.IssuedAt)
	return &content{
		Title: web.T(ctx, "Service contract {number}", d.values["number"]), Date: d.values["date"], Paragraphs: fill(d.template, d.values),
		Signers: [2]signer{{web.T(ctx, "Provider"), d.values["provider"]}, {web.T(ctx, "Customer"), d.values["customer"]}},
	}
}

func (s *Service) draft(ctx context.Context, tx store.Tx, in *Request) (d draft, _ error) {
	var faults fault.Collector
	faults.Need(in.Language == "" || web.IsLanguage(in.Language), "language", in.Language,
		"contracts are not available in this language", lang.Remedy())
	faults.Need(in.TermMonths >= 0 && in.TermMonths <= maxTermMonths, "term_months", strconv.Itoa(in.TermMonths),
		"the term is out of range", "give 0 to 120 months")
	if err := faults.Err(); err != nil {
		return d, err
	}
	if err := s.env.DataKey.Err(); err != nil {
		return d, err
	}
	found, err := s.people.Unmasked(ctx, tx, []string{in.Customer})
	customer := found[in.Customer]
	if err != nil {
		return d, err
	}
	if customer == nil {
		return d, fault.Missing("customer", in.Customer, "the customer", "search for the customer")
	}
	d.language = cmp.Or(lang.Match(cmp.Or(in.Language, customer.Language)), lang.English)
	template, err := loadTemplate(ctx, tx, d.language)
	if err != nil {
		return d, err
	}
	ctx = s.in(ctx, d.language)
	d.template, d.values = template.Text, customerValues(ctx, customer, in.Address)
	if in.TermMonths > 0 {
		d.values["term"] = web.N(ctx, in.TermMonths, "{n} month", "{n} months")
	}
	if in.TermMonths > 0 && !in.TermFrom.IsZero() {
		d.values["term"] = web.T(ctx, "{term} from {date}", d.values["term"], web.Date(ctx, in.TermFrom))
	}
	if in.ExitFee != "" { // a part of the term, so that edited texts print it too
		if !slices.ContainsFunc(braces.FindAllString(d.template, -1), func(p string) bool { return nameOf(p) == "term" }) {
			return d, fault.Bad("exit_fee", in.ExitFee, "the contract text does not print the minimum term", "add the placeholder for the term to the text")
		}
		d.values["term"] = web.T(ctx, "{term}. The fee for leaving early is {amount}, including tax.", d.values["term"],
			web.Money(ctx, in.ExitFee, in.Currency))
	}
	if in.ExitFee != "" && in.Declining {
		d.values["term"] += " " + web.T(ctx, "It falls in equal steps with each completed month of the term.")
	}
	if err := addProvider(ctx, tx, d.values, in); err != nil {
		return d, err
	}
	return d, s.addPlan(ctx, tx, d.values, in.Offering, in.Promotion)
}

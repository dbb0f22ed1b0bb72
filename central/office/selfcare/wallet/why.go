package wallet

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
	"meridian/internal/web"
)

type whyRequest struct {
	Entry    string `doc:"From an expense." json:"-" own:"entry" query:"entry"`
	Language string `default:"en" enum:"@languages" json:"-" query:"lang"`
}

// Explanation says why an amount was charged or credited.
type Explanation struct {
	Account   string         `json:"account"`
	At        time.Time      `json:"at"`
	Title     string         `json:"title"`
	Amount    string         `doc:"Without a sign." json:"amount"`
	Currency  money.Currency `json:"currency"`
	Sentences []string       `json:"sentences" nullable:"false"`
}

// explain words the core's answer again. Its own sentence has the reasons that staff gave, and partners' shares.
func (s *service) explain(ctx context.Context, _ *portal.Call, in whyRequest) (Explanation, error) {
	a, err := s.Core.Explain.Of(ctx, in.Entry, why.Language(in.Language))
	if err != nil {
		return Explanation{}, withoutDetails(err)
	}
	if !journal.Unit(a.Unit).IsMoney() {
		return Explanation{}, fault.Bad("entry", in.Entry, "this is not a charge", "choose one from your expenses")
	}
	ctx = s.inLanguage(ctx, in.Language)
	if err := s.translateNames(ctx, &a); err != nil {
		return Explanation{}, err
	}
	kind, currency := kindOf(a.Kind), money.Currency(a.Unit)
	if a.Order != nil && a.Order.Action == string(feed.ActionTransfer) {
		kind = "transfer_out"
	}
	name, meaning := kindWords(ctx, kind)
	total := totalOf(&a)
	out := Explanation{
		Account: a.Account, At: instant(a.At), Title: name, Amount: max(total, -total).String(), Currency: currency,
		Sentences: []string{meaning},
	}
	if a.Undone {
		out.Sentences = []string{web.T(ctx, "The network cancelled a charge, such as for a message that was not delivered, and you got it back.")}
	}
	if a.Fee != nil && (kind == "fee" || kind == "refund") {
		out.Title = web.Join(ctx, name, naming.Beside(name, a.Fee.Component))
		out.Sentences = append(out.Sentences, feeSentences(ctx, &a)...)
	}
	for i := range a.Pieces {
		if a.Explained { // otherwise a piece only names a rule
			out.Sentences = append(out.Sentences, pieceSentence(ctx, &a.Pieces[i]))
		}
	}
	if a.Kind == "owed" || slices.ContainsFunc(a.Paid, func(p why.Payer) bool { return p.By == "owed" }) {
		out.Sentences = append(out.Sentences, web.T(ctx, "Your balance did not cover all of it, so the rest became a debt."))
	}
	for _, tax := range a.Taxes {
		out.Sentences = append(out.Sentences, web.T(ctx, "The tax rate is {percent}.", web.LTR(ctx, tax.Percent)))
	}
	if a.Kind == "manual_charge" || a.Kind == "manual_credit" {
		var text string
		if text, err = s.invoiceText(ctx, a.Entry); text != "" {
			out.Sentences = append(out.Sentences, web.T(ctx, "It is for: {description}", text))
		}
	}
	return out, err
}

// translateNames puts the names of an answer's charges and discounts into the reader's language.
func (s *service) translateNames(ctx context.Context, a *why.Answer) error {
	found, err := store.Read(ctx, s.DB, "wallet.names", func(ctx context.Context, tx store.Tx) ([]catalog.Version, error) {
		return s.DB.Catalog(tx).Latest(ctx, []string{a.Offering})
	})
	if len(found) == 0 {
		return err
	}
	o := &found[0].Offering
	for i := range a.Pieces {
		p := &a.Pieces[i]
		if rest, ok := strings.CutPrefix(p.Sentence, p.Component); ok {
			p.Component = naming.Part(ctx, o, p.Component)
			p.Sentence = p.Component + rest
		}
	}
	if f := a.Fee; f != nil {
		f.Component = naming.Part(ctx, o, f.Component)
		for i := range f.Off {
			f.Off[i].Name = naming.Part(ctx, o, f.Off[i].Name)
		}
	}
	return nil
}

// invoiceText returns the description of a manual charge or credit, which staff write for the customer.
func (s *service) invoiceText(ctx context.Context, entry string) (string, error) {
	_, id, _ := strings.Cut(strings.TrimSuffix(entry, "/0"), "/") // adjustment/ID or claim/ID/0
	found, err := store.Read(ctx, s.DB, "wallet.description", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "read an adjustment's description", `SELECT reason FROM centre_movements WHERE id = $1`, id)
	})
	return cmp.Or(found...), err
}

// totalOf is the whole charge, of which the entry may be only what one balance paid.
func totalOf(a *why.Answer) (total money.Amount) {
	switch kind := kindOf(a.Kind); {
	case kind == "fee" && a.Fee != nil:
		total = amountOf(a.Fee.Price)
		for _, off := range a.Fee.Off {
			total -= amountOf(off.Amount)
		}
		return total
	case kind == "usage":
		for _, p := range a.Paid {
			if p.Unit == a.Unit {
				total += map[string]money.Amount{"balance": 1, "owed": 1, "refund": -1, "reversed": -1}[p.By] * amountOf(p.Amount)
			}
		}
	}
	return cmp.Or(total, amountOf(a.Amount))
}

func feeSentences(ctx context.Context, a *why.Answer) (out []string) {
	f, currency := a.Fee, money.Currency(a.Unit)
	switch {
	case a.Kind == "one_time":
		out = append(out, web.T(ctx, "It is charged once."))
	case f.To != "":
		out = append(out, web.T(ctx, "It covers {from} to {to}.", web.Date(ctx, instant(f.From)), web.Date(ctx, instant(f.To).Add(-time.Second))))
	}
	switch partial := f.Of > 0 && f.Days < f.Of; {
	case a.Kind == "credit" && partial:
		out = append(out, web.T(ctx, "Unused days: {days} of {all}.", web.Number(ctx, f.Days), web.Number(ctx, f.Of)))
	case partial && f.Whole != "":
		out = append(out, web.T(ctx, "A whole period costs {price}. Days charged: {days} of {all}.",
			sum(ctx, f.Whole, currency), web.Number(ctx, f.Days), web.Number(ctx, f.Of)))
	case len(f.Off) > 0:
		out = append(out, web.T(ctx, "The usual price is {price}.", sum(ctx, f.Price, currency)))
	}
	for _, off := range f.Off {
		out = append(out, web.T(ctx, "The discount “{name}” saves you {amount}.", off.Name, sum(ctx, off.Amount, currency)))
	}
	return out
}

// pieceSentence keeps a Latin name at the start of an Arabic sentence apart from the number after it.
func pieceSentence(ctx context.Context, p *why.Piece) string {
	if rest, ok := strings.CutPrefix(p.Sentence, p.Component); ok && web.LocaleOf(ctx).RTL() {
		return web.Isolate(ctx, p.Component) + rest
	}
	return p.Sentence
}

func instant(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text) // the zero time is shown as a dash
	return t
}

// kindWords returns the name of an Expense's kind, and what it means.
func kindWords(ctx context.Context, kind string) (name, meaning string) {
	words := map[string][2]string{
		"payment":          {web.Mark("Payment"), web.Mark("This money was paid into your account.")},
		"payment_reversed": {web.Mark("Payment reversed"), web.Mark("An earlier payment was refunded or cancelled, so it was taken off your balance.")},
		"fee":              {web.Mark("Plan fee"), web.Mark("This is a fixed price of your plan, or of something added to it.")},
		"usage":            {web.Mark("Usage"), web.Mark("This is for what you used, at your plan's prices.")},
		"refund":           {web.Mark("Refund for unused days"), web.Mark("You had paid ahead for days on which the plan no longer applied.")},
		"one_off":          {web.Mark("One-time charge"), web.Mark("This is a single charge outside your plan's fee.")},
		"transfer_in":      {web.Mark("Transfer from another account"), web.Mark("This money was paid into your account.")},
		"transfer_out":     {web.Mark("Transfer to another account"), web.Mark("This money was sent from your account to another one.")},
		"bonus":            {web.Mark("Bonus"), web.Mark("Your plan or a promotion gave you this. You can spend it on our services.")},
		"bonus_ended":      {web.Mark("Bonus ended"), web.Mark("A bonus expired unused, or the payment that earned it was reversed.")},
		"correction":       {web.Mark("Price correction"), web.Mark("We corrected the price of earlier usage. This is the difference.")},
		"deposit":          {web.Mark("Equipment deposit"), web.Mark("We hold this while you rent our equipment.")},
		"deposit_returned": {web.Mark("Deposit returned"), web.Mark("Your equipment deposit is back on your balance.")},
		"late_fee":         {web.Mark("Late fee"), web.Mark("An invoice was not paid by its due date.")},
		"exit_fee":         {web.Mark("Exit fee"), web.Mark("A service ended within its minimum term.")},
		"tax":              {web.Mark("Tax on an invoice"), web.Mark("Your prices do not include tax, so an invoice added it.")},
		"credit":           {web.Mark("Credit from us"), web.Mark("We added this to your balance, for example to correct an invoice.")},
		"payout":           {web.Mark("Paid back to you"), web.Mark("We returned this money from your balance.")},
		"company":          {web.Mark("Shared invoice"), web.Mark("One of your company's accounts paid another's part of an invoice.")},
		"brought_forward":  {web.Mark("Balance brought forward"), web.Mark("This comes from your account in our previous billing system.")},
		"adjustment":       {web.Mark("Adjustment"), web.Mark("We adjusted your balance. Support can tell you more.")},

		"refund_reduced":     {web.Mark("Refund already credited"), web.Mark("A credit note had already given you this part of a refund.")},
		"write_off_reversed": {web.Mark("Write-off reversed"), web.Mark("We had written off this debt, and it was then paid or refunded.")},
	}[kind]
	return web.T(ctx, words[0]), web.T(ctx, words[1])
}

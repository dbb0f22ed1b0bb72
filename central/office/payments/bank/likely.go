package bank

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
)

// LikelyMatch is a waiting transfer with the one account that fits it best.
type LikelyMatch struct {
	ID     string `doc:"Of the transaction." json:"id"`
	Date   string `json:"date"`
	Amount string `json:"amount"`
	Party  string `json:"party,omitempty" needs:"personal:read"`
	Text   string `json:"text,omitempty" needs:"personal:read"`
	Holder
	Invoice string   `doc:"The number of the invoice to settle first." json:"invoice,omitempty"`
	Agrees  []string `doc:"Two or more of number, payer, name and amount." json:"agrees" nullable:"false"`
}

// maxExamined is how many waiting transfers one page of suggestions looks at. Each takes several statements.
const maxExamined = 200

func (s *service) listLikely(ctx context.Context, tx store.Tx, c *api.Call, in api.Page) (out api.List[LikelyMatch], _ error) {
	var day, id string
	if err := db.ParseCursor(in.After, &day, &id); err != nil {
		return out, err
	}
	limit := min(in.Limit, maxExamined)
	lines, err := s.readLines(ctx, tx, `state = 'unidentified' AND (day, id) > ($1, $2) AND amount > 0
		AND reason IN ('no_match', 'ambiguous') ORDER BY day, id LIMIT $3`, day, id, limit+1)
	if err != nil {
		return out, err
	}
	page := api.ListOf(lines, limit, func(l *line) string { return db.Cursor(l.Day, l.ID) })
	out = api.List[LikelyMatch]{Items: []LikelyMatch{}, Next: page.Next}
	if len(lines) == 0 {
		return out, nil
	}
	p, err := s.newPlanner(ctx, tx, c.User, nil)
	if err != nil {
		return out, err
	}
	d, named, err := p.directoryFor(ctx, page.Items)
	if err != nil {
		return out, err
	}
	for i, l := range page.Items {
		all, err := p.candidates(ctx, d, l, &named[i])
		if err != nil {
			return out, err
		}
		accounts, err := complete(ctx, tx, all)
		if err != nil {
			return out, err
		}
		best, ok := likeliest(l, accounts, all)
		if ok && !slices.Contains(best.Agrees, "number") { // the payer and the amount must not outvote the purpose
			l.credit(best.Account, ByPayer)
			d.names[best.Account] = best.Name
			if err := p.holdForOthers(ctx, d, page.Items[i:i+1], named[i:i+1]); err != nil {
				return out, err
			}
			ok = l.State == Credited
		}
		if ok {
			out.Items = append(out.Items, best)
		}
	}
	return out, nil
}

// likeliest chooses the account that agrees with a transfer in at least two ways, and in more ways than any other.
func likeliest(l *line, accounts, all []Suggestion) (best LikelyMatch, ok bool) {
	for _, x := range accounts {
		switch agrees := agreement(l, &x.Holder, all); {
		case x.Currency != string(l.Currency):
		case len(agrees) > len(best.Agrees):
			best = LikelyMatch{ID: l.ID, Date: l.Day, Amount: l.Amount.String(), Party: l.Details.Party,
				Text: l.Details.Text, Holder: x.Holder, Invoice: x.Invoice, Agrees: agrees}
			ok = len(agrees) >= 2
		case len(agrees) == len(best.Agrees):
			ok = false
		}
	}
	needsSplit := slices.ContainsFunc(all, func(x Suggestion) bool {
		return x.Account != best.Account && x.Invoice != "" && !x.guessed &&
			payref.Digits(x.Invoice) != payref.Digits(best.Invoice)
	})
	return best, ok && !needsSplit
}

// agreement lists the ways in which an account agrees with a transfer.
func agreement(l *line, h *Holder, all []Suggestion) (ways []string) {
	if payref.SameName(l.Details.Party, h.Name) {
		ways = append(ways, "name")
	}
	for _, x := range all {
		if x.Account != h.Account {
			continue
		}
		if x.asked == l.Amount || h.Open == l.Amount.String() {
			ways = append(ways, "amount")
		}
		switch {
		case x.guessed || x.Why == "name":
		case x.Why == "payer":
			ways = append(ways, "payer")
		default:
			ways = append(ways, "number")
		}
	}
	return distinct(ways)
}

type acceptedMatch struct {
	ID      string `doc:"Of the transaction." json:"id"`
	Account string `doc:"Its id." json:"account"`
	Invoice string `doc:"The number of the invoice to settle first." json:"invoice,omitempty"`
}

type acceptMatchesRequest struct {
	Items    []acceptedMatch `json:"items" maxItems:"200" minItems:"1" nullable:"false"`
	Remember bool            `doc:"Match these payers' later transfers to the same accounts." json:"remember,omitempty"`
}

type acceptMatchesResponse struct {
	Credited []string `doc:"The ids of the transactions." json:"credited" nullable:"false"`
	Skipped  []string `doc:"Those that no longer wait, or seem to be booked already." json:"skipped" nullable:"false"`
}

// acceptMatches assigns each transfer as a person would, one after another.
func (s *service) acceptMatches(ctx context.Context, tx store.Tx, c *api.Call, in acceptMatchesRequest) (acceptMatchesResponse, error) {
	out := acceptMatchesResponse{Credited: []string{}, Skipped: []string{}}
	for _, item := range in.Items {
		parts := []Part{{Account: item.Account, Invoice: item.Invoice}}
		_, err := s.assign(ctx, tx, c, Assignment{ID: item.ID, Parts: parts, Remember: in.Remember})
		switch {
		case err == nil:
			out.Credited = append(out.Credited, item.ID)
		case bookedAlready(err, item.ID):
			out.Skipped = append(out.Skipped, item.ID)
		default:
			return out, err
		}
	}
	c.Object, c.Before = "bank-transactions", nil
	return out, nil
}

// bookedAlready recognises the conflicts that assign reports before it writes anything.
func bookedAlready(err error, id string) bool {
	f := cmp.Or(fault.List(err)...)
	return fault.Is(err, fault.Conflict) && (f.Field == "not_duplicate" || f.Field == "id" && f.Value == id)
}

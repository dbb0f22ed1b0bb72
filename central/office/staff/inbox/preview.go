package inbox

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/change"
	"meridian/internal/web"
)

// Preview is what a waiting request would do now. It is empty for a request that has no preview.
type Preview struct {
	Card *change.CostCard `doc:"Of a discount or a change of a service." json:"card,omitempty"`
	Wave *WaveSize        `doc:"Of a branch's wave." json:"wave,omitempty"`
}

// WaveSize is what a branch's wave would move, by the extract. Accounts that it holds back are included.
type WaveSize struct {
	Accounts int    `json:"accounts"`
	Credit   string `doc:"The sum of the balances above zero." json:"credit" needs:"money:read"`
	Debt     string `doc:"The sum of those below zero." json:"debt" needs:"money:read"`
	Currency string `json:"currency"`
}

// Facts are for the wave's confirmation and for its approval.
func (w *WaveSize) Facts(ctx context.Context) []web.Fact {
	return []web.Fact{
		{Label: web.T(ctx, "Accounts to move"), Value: web.Text(web.Number(ctx, w.Accounts))},
		{Label: web.T(ctx, "Their credit balances"), Value: web.MoneyCell(ctx, w.Credit, w.Currency)},
		{Label: web.T(ctx, "Their debts"), Value: web.MoneyCell(ctx, w.Debt, w.Currency)},
	}
}

// previewOf returns the call that previews a held request. Its target is empty if there is none.
func previewOf(held api.HeldRequest) api.Local {
	id, path := held.Path["id"], strings.TrimPrefix(held.Route, "POST ")
	body, _ := held.Values().(map[string]any)
	ofOrder := func(action, subscription string) api.Local {
		return api.Local{Method: http.MethodGet, Target: web.URL(web.Path("/v1/subscriptions", subscription, "order-preview"),
			"card", "true", "action", action, "offering", held.Field("offering"), "at", held.Field("not_before"))}
	}
	action := held.Field("action")
	services, _ := body["subscriptions"].([]any)
	plans, _ := body["plans"].([]any)
	switch {
	case path == "/v1/service-changes", path == "/v1/subscriptions/{id}/discounts", path == "/v1/branches/{id}/waves" && len(plans) == 0:
		collection, rest, _ := strings.Cut(path+"/preview", "/{id}")
		if id != "" {
			collection = web.Path(collection, id)
		}
		return api.Local{Method: http.MethodPost, Target: collection + rest, Body: []byte(held.Body)}
	case path == "/v1/sales-orders/{id}/activation":
		return api.Local{Method: http.MethodGet, Target: web.URL(web.Path("/v1/sales-orders", id, "preview"), "date", held.Field("date"))}
	case path == "/v1/orders" && (action == "terminate" || action == "change_offering"):
		return ofOrder(action, held.Field("subscription"))
	case path == "/v1/terminations" && len(services) == 1:
		return ofOrder("terminate", held.Field("subscriptions"))
	}
	return api.Local{}
}

// preview asks in the sender's name, as an approval acts in it: an approver need not be allowed to change services.
func (s service) preview(ctx context.Context, c *api.Call, in byID) (out Preview, _ error) {
	var call api.Local
	var wave bool
	sender, err := store.Read(ctx, s.env.DB, "inbox.preview", func(ctx context.Context, tx store.Tx) (none access.Principal, _ error) {
		a, err := s.find(ctx, tx, c.User, in.ID)
		if err != nil || a.Status != waiting {
			return none, err
		}
		p, err := s.env.Core.Approvals.GetTx(ctx, tx, in.ID)
		if err != nil || p.Action != api.OverLimit && p.Action != api.DualApproval {
			return none, err
		}
		held, err := api.HeldRequestOf(p)
		if err != nil {
			return none, err
		}
		call, wave = previewOf(held), a.Kind == "wave"
		return s.env.Core.Access.PrincipalByIDTx(ctx, tx, p.Proposer)
	})
	if err != nil || call.Target == "" {
		return out, err
	}
	// The caller may see the amounts, even if the sender may not.
	sender.Permissions = append(slices.Clone(sender.Permissions), access.MoneyRead, access.CustomersRead)
	call.From = c.From
	if wave {
		_, err = s.env.API.Do(ctx, sender, call, &out.Wave)
	} else {
		_, err = s.env.API.Do(ctx, sender, call, &out)
	}
	return out, err
}

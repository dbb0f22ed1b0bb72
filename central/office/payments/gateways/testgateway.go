package gateways

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"path"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const testPath = feature.PublicPath + "test-gateway/"

// testGateway takes no money. Its hosted page is served by the centre, in a sandbox or with the key test_gateway.
type testGateway struct {
	step func(money.Currency) money.Amount
}

func (g testGateway) Step(c money.Currency) money.Amount { return g.step(c) }

func (testGateway) Open(_ context.Context, o provider.Order) (provider.Session, error) {
	var query []string
	if o.SaveCard {
		query = append(query, "save", "1")
	}
	if back, err := url.Parse(o.ReturnURL); err == nil && !strings.HasPrefix(back.Path, payPath) {
		query = append(query, "back", back.EscapedPath())
	}
	return provider.Session{Ref: o.ID, URL: web.URL(testPath+path.Base(o.CancelURL)+"/"+o.ID, query...)}, nil
}

func (testGateway) Verify(context.Context, *http.Request, []byte) (provider.Notice, error) {
	return provider.Notice{}, provider.ErrRejected
}

func (testGateway) Charge(_ context.Context, o provider.Order, token string) (provider.Notice, error) {
	n := provider.Notice{Kind: provider.Paid, Ref: o.ID, Payment: o.ID, ID: o.ID, Amount: o.Amount, Currency: o.Currency}
	if token == testToken+decline {
		n.Kind, n.Reason = provider.Declined, "card_declined"
	}
	return n, nil
}

func (s *service) testPage(ctx context.Context, v visit) error {
	ref := v.r.PathValue("ref")
	if !s.simulated(v.gateway) || !linkID.MatchString(ref) {
		return missingLink(ref)
	}
	l, err := store.Read(ctx, s.DB, "cards.test", func(ctx context.Context, tx store.Tx) (link, error) { return linkOf(ctx, tx, v.gateway.ID, ref) })
	switch {
	case err != nil:
		return err
	case l.ID != v.link.ID:
		return missingLink(ref)
	case v.r.Method != http.MethodPost || v.state != stateOpen:
		return v.show(ctx, payerView{title: web.T(ctx, "Test gateway"), text: web.T(ctx, "No card is needed, and no money is taken."), test: true,
			testCard: v.r.URL.Query().Has("save")})
	}
	n := provider.Notice{Kind: provider.Paid, Ref: ref, Payment: ref, ID: ref, Amount: l.Amount, Currency: l.Currency}
	if v.r.PostFormValue("decline") != "" {
		n.Kind, n.Reason = provider.Declined, "card_declined"
	} else if v.r.URL.Query().Has("save") {
		n.Token = testToken + cmp.Or(v.r.PostFormValue("later"), approve)
	}
	if err := s.bookTest(ctx, l, n, v.r.PostFormValue(dispute) != ""); err != nil {
		return err
	}
	web.Redirect(v.w, v.r, cmp.Or(v.r.URL.Query().Get("back"), payPath+l.ID+"/return"), web.OK, "")
	return nil
}

package api

import (
	"context"
	"errors"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
)

var errNoLists = errors.New("the API was built without Deps.Directory or Deps.AuditTail")

type accountView struct {
	accountBody
	Balance string `json:"balance"`
	creditBody
	importedBalanceBody
	Buckets       []bucketBody       `json:"buckets"`
	Subscriptions []subscriptionBody `json:"subscriptions"`
}

func (a *API) getAccount(ctx context.Context, _ *Call, in idPath) (accountView, error) {
	return store.Read(ctx, a.Runner, "GET account", func(ctx context.Context, tx store.Tx) (accountView, error) {
		acc, err := a.Accounts.Account(ctx, tx, "id", in.ID)
		if err != nil {
			return accountView{}, err
		}
		out := accountView{accountBody: accountOf(acc), Buckets: []bucketBody{}, Subscriptions: []subscriptionBody{}}
		if out.importedBalanceBody, err = a.importedBalanceOf(ctx, tx, acc.ID); err != nil {
			return out, err
		}
		balance, err := a.Payments.BalanceTx(ctx, tx, acc.ID)
		if err != nil {
			return out, err
		}
		out.Balance, out.creditBody = balance.Balance.String(), creditOf(balance)
		states, err := a.BucketRows(tx).OfAccount(ctx, acc.ID)
		if err != nil {
			return out, err
		}
		for _, s := range states {
			out.Buckets = append(out.Buckets, bucketOf(s))
		}
		subs, err := a.AccountRows(tx).SubscriptionsOf(ctx, acc.ID)
		for _, s := range subs {
			out.Subscriptions = append(out.Subscriptions, subscriptionOf(s))
		}
		return out, err
	})
}

func (a *API) getStatement(ctx context.Context, _ *Call, in statementQuery) (statementBody, error) {
	from, err := parseInstant("from", in.From)
	if err != nil {
		return statementBody{}, err
	}
	to, err := parseInstant("to", in.To)
	if err != nil {
		return statementBody{}, err
	}
	s, err := a.Statement.Of(ctx, in.ID, from, to)
	if err != nil {
		return statementBody{}, err
	}
	return statementOf(s), nil
}

func (a *API) getSubscription(ctx context.Context, _ *Call, in idPath) (subscriptionBody, error) {
	return store.Read(ctx, a.Runner, "GET subscription", func(ctx context.Context, tx store.Tx) (subscriptionBody, error) {
		s, err := a.Accounts.Subscription(ctx, tx, "id", in.ID)
		return subscriptionOf(s), err
	})
}

func (a *API) getOrder(ctx context.Context, _ *Call, in idPath) (orderBody, error) {
	o, err := store.Read(ctx, a.Runner, "GET order", func(ctx context.Context, tx store.Tx) (orders.Order, error) {
		return a.orderByID(ctx, tx, in.ID)
	})
	return orderOf(o), err
}

func (a *API) getRegions(ctx context.Context, c *Call, _ struct{}) (regionsResponse, error) {
	out, err := store.Read(ctx, a.Runner, "GET regions", func(ctx context.Context, tx store.Tx) ([]regionBody, error) {
		list, err := a.Registry.ListTx(ctx, tx)
		if err != nil {
			return nil, err
		}
		heads, err := a.FeedRows(tx).Heads(ctx)
		if err != nil {
			return nil, err
		}
		last := make(map[string]uint64, len(heads))
		for _, h := range heads {
			last[h.Region] = h.Last
		}
		out := make([]regionBody, len(list))
		for i, g := range list {
			out[i] = regionOf(g)
			out[i].FeedLast = last[g.Name]
		}
		return out, nil
	})
	if err != nil {
		return regionsResponse{}, err
	}
	out = inRegions(c.User, out, func(g regionBody) string { return g.Name })
	for _, h := range a.Regions.SignedHeads() {
		if i := slices.IndexFunc(out, func(r regionBody) bool { return r.Name == h.Region }); i >= 0 {
			out[i].Signed = append(out[i].Signed, signedBody{Node: h.Node, Seq: h.Seq, At: instant(h.At)})
		}
	}
	links := map[string]Link{}
	if a.Links != nil {
		links = a.Links()
	}
	for i := range out {
		if l, ok := links[out[i].Name]; ok {
			out[i].Link = &l
		}
		if h, ok := a.Regions.Report(out[i].Name); ok {
			out[i].Mode, out[i].Node, out[i].Backlog, out[i].HeardAt = h.Mode, h.Node, &h.BacklogEntries, instant(h.At.UnixMicro())
		}
	}
	return regionsResponse{Regions: out}, nil
}

func (a *API) getOfferings(ctx context.Context, _ *Call, in offeringsQuery) (offeringsResponse, error) {
	limit, err := in.size()
	if err != nil {
		return offeringsResponse{}, err
	}
	list, err := a.Catalog.List(ctx, in.After, 1<<31-1, limit)
	if err != nil {
		return offeringsResponse{}, err
	}
	out := make([]offeringBody, len(list))
	for i, v := range list {
		out[i] = offeringOf(v)
	}
	return offeringsResponse{Offerings: out}, nil
}

func (a *API) getReviews(ctx context.Context, _ *Call, in pageSize) (reviewsResponse, error) {
	limit, err := in.size()
	if err != nil {
		return reviewsResponse{}, err
	}
	list, err := store.Read(ctx, a.Runner, "GET reviews", func(ctx context.Context, tx store.Tx) ([]ledger.Review, error) {
		return a.LedgerRows(tx).Reviews(ctx, limit)
	})
	if err != nil {
		return reviewsResponse{}, err
	}
	out := make([]reviewLine, len(list))
	for i, v := range list {
		out[i] = reviewLine{Region: v.Region, Epoch: v.Epoch, Seq: v.Seq, At: instant(v.At), Reason: v.Reason}
	}
	return reviewsResponse{Reviews: out}, nil
}

// getAudit lists the audit log, oldest first, after an instant and id.
func (a *API) getAudit(ctx context.Context, _ *Call, in auditQuery) (auditResponse, error) {
	limit, err := in.size()
	if err != nil {
		return auditResponse{}, err
	}
	after, err := parseInstant("after", in.After)
	if err != nil {
		return auditResponse{}, err
	}
	list, err := a.auditLines(ctx, in, after, limit)
	if err != nil {
		return auditResponse{}, err
	}
	out := make([]auditLine, len(list))
	for i, l := range list {
		out[i] = auditLine{ID: l.ID, At: instant(l.At), Operator: l.Operator, From: l.From, Action: l.Action, Object: l.Object, Before: l.Before, After: l.After}
	}
	return auditResponse{Audit: out}, nil
}

// auditLines reads the audit log, oldest first: the lines after a position, or with tail=true the last.
func (a *API) auditLines(ctx context.Context, in auditQuery, after int64, limit int) ([]access.Audit, error) {
	switch {
	case in.Tail != "true":
		return a.Access.AuditAfter(ctx, after, in.AfterID, limit)
	case after != 0:
		return nil, fault.Bad("tail", "true", "tail cannot be combined with after", "leave out one of them")
	case a.AuditTail == nil:
		return nil, errNoLists
	}
	lines, err := store.Read(ctx, a.Runner, "GET /v1/audit", func(ctx context.Context, tx store.Tx) ([]access.Audit, error) {
		return a.AuditTail(tx).NewestAudit(ctx, limit)
	})
	slices.Reverse(lines)
	return lines, err
}

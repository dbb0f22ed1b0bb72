package partners

import (
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/kit/readtx"
	"meridian/internal/format/tabular"
)

const (
	route = "/v1/partner-platforms"
	tag   = "Partner platforms"
)

func op(path, id, summary, description string) api.Op {
	return api.Op{Path: route + path, ID: id, Summary: summary, Description: description, Tag: tag, Permission: access.WebhooksManage, Scope: api.National}
}

func (s *service) routes() {
	readtx.Get(s.Env, op("", "list-partner-platforms", "List the partners' platforms", ""), listPlatforms)
	api.Post(s.API, op("", "create-partner-platform", "Add a partner's platform", "Only this response has its secret."), s.create)
	api.Post(s.API, op("/compare", "compare-partner-platforms", "Start the nightly comparison now", ""),
		func(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (long.StartedJob, error) {
			return long.Start(ctx, tx, s.Jobs, compareJob)
		})
	readtx.Get(s.Env, op("/{id}", "get-partner-platform", "Get a platform with its health", ""), getPlatform)
	api.Post(s.API, op("/{id}", "change-partner-platform", "Replace a platform's settings", ""), s.change)
	api.Post(s.API, op("/{id}/delete", "delete-partner-platform", "Delete a platform", "States that wait are never sent."), s.remove)
	api.Post(s.API, op("/{id}/secret", "replace-partner-secret", "Give a platform a new secret",
		"The old one stops working at once. Viewers' tokens stay valid."), s.replaceSecret)
	api.Query(s.API, op("/{id}/test", "test-partner-platform", "Send a platform a test message", ""), s.test)
	readtx.Get(s.Env, op("/{id}/viewers", "list-partner-viewers", "List a platform's viewers, wanted beside confirmed", ""), listViewers)
	readtx.Get(s.Env, op("/{id}/differences", "list-partner-differences", "List the differences of the last two days", ""), s.listDifferences)
	api.GetFile(s.API, op("/{id}/export", "export-partner-viewers", "Export the wanted state of all of a platform's viewers", ""), "text/csv", s.export)
	api.Post(s.API, op("/{id}/report", "report-partner-viewers", "Report what a platform with the driver file holds",
		"This confirms states and finds differences."), s.report)

	packages := api.Op{Path: "/v1/offerings/{id}/packages", ID: "list-offering-packages", Summary: "List what an offering gives on each platform",
		Tag: tag, Permission: access.CatalogRead, Scope: api.Shared}
	readtx.Get(s.Env, packages, s.listPackages)
	packages.ID, packages.Summary, packages.Description = "set-offering-packages",
		"Set what an offering gives on a platform", "It applies at once, to all versions and subscribers."
	packages.Permission, packages.Scope = access.CatalogWrite, api.National
	api.Post(s.API, packages, s.setPackages)

	readtx.Get(s.Env, api.Op{Path: "/v1/accounts/{id}/viewers", ID: "list-account-viewers", Summary: "List an account's services on partners' platforms",
		Tag: tag, Permission: access.CustomersRead, Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef}}, s.viewersOfAccount)
	tokens := api.Op{Path: "/v1/subscriptions/{id}/viewer-tokens", ID: "list-viewer-tokens", Summary: "Get a service's tokens for media servers",
		Tag: tag, Permission: access.ServicesWrite, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	readtx.Get(s.Env, tokens, s.listTokens)
	tokens.ID, tokens.Summary = "replace-viewer-tokens", "Replace a service's tokens for media servers"
	api.Post(s.API, tokens, s.replaceTokens)
}

type pageOfID struct {
	ID string `json:"-" path:"id"`
	api.Page
}

type viewerFilter struct {
	ID string `json:"-" path:"id"`
	api.Page
	Waiting bool `doc:"Only those whose state is yet to be sent or confirmed." json:"-" query:"waiting"`
}

func listViewers(ctx context.Context, tx store.Tx, _ *api.Call, in viewerFilter) (out api.List[PartnerViewer], _ error) {
	p, err := readPlatform(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return out, err
	}
	where := `platform = $1 AND subscription > $2`
	if in.Waiting {
		where += ` AND next_at IS NOT NULL`
	}
	list, err := readViewers(ctx, tx, where+` ORDER BY subscription LIMIT $3`, p.ID, after, in.Limit+1)
	return api.ListOf(db.Column(list, func(v viewer) PartnerViewer { return v.view(&p) }), in.Limit,
		func(v PartnerViewer) string { return db.Cursor(v.Subscription) }), err
}

func (s *service) viewersOfAccount(ctx context.Context, tx store.Tx, _ *api.Call, in pageOfID) (out api.List[PartnerViewer], _ error) {
	var subscription, platformID string
	if err := db.ParseCursor(in.After, &subscription, &platformID); err != nil {
		return out, err
	}
	if _, err := s.Core.Accounts.Account(ctx, tx, "id", in.ID); err != nil {
		return out, err
	}
	platforms, err := readPlatforms(ctx, tx)
	if err != nil {
		return out, err
	}
	ids := db.Column(platforms, func(p platform) string { return p.ID })
	list, err := readViewers(ctx, tx, `account = $1 AND (subscription, platform) > ($2, $3) AND array_position($4::TEXT[], platform) IS NOT NULL
		ORDER BY subscription, platform LIMIT $5`, in.ID, subscription, platformID, ids, in.Limit+1)
	views := db.Column(list, func(v viewer) PartnerViewer { return v.view(&platforms[slices.Index(ids, v.Platform)]) })
	return api.ListOf(views, in.Limit, func(v PartnerViewer) string { return db.Cursor(v.Subscription, v.Platform) }), err
}

func (s *service) listDifferences(ctx context.Context, tx store.Tx, _ *api.Call, in pageOfID) (out api.List[PartnerDifference], _ error) {
	if _, err := readPlatform(ctx, tx, in.ID); err != nil {
		return out, err
	}
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return out, err
	}
	list, err := db.Rows[PartnerDifference](ctx, tx, "list a platform's differences", selectDifferences+`AND p.id = $2 AND ($3::BOOL OR d.subscription > $4)
		ORDER BY d.subscription LIMIT $5`, s.Now().Add(-keepDifferences), in.ID, in.After == "", after, in.Limit+1)
	return api.ListOf(list, in.Limit, func(d PartnerDifference) string { return db.Cursor(d.Subscription) }), err
}

func (s *service) export(ctx context.Context, _ *api.Call, in byID) (api.File, error) {
	const perRead = 2000
	p, err := s.loadPlatform(ctx, in.ID)
	file := api.File{Name: "viewers.csv"}
	file.Write = func(w io.Writer) error {
		header := []string{"subscription", "account", "revision", "active", "reason", "packages", "devices", "paid_until"}
		table, write := tabular.Table{Header: header}, tabular.Table.WriteCSV
		for after := ""; ; write = tabular.Table.AppendCSV {
			page, err := store.Read(ctx, s.DB, "partners.export", func(ctx context.Context, tx store.Tx) ([]viewer, error) {
				return pageOfViewers(ctx, tx, p.ID, after, perRead)
			})
			if err != nil {
				return err
			}
			table.Rows = db.Column(page, exportRow)
			if err := write(table, w); err != nil || len(page) < perRead {
				return err
			}
			after = page[perRead-1].Subscription
		}
	}
	return file, err
}

func exportRow(v viewer) []string {
	w, paid := &v.Wanted, ""
	if !w.PaidUntil.IsZero() {
		paid = w.PaidUntil.Format(time.RFC3339)
	}
	return []string{v.Subscription, v.Account, strconv.FormatInt(w.Revision, 10), strconv.FormatBool(w.Active), w.Reason,
		strings.Join(w.Packages, " "), strconv.Itoa(w.Devices), paid}
}

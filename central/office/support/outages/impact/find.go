package impact

import (
	"context"
	"net/netip"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/platform/projection/evidence"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/addrlist"
)

// services selects the services after the checkpoint that the outage can affect, wherever they are attached.
func (v *survey) services() (where db.Where) {
	where.And(`s.id > ? AND (s.closed_at = 0 OR s.closed_at > ?)`, v.progress.Checkpoint, v.StartedAt.UnixMicro())
	if len(v.Regions) > 0 {
		where.And(`s.home = ANY(?::TEXT[])`, v.Regions)
	}
	if v.Scope.Listed > 0 {
		where.And(`s.id = ANY(?::TEXT[])`, v.Services)
	}
	if v.ResolvedAt != nil {
		where.And(`s.created_at < ?`, v.ResolvedAt.UnixMicro())
	}
	return where
}

// narrows reports whether the database can leave out most services by their place.
func (v *survey) narrows() bool {
	return (v.Scope.NAS != "" || v.Scope.Prefix != "") && v.Scope.Tag == "" && v.Scope.Listed == 0
}

// nextRange returns the last of the next rangeSize services, or "" if there are no more than that. It waits for their
// regions' sessions, so that the centre knows where they are attached.
func (v *survey) nextRange(ctx context.Context) (last string, _ error) {
	type region struct {
		Home, Last string
		Services   int
	}
	var found []region
	err := v.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		where := v.services()
		limit := where.Arg(rangeSize)
		found, err = db.Rows[region](ctx, tx, "find a range of services", `SELECT home, max(id) AS last, count(*) AS services
			FROM (SELECT s.id, s.home FROM published.subscriptions AS s WHERE `+where.SQL()+`
				ORDER BY s.id LIMIT `+limit+`) AS r GROUP BY home`, where.Args...)
		return err
	})
	if err != nil {
		return "", err
	}
	var homes []*line
	total := 0
	for _, f := range found {
		homes, last, total = append(homes, &line{Home: f.Home}), max(last, f.Last), total+f.Services
	}
	if total < rangeSize {
		last = ""
	}
	return last, v.askRegions(ctx, homes, func(*line) bool { return false })
}

// candidates returns the next lines up to the service through, or to the end, that match the outage in all but their
// exact place. last is empty after the last page.
func (v *survey) candidates(ctx context.Context, tx store.Tx, through string) (lines []*line, last string, _ error) {
	where := v.services()
	where.Filter(`s.id <= ?`, through)
	if v.narrows() {
		nas := `CASE WHEN s.address = '' THEN ` + where.Arg(v.Scope.NAS) + `::TEXT ELSE '' END` // see isOn
		where.And(evidence.MayBeAt(`s.id`, nas, where.Arg(v.Scope.Prefix)+`::TEXT`, where.Arg(v.StartedAt)))
	}
	last = through
	limit := where.Arg(pageSize)
	page, err := db.Rows[line](ctx, tx, "list services", `SELECT s.id, s.account, s.home, s.offering, s.address, s.barred,
		s.terminated, s.created_at, s.closed_at, (SELECT customer FROM published.accounts WHERE id = s.account) AS customer
		FROM published.subscriptions AS s WHERE `+where.SQL()+` ORDER BY s.id LIMIT `+limit, where.Args...)
	if err != nil {
		return nil, "", err
	}
	if len(page) == pageSize {
		last = page[pageSize-1].ID
	}
	for i := range page {
		l := &page[i]
		if _, known := v.access[l.Offering]; !known {
			plan, err := v.env.Core.Catalog.Latest(ctx, tx, "offering", l.Offering)
			if err != nil {
				return nil, "", err
			}
			v.access[l.Offering] = plan.Access()
		}
		if v.access[l.Offering] {
			lines = append(lines, l)
		}
	}
	if v.Scope.Tag == "" {
		return lines, last, nil
	}
	ids, err := records.WithTag(ctx, tx, v.Scope.Tag, customersOf(lines))
	tagged := setOf(ids)
	return slices.DeleteFunc(lines, func(l *line) bool { return !tagged[l.Customer] }), last, err
}

// locate finds where lines were last seen, and keeps those at the outage's NAS and prefix.
func (v *survey) locate(ctx context.Context, lines []*line) ([]*line, error) {
	byPlace := v.Scope.NAS != "" || v.Scope.Prefix != ""
	if byPlace || v.ResolvedAt != nil { // the sessions may still be on their way
		if err := v.askRegions(ctx, lines, func(*line) bool { return false }); err != nil {
			return nil, err
		}
	}
	var list *addrlist.Settings
	err := v.read(ctx, func(ctx context.Context, tx store.Tx) error {
		seen, err := evidence.LastSeen(ctx, tx, idsOf(lines), v.StartedAt)
		for _, l := range lines {
			l.place = seen[l.ID].Place
		}
		if err == nil && v.Scope.NAS != "" {
			ref := feed.SettingRef{Kind: addrlist.Kind, Region: v.Regions[0], Key: v.Scope.NAS}
			list, err = regionsettings.Get[addrlist.Settings](ctx, tx, ref)
		}
		return err
	})
	if err != nil || !byPlace {
		return lines, err
	}
	if err := v.askRegions(ctx, lines, func(l *line) bool { return l.place.NAS == "" }); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(lines, func(l *line) bool {
		atNAS := v.Scope.NAS == "" || l.place.NAS == v.Scope.NAS || l.isOn(list)
		return !atNAS || !l.place.Under(v.Scope.Prefix)
	}), nil
}

// isOn reports whether the line's fixed address is on a router's list. A list of the whole region counts only for lines
// that were seen nowhere. list may be nil.
func (l *line) isOn(list *addrlist.Settings) bool {
	address, err := netip.ParseAddr(l.Address)
	if list == nil || err != nil || len(list.Networks) == 0 && l.place.NAS != "" {
		return false
	}
	return list.Covers(netip.PrefixFrom(address, address.BitLen()))
}

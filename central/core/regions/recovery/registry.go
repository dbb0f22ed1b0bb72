package recovery

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/grant"
)

// history reports whether the centre's feed has the very row that the region holds, and the entity's newest version on
// either side.
func (p *page) history(ctx context.Context, it item) (known bool, newest uint64, err error) {
	bodies, err := p.Stores(p.tx).Versions(ctx, p.region, it.Kind, it.ID)
	if err != nil {
		return false, 0, err
	}
	newest = it.Version
	for version := range bodies {
		newest = max(newest, version)
	}
	body, ok := bodies[it.Version]
	if !ok || it.entity == nil {
		return ok, newest, nil
	}
	ours, err := (&feed.Row{Kind: it.Kind, ID: it.ID, Body: body}).Decode()
	if err != nil {
		return false, newest, err
	}
	return sameRow(ours, it.entity), newest, nil
}

// sameRow compares two operators or two NAS. A snapshot does not keep the difference between no bytes and nil.
func sameRow(a, b any) bool {
	if x, ok := a.(*feed.Operator); ok {
		y := b.(*feed.Operator)
		return x.Login == y.Login && x.Role == y.Role && x.Revoked == y.Revoked && bytes.Equal(x.TokenHash, y.TokenHash)
	}
	x, y := a.(*feed.NAS), b.(*feed.NAS)
	return x.Address == y.Address && x.Vendor == y.Vendor && x.CoA == y.CoA && x.Service == y.Service && x.Calls == y.Calls && bytes.Equal(x.Secret, y.Secret)
}

func (p *page) send(ctx context.Context, it item, version uint64, entity any) error {
	row, err := centralfeed.NewChange(p.region, it.Kind, it.ID, version, entity)
	if err != nil {
		return err
	}
	return p.Changes.Append(ctx, p.tx, row)
}

func (p *page) table(ctx context.Context, it item) error {
	known, _, err := p.history(ctx, it)
	if err == nil && !known {
		p.lacksTables = true
		p.report(KindCatalog, "table "+it.ID, "It was published after the backup and cannot be adopted. Publish the same file again.")
	}
	return err
}

// offering adopts a version that the centre lacks, since the region's entries are priced by it.
func (p *page) offering(ctx context.Context, it item) error {
	held, st := it.entity.(*tariff.Offering), p.Tables.Catalog(p.tx)
	next, err := st.Versions(ctx, held.ID, held.Version-1, 1)
	if err != nil {
		return err
	}
	if len(next) == 1 && next[0].Offering.ID == held.ID && next[0].Offering.Version == held.Version {
		if next[0].Offering.Hash() != held.Hash() {
			p.report(KindCatalog, it.ID, "The region charges by other prices than the centre has under this version. Publish a new version.")
		}
		return nil
	}
	if err := st.Insert(ctx, []catalog.Version{{Offering: *held, Hash: held.Hash(), PublishedAt: p.Now().UnixMicro()}}); err != nil {
		return err
	}
	if err := p.Budgets.SetAsideTx(ctx, p.tx, []tariff.Offering{*held}); err != nil {
		return err
	}
	p.report(KindCatalog, it.ID, "It was published after the backup, and was adopted from the region. Check its prices.")
	if p.lacksTables { // a feed stops at an offering whose table the region lacks
		p.report(KindCatalog, it.ID, "It was not sent to other regions: publish the lost tables, then a new version.")
		return nil
	}
	return p.Changes.Broadcast(ctx, p.tx, feed.KindOffering, it.ID, 1, held)
}

// nas takes the region's NAS, unless the centre has changed that NAS as well.
func (p *page) nas(ctx context.Context, it item) error {
	known, newest, err := p.history(ctx, it)
	if err != nil || known {
		return err
	}
	held, st := it.entity.(*feed.NAS), p.Tables.Accounts(p.tx)
	found, err := st.RegisteredNAS(ctx, it.ID)
	if err != nil {
		return err
	}
	others, err := st.ListNAS(ctx, p.region, "", maxNAS)
	if err != nil {
		return err
	}
	n := accounts.NAS{
		ID: it.ID, Region: p.region, Address: held.Address, Vendor: held.Vendor, Secret: held.Secret, CoA: held.CoA,
		Service: held.Service, Calls: held.Calls,
	}
	switch changed := p.changed[entity{it.Kind, it.ID}]; {
	case len(found) == 1 && found[0].Region != p.region:
		p.report(KindNAS, it.ID, "The centre has a NAS with this id in region %s. This one was not adopted.", found[0].Region)
		return nil
	case changed && len(found) == 1:
		n = found[0]
		p.report(KindNAS, it.ID, "It was changed both before and after the restore. The centre's settings apply: check them.")
	case changed, slices.ContainsFunc(others, func(o accounts.NAS) bool { return o.ID != n.ID && o.Address == n.Address }):
		n = accounts.NAS{ID: it.ID, Region: p.region}
		p.report(KindNAS, it.ID, "It was removed, because the centre has removed it or has another NAS at its address.")
	default:
		p.report(KindNAS, it.ID, "It was added, changed or removed after the backup, and was adopted from the region.")
	}
	n.Version = newest + 1
	switch {
	case n.Address == "":
		err = st.RemoveNAS(ctx, n)
	case len(found) == 1:
		err = st.SaveNAS(ctx, n)
	default:
		err = st.InsertNAS(ctx, []accounts.NAS{n})
	}
	if err != nil {
		return err
	}
	return p.send(ctx, it, n.Version, &feed.NAS{
		ID: n.ID, Address: n.Address, Vendor: n.Vendor, Secret: n.Secret, CoA: n.CoA, Service: n.Service, Calls: n.Calls,
	})
}

// maxNAS bounds the NAS of one region that are searched for an address.
const maxNAS = 100_000

// operator ends a secret on both sides if the region has a row of it that the centre lacks. The centre's copy may be
// revoked, replaced or limited by that row. Access is never adopted, since a region must not be able to grant it.
func (p *page) operator(ctx context.Context, it item) error {
	known, newest, err := p.history(ctx, it)
	if err != nil || known {
		return err
	}
	held := it.entity.(*feed.Operator)
	if ref, value, ok := feed.ReadSetting(held); ok {
		return p.setting(ctx, ref, value, it.Version)
	}
	kind, userID, isGrant := grant.ParseID(it.ID)
	if !isGrant {
		kind, userID = grant.Token, it.ID
	}
	user, err := p.Access.PrincipalByIDTx(ctx, p.tx, userID)
	if errors.Is(err, store.ErrNotFound) {
		if p.adopted = true; held.Revoked {
			return nil
		}
		p.report(KindStaff, held.Login, "The user was created after the backup, and is now revoked in the region. Create the user again.")
		return p.send(ctx, it, newest+1, &feed.Operator{ID: it.ID, Login: held.Login, Revoked: true})
	}
	if err != nil {
		return err
	}
	switch {
	case kind == grant.Credential:
		p.report(KindStaff, user.Login, "The user's regional credential changed after the backup, and is now revoked. Issue a new one if it is needed.")
	case held.Revoked:
		p.report(KindStaff, user.Login, "The user's token was revoked after the backup. The user is now disabled at the centre too.")
	default:
		p.report(KindStaff, user.Login,
			"The user's token or role changed after the backup, so the token has been removed. Check the role and issue a new token.")
	}
	if kind == grant.Token {
		past := newest
		if isGrant { // it has versions of its own
			past = 0
		}
		if _, err := p.Access.EndTokenTx(ctx, p.tx, userID, held.Revoked, past); err != nil {
			return err
		}
	}
	if isGrant && p.lostGrant != nil {
		return p.lostGrant(ctx, p.tx, p.region, kind, userID, newest)
	}
	return nil
}

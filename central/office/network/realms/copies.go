package realms

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
	"meridian/internal/web"
)

const (
	defaultAcctPort = 1813
	maxCopies       = 8
)

// AccountingCopy is a RADIUS server that gets a copy of the region's accounting.
type AccountingCopy struct {
	Name    string   `json:"name" maxLength:"40" minLength:"1"`
	Address string   `doc:"IP address and port. The default port is 1813." json:"address"`
	Secret  string   `doc:"No route returns it. Leave it out to keep the one that this copy has for the same address." json:"secret,omitempty" maxLength:"128"`
	NAS     []string `doc:"Copy only the accounting of these NAS." json:"nas,omitempty" maxItems:"500"`
}

// AccountingCopyChange creates or replaces a copy.
type AccountingCopyChange struct {
	InRegion
	AccountingCopy
}

// AccountingCopyRemoval names a copy.
type AccountingCopyRemoval struct {
	InRegion
	Name string `json:"name" minLength:"1"`
}

func readCopies(ctx context.Context, tx store.Tx, region string) ([]AccountingCopy, error) {
	out := []AccountingCopy{}
	all, err := regionsettings.List[realm.Copy](ctx, tx, realm.KindCopy)
	for _, c := range all {
		if c.Region == region {
			out = append(out, AccountingCopy{Name: c.Key, Address: c.Value.Address, NAS: c.Value.NAS})
		}
	}
	return out, err
}

func (s *service) setCopy(ctx context.Context, tx store.Tx, in AccountingCopyChange) error {
	address, err := parseAddress("address", in.Address, defaultAcctPort)
	if err != nil {
		return err
	}
	next := realm.Copy{Region: in.Region, Address: address.String(), NAS: in.NAS}
	if err := s.checkCopy(ctx, tx, in.Name, next); err != nil {
		return err
	}
	ref := in.ref(realm.KindCopy, in.Name)
	old, err := regionsettings.Get[realm.Copy](ctx, tx, ref)
	switch {
	case err != nil:
		return err
	case in.Secret != "":
		next.Secret, err = s.env.Core.Accounts.Sealer.Seal(in.Region, []byte(in.Secret), []byte(realm.CopyAAD(in.Name)))
		if err != nil {
			return fmt.Errorf("seal the secret of a copy: %w", err)
		}
	case old != nil && old.Address == next.Address:
		next.Secret = old.Secret
	default:
		return fault.Bad("secret", "", "the server "+next.Address+" has no shared secret yet", "give the secret that it has for this region's nodes")
	}
	return regionsettings.Put(ctx, s.env, tx, ref, next)
}

func (s *service) checkCopy(ctx context.Context, tx store.Tx, name string, next realm.Copy) error {
	others, err := readCopies(ctx, tx, next.Region)
	if err != nil {
		return err
	}
	others = slices.DeleteFunc(others, func(other AccountingCopy) bool { return other.Name == name })
	var c fault.Collector
	c.Need(routeName.MatchString(name), "name", name, "this is not a copy's name", "use lower-case letters, digits, - and _")
	c.Need(len(others) < maxCopies, "name", name, "a region has at most 8 copies", "remove one first")
	for _, other := range others {
		c.Need(other.Address != next.Address, "address", next.Address, "the copy "+other.Name+" has this address", "change that copy")
	}
	for _, nas := range next.NAS {
		found, err := s.env.Core.Accounts.Stores(tx).RegisteredNAS(ctx, nas)
		if err != nil {
			return fmt.Errorf("read NAS %s: %w", nas, err)
		}
		c.Need(len(found) > 0 && found[0].Region == next.Region, "nas", nas, "the region has no such NAS", "check the id in the list of NAS")
	}
	return c.Err()
}

func (s *service) removeCopy(ctx context.Context, tx store.Tx, in AccountingCopyRemoval) error {
	ref := in.ref(realm.KindCopy, in.Name)
	old, err := regionsettings.Get[realm.Copy](ctx, tx, ref)
	if err != nil {
		return err
	}
	if old == nil {
		return fault.Missing("name", in.Name, "the copy", "check the name in the region's settings")
	}
	return regionsettings.Delete(ctx, s.env, tx, ref)
}

func copyPage(r *console.Request, a RadiusAccess) error {
	f := r.Form
	for _, c := range a.Copies {
		if !r.Submitted() && c.Name == r.Query("name") {
			f.Fill(c)
		}
	}
	in := web.Bind(r, f, AccountingCopy{})
	in.Secret = f.Values.Get("secret")
	return form(r, a, "/accounting-copies", in, web.T(r, "Copy of accounting"),
		f.Input(web.Field{Name: "name", Label: web.T(r, "Name"), Code: true, Required: true, ReadOnly: r.Query("name") != ""}),
		f.Input(web.Field{Name: "address", Label: web.T(r, "Server"), Code: true, Required: true, Placeholder: "192.0.2.20:1813",
			Hint: web.T(r, "It must list every node of the region as a client.")}),
		f.Input(web.Field{Name: "secret", Label: web.T(r, "Shared secret"), Type: "password", Hint: web.T(r, "Leave it empty to keep the present one.")}),
		f.TextArea(web.Field{Name: "nas", Label: web.T(r, "Only these NAS"), Rows: 3, Code: true}))
}

func removeCopyPage(r *console.Request, a RadiusAccess) error {
	name := r.Query("name")
	if r.Form.Confirmed() && r.Submit(web.Path(Path, a.Region)+"/accounting-copies/remove", AccountingCopyRemoval{Name: name}, nil) {
		return r.Redirect(web.Path(pagePath, a.Region), web.T(r, "The copy is removed."))
	}
	title := web.T(r, "Remove the copy {name}", name)
	return r.Render(title, removeView(title, a.Region, web.T(r, "Its server will no longer learn who is online."), r.Form))
}

func copyColumns(ctx context.Context, a RadiusAccess, may bool) []web.Column[AccountingCopy] {
	return []web.Column[AccountingCopy]{
		{Title: web.T(ctx, "Name"), Cell: func(c AccountingCopy) web.Cell { return web.ID(c.Name) }},
		{Title: web.T(ctx, "Server"), Cell: func(c AccountingCopy) web.Cell { return web.ID(c.Address) }},
		{Title: web.T(ctx, "Only these NAS"), Cell: func(c AccountingCopy) web.Cell { return web.Text(strings.Join(c.NAS, ", ")) }},
		{Cell: func(c AccountingCopy) web.Cell {
			return web.Custom(actions(may, web.Action{Label: web.T(ctx, "Change"), Href: pageOf(a, "copy", "name", c.Name)},
				web.Action{Label: web.T(ctx, "Remove"), Href: pageOf(a, "remove-copy", "name", c.Name)}))
		}},
	}
}

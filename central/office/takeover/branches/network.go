package branches

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/region/pool"
	"meridian/internal/setting/reply"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

// maxNamedNAS is how many NAS a difference names.
const maxNamedNAS = 5

// network is how the branch's region would answer its NAS after a wave.
type network struct {
	parity.Network
	branch string
	own    map[string]bool // the ids of the package's NAS
	others []string        // the region's other branches that are being taken over

	admitsByMAC bool // each of the branch's NAS needs no password from a known MAC address
}

// inForce reads the settings of a kind that apply in a region, by key.
func inForce[T any](ctx context.Context, tx store.Tx, kind feed.SettingKind, region string) (map[string]*T, error) {
	all, err := regionsettings.List[T](ctx, tx, kind)
	out := map[string]*T{}
	for _, item := range all { // the region's own comes after that of all regions
		if item.Region == "" || item.Region == region {
			out[item.Key] = &item.Value
		}
	}
	return out, err
}

func readDictionary(ctx context.Context, tx store.Tx) (*dictionary.Dictionary, error) {
	texts, err := inForce[string](ctx, tx, reply.KindDictionary, "")
	d, _ := reply.Dictionary(texts) // one that fails is left out, as in the regions
	return d, err
}

// packageNAS reads a package's NAS as they would be registered.
func (s *service) packageNAS(ctx context.Context, b *Branch, p *pack.Package) (list []accounts.NewNAS, _ error) {
	err := each(ctx, p, func(row pack.NAS, bad *pack.RowError) error {
		if bad == nil {
			list = append(list, s.newNAS(b, &row))
		}
		return nil
	})
	return list, err
}

func (w *worker) readNetwork(ctx context.Context) (*network, error) {
	listed, err := w.packageNAS(ctx, &w.branch, w.pack)
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, w.DB, "branches.network", func(ctx context.Context, tx store.Tx) (_ *network, err error) {
		n := &network{branch: w.branch.ID, own: map[string]bool{}}
		n.Whole = w.pack.Branch.WholeReplies
		if n.others, err = db.Values[string](ctx, tx, "list a region's other branches", `SELECT id FROM branches AS b
			WHERE id > '' AND id <> $1 AND region = $2 AND EXISTS (SELECT 1 FROM branch_packages WHERE branch = b.id)`,
			w.branch.ID, w.branch.Region); err != nil {
			return nil, err
		}
		if err := n.readSettings(ctx, tx, w.branch.Region); err != nil {
			return nil, err
		}
		return n, n.readRouters(ctx, tx, w.branch.Region, listed)
	})
}

func (n *network) readSettings(ctx context.Context, tx store.Tx, region string) (err error) {
	if n.Dictionary, err = readDictionary(ctx, tx); err != nil {
		return err
	}
	pools, err := inForce[any](ctx, tx, pool.Kind, region)
	if err != nil {
		return err
	}
	extras, err := inForce[reply.Extra](ctx, tx, reply.KindOffering, region)
	n.HasPool, n.Offerings = len(pools) > 0, map[string]nasprofile.Extras{}
	for id, x := range extras {
		n.Offerings[id], _ = nasprofile.CompileExtras(n.Dictionary, x.Attributes) // a region leaves a faulty list out too
	}
	return err
}

// readRouters takes the package's NAS for the branch's, or all of the region's if the package has none.
func (n *network) readRouters(ctx context.Context, tx store.Tx, region string, listed []accounts.NewNAS) error {
	all, err := db.Rows[accounts.NewNAS](ctx, tx, "list a region's NAS",
		`SELECT id, address, vendor FROM nas WHERE region = $1 ORDER BY id`, region)
	if err != nil {
		return err
	}
	for _, nas := range listed {
		at := slices.IndexFunc(all, func(other accounts.NewNAS) bool { return other.Address == nas.Address })
		if at < 0 {
			at, all = len(all), append(all, nas)
		}
		n.own[all[at].ID] = true
	}
	if len(all) == 0 { // nothing says yet what a NAS will add
		all, n.Whole = []accounts.NewNAS{{ID: vendor.Generic, Vendor: vendor.Generic}}, false
	}
	extras, err := inForce[reply.Extra](ctx, tx, reply.KindNAS, region)
	if err != nil {
		return err
	}
	rules, err := inForce[loginrule.Rules](ctx, tx, loginrule.KindRules, region)
	if err != nil {
		return err
	}
	n.admitsByMAC = !slices.ContainsFunc(all, func(nas accounts.NewNAS) bool {
		return (n.own[nas.ID] || len(n.own) == 0) && !admitsByMAC(rules, nas.ID)
	})
	specs, err := inForce[nasprofile.Spec](ctx, tx, reply.KindProfile, region)
	alike := map[string]*parity.Router{}
	n.ByNAS = map[string]*parity.Router{}
	for _, nas := range all {
		x := cmp.Or(extras[nas.ID], &reply.Extra{})
		key := digest(nas.Vendor, x)
		if alike[key] == nil {
			alike[key] = n.newRouter(specs, cmp.Or(x.Profile, nas.Vendor), x.Attributes)
		}
		r := alike[key]
		n.ByNAS[nas.ID] = r
		if (n.own[nas.ID] || len(n.own) == 0) && len(r.Names) < maxNamedNAS {
			if r.Names = append(r.Names, nas.ID); len(r.Names) == 1 {
				n.Routers = append(n.Routers, r)
			}
		}
	}
	return err
}

func (n *network) newRouter(specs map[string]*nasprofile.Spec, profile string, attributes []string) *parity.Router {
	var edited *nasprofile.Profile
	if spec := specs[profile]; spec != nil {
		edited, _ = nasprofile.Compile(n.Dictionary, profile, *spec) // a region leaves faulty settings out too
	}
	extras, _ := nasprofile.CompileExtras(n.Dictionary, attributes)
	return &parity.Router{Profile: cmp.Or(edited, nasprofile.Builtin(profile), nasprofile.Builtin(vendor.Generic)),
		Extras: extras}
}

// mayBeForeign reports whether an answer may be from the old server of another branch in the region.
func (n *network) mayBeForeign(a *parity.Old) bool {
	return a.Source == parity.Shadow && len(n.others) > 0 && a.Route != routeOf(n.branch) &&
		!strings.HasPrefix(a.NAS, n.branch+"-")
}

// isForeign reports whether an answer came by another branch's route or from its NAS. known says that the package has
// the login, which counts where two branches share a NAS.
func (n *network) isForeign(a *parity.Old, known bool) bool {
	if !n.mayBeForeign(a) || a.NAS == "" {
		return false
	}
	return len(n.own) > 0 && !n.own[a.NAS] || slices.ContainsFunc(n.others, func(other string) bool {
		return a.Route == routeOf(other) || !known && strings.HasPrefix(a.NAS, other+"-")
	})
}

// carryReply decides on a subscription's own attributes, and notes what cannot be kept of its reply and its sessions.
func (l *loader) carryReply(old *oldSubscription, s *parity.Service) {
	s.Reply = l.network.Carry(parity.Login{Offering: s.Offering, Reply: old.Reply, DownKbps: old.DownKbps, UpKbps: old.UpKbps,
		SpeedUnknown: old.SpeedUnknown, Fixed: old.Address != ""})
	if old.Attributes = s.Reply.Lines; s.Barred {
		return
	}
	s.Known = slices.Clone(s.Reply.Differences)
	if limit := s.Offering.Profile.SessionLimit; min(old.Sessions, pack.NoSessionLimit) > int64(limit) {
		d := parity.Difference{Cause: parity.Sessions, Old: fmt.Sprint(old.Sessions), New: fmt.Sprint(limit)}
		if old.Sessions == pack.NoSessionLimit {
			d.Old = parity.Unlimited
		}
		if old.HadAddress {
			d.Cause = parity.OneSession
		}
		s.Known = append(s.Known, d)
	}
}

// adoptOffering notes that the branch publishes an offering, and gives it the attributes of its old plan.
func (s *service) adoptOffering(ctx context.Context, c *call, offering, attributes string) error {
	d, err := readDictionary(ctx, c.tx)
	if err != nil {
		return err
	}
	lines := oldreply.Lines(parity.Sendable(d, oldreply.Parse(attributes)))
	if err := s.remember(ctx, c, publishedOfferings, offering, offering); err != nil || len(lines) == 0 {
		return err
	}
	return regionsettings.Put(ctx, s.Env, c.tx, regionsettings.Ref{Kind: reply.KindOffering, Key: offering},
		reply.Extra{Attributes: lines})
}

// Package repairs decides at the centre on the repairs that a region made while it was cut off. It adopts a repair
// unless the centre has changed the same thing, and then tells the region that it has decided. The office and the
// simulator both run it. See docs/development/design/local-actions.md.
package repairs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
)

// Conflicts. After each of them the centre's values apply in the region too.
const (
	Changed      = "repair_changed"       // the centre has changed the same thing
	AddressTaken = "repair_address_taken" // the centre has given the address to another NAS
	Gone         = "repair_gone"          // the NAS or the subscription has left the region
	Failed       = "repair_failed"        // the centre cannot decrypt it, or its values do not fit the centre's others
	BarredAgain  = "repair_barred_again"  // an order of the centre has ended a lift
)

// Kinds lists the kinds that Book takes.
func Kinds() []local.Kind {
	return []local.Kind{local.NASAdded, local.NASChanged, local.PasswordReset, local.BindingReset, local.BarLifted, local.BarRestored}
}

// Settings are the settings of regions.
type Settings interface {
	// Get decodes a setting into value, which it leaves alone if there is none.
	Get(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error
	// Put stores a setting and sends it.
	Put(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error
}

// Entry is a repair in a region's ledger.
type Entry struct {
	Region     string
	Epoch, Seq uint64
	Late       bool // its epoch ended before the centre had it

	Kind                       local.Kind
	Subscription, Target, Data string
}

// Centre is what repairs change.
type Centre struct {
	Accounts *accounts.Service
	Settings Settings
}

// Book decides on a repair, and returns its conflict or "". Call it in ledger order.
func (c Centre) Book(ctx context.Context, tx store.Tx, e *Entry) (conflict string, err error) {
	if e.Kind == local.BarLifted {
		return "", nil
	}
	if e.Kind == local.BarRestored {
		return BarredAgain, nil
	}
	var decided local.Decided
	ref := feed.SettingRef{Kind: local.DecidedSetting, Region: e.Region, Key: local.DecidedKey}
	if err := c.Settings.Get(ctx, tx, ref, &decided); err != nil {
		return "", err
	}
	if decided.Epoch == e.Epoch && decided.Seq >= e.Seq {
		// A restored centre has recovered its decision from the region, with the NAS and the passwords that followed
		// from it. Recovery leaves bindings out, because they are settings of all regions.
		if e.Kind == local.BindingReset {
			_, err = c.adopt(ctx, tx, e)
		}
		return "", err
	}
	if conflict, err = c.adopt(ctx, tx, e); err != nil || e.Late {
		return conflict, err
	}
	return conflict, c.Settings.Put(ctx, tx, ref, local.Decided{Epoch: e.Epoch, Seq: e.Seq})
}

// adopt turns a fault into a conflict. The services find their faults before they write.
func (c Centre) adopt(ctx context.Context, tx store.Tx, e *Entry) (conflict string, err error) {
	change, ok := local.ReadRepair(e.Data)
	switch {
	case !ok:
		return Failed, nil
	case e.Kind == local.NASAdded || e.Kind == local.NASChanged:
		conflict, err = c.nas(ctx, tx, e, &change)
	default:
		conflict, err = c.subscription(ctx, tx, e, &change)
	}
	if fault.Is(err, fault.Invalid) || fault.Is(err, fault.Conflict) {
		return Failed, nil
	}
	return conflict, err
}

// merge compares one value that a repair has set with the centre's. It returns the value to store, or "" for none.
func merge(centres, before, after string) (take string, conflict bool) {
	if after == "" || after == centres {
		return "", false
	}
	return after, centres != before
}

// mergeSecret is merge for a sealed value. It compares clear texts, because a rotation of keys changes the sealed ones.
func (c Centre) mergeSecret(region, aad string, centres []byte, change *local.Repair) (take string, conflict bool, _ error) {
	if len(change.After.Secret) == 0 {
		return "", false, nil
	}
	keys, ok := c.Accounts.Sealer.(interface {
		Open(region string, sealed, additional []byte) ([]byte, error)
	})
	if !ok {
		return "", false, errors.New("the centre's sealer cannot open secrets")
	}
	after, err := keys.Open(region, change.After.Secret, []byte(aad))
	if err != nil || bytes.Equal(centres, change.Before.Secret) {
		return string(after), false, err
	}
	// A value that is missing or cannot be opened counts as empty.
	ours, _ := keys.Open(region, centres, []byte(aad))
	before, _ := keys.Open(region, change.Before.Secret, []byte(aad))
	take, conflict = merge(string(ours), string(before), string(after))
	return take, conflict, nil
}

// maxNAS bounds the NAS of one region that are searched for an address.
const maxNAS = 100_000

// nas adopts all the values of a repair or none. It keeps the centre's changes of other values.
func (c Centre) nas(ctx context.Context, tx store.Tx, e *Entry, change *local.Repair) (string, error) {
	found, err := c.Accounts.Stores(tx).RegisteredNAS(ctx, e.Target)
	if err != nil {
		return "", fmt.Errorf("read NAS %s: %w", e.Target, err)
	}
	var ours accounts.NAS
	switch {
	case len(found) == 0 && e.Kind == local.NASChanged:
		return Gone, nil
	case len(found) > 0 && found[0].Region != e.Region:
		return Changed, nil
	case len(found) > 0:
		ours = found[0]
	}
	in, differs := accounts.NASChange{NAS: e.Target}, [4]bool{}
	in.Address, differs[0] = merge(ours.Address, change.Before.Address, change.After.Address)
	in.Vendor, differs[1] = merge(ours.Vendor, change.Before.Vendor, change.After.Vendor)
	in.CoA, differs[2] = merge(ours.CoA, change.Before.CoA, change.After.CoA)
	in.Secret, differs[3], err = c.mergeSecret(e.Region, "nas/"+e.Target, ours.Secret, change)
	switch {
	case err != nil || in == accounts.NASChange{NAS: e.Target}:
		return "", err
	case differs != [4]bool{}:
		return Changed, nil
	}
	others, err := c.Accounts.Stores(tx).ListNAS(ctx, e.Region, "", maxNAS)
	switch {
	case err != nil:
		return "", fmt.Errorf("list the NAS of region %s: %w", e.Region, err)
	case slices.ContainsFunc(others, func(n accounts.NAS) bool { return n.Address == in.Address }):
		return AddressTaken, nil
	case len(found) == 0:
		_, err = c.Accounts.RegisterNASTx(ctx, tx, accounts.NewNAS{
			ID: in.NAS, Region: e.Region, Address: in.Address, Vendor: in.Vendor, Secret: in.Secret, CoA: in.CoA,
		})
	default:
		in.CoA = cmp.Or(in.CoA, ours.CoA) // the repair has it if it follows the address
		_, _, err = c.Accounts.ChangeNASTx(ctx, tx, in)
	}
	return "", err
}

// subscription adopts a password or a binding, but only from the subscription's home.
func (c Centre) subscription(ctx context.Context, tx store.Tx, e *Entry, change *local.Repair) (string, error) {
	found, err := c.Accounts.Stores(tx).Subscriptions(ctx, []string{e.Subscription})
	if err != nil {
		return "", fmt.Errorf("read subscription %s: %w", e.Subscription, err)
	}
	if len(found) == 0 || found[0].Home != e.Region || found[0].Terminated || found[0].MovingTo != "" {
		return Gone, nil
	}
	if e.Kind == local.BindingReset {
		return c.binding(ctx, tx, e.Subscription, change)
	}
	password, conflict, err := c.mergeSecret(e.Region, feed.PasswordAAD(e.Subscription), found[0].Password, change)
	switch {
	case conflict:
		return Changed, nil
	case err == nil && password != "":
		_, _, err = c.Accounts.SetPasswordTx(ctx, tx, accounts.NewPassword{Subscription: e.Subscription, Password: password})
	}
	return "", err
}

// binding leaves Reset as it is, so that the region keeps what it has learned since the repair.
func (c Centre) binding(ctx context.Context, tx store.Tx, subscription string, change *local.Repair) (string, error) {
	var ours loginrule.Binding
	ref := feed.SettingRef{Kind: loginrule.KindBinding, Key: subscription}
	switch err := c.Settings.Get(ctx, tx, ref, &ours); {
	case err != nil || !ours.Exempt && ours.MAC == change.After.MAC:
		return "", err
	case ours.Exempt || ours.MAC != change.Before.MAC:
		return Changed, nil
	}
	ours.MAC = change.After.MAC
	return "", c.Settings.Put(ctx, tx, ref, ours)
}

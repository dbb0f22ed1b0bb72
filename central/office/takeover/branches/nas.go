package branches

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/network/loginrules"
	"meridian/internal/takeover/pack"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

const coaPort = 3799

// errDiscard rolls back the transaction of a dry run.
var errDiscard = errors.New("a dry run stores nothing")

func (s *service) newNAS(b *Branch, row *pack.NAS) accounts.NewNAS {
	in := accounts.NewNAS{Region: b.Region, Address: row.Address, Secret: row.Secret, Vendor: strings.ToLower(row.Vendor)}
	if nasprofile.Check(in.Vendor) != nil {
		in.Vendor = vendor.Generic
	}
	if p, err := netip.ParsePrefix(in.Address); err == nil && p.IsSingleIP() {
		in.Address = p.Addr().String()
	} else if err == nil {
		in.Address, in.CoA = p.Masked().String(), fmt.Sprintf(":%d", coaPort)
	}
	if ip, err := netip.ParseAddr(in.Address); err == nil {
		in.Address, in.CoA = ip.Unmap().String(), netip.AddrPortFrom(ip.Unmap(), coaPort).String()
	}
	if s.Sandbox != nil { // a rehearsal must not reach the branch's routers
		in.CoA = ""
	}
	in.ID = b.ID + "-" + slug(row.Name) + digest(in.Address)[:6]
	return in
}

// registeredAs returns the id of the region's NAS that has a new one's address, if there is one.
func registeredAs(ctx context.Context, tx store.Tx, in accounts.NewNAS) ([]string, error) {
	return db.Values[string](ctx, tx, "find a NAS", `SELECT id FROM nas WHERE region = $1 AND address = $2`,
		in.Region, in.Address)
}

// loadNAS registers the package's NAS that the region does not have, and the branch's way of comparing logins.
func (l *loader) loadNAS(ctx context.Context, m mode) error {
	if l.run.nextAccount > 0 {
		return nil
	}
	total := Total{Name: "nas"}
	err := each(ctx, l.pack, func(row pack.NAS, bad *pack.RowError) error {
		if total.Old++; bad != nil {
			return l.report(ctx, "", badRow(Warning, row.Origin, bad))
		}
		var known []string
		in := l.newNAS(&l.branch, &row)
		err := l.DB.Do(ctx, "branches.nas", func(ctx context.Context, tx store.Tx) (err error) {
			if known, err = registeredAs(ctx, tx, in); err != nil || len(known) > 0 {
				return err
			}
			if _, err = l.Core.Accounts.RegisterNASTx(ctx, tx, in); err == nil && m == dryRun {
				return errDiscard
			}
			return err
		})
		switch {
		case fault.Is(err, fault.Invalid), fault.Is(err, fault.Exists):
			f := fault.List(err)[0]
			return l.report(ctx, "", problem(Warning, row.Origin, "the NAS is left out: "+f.Message, "register it by hand: "+f.Remedy))
		case err != nil && !errors.Is(err, errDiscard):
			return err
		}
		if total.New++; len(known) > 0 && known[0] != in.ID {
			return l.report(ctx, "",
				problem(Warning, row.Origin, "NAS "+known[0]+" has this address, and keeps its secret",
					"check that it is the same device"))
		}
		if len(known) == 0 && !strings.EqualFold(in.Vendor, row.Vendor) {
			return l.report(ctx, "", problem(Warning, row.Origin,
				"the vendor is unknown, so the NAS gets its speeds as WISPr attributes",
				"write one of "+strings.Join(nasprofile.Vendors(), ", ")))
		}
		return nil
	})
	l.run.Result.Totals = append(l.run.Result.Totals, total)
	if err != nil || m == dryRun || !l.pack.Branch.IgnoreCase {
		return err
	}
	return l.fenced(ctx, func(ctx context.Context, tx store.Tx) error {
		return loginrules.IgnoreCase(ctx, l.Env, tx, l.branch.Region)
	})
}

package aaa

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/proxy"
)

// copyTarget is a realm.Copy at work.
type copyTarget struct {
	name    string
	setting *realm.Copy
	nas     map[string]bool // empty: all
	copier  *proxy.Copier
	fault   error // why it has no server to send to
}

// openCopies keeps an unchanged target with its queue, and closes those that are replaced. A sandbox copies nothing.
func (r *realms) openCopies(next *realmSnapshot) error {
	if r.h.cfg.Sandbox {
		return nil
	}
	var faults []error
	old := r.snap.Load().copies
	for name, stored := range r.copies.All() {
		at := slices.IndexFunc(old, func(to *copyTarget) bool { return to.name == name })
		if at >= 0 && old[at].setting == stored && old[at].fault == nil {
			next.copies = append(next.copies, old[at])
			continue
		}
		to := &copyTarget{name: name, setting: stored, nas: map[string]bool{}}
		for _, nas := range stored.NAS {
			to.nas[nas] = true
		}
		counts := new(proxy.CopyCounts)
		if at >= 0 {
			counts = old[at].copier.Counts()
		}
		var pool *proxy.Pool
		if pool, to.fault = r.openCopyPool(name, stored); to.fault != nil {
			faults = append(faults, fmt.Errorf("copy of accounting %s: %w", name, to.fault))
		}
		to.copier = proxy.NewCopier(r.life, pool, counts)
		next.copies = append(next.copies, to)
	}
	for _, to := range old {
		if !slices.Contains(next.copies, to) {
			to.copier.Close()
		}
	}
	slices.SortFunc(next.copies, func(a, b *copyTarget) int { return strings.Compare(a.name, b.name) })
	return errors.Join(faults...)
}

func (r *realms) openCopyPool(name string, stored *realm.Copy) (*proxy.Pool, error) {
	address, addressErr := netip.ParseAddrPort(stored.Address)
	secret, err := r.opener.Open(stored.Secret, realm.CopyAAD(name))
	if err := errors.Join(addressErr, err); err != nil {
		return nil, err
	}
	return proxy.New(proxy.Config{
		Name: stored.Region, Local: r.h.cfg.Addr, Timeout: proxy.CopyTimeout,
		Homes: []proxy.Home{{Auth: address, Acct: address, Secret: secret}},
	})
}

// copyAccounting queues a request that is being acknowledged.
func (h *Handler) copyAccounting(req *radius.Request) {
	for _, to := range h.realms.snap.Load().copies {
		if len(to.nas) == 0 || to.nas[req.Client.ID] {
			to.copier.Add(req)
		}
	}
}

// CopyStats describes a server that gets copies of the accounting.
type CopyStats struct {
	Name, Address   string
	Delivered, Lost uint64
	Waiting         int
	Problem         string // of the last attempt
}

// Copies describes the servers that get copies, by name.
func (h *Handler) Copies() (all []CopyStats) {
	for _, to := range h.realms.snap.Load().copies {
		counts := to.copier.Counts()
		s := CopyStats{
			Name: to.name, Address: to.setting.Address, Delivered: counts.Delivered.Load(), Lost: counts.Lost.Load(),
			Waiting: to.copier.Waiting(), Problem: to.copier.Problem(),
		}
		if to.fault != nil {
			s.Problem = to.fault.Error()
		}
		all = append(all, s)
	}
	return all
}

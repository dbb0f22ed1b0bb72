package branches

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/takeover/pack"
)

// pastAccounts is a package joined by account, with only what a replay reads.
type pastAccounts struct {
	file    *spoolFile
	pack    *pack.Package
	from    int64 // of the rows that are kept
	count   int
	skipped int       // rows that are malformed or have no account
	first   time.Time // of the charges

	positions map[string]int32
	held      []int32 // how many services each account has
	services  map[string]servicePlace
	logins    map[string]servicePlace

	accounts spool[pack.Account]
	subs     spool[pack.Subscription]
	states   spool[pastState]
	entries  spool[parallel.Entry]
	sessions spool[parallel.Session]
}

// servicePlace is the position of a service's account, and its own within that.
type servicePlace struct {
	account, service int32
	closed           bool
}

type pastState struct {
	pack.PastState
	Service int32
}

// readPastAccounts reads the package from an instant on. Close its file afterwards.
func (w *worker) readPastAccounts(ctx context.Context, from time.Time) (*pastAccounts, error) {
	file, err := newSpoolFile(w.DataKey)
	if err != nil {
		return nil, err
	}
	p := &pastAccounts{
		file: file, pack: w.pack, from: from.Unix(),
		positions: map[string]int32{}, services: map[string]servicePlace{}, logins: map[string]servicePlace{},
	}
	err = cmp.Or(
		readable(ctx, p, p.addAccount), readable(ctx, p, p.addService), readable(ctx, p, p.addState),
		readable(ctx, p, p.addPayment), readable(ctx, p, p.addCharge), readable(ctx, p, p.addSession))
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return p, nil
}

var errNoAccount = errors.New("the row has no account")

func readable[T pack.Row](ctx context.Context, p *pastAccounts, add func(*T) error) error {
	var current T
	return each(ctx, p.pack, func(row T, bad *pack.RowError) error {
		err := errNoAccount
		if current = row; bad == nil {
			err = add(&current)
		}
		if errors.Is(err, errNoAccount) {
			p.skipped++
			return nil
		}
		return err
	})
}

func (p *pastAccounts) addAccount(a *pack.Account) error {
	if _, repeated := p.positions[a.ID]; repeated || !inRange(a.Balance) {
		return errNoAccount
	}
	position := int32(p.count) //nolint:gosec // pack.MaxRows bounds it
	p.positions[strings.Clone(a.ID)], p.held, p.count = position, append(p.held, 0), p.count+1
	return p.accounts.add(p.file, position, *a)
}

func (p *pastAccounts) addService(sub *pack.Subscription) error {
	account, known := p.positions[sub.Account]
	if !known || p.held[account] >= maxSubscriptions {
		return errNoAccount
	}
	place := servicePlace{account, p.held[account], statusOf(sub) == statusClosed}
	p.services[strings.Clone(sub.ID)] = place
	p.held[account]++
	login := foldLogin(p.pack, sub.Login)
	if other, taken := p.logins[login]; !taken || other.closed {
		p.logins[strings.Clone(login)] = place
	}
	sub.Password, sub.Reply, sub.Fields, sub.BadFields = "", "", nil, nil
	return p.subs.add(p.file, account, *sub)
}

func (p *pastAccounts) addState(row *pack.PastState) error {
	place, known := p.services[row.Subscription]
	if !known {
		return errNoAccount
	}
	return p.states.add(p.file, place.account, pastState{*row, place.service})
}

func (p *pastAccounts) addPayment(row *pack.Payment) error {
	return p.addEntry(row.Account, "", parallel.Entry{At: row.Time.Unix(), Amount: row.Amount, Kind: parallel.Payment})
}

func (p *pastAccounts) addCharge(row *pack.Charge) error {
	e := parallel.Entry{At: row.Time.Unix(), Amount: row.Amount, Kind: parallel.OtherCharge}
	if row.Kind == "" || strings.EqualFold(row.Kind, "fee") {
		e.Kind = parallel.Fee
	} else if strings.EqualFold(row.Kind, "usage") {
		e.Kind = parallel.Usage
	}
	if p.first.IsZero() || row.Time.Before(p.first) {
		p.first = row.Time
	}
	return p.addEntry(row.Account, row.Subscription, e)
}

func (p *pastAccounts) addEntry(id, subscription string, e parallel.Entry) error {
	if e.At < p.from {
		return nil
	}
	account, known := p.positions[id]
	if !known || !inRange(e.Amount) {
		return errNoAccount
	}
	e.Service = parallel.NoService
	if place, named := p.services[subscription]; named && place.account == account {
		e.Service = place.service
	}
	return p.entries.add(p.file, account, e)
}

func (p *pastAccounts) addSession(row *pack.Session) error {
	place, known := p.logins[foldLogin(p.pack, row.Login)]
	s := parallel.Session{
		Service: place.service, Start: row.Start.Unix(), Stop: cmp.Or(row.Stop, p.pack.Branch.ExtractedAt).Unix(),
		Bytes: row.UpBytes + row.DownBytes, Open: row.Stop.IsZero(),
	}
	if !known || s.Stop < max(s.Start, p.from) {
		return nil
	}
	return p.sessions.add(p.file, place.account, s)
}

// batches calls fn for each partition of accounts, in the order of the file.
func (p *pastAccounts) batches(ctx context.Context, fn func([]parallel.Account) error) error {
	for n := 0; n*partitionSize < p.count; n++ {
		all := make([]parallel.Account, min(partitionSize, p.count-n*partitionSize))
		err := cmp.Or(ctx.Err(),
			p.accounts.each(p.file, n, func(i int, a pack.Account) { all[i].Account, all[i].Prepaid = a, !isPostpaid(&a) }),
			p.subs.each(p.file, n, func(i int, sub pack.Subscription) {
				all[i].Services = append(all[i].Services, parallel.Service{Subscription: sub})
			}),
			p.states.each(p.file, n, func(i int, row pastState) {
				s := &all[i].Services[row.Service]
				s.History = append(s.History, row.PastState)
			}),
			p.entries.each(p.file, n, func(i int, e parallel.Entry) { all[i].Entries = append(all[i].Entries, e) }),
			p.sessions.each(p.file, n, func(i int, s parallel.Session) { all[i].Sessions = append(all[i].Sessions, s) }))
		if err == nil {
			err = fn(all)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// What is paid while the link is cut, and by how many.
const (
	paymentAmount = "1.00"
	maxPayments   = 20
)

// Prices of the prepaid offering: a price change moves from one to the other.
const (
	priceInFile = "2.00"
	priceOther  = "2.50"
)

// payment is a deposit that the centre took while the region was cut off.
type payment struct {
	who    plant.Person
	before money.Amount // the account's payments until then
	amount money.Amount
}

// payments takes a deposit for each of some accounts, and repeats one of them.
func (d *demo) payments(ctx context.Context) error {
	amount, err := money.Parse(paymentAmount)
	if err != nil {
		return err
	}
	run, spent := d.began.UnixNano(), 0
	for i, who := range d.personsToPay(maxPayments) {
		left, err := d.atEdge(ctx, who)
		if err != nil {
			return err
		}
		before, err := d.atCentre(ctx, who)
		if err != nil {
			return err
		}
		if left == 0 {
			spent++
		}
		p := apiclient.Deposit{Account: who.Account(), Amount: paymentAmount, Currency: plant.Currency, Method: "bank", Reference: "paid while the region is offline"}
		key := fmt.Sprintf("demo-%d-pay-%s", run, who.Account())
		pay := func(ctx context.Context) error { return d.plant.Centre.Deposit(ctx, key, p) }
		if err := plant.Resend(ctx, pay); err != nil {
			return err
		}
		if i == 0 { // the payer's bank repeats itself
			if err := plant.Resend(ctx, pay); err != nil {
				return err
			}
		}
		d.paid = append(d.paid, payment{who: who, before: before.paid, amount: amount})
	}
	d.out.line("  of %d accounts with a tiny balance, %d reached exactly zero and none went below", len(d.paid), spent)
	return nil
}

// atEdge is what the region has left of an account's money to be held or charged.
func (d *demo) atEdge(ctx context.Context, who plant.Person) (left money.Amount, err error) {
	var views []fsm.AccountView
	err = await(ctx, func(ctx context.Context) (err error) {
		views, err = d.edgeAccount(ctx, who.Account())
		return err
	})
	for _, v := range views {
		if v.Available < 0 {
			return 0, fmt.Errorf("account %s is at %s in the region: nothing may go below zero", who.Account(), money.Amount(v.Available))
		}
		if v.Unit.IsMoney() {
			left += money.Amount(v.Available + v.Held)
		}
	}
	return left, err
}

// edgeAccount is what the leader knows of an account's buckets.
func (d *demo) edgeAccount(ctx context.Context, account string) ([]fsm.AccountView, error) {
	n, err := d.plant.Leader(ctx)
	if err != nil {
		return nil, err
	}
	return d.plant.Nodes[n-1].EdgeAccount(ctx, account)
}

func (d *demo) statement(ctx context.Context, account string) (s apiclient.Statement, err error) {
	err = d.plant.Read(ctx, "/v1/accounts/"+url.PathEscape(account)+"/statement", &s)
	return s, err
}

func (d *demo) atCentre(ctx context.Context, who plant.Person) (booked, error) {
	s, err := d.statement(ctx, who.Account())
	if err != nil {
		return booked{}, err
	}
	return bookedIn(&s)
}

// changePrice publishes the next version of the prepaid offering, valid from now.
func (d *demo) changePrice(ctx context.Context) (string, error) {
	var now apiclient.OfferingVersion
	err := plant.Resend(ctx, func(ctx context.Context) (err error) {
		now, err = d.plant.Centre.Offering(ctx, plant.OfferingPrepaid)
		return err
	})
	if err != nil {
		return "", err
	}
	to := priceOther
	if now.Version%2 == 0 {
		to = priceInFile
	}
	text, err := plant.OfferingYAML(plant.OfferingPrepaid)
	if err != nil {
		return "", err
	}
	changed, err := repriced(text, to)
	if err != nil {
		return "", err
	}
	var published uint32
	err = plant.Resend(ctx, func(ctx context.Context) (err error) {
		published, err = d.plant.Centre.Publish(ctx, fmt.Sprintf("demo-%d-price", d.began.UnixNano()), changed)
		return err
	})
	if errors.Is(err, apiclient.ErrProposed) {
		return "no new price: it waits for the second admin's approval", nil
	} else if err != nil {
		return "", err
	}
	return fmt.Sprintf("version %d of %s at %s %s per GB", published, plant.OfferingPrepaid, to, plant.Currency), nil
}

// repriced gives the sheet of the prepaid offering another price.
func repriced(sheet, price string) (string, error) {
	const of = "price: %s per GB"
	before := fmt.Sprintf(of, priceInFile)
	if n := strings.Count(sheet, before); n != 1 {
		return "", fmt.Errorf("the catalog file of %s has %q %d times, expected once", plant.OfferingPrepaid, before, n)
	}
	return strings.Replace(sheet, before, fmt.Sprintf(of, price), 1), nil
}

// accountsAddUp looks whether the payments reached the edge and prints a
// statement.
func (d *demo) accountsAddUp(ctx context.Context) error {
	for _, p := range d.paid {
		err := await(ctx, func(ctx context.Context) error {
			b, err := d.atCentre(ctx, p.who)
			if err != nil {
				return err
			}
			left, err := d.atEdge(ctx, p.who)
			if err != nil {
				return err
			}
			return p.arrived(b, left)
		})
		if err != nil {
			return err
		}
	}
	d.out.line("  all %d payments made during the outage reached the region, each exactly once", len(d.paid))
	s, err := d.tellingStatement(ctx)
	if err != nil {
		return err
	}
	if err := d.printStatement(&s); err != nil {
		return err
	}
	return d.familyStatement(ctx)
}

// tellingStatement is that of somebody who paid and used the service, if there is
// one.
func (d *demo) tellingStatement(ctx context.Context) (apiclient.Statement, error) {
	people := []plant.Person{1}
	for _, p := range d.paid {
		people = append(people, p.who)
	}
	var best apiclient.Statement
	for _, who := range people {
		s, err := d.statement(ctx, who.Account())
		if err != nil {
			return s, err
		}
		if best.Account == "" || (len(s.Lines) > len(best.Lines) && len(s.Lines) <= maxStatementLines) || len(best.Lines) > maxStatementLines {
			best = s
		}
	}
	return best, nil
}

// maxStatementLines is how many lines of a statement are printed.
const maxStatementLines = 12

func (d *demo) printStatement(s *apiclient.Statement) error {
	d.out.line("  statement of %s (%s)", s.Account, s.Currency)
	d.out.line("    %-44s %14s", "opening", s.Opening)
	for i, l := range s.Lines {
		if i == maxStatementLines {
			d.out.line("    … %d more lines", len(s.Lines)-i)
			break
		}
		words := l.Words()
		if l.Kind == journal.DebtPaid {
			words = "overrun paid"
		}
		d.out.line("    %s  %-34s %14s", l.At.UTC().Format("15:04:05"), words, l.Amount)
	}
	d.out.line("    %-44s %14s", "credits", s.Credits)
	d.out.line("    %-44s %14s", "charges", s.Charges)
	d.out.line("    %-44s %14s", "closing", s.Closing)
	if err := s.AddsUp(); err != nil {
		return err
	}
	d.out.line("    opening + credits − charges = closing, and the lines add up to it")
	return nil
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
	"meridian/radius/attr"
	"meridian/radius/radtest"
)

// satellite is the postpaid subscriber's offering. It is expensive, so that a few seconds use up the credit.
const satellite = `
id: satellite
name: Satellite link
names: {ru: Спутниковый канал, ar: وصلة فضائية}
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 25.00, every: month}]
usage: [{name: traffic, names: {ru: трафик, ar: البيانات}, unit: bytes, rates: [{price: 0.50 per MB}]}]
profile: {up: 20Mbit, down: 100Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 20MB, ttl: 180s}
overrun: owed
offline_allowance: "2.00"
`

// The figures that the story expects of the postpaid account.
const (
	creditLimit      = money.Amount(30 * money.Micro)
	satelliteFee     = money.Amount(25 * money.Micro)
	offlineAllowance = money.Amount(2 * money.Micro)
	satelliteBytes   = 14_000_000 // what the rest of the limit and the allowance pay for
)

// postpaidID names the postpaid customer, account, subscription and login of this run.
func (d *demo) postpaidID() string { return "postpaid-" + strconv.FormatInt(d.began.UnixMilli(), 36) }

// postpaidJoins opens a postpaid account while the centre is there, and waits until its first fee is booked.
func (d *demo) postpaidJoins(ctx context.Context) error {
	id, centre := d.postpaidID(), d.plant.Centre
	if err := d.plant.EnsureOffering(ctx, "satellite", satellite); err != nil {
		return err
	}
	err := plant.Resend(ctx, func(ctx context.Context) error {
		err := centre.Subscribe(ctx, "demo-"+id, apiclient.Subscriber{
			CustomerID: id, Name: "Mountain Weather Station", AccountID: id, Currency: plant.Currency, SubscriptionID: id,
			Home: plant.Region, Login: id, Password: "pw-" + id, Offering: "satellite",
		})
		if err != nil {
			return err
		}
		limit := map[string]string{"amount": creditLimit.String(), "kind": "fixed"} // the fee leaves little for usage
		_, err = centre.Send(ctx, "/v1/accounts/"+url.PathEscape(id)+"/credit-limit", "demo-limit-"+id, limit)
		return err
	})
	if err != nil {
		return err
	}
	if err := d.postpaidBalance(ctx, -satelliteFee); err != nil {
		return err
	}
	d.out.line("  a postpaid customer with a credit limit of %s; after the first fee the balance is %s", creditLimit, -satelliteFee)
	return nil
}

// postpaidBalance waits until the region has the account's limit, and shows a balance.
func (d *demo) postpaidBalance(ctx context.Context, want money.Amount) error {
	return await(ctx, func(ctx context.Context) error {
		views, err := d.edgeAccount(ctx, d.postpaidID())
		if err != nil {
			return err
		}
		if len(views) != 1 || views[0].CreditLimit != int64(creditLimit) || views[0].Net() != int64(want) {
			return fmt.Errorf("the region has %+v for the postpaid account, expected a limit of %s and a balance of %s", views, creditLimit, want)
		}
		return nil
	})
}

// postpaidCutOff has the subscriber use the credit limit and the offline allowance while the region is on its own.
func (d *demo) postpaidCutOff(ctx context.Context) (err error) {
	err = await(ctx, func(ctx context.Context) error {
		_, s, err := d.leader(ctx)
		if err == nil && s.Mode != command.Isolated.String() {
			err = fmt.Errorf("the region is %s, and grants the offline allowance only when it is isolated", s.Mode)
		}
		return err
	})
	if err != nil {
		return err
	}
	disconnected := make(chan struct{}, 1)
	c := d.storyNAS()
	c.OnDisconnect = func(*radtest.Session) {
		select {
		case disconnected <- struct{}{}:
		default: // a repeated request
		}
	}
	nas, err := radtest.NewNAS(c, d.cfg.Logger)
	if err != nil {
		return err
	}
	if err := nas.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, nas.Close()) }()
	if err := d.postpaidSession(ctx, nas, disconnected); err != nil {
		return err
	}
	if err := d.postpaidBalance(ctx, -creditLimit-offlineAllowance); err != nil {
		return err
	}
	id := d.postpaidID()
	var rejected *radtest.RejectError
	if _, err := nas.Login(ctx, radtest.Login{User: id, Password: "pw-" + id}); !errors.As(err, &rejected) {
		return errors.Join(errors.New("the postpaid subscriber's login was not rejected beyond the credit limit"), err)
	}
	d.out.line("  the postpaid customer is disconnected at %s, the credit limit plus the offline allowance of %s, and cannot log in again",
		-creditLimit-offlineAllowance, offlineAllowance)
	return nil
}

// postpaidSession uses all that the account can pay for, and stops when the region disconnects it.
func (d *demo) postpaidSession(ctx context.Context, nas *radtest.NAS, disconnected <-chan struct{}) error {
	id := d.postpaidID()
	s, err := nas.Login(ctx, radtest.Login{User: id, Password: "pw-" + id, SessionID: id})
	if err != nil {
		return err
	}
	start := time.Now().Truncate(time.Second)
	if err := d.account(ctx, nas, s, attr.AcctStart, start, 0, 0); err != nil {
		return err
	}
	if err := d.account(ctx, nas, s, attr.AcctInterim, start, 1, satelliteBytes); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	select {
	case <-disconnected:
	case <-wait.Done():
		return fmt.Errorf("the credit is used up, but the NAS was not sent a Disconnect: %w", wait.Err())
	}
	return d.account(ctx, nas, s, attr.AcctStop, start, int(time.Since(start)/time.Second)+1, satelliteBytes)
}

// account sends an accounting request so many seconds into a session, and records it in the witness.
func (d *demo) account(ctx context.Context, nas *radtest.NAS, s *radtest.Session, status attr.AcctStatus, start time.Time, second int, octets uint64) error {
	at := start.Add(time.Duration(second) * time.Second)
	if err := pause(ctx, time.Until(at)); err != nil {
		return err
	}
	ev := radtest.Event{Session: s, Status: status, At: at, Usage: radtest.Usage{SessionS: uint32(second), In: octets / 5, Out: octets - octets/5}}
	if err := nas.Send(ctx, ev, radtest.Delivery{}); err != nil {
		return err
	}
	r := radtest.Record{NAS: d.plant.NASID(d.plant.State.Nodes + 1), SessionID: s.ID, Status: status, At: at, Usage: ev.Usage}
	return d.witness.Record(verify.WitnessRecord{Acked: traffic.Line(r)})
}

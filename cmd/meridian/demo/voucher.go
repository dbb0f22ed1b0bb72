package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strconv"
	"strings"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/money"
	"meridian/radius/attr"
	"meridian/radius/radtest"
)

// campus is the student's offering. It has no offline allowance, so the balance ends at zero.
const campus = `
id: campus
name: Campus
names: {ru: Кампус, ar: الحرم الجامعي}
currency: EUR
service: internet
usage: [{name: traffic, names: {ru: трафик, ar: البيانات}, unit: bytes, rates: [{price: 0.10 per MB}]}]
profile: {up: 20Mbit, down: 100Mbit, session_limit: 1, interim: 60s}
reservation: {quota: 20MB, ttl: 180s}
overrun: owed
`

// The figures that the story expects of the student's account.
const (
	studentDeposit = "1.00"
	studentBytes   = 10_000_000 // what the deposit pays for
	voucherValue   = money.Amount(10 * money.Micro)
)

func (d *demo) studentID() string { return "student-" + strconv.FormatInt(d.began.UnixMilli(), 36) }

// studentJoins opens a prepaid account, and prints a voucher that is bound to the region.
func (d *demo) studentJoins(ctx context.Context) error {
	id, centre := d.studentID(), d.plant.Centre
	if err := d.plant.EnsureOffering(ctx, "campus", campus); err != nil {
		return err
	}
	err := plant.Resend(ctx, func(ctx context.Context) error {
		err := centre.Subscribe(ctx, "demo-"+id, apiclient.Subscriber{
			CustomerID: id, Name: "Samir Haddad", AccountID: id, Currency: plant.Currency, SubscriptionID: id,
			Home: plant.Region, Login: id, Password: "pw-" + id, Offering: "campus",
		})
		if err != nil {
			return err
		}
		return centre.Deposit(ctx, "demo-pay-"+id, apiclient.Deposit{Account: id, Amount: studentDeposit, Currency: plant.Currency, Method: "bank"})
	})
	for try := 0; err == nil && d.voucher == ""; try++ { // a repeated response has no codes
		err = d.printVoucher(ctx, fmt.Sprint("demo-voucher-", id, "-", try))
	}
	if err != nil {
		return err
	}
	d.out.line("  a student with %s on the account buys a voucher of %s that is bound to the region", studentDeposit, voucherValue)
	return d.plant.FeedApplied(ctx)
}

func (d *demo) printVoucher(ctx context.Context, key string) error {
	var batch struct {
		Number   int64
		Vouchers []struct{ Code string }
	}
	post := func(path, key string, body any) error {
		return plant.Resend(ctx, func(ctx context.Context) error {
			answer, err := d.plant.Centre.Send(ctx, path, key, body)
			if err != nil {
				return err
			}
			return json.Unmarshal([]byte(answer), &batch)
		})
	}
	err := post("/v1/voucher-batches", key, map[string]any{"name": "Top-up card", "amount": voucherValue.String(), "currency": plant.Currency,
		"size": 1, "expires": time.Now().AddDate(10, 0, 0).Format(time.DateOnly), "region": plant.Region})
	if err == nil {
		err = post(fmt.Sprintf("/v1/voucher-batches/%d/issue", batch.Number), key+"-issue", struct{}{})
	}
	for _, v := range batch.Vouchers {
		d.voucher = v.Code
	}
	return err
}

// studentRunsOut uses up the balance while the region is on its own, and gets back online with the voucher.
func (d *demo) studentRunsOut(ctx context.Context) (err error) {
	nas, err := radtest.NewNAS(d.storyNAS(), d.cfg.Logger)
	if err != nil {
		return err
	}
	if err := nas.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, nas.Close()) }()
	id := d.studentID()
	if err := d.studentSession(ctx, nas, id+"-1", studentBytes); err != nil {
		return err
	}
	var rejected *radtest.RejectError
	if _, err := nas.Login(ctx, radtest.Login{User: id, Password: "pw-" + id}); !errors.As(err, &rejected) {
		return errors.Join(errors.New("the student's login was not rejected without money"), err)
	}
	jar, _ := cookiejar.New(nil) // it fails only for options
	phone := &http.Client{Jar: jar, Timeout: stepTimeout}
	defer phone.CloseIdleConnections()
	if err := d.submit(ctx, phone, url.Values{"login": {id}, "password": {"pw-" + id}}, "Your balance is used up."); err != nil {
		return err
	}
	if err := d.submit(ctx, phone, url.Values{"do": {"voucher"}, "code": {d.voucher}}, "Your service is on."); err != nil {
		return err
	}
	if err := d.studentSession(ctx, nas, id+"-2", studentBytes); err != nil {
		return err
	}
	d.out.line("  the student runs out and is refused, redeems the voucher on the page of %s, and is online again", d.plant.NodeID(1))
	return nil
}

func (d *demo) studentSession(ctx context.Context, nas *radtest.NAS, session string, octets uint64) error {
	id := d.studentID()
	s, err := nas.Login(ctx, radtest.Login{User: id, Password: "pw-" + id, SessionID: session})
	if err != nil {
		return err
	}
	start := time.Now().Truncate(time.Second)
	if err := d.account(ctx, nas, s, attr.AcctStart, start, 0, 0); err != nil {
		return err
	}
	return d.account(ctx, nas, s, attr.AcctStop, start, 1, octets)
}

// submit sends a form to the first node's page until the page that follows has a text.
func (d *demo) submit(ctx context.Context, phone *http.Client, form url.Values, want string) error {
	return await(ctx, func(ctx context.Context) error {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+d.plant.NodeSelfCare(1)+"/", strings.NewReader(form.Encode()))
		if err != nil {
			return err
		}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		res, err := phone.Do(r)
		if err != nil {
			return err
		}
		page, err := io.ReadAll(res.Body)
		if err := errors.Join(err, res.Body.Close()); err != nil || strings.Contains(string(page), want) {
			return err
		}
		return fmt.Errorf("the node's page has the status %d, and does not say %q", res.StatusCode, want)
	})
}

// voucherIsBooked waits until the centre has made the voucher a payment, and the region's loan is repaid.
func (d *demo) voucherIsBooked(ctx context.Context) error {
	id, left := d.studentID(), voucherValue-money.Micro
	err := await(ctx, func(ctx context.Context) error {
		var credit struct{ Balance string }
		if err := d.plant.Read(ctx, "/v1/accounts/"+url.PathEscape(id)+"/credit", &credit); err != nil {
			return err
		}
		views, err := d.edgeAccount(ctx, id)
		if err == nil && (credit.Balance != left.String() || len(views) != 1 || views[0].Available != int64(left) || views[0].LentUnpaid != 0) {
			err = fmt.Errorf("the student should have %s: the centre has %s, and the region %+v", left, credit.Balance, views)
		}
		return err
	})
	if err != nil {
		return err
	}
	d.out.line("the centre has booked the student's voucher once: both sides have a balance of %s", left)
	return d.quiet(ctx)
}

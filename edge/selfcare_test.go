package edge

import (
	"encoding/json"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"sync"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/grant"
	"meridian/internal/web/webtest"
)

const annsCard, disputedCard, phonedCard = "1111-2222-3333-4444-5555", "9999-8888-7777-6666-5555", "1212-1212-1212-1212-1212"

// helpingRegion has no centre. Its subscribers cy, di and ed have not paid a fee of 10.00. It holds three vouchers of
// 25.00, and may lend 12.00 to an account.
func helpingRegion(t *testing.T, nodes int) *nocRegion {
	r := newNOCRegion(t, nodes)
	r.until("the level allows actions", func() bool { return r.leader().regionLevel() >= command.LevelActions })
	r.put(feed.KindOffering, feed.OfferingKey("paid", 1), &tariff.Offering{ID: "paid", Version: 1, Name: "paid", Currency: "EUR", Service: "internet",
		Overrun: tariff.Absorbed, Recurring: tariff.EachDays(10e6, 30), Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 600}})
	for _, id := range []string{"cy", "di", "ed"} {
		r.put(feed.KindLease, id+"/cash", &feed.Lease{Bucket: id + "/cash", Account: id, Unit: "EUR", Epoch: 1})
		r.put(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: id, Login: id + "@isp", Offering: "paid",
			Password: r.cfgs[0].Ring.Seal(nil, []byte("pw-"+id), []byte(feed.PasswordAAD(id)))})
	}
	batch := local.Batch{Amount: 25e6, Currency: "EUR", Until: 1 << 40}
	for _, code := range []string{annsCard, disputedCard, phonedCard} {
		batch.Hashes = append(batch.Hashes, local.CodeHash("north", local.Digits(code)))
	}
	for ref, value := range map[feed.SettingRef]any{
		{Kind: local.BatchSetting, Key: "7"}: batch,
		{Kind: local.CreditSetting, Key: local.CreditKey}: local.CreditLimits{Currency: "EUR", Account: 12e6,
			Staff: 50e6, Region: 99e6, Seconds: 3 * 86400, Customers: true},
	} {
		text, _ := json.Marshal(value)
		r.put(feed.KindOperator, ref.ID(), ref.Row(string(text)))
	}
	return r
}

// subscriberAt opens a node's page for subscribers.
func (r *nocRegion) subscriberAt(node int) *visitor {
	jar, _ := cookiejar.New(nil)
	return &visitor{r.t, "http://" + r.nodes[node].selfCareLis.Addr().String() + "/", &http.Client{Jar: jar}}
}

func passwordOf(id string) url.Values {
	return url.Values{"login": {id + "@isp"}, "password": {"pw-" + id}}
}

func voucherForm(code string) url.Values { return url.Values{"do": {"voucher"}, "code": {code}} }

func TestSelfCareHelpsOneSubscriber(t *testing.T) {
	r := helpingRegion(t, 1)
	cy, di := r.subscriberAt(0), r.subscriberAt(0)
	cy.expect("generate_204", nil, http.StatusOK, "Sign in", "!Balance")
	cy.expect("status", nil, http.StatusOK, "Sign in", "!leader")
	cy.expect("", voucherForm(annsCard), http.StatusUnauthorized, "Nothing was done")
	cy.expect("", url.Values{"do": {"connection"}}, http.StatusUnauthorized, "cannot recognise")
	cy.expect("", url.Values{"login": {"cy@isp"}, "password": {"pw-di"}}, http.StatusUnauthorized, "is wrong", "!Balance")
	cy.expect("", passwordOf("cy"), http.StatusOK, "cy@isp", "Your fee is not paid", "10.00", "Take emergency credit")
	cy.expect("", voucherForm("1234"), http.StatusBadRequest, "20 digits")
	cy.expect("", voucherForm(annsCard), http.StatusOK, "Your service is on", "15.00", "!Take emergency credit")
	cy.expect("", voucherForm(annsCard), http.StatusConflict, "already been paid into your account")

	// A cookie is good for its own login only.
	home, _ := url.Parse(cy.base)
	for _, c := range cy.client.Jar.Cookies(home) {
		c.Value = strings.Replace(c.Value, ".Y3lAaXNw.", ".ZGlAaXNw.", 1)
		di.client.Jar.SetCookies(home, []*http.Cookie{c})
	}
	di.expect("", nil, http.StatusOK, "Sign in", "!Balance")
	di.expect("", passwordOf("di"), http.StatusOK, "di@isp", "!cy@isp", "!15.00")
	di.expect("", voucherForm(annsCard), http.StatusConflict, "already used")
	for range 5 {
		di.expect("", voucherForm(strings.Repeat("0", 20)), http.StatusConflict, "not valid here")
	}
	di.expect("", voucherForm(disputedCard), http.StatusTooManyRequests, "too many attempts")
	di.expect("", url.Values{"do": {"credit"}, "amount": {"99.00"}}, http.StatusConflict, "no longer available")
	di.expect("", url.Values{"do": {"credit"}, "amount": {"12.00"}}, http.StatusOK, "Your service is on", "12.00")
	di.expect("sign-out", url.Values{}, http.StatusOK, "Sign in", "!Balance")
	for range 5 {
		di.expect("", url.Values{"login": {"ed@isp"}, "password": {"guess"}}, http.StatusUnauthorized)
	}
	di.expect("", passwordOf("ed"), http.StatusTooManyRequests, "!Balance")

	noc := r.visit(0)
	noc.expect("sign-in", r.giveCredential("noc", month, grant.NetworkRead, grant.PersonalRead, grant.RegionsHelp), http.StatusOK, "Help a subscriber")
	noc.expect("credit", url.Values{"login": {"ed@isp"}, "amount": {"13"}, "reason": {"a call"}}, http.StatusBadRequest, "the account may still get")
	for range 2 { // a double click lends once; a second loan would be over the limit
		noc.expect("credit", url.Values{"login": {"ed@isp"}, "reason": {"a call"}, "_key": {"one-form"}}, http.StatusOK,
			"12.00", "of emergency credit until", "!still stopped")
	}
	noc.expect("credit", url.Values{"login": {"ed@isp"}, "code": {phonedCard}, "reason": {"a call"}}, http.StatusOK, "25.00", "was redeemed")
}

func TestVoucherIsSpentOnceAtTwoNodesAndTheCentre(t *testing.T) {
	r := helpingRegion(t, 3)
	token := r.giveToken("noc", grant.PersonalRead, grant.RegionsHelp)
	var won [3]bool
	var wg sync.WaitGroup
	for i, login := range []string{"cy@isp", "di@isp"} {
		wg.Go(func() {
			status, _ := send(t, "POST", r.url(i, "/v1/vouchers/redeem"), token, `{"login":"`+login+`","code":"`+disputedCard+`","reason":"a call"}`)
			won[i] = status == http.StatusOK
		})
	}
	won[2] = string(r.nodes[2].answerClaim(`{"Target":"7-0002","Account":"ed"}`)) == local.Claimed
	wg.Wait()
	if won != [3]bool{true} && won != [3]bool{false, true} && won != [3]bool{false, false, true} {
		t.Errorf("the voucher went to %v", won)
	}
}

//meridian:deep
//meridian:norace
func TestSelfCareInABrowser(t *testing.T) {
	r := helpingRegion(t, 1)
	b := webtest.New(t, strings.TrimSuffix(r.subscriberAt(0).base, "/"))
	b.Resize(375, 740)
	b.Open("/")
	b.Check("node-sign-in")
	b.Fill("Login", "cy@isp")
	b.Fill("Password", "pw-cy")
	b.Click("Sign in")
	b.See("Your fee is not paid")
	b.Check("node-stopped")
	b.Click("Take emergency credit")
	b.See("Your service is on")
	b.Fill("Voucher code", annsCard)
	b.Click("Redeem")
	b.See("was redeemed", "15.00")
	b.Check("node-online")
}

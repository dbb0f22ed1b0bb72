package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/replication/seal"
)

// outage writes the actions of region north, which is cut off.
type outage struct {
	*testkit.World
	ring *seal.Ring
	done int64
}

func newOutage(t *testing.T) *outage {
	c := testkit.Start(t)
	ring, err := seal.LoadRing(c.Config.RegionKeys["north"])
	testkit.Must(t, err)
	return &outage{World: c, ring: ring}
}

// act has the centre book an action of the user noah, and returns its conflict.
func (o *outage) act(a local.Action) string {
	o.T.Helper()
	o.done++
	a.ID, a.By, a.User, a.Login, a.Node, a.Reason, a.Offline = fmt.Sprint("action-", o.done), local.Staff, "id", "noah", "north-1", "ticket <17>", true
	e := a.Entry()
	e.At = time.Now().UnixMicro()
	o.Settle("north", e)
	o.Await("the action is booked", func() bool {
		return o.Number(`SELECT count(*) FROM region_actions WHERE region = 'north' AND booked`) == o.done
	})
	return o.Text(`SELECT conflict FROM region_actions WHERE region = 'north' AND id = $1`, a.ID)
}

func (o *outage) seal(text, aad string) []byte {
	if text == "" {
		return nil
	}
	return o.ring.Seal(nil, []byte(text), []byte(aad))
}

// nas takes the values before and after as "address,vendor,secret".
func (o *outage) nas(kind local.Kind, id, before, after string) string {
	o.T.Helper()
	values := func(text string) local.Values {
		f := strings.Split(text+",,", ",")
		return local.Values{Address: f[0], Vendor: f[1], Secret: o.seal(f[2], "nas/"+id)}
	}
	return o.act(local.Action{Kind: kind, Target: id, Data: (&local.Repair{Before: values(before), After: values(after)}).Data()})
}

func (o *outage) password(subscription, before, after string) string {
	o.T.Helper()
	aad := feed.PasswordAAD(subscription)
	change := local.Repair{Before: local.Values{Secret: o.seal(before, aad)}, After: local.Values{Secret: o.seal(after, aad)}}
	return o.act(local.Action{Kind: local.PasswordReset, Subscription: subscription, Data: change.Data()})
}

func (o *outage) binding(subscription, before, after string) string {
	o.T.Helper()
	change := local.Repair{Before: local.Values{MAC: before}, After: local.Values{MAC: after}}
	return o.act(local.Action{Kind: local.BindingReset, Subscription: subscription, Data: change.Data()})
}

func (o *outage) registry() (out []string) {
	list, err := o.Env.Core.Accounts.ListNAS(o.T.Context(), "north", "", 10)
	testkit.Must(o.T, err)
	for _, n := range list {
		secret, _ := o.ring.Open(nil, n.Secret, []byte("nas/"+n.ID))
		out = append(out, fmt.Sprint(n.ID, "=", n.Address, ",", n.Vendor, ",", string(secret)))
	}
	return out
}

func (o *outage) passwordOf(id string) string {
	var sub accounts.Subscription
	o.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		sub, err = o.Env.Core.Accounts.Subscription(ctx, tx, "id", id)
		return err
	})
	password, _ := o.ring.Open(nil, sub.Password, []byte(feed.PasswordAAD(id)))
	return string(password)
}

func TestRepairsAreAdoptedUnlessTheCentreChangedTheSame(t *testing.T) {
	t.Parallel()
	o := newOutage(t)
	o.Post("/v1/nas", `{"id":"bng","region":"north","address":"192.0.2.1","vendor":"generic","secret":"first-secret"}`, nil)
	o.Post("/v1/nas", `{"id":"far","region":"south","address":"192.0.2.1","vendor":"generic","secret":"first-secret"}`, nil)
	o.Post("/v1/nas/change", `{"nas":"bng","vendor":"mikrotik"}`, nil)
	o.Want("", o.nas(local.NASChanged, "bng", "192.0.2.1,,first-secret", "192.0.2.2,,second-secret"))
	o.Want("repair_changed", o.nas(local.NASChanged, "bng", "192.0.2.2,generic", "192.0.2.3,cisco"))
	o.Want("repair_changed", o.nas(local.NASChanged, "bng", ",,first-secret", ",,third-secret"))
	o.Want("", o.nas(local.NASChanged, "bng", ",generic", ",mikrotik"))
	o.Want("", o.nas(local.NASAdded, "spare", "", "192.0.2.9,generic,spare-secret"))
	o.Want("repair_address_taken", o.nas(local.NASAdded, "other", "", "192.0.2.9,generic,spare-secret"))
	o.Want("repair_changed", o.nas(local.NASAdded, "far", "", "192.0.2.8,generic,spare-secret"))
	o.Want("repair_gone", o.nas(local.NASChanged, "removed", "192.0.2.6", "192.0.2.7"))
	o.Want("repair_failed", o.nas(local.NASAdded, "weak", "", "192.0.2.7,generic,short"))
	o.Want("[bng=192.0.2.2,mikrotik,second-secret spare=192.0.2.9,generic,spare-secret]", o.registry())

	ada, sam := o.Subscriber("Ada", "ada", "north", "").Subscription, o.Subscriber("Sam", "sam", "south", "").Subscription
	o.Want("", o.password(ada, "secret", "hunter22"))
	o.Want("repair_changed", o.password(ada, "secret", "hunter33"))
	o.Want("repair_gone", o.password(sam, "secret", "hunter22"))
	o.Want("repair_failed", o.act(local.Action{Kind: local.PasswordReset, Subscription: ada, Data: `{"after":{"secret":"AAAA"}}`}))
	o.Want("hunter22", o.passwordOf(ada))

	const first, second = "02:00:00:00:00:01", "02:00:00:00:00:02"
	o.Post("/v1/subscriptions/"+ada+"/binding", testkit.Body{"mac": first}, nil)
	o.Want("repair_changed", o.binding(ada, "", ""))
	o.Want("", o.binding(ada, first, second))
	o.Contains(o.Do(http.MethodGet, "/v1/subscriptions/"+ada+"/binding", "", nil).Body, second)
	o.Want(fmt.Sprintf(`{"epoch":1,"seq":%d}`, o.done+1), o.Text(`SELECT value FROM region_settings WHERE kind = 'repairs_decided'`))

	// A restored centre has recovered that setting, and gets the entries again.
	o.Post("/v1/nas/remove", `{"nas":"spare"}`, nil)
	o.Exec(`UPDATE region_actions SET booked = FALSE WHERE region = 'north'`)
	o.Want("", o.nas(local.NASChanged, "bng", "192.0.2.2", "192.0.2.4"))
	o.Want("[bng=192.0.2.4,mikrotik,second-secret]", o.registry())
}

// reviewable books a repair, a conflict, a lifted bar and a voucher that was spent twice.
func (o *outage) reviewable() {
	ada := o.Subscriber("Ada", "ada", "north", "")
	o.Post("/v1/nas", `{"id":"bng","region":"north","address":"192.0.2.1","vendor":"generic","secret":"first-secret"}`, nil)
	o.nas(local.NASChanged, "bng", "192.0.2.1,,first-secret", "192.0.2.2,,second-secret")
	o.password(ada.Subscription, "older", "hunter22")
	o.act(local.Action{Kind: local.BarLifted, Account: ada.Account, Subscription: ada.Subscription, Until: time.Now().Unix() + 72*3600})
	o.Exec(`INSERT INTO region_actions (region, epoch, seq, at, late, id, kind, actor, user_id, user_login, node, reason, account, subscription, target,
			amount, currency, ends_at, data, offline, booked, conflict, reviewed_by)
		VALUES ('north', 1, 90, $3, FALSE, 'v', 'voucher', 'customer', '', '', 'north-2', '', $1, $2, '7-000123', $4,
		'EUR', 0, 'the-code', TRUE, TRUE, 'voucher_spent', ''),
			('north', 1, 91, $3, FALSE, 'w', 'voucher', 'customer', '', '', 'north-2', '', $1, $2, '7-000124', $4, 'EUR', 0, 'the-code', FALSE, TRUE, '', '')`,
		ada.Account, ada.Subscription, time.Now(), int64(15*money.Micro))
}

func TestActionsAreReviewed(t *testing.T) {
	t.Parallel()
	o := newOutage(t)
	o.reviewable()
	finance, noc, stranger := o.User("fay", access.Finance), o.User("nina", access.NOC, "north"), o.User("sue", access.Finance, "south")
	kinds := func(query string) (out []string) {
		for after, more := "", true; more; more = after != "" {
			var list api.List[regionactions.RegionAction]
			finance.Get(regionactions.Route+"?limit=2&after="+url.QueryEscape(after)+query, &list)
			for i := range list.Items {
				out = append(out, list.Items[i].Kind)
			}
			after = list.Next
		}
		return out
	}
	o.Want("[voucher bar_lifted password_reset nas_changed]", kinds(""))
	o.Want("[nas_changed password_reset bar_lifted voucher voucher]", kinds("&show=all&sort=at"))
	o.Want("[password_reset]", kinds("&show=conflicts&user=noah"))
	page := o.Page(finance, regionactions.Page)
	o.Contains(page.Text(), "ada", "15.00", "ticket <17>", "The centre changed the same thing", "Mark this page as reviewed")
	o.Lacks(page.Body+finance.Do(http.MethodGet, regionactions.Route, "", nil).Body, "the-code", "hunter22", "192.0.2.2", "<17>")
	o.Contains(o.Page(noc, regionactions.Page).Text(), "192.0.2.2 instead of 192.0.2.1", "new secret")
	o.Lacks(o.Page(noc, regionactions.Page).Text()+noc.Do(http.MethodGet, regionactions.Route, "", nil).Body, "15.00", "Mark this page")
	o.Contains(o.Page(stranger, regionactions.Page).Text(), "Nothing waits for review")
	o.Want("403", o.Page(o.User("carl", access.Cashier), regionactions.Page).Status)
	o.Contains(o.Page(finance, "/console/").Text(), "Actions during outages to review 4")

	finance.Post("/v1/assurance/runs", `{}`, nil)
	var cases api.List[assurance.AssuranceCase]
	o.Await("the rules have run", func() bool {
		finance.Get("/v1/assurance/cases?region=north", &cases)
		return len(cases.Items) >= 2
	})
	for i, want := range []string{"outage-conflict 15.00 ", "outage-unreviewed 2.00 noah"} { // three days of a fee of 20.00
		o.Want(want, cases.Items[i].Rule, cases.Items[i].Amount, cases.Items[i].Employee)
		o.Contains(o.Page(finance, "/console/assurance-cases/"+cases.Items[i].ID).Body, regionactions.Page+"?")
	}

	const review, ids = regionactions.Route + "/review", `{"ids":["north/1/2","north/1/90"]}`
	noc.Refused(http.StatusForbidden, http.MethodPost, review, ids)
	stranger.Refused(http.StatusForbidden, http.MethodPost, review, ids)
	o.User("noah", access.Admin).Refused(http.StatusConflict, http.MethodPost, review, ids)
	finance.Refused(http.StatusNotFound, http.MethodPost, review, `{"ids":["north/1/2","north/x"]}`)
	for _, want := range []string{"2", "0"} {
		var out regionactions.ReviewedActions
		finance.Post(review, ids, &out)
		o.Want(want, out.Reviewed)
	}
	o.Want("[bar_lifted password_reset]", kinds(""))
}

//meridian:deep
func TestBrowserReviewsActions(t *testing.T) {
	o := newOutage(t)
	o.reviewable()
	b := o.Browser(access.Admin)
	b.Open("/console/regions/north")
	b.Click("Actions during outages")
	b.See("Bar lifted", "Conflict")
	b.Check("region-actions")
	b.Click("Mark this page as reviewed")
	b.See("Marked as reviewed: 4")
}

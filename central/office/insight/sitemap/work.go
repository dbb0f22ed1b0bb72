package sitemap

import (
	"fmt"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/network/alerts"
	"meridian/central/office/network/live"
	"meridian/internal/setting/alerting"
	"meridian/internal/web"
)

// maxCounted bounds the rows that are read to count a list.
const maxCounted = 50

// queue is work that waits for a person. Its page lists the work, and needs the permission of those who do it.
type queue struct {
	page
	count  counter
	urgent bool
	figure bool // a tile for those who have no reports
}

// counter returns the length of a queue, or manyItems.
type counter func(r *console.Request, known *responses) (int, error)

// manyItems stands for more than maxCounted.
const manyItems = -1

var approvals = queue{page: page{label: web.Mark("Requests for your approval"), path: "approvals"},
	count: field("/v1/approvals/count", "waiting"), urgent: true}

// queues are in the order of the home page.
var queues = []queue{
	{page: page{label: web.Mark("Regions without a connection"), path: "regions"},
		count: troubledRegions, urgent: true},
	{page: page{label: web.Mark("Active alarms"), path: "region-alarms"},
		count: activeAlarms, urgent: true},
	{page: page{label: web.Mark("Ongoing outages"), path: "outages?state=active"},
		count: items("/v1/outages?state=active"), urgent: true},
	approvals,
	{page: page{label: web.Mark("Your requests that were rejected in the last week"), path: "approvals/mine"},
		count: items("/v1/approvals?view=rejected"), urgent: true},
	{page: page{label: web.Mark("Overdue tickets"), path: "tickets?show=breach", also: access.TicketsWrite},
		count: field("/v1/tickets/counts", "breach"), urgent: true, figure: true},
	{page: page{label: web.Mark("Overdue orders"), path: "sales-orders?queue=overdue", also: access.SalesWrite},
		count: items("/v1/sales-orders?queue=overdue"), urgent: true},
	{page: page{label: web.Mark("Unidentified payments"), path: "bank/unidentified", also: access.MoneyRead, national: true},
		count: items("/v1/bank/unidentified")},
	{page: page{label: web.Mark("Held invoices"), path: "invoices?state=draft", also: access.InvoicesIssue, national: true},
		count: items("/v1/invoices?state=draft")},
	{page: page{label: web.Mark("Duplicate payments"), path: "duplicate-payments", national: true},
		count: items("/v1/deposits/duplicates")},
	{page: page{label: web.Mark("Card payments that are not booked"), path: "card-notices", national: true},
		count: items("/v1/card-notices")},
	{page: page{label: web.Mark("Open disputes"), path: "tickets?show=dispute", also: access.InvoicesCorrect},
		count: field("/v1/tickets/counts", "disputes")},
	{page: page{label: web.Mark("Proposed SLA credits"), path: "tickets?show=penalty", also: access.BalancesAdjust},
		count: field("/v1/tickets/counts", "penalties")},
	{page: page{label: web.Mark("Outages to compensate again"), path: "outages?state=compensate", also: access.BalancesAdjust},
		count: items("/v1/outages?state=compensate")},
	{page: page{label: web.Mark("Terminations with money to return"), path: "terminations?state=refund", also: access.BalancesAdjust},
		count: items("/v1/terminations?state=refund")},
	{page: page{label: web.Mark("Credit checks to decide"), path: "credit-checks?state=manual", also: access.CreditWrite},
		count: items("/v1/credit-checks?state=manual")},
	{page: page{label: web.Mark("Open assurance cases"), path: "assurance-cases?state=open", also: access.MoneyRead, national: true},
		count: items("/v1/assurance/cases?state=open")},
	{page: page{label: web.Mark("Actions during outages to review"), path: "region-actions", also: access.AssuranceManage},
		count: items("/v1/region-actions")},
	{page: page{label: web.Mark("My tickets"), path: "tickets?show=mine", also: access.TicketsWrite},
		count: field("/v1/tickets/counts", "mine"), figure: true},
	{page: page{label: web.Mark("Unassigned tickets"), path: "tickets?show=unassigned", also: access.TicketsWrite},
		count: field("/v1/tickets/counts", "unassigned")},
	{page: page{label: web.Mark("My orders"), path: "sales-orders?queue=mine", also: access.SalesWrite},
		count: items("/v1/sales-orders?queue=mine"), figure: true},
	{page: page{label: web.Mark("Orders for my role"), path: "sales-orders?queue=role", also: access.SalesWrite},
		count: items("/v1/sales-orders?queue=role")},
	{page: page{label: web.Mark("Leads to call"), path: "leads?state=due", also: access.SalesWrite},
		count: items("/v1/leads?state=due"), figure: true},
	{page: page{label: web.Mark("Equipment to collect"), path: "terminations?state=equipment", also: access.SalesWrite},
		count: items("/v1/terminations?state=equipment")},
	{page: page{label: web.Mark("Unpaid services"), path: "subscriptions?state=unpaid", also: access.PaymentsTake},
		count: items("/v1/subscriptions?state=unpaid")},
	{page: page{label: web.Mark("Changes that wait for a region"), path: "orders?status=open&no_scheduled=true", also: access.ServicesWrite},
		count: items("/v1/orders?status=open&no_scheduled=true")},
}

// responses lets the queues that share a route call it once.
type responses struct{ calls sync.Map }

func (k *responses) counts(r *console.Request, route string) (map[string]int, error) {
	call, _ := k.calls.LoadOrStore(route, sync.OnceValues(func() (counts map[string]int, err error) {
		err = r.Get(route, &counts)
		return counts, err
	}))
	return call.(func() (map[string]int, error))()
}

// field reads a number from a route that counts.
func field(route, name string) counter {
	return func(r *console.Request, known *responses) (int, error) {
		counts, err := known.counts(r, route)
		if err != nil {
			return 0, err
		}
		n, ok := counts[name]
		if !ok {
			return 0, fmt.Errorf("%s has no field %s", route, name)
		}
		return n, nil
	}
}

// items counts the rows of a list.
func items(route string) counter {
	separator := "?"
	if strings.Contains(route, "?") {
		separator = "&"
	}
	return func(r *console.Request, _ *responses) (int, error) {
		var list api.List[struct{}]
		if err := r.Get(fmt.Sprint(route, separator, "limit=", maxCounted), &list); err != nil {
			return 0, err
		}
		if list.Next != "" {
			return manyItems, nil
		}
		return len(list.Items), nil
	}
}

func troubledRegions(r *console.Request, _ *responses) (n int, err error) {
	var list api.List[live.RegionState]
	err = r.Get("/v1/network/regions", &list)
	for i := range list.Items {
		if state := list.Items[i].State; state == live.Offline || state == live.Held {
			n++
		}
	}
	return n, err
}

const regionsAtOnce = 20

// activeAlarms asks only the regions that are online, because the route would wait for the others.
func activeAlarms(r *console.Request, _ *responses) (n int, err error) {
	var regions api.List[live.RegionState]
	err = r.Get("/v1/network/regions", &regions)
	if err != nil {
		return 0, err
	}
	lists := make([]api.List[alerts.RegionAlarms], len(regions.Items))
	var asking errgroup.Group
	asking.SetLimit(regionsAtOnce)
	for i := range regions.Items {
		if region := &regions.Items[i]; region.State == live.Online {
			asking.Go(func() error { return r.Get(web.URL(alerts.Path, "region", region.Name), &lists[i]) })
		}
	}
	err = asking.Wait()
	for _, list := range lists {
		for k := range list.Items {
			for _, node := range list.Items[k].Report.Nodes {
				n += len(node.Alarms)
			}
		}
	}
	if err != nil || r.User.Limited() {
		return n, err
	}
	var centre alerting.NodeReport
	err = r.Get(alerts.Path+"/centre", &centre)
	return n + len(centre.Alarms), err
}

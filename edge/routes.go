package edge

import (
	"net/http"

	"meridian/internal/setting/grant"
)

// route is a call of the node's API that needs a staff user.
type route struct {
	pattern string
	needs   grant.Permission
	shows   []grant.Permission // the kinds of data that the response cannot do without
	handle  http.HandlerFunc
}

// routes lists the node's API. Health, status, metrics, admission, play and address lists are not in it, because
// they need no staff user.
func (n *Node) routes() []route {
	money, personal := []grant.Permission{grant.MoneyRead}, []grant.Permission{grant.PersonalRead}
	both := []grant.Permission{grant.MoneyRead, grant.PersonalRead} // an entry may name a login or a called number
	return []route{
		{"POST /v1/audit", grant.BalancesAdjust, nil, n.postAudit},
		{"GET /v1/audit", grant.BooksRead, money, n.getAudit},
		{"POST /v1/cut", grant.BalancesAdjust, nil, n.postCut},
		{"POST /v1/events", grant.BalancesAdjust, nil, n.postEvent},

		{"GET /v1/members", grant.NetworkRead, nil, n.getMembers},
		{"POST /v1/members", grant.RegionsManage, nil, n.postMember},
		{"DELETE /v1/members/{id}", grant.RegionsManage, nil, n.deleteMember},
		{"POST /v1/transfer", grant.RegionsManage, nil, n.postTransfer},
		{"POST /v1/confirm-time", grant.RegionsManage, nil, n.postConfirmTime},
		{"GET /v1/keys", grant.NetworkRead, nil, n.getKeys},
		{"POST /v1/keys/reload", grant.RegionsManage, nil, n.postReloadKeys},
		{"POST /v1/keys/rotate", grant.RegionsManage, nil, n.postRotateKey},
		{"GET /v1/policy", grant.NetworkRead, nil, n.getPolicy},
		{"PUT /v1/policy", grant.RegionsManage, nil, n.putPolicy},
		{"GET /v1/traffic", grant.NetworkRead, nil, n.getTraffic},
		{"GET /v1/nas", grant.NetworkRead, nil, n.getNAS},
		{"GET /v1/pools", grant.NetworkRead, nil, n.getPools},

		{"GET /v1/radius/settings", grant.NetworkRead, nil, n.getRADIUSSettings},
		{"GET /v1/radius/test-login", grant.SessionsRead, personal, n.getTestLogin},
		{"GET /v1/logins", grant.SessionsRead, personal, n.getLogins},
		{"GET /v1/packets", grant.SessionsRead, personal, n.getPackets},
		{"GET /v1/sessions", grant.SessionsRead, personal, n.getSessions},
		{"GET /v1/uncharged", grant.SessionsRead, personal, n.getUncharged},
		{"POST /v1/sessions/disconnect", grant.SessionsDisconnect, personal, n.postDisconnect},
		{"POST /v1/sessions/clear", grant.SessionsDisconnect, personal, n.postClear},

		{"POST /v1/emergency-credit", grant.RegionsHelp, personal, n.postCredit},
		{"POST /v1/vouchers/redeem", grant.RegionsHelp, personal, n.postVoucher},

		{"GET /v1/repairs", grant.SessionsRead, personal, n.getRepairs},
		{"POST /v1/repairs/password", grant.RegionsHelp, nil, n.postPasswordRepair},
		{"POST /v1/repairs/binding", grant.RegionsHelp, nil, n.postBindingRepair},
		{"POST /v1/repairs/bar", grant.RegionsHelp, nil, n.postBarRepair},
		{"GET /v1/outages", grant.NetworkRead, nil, n.getOutages},
		{"POST /v1/outages", grant.RegionsHelp, nil, n.postOutage},
		{"POST /v1/outages/end", grant.RegionsHelp, nil, n.postOutageEnd},
		{"POST /v1/nas", grant.NASWrite, nil, n.postNAS},
		{"POST /v1/nas/change", grant.NASWrite, nil, n.postNASChange},

		{"GET /v1/alarms", grant.NetworkRead, nil, n.getAlarms},
		{"GET /v1/cdr", grant.SessionsRead, personal, n.getCDR},
		{"GET /v1/cdr/errors", grant.SessionsRead, personal, n.getCDRErrors},
		{"POST /v1/cdr/files", grant.UsageImport, nil, n.postCDRFile},
		{"POST /v1/cdr/errors/replay", grant.UsageImport, personal, n.postCDRReplay},
		{"POST /v1/cdr/errors/discard", grant.UsageImport, nil, n.postCDRDiscard},

		{"GET /v1/accounts/{id}", grant.CustomersRead, money, n.getAccount},
		{"GET /v1/subscriptions", grant.CustomersRead, personal, n.findSubscription},
		{"GET /v1/subscriptions/{id}", grant.CustomersRead, nil, n.getSubscription},
		{"GET /v1/subscriptions/{id}/entries", grant.CustomersRead, both, n.getEntries},
		{"GET /v1/entries/{id}/why", grant.CustomersRead, both, n.getWhy},
	}
}

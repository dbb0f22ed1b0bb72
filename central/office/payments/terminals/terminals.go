// Package terminals takes payments from terminal networks and other agents by the OSMP protocol, and reconciles them
// with each agent's daily registry. See docs/office/terminals.md.
//
// An agent's payments enter through intake, on the channel agent.ID with txn_id as the id. A registry moves no money:
// it leaves differences, which a person settles.
package terminals

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/payments/intake"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/ops/alarm"
)

const (
	osmpPath    = feature.PublicPath + "osmp/"
	maxOSMPBody = 16 << 10
	method      = "terminal"
)

type service struct {
	*feature.Env
	customers *records.Service
	intake    *intake.Service
	conflicts atomic.Uint64 // pay requests that reused a txn_id
}

// Register adds the routes and the alarm.
func Register(env *feature.Env, c *records.Service, payments *intake.Service) {
	s := &service{Env: env, customers: c, intake: payments}
	s.routes()
	revocation.On(env.Revocations, revokedAgent, restoreAgent)
	env.Public("GET "+osmpPath+"{agent}", maxOSMPBody, s)
	env.Public("POST "+osmpPath+"{agent}", maxOSMPBody, s)
	c.Hold(records.Holder{Name: "terminals", Export: exportCustomer, Erase: eraseCustomer})

	var rise alarm.Rise
	env.Alarm(alarm.Definition{
		Name: "agent_txn_conflict", Severity: alarm.Warning, Hold: time.Hour,
		Means: "A payment agent reused a payment number with another account or sum.",
	},
		func(context.Context) error {
			if rise.By("conflicts", s.conflicts.Load()) > 0 {
				return errors.New("see meridian ctl terminals list")
			}
			return nil
		})
}

type byID struct {
	ID string `json:"-" path:"id"`
}

// op describes a route. An agent serves all regions.
func op(path, id, summary string) api.Op {
	return api.Op{Path: "/v1/terminals" + path, ID: id, Summary: summary, Tag: "Terminals and agents",
		Permission: access.BankImport, And: []access.Permission{access.MoneyRead}, Scope: api.National}
}

func (s *service) routes() {
	manage := func(o api.Op, or ...access.Permission) api.Op {
		o.Permission, o.Or, o.And = access.ChannelsManage, or, nil
		return o
	}
	readtx.Get(s.Env, manage(op("/agents", "list-terminal-agents", "List the agents"), access.BankImport), s.listAgents)
	readtx.Get(s.Env, manage(op("/agents/{id}", "get-terminal-agent", "Get an agent"), access.BankImport), s.getAgent)
	api.Post(s.API, manage(op("/agents", "add-terminal-agent", "Add an agent")), s.addAgent)
	api.Post(s.API, manage(op("/agents/{id}", "change-terminal-agent", "Replace an agent's settings")), s.changeAgent)

	readtx.Get(s.Env, op("/agents/{id}/days", "list-agent-days", "List an agent's days with their totals, the newest first"), s.listDays)
	readtx.Get(s.Env, op("/agents/{id}/payments", "list-agent-payments", "List an agent's payments"), listPayments)
	upload := op("/agents/{id}/registries", "upload-agent-registry", "Compare a daily registry with the payments")
	upload.Description = "At most 3 MiB and 50,000 payments. It replaces the day's earlier registry, and moves no money."
	upload.MaxBody = osmp.MaxRegistryBytes/3*4 + api.MaxBody
	api.Post(s.API, upload, s.upload)

	readtx.Get(s.Env, op("/agents/{id}/differences", "list-agent-differences", "List an agent's differences, the oldest first"), s.listDifferences)
	readtx.Get(s.Env, op("/differences/{id}", "get-agent-difference", "Get a difference"), s.getDifference)
	moving := func(o api.Op, need access.Permission) api.Op {
		o.Permission, o.And, o.Amount = need, append(o.And, access.BankImport), "amount"
		return o
	}
	api.Post(s.API,
		moving(op("/differences/{id}/credit", "credit-agent-difference", "Credit what the registry lists and is not booked"), access.PaymentsTake), s.credit)
	api.Post(s.API,
		moving(op("/differences/{id}/reverse", "reverse-agent-difference",
			"Reverse what is booked and the registry does not list"), access.PaymentsReverse), s.reverse)
	api.Post(s.API, op("/differences/{id}/dismiss", "dismiss-agent-difference", "Close a difference without moving money"), s.dismiss)
}

const paymentsOfCustomer = `(SELECT p.id FROM published.accounts AS a JOIN published.payments AS p ON p.account = a.id WHERE a.customer = $1)`

func exportCustomer(ctx context.Context, tx store.Tx, customer string) (any, error) {
	rows, err := readPayments(ctx, tx, `g.payment IN `+paymentsOfCustomer+` ORDER BY g.day, g.txn_id`, customer)
	return db.Column(rows, booked.view), err
}

func eraseCustomer(ctx context.Context, tx store.Tx, customer string) error {
	if _, err := db.Exec(ctx, tx, "erase agents' payers", `UPDATE agent_payments SET payer = NULL WHERE payment IN `+paymentsOfCustomer, customer); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "erase the payers of differences", `UPDATE agent_differences SET payer = NULL
		WHERE account IN (SELECT id FROM published.accounts WHERE customer = $1)`, customer)
	return err
}

package routermoves

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/region/routermove"
)

// The ledger says where a service was last, but it has a new session only after an hour or more. So the old region is
// asked too, and its answer wins. Call these functions outside a transaction.

const batch = 500 // accounts in a question

// ask returns a fault of the field region if that does not answer.
func (m *Move) ask(ctx context.Context, region string, q routermove.Question) (out routermove.Answer, _ error) {
	subject, _ := json.Marshal(q) // texts always encode
	body, err := m.env.Core.Regions.Ask(ctx, region, routermove.Query, string(subject))
	if err != nil || json.Unmarshal(body, &out) != nil {
		return out, fault.New(fault.Unavailable, "region", region, "region "+region+" is offline or needs an upgrade",
			"try again when it is connected")
	}
	return out, nil
}

// Open reports whether accounts may move now. Both regions must be connected and know of the move, because nobody
// serves an account that has left one and cannot reach the other.
func (m *Move) Open(ctx context.Context) bool {
	if m.Stage < Begun {
		return false
	}
	for _, region := range []string{m.From, m.To} {
		for _, nas := range m.NAS {
			answer, err := m.ask(ctx, region, routermove.Question{NAS: nas, Status: true})
			if err != nil || m.Stage == Begun && !answer.Shared {
				return false
			}
		}
	}
	return true
}

// HeardFrom lists the NAS that have sent the new region a login, and accounting too if they have sessions. A NAS has
// separate servers for the two.
func (m *Move) HeardFrom(ctx context.Context) (heard []string, _ error) {
	for _, nas := range m.NAS {
		q := routermove.Question{NAS: nas, Status: true}
		old, err := m.ask(ctx, m.From, q)
		if err != nil {
			return nil, err
		}
		next, err := m.ask(ctx, m.To, q)
		if err != nil {
			return nil, err
		}
		if next.Logins > 0 && (next.Accounting > 0 || old.Online == 0) {
			heard = append(heard, nas)
		}
	}
	return heard, nil
}

// Online lists the lines that the old region has at the NAS.
func (m *Move) Online(ctx context.Context) (lines []routermove.Line, _ error) {
	for _, nas := range m.NAS {
		for q := (routermove.Question{NAS: nas}); ; q.After = lines[len(lines)-1].Session {
			answer, err := m.ask(ctx, m.From, q)
			if err != nil {
				return nil, err
			}
			if lines = append(lines, answer.Lines...); len(answer.Lines) < routermove.PageSize {
				break
			}
		}
	}
	return lines, nil
}

// Accounts lists the old region's accounts that have a service which was last seen at one of the NAS.
func (m *Move) Accounts(ctx context.Context) (ours []string, _ error) {
	online, err := m.Online(ctx)
	if err != nil {
		return nil, err
	}
	candidates := map[string]bool{}
	for _, l := range online {
		candidates[l.Account] = true
	}
	for after, more := "", true; more; {
		page, err := m.lastSeen(ctx, `s.id > $2 ORDER BY s.id LIMIT 2000`, after)
		if err != nil {
			return nil, err
		}
		for _, l := range page {
			if after = l.Subscription; slices.Contains(m.NAS, l.NAS) {
				candidates[l.Account] = true
			}
		}
		more = len(page) > 0
	}
	delete(candidates, "") // of unknown logins
	places, err := m.Places(ctx, slices.Sorted(maps.Keys(candidates)))
	for account, at := range places {
		if at.Moving {
			ours = append(ours, account)
		}
	}
	slices.Sort(ours)
	return ours, err
}

type seen struct{ Subscription, Account, NAS string }

// lastSeen reads services of the old region, each with the NAS of its last session in the ledger, or "".
func (m *Move) lastSeen(ctx context.Context, condition string, argument any) ([]seen, error) {
	return store.Read(ctx, m.env.DB, "routermoves.seen", func(ctx context.Context, tx store.Tx) ([]seen, error) {
		services, err := db.Rows[seen](ctx, tx, "list a region's services", `SELECT s.id AS subscription, s.account
			FROM published.subscriptions AS s WHERE s.home = $1 AND NOT s.terminated AND `+condition, m.From, argument)
		if err != nil {
			return nil, err
		}
		routers, err := lastRouters(ctx, tx, db.Column(services, func(s seen) string { return s.Subscription }), m.env.Now())
		for i := range services {
			services[i].NAS = routers[services[i].Subscription]
		}
		return services, err
	})
}

// lastRouters returns the NAS of each subscription's last session. It looks back in ever longer steps, and only for
// those that it has not found yet, so it reads the sessions of one step and not the whole history.
func lastRouters(ctx context.Context, tx store.Tx, wanted []string, now time.Time) (map[string]string, error) {
	routers, until := map[string]string{}, now.AddDate(100, 0, 0) // a NAS's clock may be ahead
	for _, days := range []int{1, 4, 16, 64, 256, 36500} {
		if len(wanted) == 0 {
			break
		}
		from := now.AddDate(0, 0, -days)
		found, err := db.Rows[seen](ctx, tx, "find where services were last", `SELECT DISTINCT ON (subscription) subscription, nas
			FROM published.network_sessions WHERE subscription = ANY($1::TEXT[]) AND started_at >= $2 AND started_at < $3
			ORDER BY subscription, started_at DESC, nas`, wanted, from, until)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			routers[s.Subscription] = s.NAS
		}
		wanted, until = slices.DeleteFunc(wanted, func(id string) bool { return routers[id] != "" }), from
	}
	return routers, nil
}

// Place says at which NAS the services of an account were last seen.
type Place struct {
	Moving  bool
	Staying string // one that stays in the old region, or ""
}

// Places has an entry for each of some accounts that the old region serves.
func (m *Move) Places(ctx context.Context, accounts []string) (map[string]Place, error) {
	staying, err := m.env.Core.Accounts.ListNAS(ctx, m.From, "", maxRouters)
	if err != nil {
		return nil, err
	}
	stays, places := map[string]bool{}, map[string]Place{}
	for _, n := range staying {
		stays[n.ID] = !slices.Contains(m.NAS, n.ID)
	}
	for part := range slices.Chunk(accounts, batch) {
		services, err := m.lastSeen(ctx, `s.account = ANY($2::TEXT[])`, part)
		if err != nil {
			return nil, err
		}
		answer, err := m.ask(ctx, m.From, routermove.Question{Accounts: part})
		if err != nil {
			return nil, err
		}
		recent := map[string][]string{}
		for _, l := range answer.Lines {
			recent[l.Subscription] = append(recent[l.Subscription], l.NAS)
		}
		for _, s := range services {
			at, routers := places[s.Account], recent[s.Subscription]
			if routers == nil {
				routers = []string{s.NAS}
			}
			for _, nas := range routers {
				if at.Moving = at.Moving || slices.Contains(m.NAS, nas); stays[nas] {
					at.Staying = nas
				}
			}
			places[s.Account] = at
		}
	}
	return places, nil
}

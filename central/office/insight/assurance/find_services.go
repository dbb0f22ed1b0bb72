package assurance

import (
	"context"

	"meridian/central/office/platform/projection"
	"meridian/internal/takeover/check"
)

// onlineNotBilled leaves out unpaid subscriptions whose plan may keep them online in another profile.
func (s *scan) onlineNotBilled(ctx context.Context) ([]finding, error) {
	return s.ofLines(ctx, func(f *lineFinding) bool {
		f.Amount = rounded(scale(f.Amount, f.Count, 30), f.Currency)
		return true
	}, `SELECT `+lineColumns+`, t.since, t.count, t.bytes FROM lines AS l LEFT JOIN published.subscription_status AS u ON u.subscription = l.id,
		LATERAL (SELECT min(d.day)::TIMESTAMPTZ AS since, count(*) AS count, sum(d.bytes_in + d.bytes_out)::INT8 AS bytes FROM daily_traffic AS d
			WHERE d.subscription = l.id AND d.day > $1 AND d.bytes_in + d.bytes_out > 0
			AND d.day::TIMESTAMPTZ - $2::INTERVAL > greatest(u.paid_until, u.unpaid_since,
				to_timestamp(l.created_at::FLOAT8 * 0.000001), (SELECT max(c.period_end) FROM daily_charges AS c
				WHERE c.subscription = l.id AND c.kind = 'fee'))) AS t
		WHERE l.prepaid AND NOT (l.switched AND coalesce(u.unpaid, false))
		AND (u.paid_until IS NULL OR u.paid_until < $3) AND t.count > 0`, s.ago(month), grace, s.ago(grace))
}

func (s *scan) billedNeverOnline(ctx context.Context) ([]finding, error) {
	from := s.ago(check.IdleAfter)
	return s.ofLines(ctx, nil, `SELECT `+lineColumns+`, (SELECT max(d.day)::TIMESTAMPTZ FROM daily_traffic AS d
		WHERE d.subscription = l.id) AS since FROM lines AS l
		WHERE l.service = 'internet' AND NOT l.add_on AND NOT l.terminated AND l.created_at < $1
			AND NOT EXISTS (SELECT 1 FROM daily_traffic AS d WHERE d.subscription = l.id AND d.day >= $2)
			AND EXISTS (SELECT 1 FROM daily_charges AS c WHERE c.subscription = l.id
			AND c.kind = 'fee' AND c.amount > 0 AND c.period_end > $3)`,
		from.UnixMicro(), from, s.ago(month))
}

// belowListPrice finds plans without any price, and company prices under half of their list price. A subscriber has no
// price of their own.
func (s *scan) belowListPrice(ctx context.Context) ([]finding, error) {
	return s.ofLines(ctx, func(f *lineFinding) bool {
		p := s.plan(f.Subject)
		list, free := s.plan(p.PriceOf).fee, p.fee == 0 && len(p.Usage)+len(p.OneTime) == 0
		if free && list == 0 {
			list = s.cheapest(p, p.down)
		}
		f.Amount = scale(list-p.fee, f.Count, 1)
		return free || p.fee < list/2
	}, `SELECT l.offering AS subject, l.currency, count(*) AS count FROM lines AS l WHERE NOT l.terminated AND NOT l.add_on GROUP BY l.offering, l.currency`)
}

// speedAbovePlan finds sessions of ten minutes or more whose average download is a third above the plan's: 8 bits a byte
// against 4/3 of the speed.
func (s *scan) speedAbovePlan(ctx context.Context) ([]finding, error) {
	return s.ofLines(ctx, func(f *lineFinding) bool {
		f.Amount = max(s.cheapest(s.plan(f.Offering), f.Bytes*8/f.Seconds)-f.Amount, 0)
		return true
	}, `SELECT DISTINCT ON (l.id) `+lineColumns+`, n.started_at AS since, n.bytes_out AS bytes, n.seconds
		FROM lines AS l JOIN network_sessions AS n ON n.subscription = l.id AND n.service = l.service
		WHERE n.last_seen > $1 AND n.seconds >= 600 AND n.bytes_out::DECIMAL * 6 > l.down::DECIMAL * n.seconds::DECIMAL AND `+samePlan+`
		ORDER BY l.id, n.bytes_out DESC`, s.ago(week))
}

// samePlan is the condition that the line l has not changed its plan since the session n began.
const samePlan = `NOT EXISTS (SELECT 1 FROM published.orders AS o WHERE o.subscription = l.id AND o.action = 'change_offering' AND o.status = 'executed'
	AND to_timestamp(o.done_at::FLOAT8 * 0.000001) > n.started_at)`

// endlessFreePeriod finds subscriptions that count as paid, although nothing was charged for the last year or the next.
func (s *scan) endlessFreePeriod(ctx context.Context) ([]finding, error) {
	from := s.ago(check.EndlessAfter)
	return s.ofLines(ctx, nil, `SELECT `+lineColumns+` FROM lines AS l JOIN published.subscription_status AS u ON u.subscription = l.id
		WHERE l.prepaid AND NOT l.terminated AND (u.paid_until > $1 OR u.paid_until > $2 AND l.created_at < $3)
			AND NOT EXISTS (SELECT 1 FROM daily_charges AS c WHERE c.subscription = l.id
			AND c.kind = 'fee' AND c.amount > 0 AND c.period_end > $4)`,
		s.now.Add(check.EndlessAfter+month), s.now, from.UnixMicro(), from)
}

// overlaps is the condition that the session n ran beside the one before it for longer than a reconnection explains.
const overlaps = `least(n.last_seen, n.other_seen) > n.started_at + INTERVAL '15 minutes'`

func (s *scan) twoPlaces(ctx context.Context) ([]finding, error) {
	return s.ofLines(ctx, nil, `SELECT `+lineColumns+`, min(n.started_at) AS since, count(*) AS count FROM lines AS l JOIN (
			SELECT subscription, service, started_at, last_seen, nas, mac, lag(last_seen) OVER w AS other_seen,
			lag(nas) OVER w AS other_nas, lag(mac) OVER w AS other_mac
			FROM network_sessions WHERE last_seen > $1 AND subscription <> '' AND `+projection.IsConnection+`
			WINDOW w AS (PARTITION BY subscription, service ORDER BY started_at)
		) AS n ON n.subscription = l.id AND n.service = l.service
		WHERE l.sessions = 1 AND `+overlaps+` AND (n.nas <> n.other_nas OR n.mac <> n.other_mac AND n.mac <> '' AND n.other_mac <> '') AND `+samePlan+`
		GROUP BY 1, 2, 3, 4, 5, 6`, s.ago(week))
}

func (s *scan) sharedMAC(ctx context.Context) ([]finding, error) {
	return s.shared(ctx, `SELECT subscription, started_at, last_seen, mac AS resource FROM network_sessions WHERE mac NOT IN ('', '00:00:00:00:00:00')`)
}

// sharedAddress compares within one NAS, since private pools may repeat.
func (s *scan) sharedAddress(ctx context.Context) ([]finding, error) {
	return s.shared(ctx, `SELECT subscription, first_seen AS started_at, last_seen, network || ' ' || nas AS resource FROM session_addresses`)
}

// shared finds pairs of customers who held one resource at the same time.
func (s *scan) shared(ctx context.Context, uses string) ([]finding, error) {
	return s.ofLines(ctx, nil, `SELECT `+lineColumns+`, o.id AS key, a.customer AS other, min(n.started_at) AS since, count(*) AS count FROM (
			SELECT subscription, started_at, last_seen, lag(last_seen) OVER w AS other_seen, lag(subscription) OVER w AS other
			FROM (`+uses+`) AS u WHERE last_seen > $1 AND subscription <> '' WINDOW w AS (PARTITION BY resource ORDER BY started_at)
		) AS n JOIN lines AS l ON l.id = greatest(n.subscription, n.other)
		JOIN published.subscriptions AS o ON o.id = least(n.subscription, n.other) JOIN published.accounts AS a ON a.id = o.account
		WHERE `+overlaps+` AND a.customer <> l.customer GROUP BY 1, 2, 3, 4, 5, 6, 7, 8`, s.ago(week))
}

// testAccount gives a test a week.
func (s *scan) testAccount(ctx context.Context) (out []finding, _ error) {
	for after := ""; ; {
		before := after
		found, err := s.ofLines(ctx, func(f *lineFinding) bool {
			after = f.Subject
			return check.LooksLikeTest(f.Login) || check.LooksLikeTest(f.Name)
		}, `SELECT `+lineColumns+`, l.login, c.name FROM lines AS l JOIN published.customers AS c ON c.id = l.customer
			WHERE l.id > $1 AND NOT l.terminated AND NOT l.barred AND l.created_at < $2 ORDER BY l.id LIMIT 20000`, after, s.ago(week).UnixMicro())
		if out = append(out, found...); err != nil || after == before {
			return out, err
		}
	}
}

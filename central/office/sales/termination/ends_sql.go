package termination

// BackdatedEnds is a subquery with the services whose last day ended at as_of, before their termination was entered.
const BackdatedEnds = `(SELECT s.account, s.subscription, t.as_of, t.requested_at
	FROM terminated_services AS s JOIN terminations AS t ON t.id = s.termination WHERE t.as_of IS NOT NULL)`

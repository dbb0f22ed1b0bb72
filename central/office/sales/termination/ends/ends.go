// Package ends lets meridian verify read terminations, also in a database of 0.4.0, which has no view of them.
package ends

// Backdated is a subquery with the services whose last day ended at as_of, before their termination was entered.
const Backdated = `(SELECT s.account, s.subscription, t.as_of, t.requested_at
	FROM terminated_services AS s JOIN terminations AS t ON t.id = s.termination WHERE t.as_of IS NOT NULL)`

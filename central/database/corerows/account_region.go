package corerows

// AccountRegion is an SQL expression for an account's region: that of its services, or else that of the service that
// was closed last. It is empty for an account that never had a service. account is the expression for the account's id.
func AccountRegion(account string) string { return regionOfServices(`own.account = ` + account) }

// AccountRegionBefore is AccountRegion without the services that were created from an instant on, in Unix microseconds.
func AccountRegionBefore(account, instant string) string {
	return regionOfServices(`own.account = ` + account + ` AND own.created_at < ` + instant)
}

func regionOfServices(condition string) string {
	return `coalesce((SELECT own.home FROM subscriptions AS own WHERE ` + condition + `
		ORDER BY own.closed_at <> 0, own.closed_at DESC, own.created_at DESC LIMIT 1), '')`
}

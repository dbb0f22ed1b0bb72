package parity

// Causes of differences.
const (
	Missing      = "missing"
	Blocked      = "blocked"
	Ended        = "ended"
	Unpaid       = "unpaid"
	Password     = "password"
	ByMAC        = "mac_login"
	Device       = "device"
	Admitted     = "admitted"
	Refused      = "refused"
	SpeedUnknown = "speed_unknown"
	Speed        = "speed"
	Address      = "address"
	EndsEarlier  = "ends_earlier"
	EndsLater    = "ends_later"
	Renews       = "renews"
	StopsUnpaid  = "stops_unpaid"
	Method       = "method"
	Reply        = "reply"
	Timers       = "timers"
	Sessions     = "sessions"
	OneSession   = "one_session"
	Number       = "number"
	SharedNumber = "shared_number"
	OtherBranch  = "other_branch"
)

// Cause describes a group of differences. The pages translate its texts.
type Cause struct {
	Name, Title, Fix string
	// Expected differences follow from how Meridian bills or from a mapping that a person has chosen. They need no waiver.
	Expected bool
}

// Causes lists all causes, the gravest first.
func Causes() []Cause {
	return []Cause{
		{Missing, "The old system accepts a login that would not move",
			"Correct its rows and extract again, or create the service by hand. If the name only has another form, add a login rule.", false},
		{Blocked, "Online now, but would be blocked",
			"Correct the status in the old system, and extract again.", false},
		{Ended, "Online now, but the service would have ended",
			"Correct the end date in the old system, and extract again.", false},
		{Unpaid, "Online now, but would be refused for lack of money",
			"Correct the paid period, the balance or the credit limit, and extract again. A payment since the extract also needs a new one.", false},
		{Password, "Online now, but has no password to carry over",
			"Set a password and extract again, or let a login rule identify the device.", false},
		{ByMAC, "Logs in by its MAC address alone, which needs a login rule",
			"Under Login rules, let the NAS identify by MAC address and need no password. Then repeat the dry run.", false},
		{Method, "Logs in by a method that would be refused",
			"Turn MS-CHAPv1 off on the NAS. CHAP needs a clear password, and MS-CHAPv2 a clear one or its NT hash.", false},
		{Device, "Online from another device than the bound one",
			"Correct or remove the MAC address in the old system, and extract again.", false},
		{Admitted, "Refused now, but would get in",
			"Block or close the service in the old system, and extract again.", false},
		{Refused, "Real logins were refused, but would get in",
			"Look up the reason in the old server's log. Waive a wrong password. Otherwise block the service there, and extract again.", false},
		{SpeedUnknown, "The old speed cannot be read",
			"Check that the plan you chose has the right speed.", true},
		{Speed, "The speed would change",
			"Map the old plan to a plan with the same speed.", false},
		{Address, "The fixed address would change",
			"Give each login an address of its own in the old system, and extract again.", false},
		{Reply, "The NAS would get other attributes",
			"Correct the vendor of the NAS. Or upload a dictionary, add the attributes or add an address pool under Network.", false},
		{Sessions, "Fewer sessions at once would be allowed",
			"Map the old plan to a plan with the same limit of sessions.", false},
		{Number, "Terminals would find neither account by this contract number",
			"Change the number in the old system, and extract again. Or waive this, and have both customers pay by their login.", false},
		{EndsEarlier, "Service would end earlier",
			"Compare the paid period, the balance and the new plan's price with the old system.", false},
		{EndsLater, "Service would end later, or never",
			"Compare the paid period, the balance and the new plan's price with the old system.", false},
		{Timers, "Meridian would set the session's timers itself",
			"The plan sets the interim interval. To end sessions regularly, add Session-Timeout to the plan's attributes.", true},
		{OneSession, "A fixed address would allow only one session at once",
			"If the customer needs several, remove the fixed address in the old system, and extract again.", true},
		{SharedNumber, "Another branch has this contract number too",
			"Give each branch its own payment agent and bank account. Other agents need the new account number.", true},
		{OtherBranch, "An accepted login is not in the package, and may be another branch's",
			"Set up shadow mode for each branch of the region, so that their logins are kept apart.", true},
		{Renews, "The balance would pay for further periods",
			"Tell these customers that the service renews by itself.", true},
		{StopsUnpaid, "A later unpaid fee would stop the service, which it does not now",
			"Tell these customers, or give them a credit limit after the wave.", true},
	}
}

// CauseOf returns the cause with a name. Its Name is empty if there is none.
func CauseOf(name string) Cause {
	for _, c := range Causes() {
		if c.Name == name {
			return c
		}
	}
	return Cause{}
}

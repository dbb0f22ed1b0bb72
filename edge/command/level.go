package command

// A feature level says what the commands of a region's log do, and what may stand in its log
// and snapshots. Nodes of two versions apply one log while a region is upgraded, and each
// applies again what it had applied before: a command that did something else then would
// make their ledgers part. So the level stands in the log. The leader raises it by a SetLevel
// once every voter says that it can, and a node stops at a level that its version does not do.
//
// Who changes what a command does, or what a dump holds, raises Level, asks in the state
// machine for State.Level, and leaves below it what was there; what is new is listed in
// LevelOf. Recorded logs (docs/development/recipes.md) show whether it is left. Once nothing of that is
// kept for regions of a low level, FirstLevel rises: such regions are refused by name, and go
// by way of a version that does both. So versions that have a level in common run together.
//
// Level 1 was that of builds before 2026-12-23, whose commands did one thing and then another.
const (
	FirstLevel = 2  // the lowest that this version does: releases up to 0.5.0 founded regions with it
	Level      = 10 // the highest
)

// The levels from which rules hold.
const (
	LevelTimelines       = 3 // usage records have their reports one by one, and need not end with each day
	LevelCalled          = 3 // sessions and their records keep the number that is called, whether or not it is priced
	LevelUnpaid          = 3 // a report that nothing pays is acted on whatever is left of the quota
	LevelQuarantinedStop = 3 // a Stop that goes to quarantine leaves a tombstone
	LevelTurns           = 4 // who pays for usage does not hang on when it is reported: see rating.Before.LongTurns
	LevelReopened        = 4 // a session that reports after it was taken for lost holds money again at once
	LevelCountKept       = 4 // a period's count, and each session's part of it, goes on where reports of two versions come by turns
	LevelUntimedStop     = 4 // a Stop in quarantine leaves a tombstone also without Acct-Session-Time
	LevelAnniversary     = 4 // periods go on in a new epoch at the time of day to which a pause had moved them
	LevelPacked          = 5 // log entries may be compressed: see edge/store
	LevelIdentity        = 6 // sessions keep what their NAS sent, and are told apart by login and device
	LevelRedial          = 6 // a device that logs in again replaces its own session or reservation
	LevelQuota           = 6 // a NAS is told a limit that lasts until the session can be given more
	LevelEndSession      = 6 // staff can disconnect or clear one session
	LevelNumbers         = 6 // called numbers are normalised before they are priced
	LevelPostpaid        = 6 // credit cannot be transferred, and a postpaid account's fees are booked beyond its limit
	LevelPauses          = 6 // orders pause and resume a subscription
	LevelCutOver         = 6 // a migrated subscription is not charged for what its old billing system has charged
	LevelSpeedCap        = 6 // a subscription's row can cap its speed
	LevelGarden          = 6 // a blocked subscriber can have a free session in the walled garden
	LevelPools           = 6 // logins get addresses from the region's pools
	LevelLoginRules      = 6 // logins are found by rules and identifiers, and bindings are learned
	LevelAligned         = 6 // a new epoch keeps the anniversaries of a contract whose first fee was paid late
	LevelPurchases       = 6 // an order buys a pack or turbo time
	LevelWholeFees       = 7 // fees, one-time charges, and their discounts and refunds are rounded to the minor unit
	LevelAccess          = 7 // an offering that is not network access authorises no login
	LevelPartPeriod      = 7 // a promotion says whether a first part-period counts
	LevelOffers          = 7 // a promotion can be sold with a subscription or a plan change, and applies to that one only
	LevelAuthenticated   = 7 // accounting under an outer EAP identity is charged to who authenticated
	LevelLines           = 7 // the accounting sessions of one line are one session
	LevelIgnored         = 7 // a Disconnect is repeated if the NAS acknowledges it and keeps the session
	LevelAddresses       = 7 // a pool gives out no fixed IPv6 prefix, and no address that another device may still use
	LevelBundles         = 7 // a fee has parts, and its entries say what was paid before them
	LevelPace            = 7 // the interim interval of a session is one that its NAS can do
	LevelActions         = 7 // a region gives emergency credit, redeems vouchers and takes repairs: see internal/pure/region/local
	LevelCredit          = 7 // credit-control requests are charged: see Credit
	LevelFlows           = 7 // flows are charged, and samples and NAT events are carried to the centre
	LevelPaidDays        = 8 // a day is charged once, at that day's price, across new versions and changes of plan
	LevelAlwaysOn        = 8 // unpriced usage has one record a day, and the limits grow with the subscribers
	LevelAddOns          = 8 // an add-on is not charged while the plan that it requires is paused or unpaid
	LevelUsageLimit      = 8 // a credit limit can leave fees out
	LevelDiscounts       = 8 // a service can have a personal discount
	LevelOutages         = 8 // staff declare outages, and usage records keep circuit ids and idle times
	LevelBearers         = 8 // credit control knows APNs, visited networks and restarts; uncharged flows are listed
	LevelDebtRests       = 8 // a terminated subscription does not poll for emergency credit to be repaid
	LevelDueDates        = 9 // a usage limit leaves all fees out until the centre reports the account as overdue
	LevelFirstDay        = 9 // a subscription's row can name an earlier first day
	LevelStopped         = 9 // a contract that begins while its service is barred is paused
	LevelKeptValue       = 9 // carried value first pays the fees that are not refundable, and a new epoch keeps what a pause has settled
	LevelRetry           = 9 // an unpaid service restarts on the first day on which its money is enough
	LevelRouters         = 9 // doubtful counters cost the smaller reading, records have remarks, and a flow has one exporter
	LevelRebuilt         = 9 // a new epoch keeps flat-rate sessions and reported addresses, and knows whose money is in suspense
)

// The rules of level 10, which is open until the next release.
const (
	LevelPlausible = 10 // usage beyond a line's speed is not charged, and rising counters of one id are one session
	LevelHolders   = 10 // a record belongs to whoever held its name or address at its time, and a NAS has one source of charges
	LevelGiven     = 10 // records keep every address that an Accept or a report gave, and the error of the NAS's clock
	LevelQuirks    = 10 // a profile has quirks, a failed Disconnect is repeated, and a new plan's speeds are sent
	LevelClosed    = 10 // a region remembers that a NAS signs, a garden takes no IPv6 prefix, and profiles inherit speeds
	LevelOneTime   = 10 // a new epoch keeps one-time allowances, and a refunded message returns its free units
	LevelRecorded  = 10 // a session of an ended epoch is quarantined without what the ledger has of it
	LevelStandby   = 10 // an offline region carries out scheduled terminations and plan changes
	LevelIncluded  = 10 // an allowance has its fee's days, and packs, used volume and counts outlast a plan change
	LevelSold      = 10 // a personal discount follows its service, and a minimum is by days and dated in its period
	LevelPaidPause = 10 // a pause leaves its period paid, and changes, pauses and ends count calendar days
	LevelPunctual  = 10 // a usage limit follows due dates also while billing is manual
	LevelCovered   = 10 // a plan change that lacks money is refused while a paid period runs
	LevelCashback  = 10 // an order gives an account its own bonus for a payment
	LevelContinued = 10 // a subscription with a first day can continue the contract of a corrected one
	LevelMoves     = 10 // a move waits only for live sessions, and an account can move with its NAS, sessions and addresses
	LevelIntoDebt  = 10 // a region knows each account's debt, and a plan can charge its fees into debt
	LevelLarge     = 10 // a renewal on an account with many services visits only those that have something to do
	LevelLateStart = 10 // the time between a login and its Start is no sign of a carried session
)

// LevelOf is the level that a region must have before the command is proposed.
func LevelOf(c Command) uint64 {
	switch c := c.(type) {
	case *Accounting:
		return c.Details.level()
	case *Reserve:
		return c.Details.level()
	case *EndSession:
		return LevelEndSession
	case *Signs:
		return LevelClosed
	case *Act:
		return LevelActions
	case *Credit:
		if c.kind() == kindBearerCredit {
			return LevelBearers
		}
		return LevelCredit
	case *Flows, *PortBlocks:
		return LevelFlows
	}
	return FirstLevel
}

func (d *Details) level() uint64 {
	switch {
	case !d.Present:
		return FirstLevel
	case d.Quirks != Quirks{}:
		return LevelQuirks
	case d.Routes != "":
		return LevelGiven
	case d.Circuit != "":
		return LevelOutages
	case d.PPP || d.HasClass || d.Outer != "":
		return LevelLines
	}
	return LevelIdentity
}

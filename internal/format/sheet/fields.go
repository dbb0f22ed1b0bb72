package sheet

import "meridian/internal/pure/tariff"

// form is how a field is written.
type form int

// Forms.
const (
	words     form = iota // a text
	choice                // one of the field's choices
	count                 // a whole number
	yesNo                 // true or false
	amount                // a decimal: 5.00
	instant               // 2026-12-01T00:00:00Z
	clock                 // a time of day: 22:00
	span                  // a time: 60s, 5m, 1h, 30d
	speed                 // 10Mbit
	measure               // a quantity of the unit in force: 500MB, 60s, 3, 12.50
	percent               // 12.5%
	price                 // "2.50 per 1GB"
	ratio                 // 3/2
	period                // month, 30 days
	date                  // 2026-12-31
	weekday               // sat, mon-fri
	record                // a mapping
	csvFile               // a table in a file beside
	digits                // of a number that is called: +49, 0256
	threshold             // a measure, or a percentage for used-percent
)

// field is one field of the language. Name is the JSON name of a field of the
// record's type.
type field struct {
	name     string
	form     form
	many     bool // a list of them
	required bool
	filled   bool     // fillDefaults sets it if the file leaves it out
	of       string   // record: its name
	choices  []string // choice
	doc      string   // for the schema, and what a comparison calls it
	noun     string   // in a sentence: the NOUN changes from … to …
	absent   string   // choice: what holds when it is left out
	setBy    string   // another field that sets this one, so that a file with it leaves this one out
}

const monthlyPrice = "monthly_price"

// always reports whether every offering that was read has a value in the field, which may be zero.
func (f *field) always() bool { return f.required || f.filled }

type table struct {
	name, doc string
	fields    []field
}

// language is every record of the language; the first is the offering.
func language() []table {
	out := []table{offeringTable(), namesTable(), termTable()}
	out = append(out, calendarTables()...)
	out = append(out, chargeTables()...)
	out = append(out, usageTables()...)
	out = append(out, allowanceTables()...)
	out = append(out, serviceTables()...)
	return append(out, marketingTables()...)
}

func offeringTable() table {
	return table{"offering", "A product: its services, prices, allowances and network settings.", []field{
		{name: "id", required: true, doc: "Permanent identifier, 1 to 64 characters.", noun: "id"},
		{name: "name", required: true, doc: "The name that subscribers see.", noun: "name"},
		namesField(),
		{name: "currency", required: true, doc: "ISO 4217 code, e.g. EUR.", noun: "currency"},
		{name: "valid_from", form: instant, doc: "When this version takes effect. Default: when it is published.", noun: "start of validity"},
		{name: "valid_until", form: instant, doc: "When this version ends (exclusive). Default: never.", noun: "end of validity"},
		{name: "grandfathered", form: yesNo, doc: "Subscribers on this version keep it when a newer one takes effect.", noun: "grandfathering"},
		{name: "service", filled: true, doc: "The main service: internet, voice, tv, mobile, sms, partner, … Default: internet.", noun: "main service"},
		{name: "services", many: true, doc: "The other services of the package.", noun: "other services"},
		{name: "zone", doc: "IANA time zone for days, windows and months, e.g. Europe/Berlin. Its country is the home country of called numbers. Default: the centre's default_zone when published, otherwise UTC.", noun: "time zone"},
		{name: "rounding", form: record, of: "rounding", doc: "How the payable amount is rounded. Its mode also rounds fees to the minor unit. Default: half-even, to the currency's decimal places.", noun: "rounding"},
		{name: "windows", form: record, of: "window", many: true, doc: "Named time windows that rates and conditions refer to.", noun: "window"},
		{name: "holidays", form: date, many: true, doc: "Dates on which windows with holidays: true apply.", noun: "holidays"},
		{name: "one_time", form: record, of: "one_time", many: true, doc: "Charges at activation or sale.", noun: "one-time charge"},
		{name: "recurring", form: record, of: "recurring", many: true, doc: "Charges for each period.", noun: "recurring charge"},
		{name: "into_debt", form: choice, choices: []string{"always", "once"}, noun: "charging into debt", absent: "never",
			doc: "Fees are charged although the balance lacks them, and the service stops until the debt is paid. " +
				"With once, no further fee is charged meanwhile. Default: a fee waits for money."},
		{name: "whole_periods", form: yesNo, noun: "rule of whole periods",
			doc: "A pause refunds nothing, and the rest of the period in which it ends is free."},
		{name: "usage", form: record, of: "usage", many: true, doc: "Prices of metered usage.", noun: "usage"},
		{name: "allowances", form: record, of: "allowance", many: true, doc: "Included volume, time, events or money.", noun: "allowance"},
		{name: "profile", form: record, of: "profile", filled: true, doc: "The normal network settings of the service.", noun: "service profile"},
		{name: "profiles", form: record, of: "named_profile", many: true, doc: "Alternative profiles that switches and thresholds select.", noun: "profile"},
		{name: "switches", form: record, of: "switch", many: true, doc: "Rules that select a profile. The first match wins.", noun: "switch"},
		{name: "thresholds", form: record, of: "threshold", many: true, doc: "Levels of a balance or of usage that raise an event.", noun: "threshold"},
		{name: "promotions", form: record, of: "promotion", many: true, doc: "Discounts and bonuses.", noun: "promotion"},
		{name: "term", form: record, of: "term", doc: "The minimum term of each sale.", noun: "minimum term"},
		{name: "eligibility", form: record, of: "eligibility", doc: "Who may buy it, where, how and when.", noun: "eligibility"},
		{name: "requires", many: true, doc: "Ids of offerings that the account must also have.", noun: "required offerings"},
		{name: "requires_one_of", many: true, noun: "offerings of which one is required",
			doc: "Ids of offerings of which the account must also have one."},
		{name: "requires_service", noun: "required kind of service",
			doc: "A kind of service, such as internet. The account must also have a plan with it that is no add-on."},
		{name: "excludes", many: true, doc: "Ids of offerings that the account must not have.", noun: "excluded offerings"},
		{name: "price_of", doc: "Id of the offering for which this is one company's custom price.", noun: "offering whose price it is"},
		{name: "company", doc: "Account of that company.", noun: "company"},
		{name: "reservation", form: record, of: "reservation", doc: "How much is reserved for a session whose usage has a price or a blocking allowance.", noun: "reservation"},
		{name: "overrun", form: choice, filled: true, choices: []string{"owed", "absorbed"},
			doc: "Who pays for usage beyond all balances: the subscriber (owed) or the provider (absorbed). Default: owed.", noun: "overrun"},
		{name: "offline_allowance", form: amount, doc: "Credit that a subscriber may use while the region cannot reach the centre.", noun: "offline allowance"},
		{name: "when_stale", form: choice, choices: []string{"accept", "refuse"}, noun: "policy of isolated nodes",
			doc: "Whether a node that has lost its region's other nodes accepts new sessions. Metered sessions and calls are always refused there. Default: accept."},
	}}
}

func namesField() field {
	return field{name: "names", form: record, of: "names", doc: "The name in each language.", noun: "translation"}
}

func namesTable() table {
	return table{"names", "What readers see in place of a name. Without their language, they see the name.", []field{
		{name: "en", doc: "English.", noun: "English name"},
		{name: "ru", doc: "Russian.", noun: "Russian name"},
		{name: "ar", doc: "Arabic.", noun: "Arabic name"},
	}}
}

func termTable() table {
	return table{"term", "A minimum term. The sale issues a contract that states it.", []field{
		{name: "months", form: count, required: true, doc: "Its length, 1 to 120.", noun: "number of months"},
		{name: "exit_fee", form: amount, doc: "The fee for leaving early, with tax.", noun: "fee for leaving early"},
		{name: "declining", form: yesNo, doc: "The fee falls in equal steps with each completed month.",
			noun: "declining fee"},
	}}
}

func calendarTables() []table {
	return []table{
		{"rounding", "Rounding of the payable amount. It is applied once, to the total.", []field{
			{name: "mode", form: choice, filled: true, choices: []string{"half-even", "half-up", "up", "down"}, doc: "The rounding direction. Default: half-even.", noun: "mode"},
			{name: "places", form: count, filled: true, doc: "Decimal places, 0 to 6. Default: the currency's.", noun: "places"},
		}},
		{"window", "A time window in the offering's time zone. All its conditions must be met.", []field{
			{name: "name", required: true, doc: "The name that rates refer to.", noun: "name"},
			{name: "days", form: weekday, many: true, doc: "Weekdays, also as ranges: mon-fri.", noun: "days"},
			{name: "months", form: count, many: true, doc: "Months, 1 to 12.", noun: "months"},
			{name: "month_days", form: count, many: true, doc: "Days of the month, 1 to 31.", noun: "days of the month"},
			{name: "dates", form: date, many: true, doc: "Single days.", noun: "dates"},
			{name: "holidays", form: yesNo, doc: "On the offering's holidays only.", noun: "holidays"},
			{name: "from", form: clock, doc: "Start time. Default: 00:00.", noun: "start"},
			{name: "to", form: clock, doc: "End time. If it is before the start, the window crosses midnight. Default: 24:00.", noun: "end"},
			{name: "weight", form: count, doc: "Where windows overlap, the higher weight wins. 0 to 1000.", noun: "weight"},
		}},
	}
}

func chargeTables() []table {
	shares := field{name: "shares", form: record, of: "share", many: true, doc: "Partners' shares of the revenue.", noun: "partner's share"}
	tax := field{name: "tax", doc: "Tax code.", noun: "tax code"}
	return []table{
		{"one_time", "Charged once, at activation or sale.", []field{
			{name: "name", required: true, doc: "The name on the bill.", noun: "name"},
			namesField(),
			{name: "price", form: amount, required: true, doc: "The price.", noun: "price"}, tax, shares,
		}},
		{"recurring", "Charged for each period.", []field{
			{name: "name", required: true, doc: "The name on the bill.", noun: "name"},
			namesField(),
			{name: "price", form: amount, required: true, setBy: monthlyPrice, doc: "The price of a whole period.", noun: "price"},
			{name: monthlyPrice, form: amount, noun: "monthly price that is taken daily",
				doc: "A month's price that is taken in shares, one at each midnight. It replaces price, every and anchor."},
			{name: "every", form: period, required: true, setBy: monthlyPrice, doc: "The period: month, 30 days, 2 weeks, half-month, year.", noun: "period"},
			{name: "anchor", form: choice, setBy: monthlyPrice, choices: []string{"calendar", "anniversary"}, doc: "Whether periods follow the calendar or start at activation. Default: anniversary.", noun: "start of periods", absent: "anniversary"},
			{name: "day", form: count, doc: "First day of a calendar period, 1 to 31. A shorter month uses its last day. Default: 1.", noun: "billing day"},
			{name: "month", form: count, doc: "A month in which a calendar quarter or year starts, 1 to 12. Default: 1.", noun: "first month"},
			{name: "due", form: choice, choices: []string{"advance", "arrears"}, doc: "Charged at the start or the end of the period. Default: advance.", noun: "time of the charge", absent: "advance"},
			{name: "proration", form: choice, choices: []string{"actual-days", "fixed-30", "none"}, doc: "How a partial period is priced. Default: none, the full price.", noun: "proration", absent: "none"},
			{name: "cancel", form: choice, choices: []string{"none", "unused", "full"}, doc: "How much of a period paid in advance is refunded on cancellation. Default: none.", noun: "credit at cancellation", absent: "none"},
			tax, shares,
			{name: "parts", form: record, of: "part", many: true, doc: "Makes the offering a bundle: the services that share this fee.", noun: "part"},
		}},
		{"part", "A service of a bundle, with its share of the fee.", []field{
			{name: "name", required: true, doc: "The name on the bill.", noun: "name"},
			namesField(),
			{name: "service", required: true, doc: "One of the offering's services.", noun: "service"},
			{name: "percent", form: percent, required: true, doc: "Its share of the fee. The parts add up to 100%.", noun: "share of the fee"},
			{name: "without", doc: "Id of the offering on which the other parts go on when this one ends. Default: the whole bundle ends.", noun: "offering without it"},
			{name: "tax", doc: "Tax code. Default: the fee's.", noun: "tax code"},
			shares,
		}},
		{"share", "A partner's share of a component's revenue.", []field{
			{name: "partner", required: true, doc: "The partner's id.", noun: "partner"},
			{name: "percent", form: percent, required: true, doc: "The share.", noun: "part"},
		}},
	}
}

func units() []string {
	return []string{string(tariff.Bytes), string(tariff.Seconds), string(tariff.Events), string(tariff.Money), string(tariff.Units)}
}

func usageTables() []table {
	return []table{
		{"usage", "A usage component: the price of one kind of metered usage.", []field{
			{name: "name", required: true, doc: "The name on the bill.", noun: "name"},
			namesField(),
			{name: "service", doc: "One of the offering's services. Default: the main service.", noun: "service"},
			{name: "unit", form: choice, required: true, choices: units(), doc: "The unit of usage.", noun: "unit"},
			{name: "counted", form: choice, choices: []string{"session", "period"}, doc: "Whether tiers, free units and steps count per session or per period. Default: session.", noun: "counting", absent: "session"},
			{name: "every", form: period, doc: "The period for counted: period. Default: a calendar month.", noun: "counting period"},
			{name: "destinations", form: record, of: "destination", many: true, doc: "Zones and the prefixes of their numbers; the longest prefix wins.", noun: "destination"},
			{name: "prefixes_csv", form: csvFile, doc: "More destinations: a CSV, TSV or XLSX file in the same directory, or CSV text, with the columns prefix and zone.", noun: "prefix file"},
			{name: "table", doc: "Name of a shared prefix table.", noun: "shared prefix table"},
			{name: "free", form: record, of: "free", doc: "Free usage at the start of each session or period. With both units and events, it ends when either runs out.", noun: "free use"},
			{name: "rates", form: record, of: "rate", many: true, required: true, doc: "Prices by zone and window.", noun: "rate"},
			{name: "min_event", form: amount, doc: "Minimum charge of a session or event that has priced usage.", noun: "minimum of a session"},
			{name: "max_event", form: amount, doc: "Maximum charge of a session or event.", noun: "maximum of a session"},
			{name: "min_period", form: amount, doc: "Minimum charge of a period, even without usage.", noun: "minimum of a period"},
			{name: "max_period", form: amount, doc: "Maximum charge of a period.", noun: "maximum of a period"},
			{name: "partial", form: yesNo, doc: "Allows times without a rate. The service is refused at those times.", noun: "service at some times only"},
			{name: "weight_scale", form: count, doc: "Makes the units weighted, and sets the number of parts in a period. Needs one rate without steps.", noun: "weight scale"},
			{name: "tax", doc: "Tax code.", noun: "tax code"},
			{name: "shares", form: record, of: "share", many: true, doc: "Partners' shares of the revenue.", noun: "partner's share"},
		}},
		{"destination", "A zone and the prefixes of the numbers in it.", []field{
			{name: "zone", required: true, doc: "The zone's name.", noun: "zone"},
			{name: "prefixes", form: digits, many: true, required: true, doc: "Digits, + before them for an international number: +49.", noun: "prefixes"},
		}},
		{"free", "Free usage at the start of a session or period.", []field{
			{name: "units", form: measure, doc: "A quantity.", noun: "quantity"},
			{name: "events", form: count, doc: "A number of events; counted by period only.", noun: "number of events"},
		}},
		{"rate", "The price of usage for one destination zone and time window.", []field{
			{name: "name", doc: "The name in explanations. Default: its zone and window.", noun: "name"},
			{name: "zone", doc: "The destination zone. Default: every destination that has no rate of its own.", noun: "zone"},
			{name: "window", doc: "The time window. Default: whenever no other rate's window applies.", noun: "window"},
			{name: "fee", form: amount, doc: "Connection fee, charged once for each session or event that has priced usage.", noun: "connection fee"},
			{name: "price", form: price, doc: `"2.50 per 1GB", "0.10 per minute", "0.05" for each event, or "1.3%" of money.`, noun: "price"},
			{name: "first", form: measure, doc: "The first billing increment, charged in full.", noun: "first step"},
			{name: "next", form: measure, doc: "Each further increment, charged in full. Default: the smallest unit.", noun: "step"},
			{name: "mode", form: choice, choices: []string{"graduated", "volume"}, doc: "graduated prices each unit at its own tier; volume prices all units at the tier reached.", noun: "tier mode"},
			{name: "tiers", form: record, of: "tier", many: true, doc: "Prices by quantity; the last has no up_to.", noun: "tier"},
			{name: "max_cost", form: amount, doc: "Maximum charge of a session at this rate, including its fee.", noun: "maximum cost"},
			{name: "after_max", form: choice, choices: []string{"free after", "disconnect"}, doc: "What happens at the maximum cost.", noun: "what happens at the maximum cost"},
		}},
		{"tier", "A range of quantity.", []field{
			{name: "up_to", form: measure, doc: "The last quantity in the tier. The last tier has none.", noun: "end"},
			{name: "flat", form: amount, doc: "Charged once on entering the tier. The first tier is entered by the first usage or, if counted by period, by the period's first accounting request.", noun: "flat part"},
			{name: "price", form: price, required: true, doc: `As a rate's price, e.g. "2.50 per 1GB".`, noun: "price"},
			{name: "step", form: measure, doc: "Package size: usage in this tier is charged in whole steps.", noun: "step"},
		}},
	}
}

func allowanceTables() []table {
	return []table{
		{"allowance", "A balance included in the offering.", []field{
			{name: "name", required: true, doc: "The name that subscribers see.", noun: "name"},
			namesField(),
			{name: "unit", form: choice, required: true, choices: units(), doc: "The unit of the balance.", noun: "unit"},
			{name: "amount", form: measure, required: true, doc: "The quantity allocated.", noun: "amount"},
			{name: "priority", form: count, doc: "Lower pays first, -1000 to 1000; the subscriber's money has 0.", noun: "priority"},
			{name: "every", form: period, doc: "The period after which it is allocated again. Default: allocated once.", noun: "period"},
			{name: "anchor", form: choice, choices: []string{"calendar", "anniversary"}, doc: "Whether periods follow the calendar or start at activation. Default: anniversary. A fee with the same period overrides it.", noun: "start of periods", absent: "anniversary"},
			{name: "valid_for", form: period, doc: "How long it is valid. Default: as long as the subscription has the offering.", noun: "validity"},
			{name: "sold_by", doc: "Makes it a pack: each event sold of this usage component allocates the amount.", noun: "sale"},
			{name: "rollover", form: record, of: "rollover", doc: "How much unused allowance carries into the next period. Default: none.", noun: "rollover"},
			{name: "carry_overage", form: yesNo, doc: "Usage beyond the amount is not charged but deducted from the next period's allowance.", noun: "carrying of overage"},
			{name: "shared", form: record, of: "shared", doc: "One balance for a family or company.", noun: "sharing"},
			{name: "filter", form: record, of: "filter", doc: "Restricts the usage that it pays for.", noun: "filter"},
			{name: "factor", form: ratio, doc: "Allowance units deducted for each second, event, byte or unit of usage: 2, 3/2 or 0.5.", noun: "factor"},
			{name: "step", form: measure, doc: "The increment in which it pays for usage.", noun: "step"},
			{name: "rated_by", doc: "Usage component whose prices apply to the usage it covers. Default: covered usage is free.", noun: "rating while it pays"},
			{name: "blocking", form: yesNo, doc: "When it runs out, no later balance pays and the usage stops.", noun: "blocking"},
		}},
		{"rollover", "Limits on the allowance carried into the next period.", []field{
			{name: "min", form: measure, doc: "The minimum carried over.", noun: "minimum"},
			{name: "max", form: measure, required: true, doc: "The maximum carried over.", noun: "maximum"},
			{name: "add", form: yesNo, doc: "Adds the period's amount to the carried balance. Default: nothing is added.", noun: "adding"},
		}},
		{"shared", "A pool that several subscriptions share.", []field{
			{name: "pool", required: true, doc: "The pool's name.", noun: "pool"},
			{name: "per_child", form: measure, doc: "The most that each subscription may use in a period. Default: no limit.", noun: "limit of each"},
		}},
		{"filter", "The usage that an allowance pays for. An omitted field matches everything.", []field{
			{name: "services", many: true, doc: "Services.", noun: "services"},
			{name: "usage", many: true, doc: "Usage components.", noun: "usage components"},
			{name: "zones", many: true, doc: "Zones of destinations.", noun: "zones"},
			{name: "windows", many: true, doc: "Windows.", noun: "windows"},
		}},
		{"threshold", "Raises an event when a value is crossed.", []field{
			{name: "name", required: true, doc: "The event's name.", noun: "name"},
			{name: "on", required: true, doc: "An allowance, a usage component, or money.", noun: "watched balance"},
			{name: "metric", form: choice, required: true, choices: []string{"left", "used-percent", "used"}, doc: "The measure that is compared with value.", noun: "metric"},
			{name: "value", form: threshold, required: true, doc: "A quantity, or a percentage for used-percent.", noun: "value"},
			{name: "recurring", form: yesNo, doc: "Fires again in each period. Default: fires once.", noun: "recurrence"},
			{name: "actions", form: record, of: "action", many: true, doc: "Actions to run when it fires.", noun: "action"},
		}},
		{"action", "An action of a threshold.", []field{
			{name: "do", form: choice, required: true, choices: []string{"credit", "debit", "reset", "profile"}, doc: "The action.", noun: "action"},
			{name: "balance", doc: "An allowance, or money.", noun: "balance"},
			{name: "amount", form: measure, doc: "The quantity to credit or debit.", noun: "amount"},
			{name: "profile", doc: "The profile to switch to.", noun: "profile"},
		}},
	}
}

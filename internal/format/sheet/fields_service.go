package sheet

func profileFields(own bool) []field {
	limit, interim := "Maximum number of concurrent sessions.", "Interval between Interim-Updates, at least 60s."
	if own {
		limit += " Default: 1."
		interim += " Default: 5m, or a third of reservation.ttl if that is shorter."
	}
	return []field{
		{name: "up", form: speed, doc: "Upload speed. Default: no limit.", noun: "upload speed"},
		{name: "down", form: speed, doc: "Download speed. Default: no limit.", noun: "download speed"},
		{name: "pool", doc: "Address pool.", noun: "address pool"},
		{name: "session_limit", form: count, filled: own, doc: limit, noun: "session limit"},
		{name: "interim", form: span, filled: own, doc: interim, noun: "reporting interval"},
		{name: "garden", doc: "Walled garden: the name of a filter, address list or set on the NAS.", noun: "walled garden"},
		{name: "bar_zones", many: true, doc: "Zones that cannot be called.", noun: "barred zones"},
		{name: "bar_service", form: yesNo, doc: "Refuses new sessions.", noun: "barring"},
	}
}

func serviceTables() []table {
	named := append([]field{
		{name: "name", required: true, doc: "The name that switches refer to.", noun: "name"},
		{name: "service", doc: "The service it applies to. Default: the main service.", noun: "service"},
	}, profileFields(false)...)
	return []table{
		{"profile", "Network settings sent to the NAS.", profileFields(true)},
		{"named_profile", "A profile that a switch or an action names.", named},
		{"switch", "Selects a profile while all its conditions are met.", []field{
			{name: "when", form: record, of: "condition", many: true, required: true, doc: "The conditions.", noun: "condition"},
			{name: "profile", required: true, doc: "The profile.", noun: "profile"},
		}},
		{"condition", "A condition of a switch.", []field{
			{name: "kind", form: choice, required: true, choices: []string{"allowance-used", "balance-zero", "balance-negative", "overdue", "window", "turbo"},
				doc: "The condition. balance-negative means that offline credit is in use; meridian rate counts debt as offline credit.", noun: "kind"},
			{name: "allowance", doc: "For allowance-used: the allowance.", noun: "allowance"},
			{name: "window", doc: "For window: the window.", noun: "window"},
			{name: "days", form: count, doc: "For overdue: days since the due date.", noun: "days"},
		}},
		{"reservation", "The balance reserved for a metered session.", []field{
			{name: "quota", form: measure, doc: "The quantity reserved at a time, in the main service's unit. Default: 100MB or 5m.", noun: "quota"},
			{name: "ttl", form: span, doc: "How long the reservation lasts after the last accounting request, 60s to 30d. Default: three interim intervals.", noun: "time to live"},
		}},
	}
}

func marketingTables() []table {
	return []table{
		{"promotion", "A discount or a bonus.", []field{
			{name: "id", required: true, doc: "Short name, unique in the offering.", noun: "id"},
			{name: "name", required: true, doc: "The name on the bill.", noun: "name"},
			namesField(),
			{name: "kind", form: choice, required: true,
				choices: []string{"discount", "trial", "top-up", "referral", "welcome", "loyalty", "cross-sell", "happy-hours", "birthday"}, doc: "The kind of promotion.", noun: "kind"},
			{name: "from", form: instant, doc: "Start. Default: no start.", noun: "start"},
			{name: "until", form: instant, doc: "End (exclusive). Default: never.", noun: "end"},
			{name: "applies", many: true, doc: "Names of the components it discounts. Default: all.", noun: "components"},
			{name: "amount", form: amount, doc: "Amount off each charge. It is prorated with a prorated fee.", noun: "amount off"},
			{name: "percent", form: percent, doc: "Percentage off each charge.", noun: "percentage off"},
			{name: "periods", form: count, doc: "Number of periods it lasts. Default: no limit.", noun: "number of periods"},
			{name: "part_period", form: choice, choices: []string{"counts", "extra"}, noun: "first part-period", absent: "counts",
				doc: "Whether a first part-period counts as one of the periods, or is discounted on top of them. Default: counts."},
			{name: "days", form: count, doc: "For birthday: its length. For referral and welcome: the wait after the new customer's first payment.", noun: "number of days"},
			{name: "window", doc: "For happy-hours: the window.", noun: "window"},
			{name: "with", many: true, doc: "For cross-sell: ids of offerings that the account must also have.", noun: "other offerings"},
			{name: "tenure", form: record, of: "tenure", many: true, doc: "For loyalty: tiers by months, ascending.", noun: "tier of tenure"},
			{name: "bonus", form: record, of: "bonus", many: true, doc: "For top-up, referral and welcome: tiers by amount, ascending.", noun: "tier of bonus"},
			{name: "gives", doc: "The allowance that receives the bonus. Default: the cash balance.", noun: "balance of the bonus"},
			{name: "budget", form: amount, doc: "Total budget for all customers. Default: no limit.", noun: "budget"},
			{name: "count", form: count, doc: "Total number of uses. Default: no limit.", noun: "limit of times"},
			{name: "per_person", form: count, doc: "Number of uses per account. Default: no limit.", noun: "limit for each person"},
			{name: "budget_per_person", form: amount, doc: "Budget per account. Default: no limit.", noun: "budget for each person"},
			{name: "order", form: count, doc: "Lower applies first.", noun: "order"},
			{name: "group", doc: "Only the best promotion of a group applies.", noun: "group"},
			{name: "exclusive", form: yesNo, doc: "Never combined with other promotions.", noun: "exclusiveness"},
			{name: "term", form: record, of: "term", doc: "With offer: replaces the offering's minimum term.",
				noun: "minimum term"},
			{name: "offer", form: record, of: "offer", noun: "offer",
				doc: "Who gets it with a sale or a plan change. Default: it applies to every subscriber."},
		}},
		{"offer", "Who gets a promotion. All conditions must hold on the day of the order.", []field{
			{name: "to", form: choice, required: true, choices: []string{"anyone", "new-customers"}, doc: "The audience.", noun: "audience"},
			{name: "segments", many: true, doc: "Segments of customers. Default: all.", noun: "segments"},
			{name: "regions", many: true, doc: "Regions. Default: all.", noun: "regions"},
			{name: "code", doc: "A code that the customer must give, in any letter case.", noun: "code"},
			{name: "from", form: instant, doc: "It is offered from then. Default: at once.", noun: "start"},
			{name: "until", form: instant, doc: "It is no longer offered from then. Those who have it keep it.", noun: "end"},
			{name: "budget", form: amount, doc: "The most that is promised to all customers, in all offerings with this promotion's id. Default: no limit.", noun: "budget"},
		}},
		{"tenure", "A loyalty tier.", []field{
			{name: "months", form: count, required: true, doc: "Months as a customer from which it applies.", noun: "months"},
			{name: "percent", form: percent, required: true, doc: "The discount.", noun: "percentage off"},
		}},
		{"bonus", "A bonus tier for a top-up or a new customer's first payment.", []field{
			{name: "from", form: amount, required: true, doc: "The smallest payment in this tier.", noun: "minimum top-up"},
			{name: "amount", form: amount, doc: "A fixed bonus.", noun: "amount"},
			{name: "percent", form: percent, doc: "A bonus as a percentage of the payment.", noun: "part"},
		}},
		{"eligibility", "Who may buy the offering. An omitted field matches everyone.", []field{
			{name: "regions", many: true, doc: "Regions.", noun: "regions"},
			{name: "segments", many: true, doc: "Segments of customers.", noun: "segments"},
			{name: "customer_types", form: choice, many: true, choices: []string{"person", "company"}, doc: "Types of customer.", noun: "customer types"},
			{name: "channels", many: true, noun: "channels",
				doc: "Channels of sale, such as office and self-care. Default: all but self-care."},
			{name: "from", form: instant, doc: "Sale begins.", noun: "start of sale"},
			{name: "until", form: instant, doc: "Sale ends, exclusive.", noun: "end of sale"},
		}},
	}
}

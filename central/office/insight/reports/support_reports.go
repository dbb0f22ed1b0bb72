package reports

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

const ticketDimensions = "queue category priority channel employee region branch day month"

// ticketFacts has the tickets of which an instant is in the period.
func ticketFacts(instant string, numbers columns) fact {
	region := `coalesce(nullif(` + corerows.AccountRegion(`x.account`) + `, ''),
		(SELECT min(s.home) FROM published.accounts AS o JOIN published.subscriptions AS s ON s.account = o.id WHERE o.customer = x.customer), '')`
	const branch = `coalesce((SELECT min(b.branch) FROM published.accounts AS o JOIN branch_accounts AS b ON b.account = o.id
		WHERE o.customer = x.customer AND x.account IN ('', o.id)), '')`
	return fact{from: `tickets AS x`, where: inTimes(instant),
		columns: columns{"day": dayOf(instant), "region": region, "branch": branch, "customer": `x.customer`,
			"queue": `x.queue`, "category": `x.category`, "priority": `x.priority`, "channel": `x.channel`, "employee": `x.assignee`}}.with(numbers)
}

func ticketsReport() definition {
	return definition{name: "tickets", title: web.Mark("Ticket volume"),
		text: web.Mark("Tickets opened and closed in the period. Of those opened: " +
			"how many are still open, and how many were reopened. A ticket counts for its present queue, category and assignee."),
		central: true, dimensions: ticketDimensions, by: "category",
		facts: []fact{
			ticketFacts(`x.created_at`, columns{"opened": `1`, "still_open": oneIf(`x.closed_at IS NULL`), "reopened": oneIf(`x.reopened > 0`)}),
			ticketFacts(`x.closed_at`, columns{"closed": `1`}),
		},
		measures: []measure{
			total("opened", web.Mark("Opened"), countKind), total("closed", web.Mark("Closed"), countKind),
			total("still_open", web.Mark("Still open"), countKind), total("reopened", web.Mark("Reopened"), countKind),
		},
	}
}

func slaReport() definition {
	numbers := columns{"tickets": `1`, "breached": oneIf(`x.response_breached OR x.resolution_breached`)}
	for clock, end := range map[string]string{"response": `x.responded_at`, "resolution": `x.closed_at`} {
		done, breached := end+` IS NOT NULL`, `x.`+clock+`_breached`
		numbers[clock+"_kept"], numbers[clock+"_decided"] = oneIf(done+` AND NOT `+breached), oneIf(done+` OR `+breached)
		numbers[clock+"_done"], numbers[clock+"_seconds"] = oneIf(done), only(done, unixOf(end)+` - `+unixOf(`x.created_at`))
	}
	return definition{name: "sla", title: web.Mark("SLA compliance"),
		text: web.Mark("Tickets opened in the period. The shares leave out clocks that are still running within " +
			"their target. The average times are elapsed time, including nights and waiting for the customer."),
		central: true, dimensions: ticketDimensions, by: "queue", facts: []fact{ticketFacts(`x.created_at`, numbers)},
		measures: []measure{
			total("tickets", web.Mark("Tickets"), countKind), total("breached", web.Mark("With a breach"), countKind),
			ratio("response_met", web.Mark("Answered in time"), percentKind, `response_kept`, `response_decided`),
			ratio("resolution_met", web.Mark("Resolved in time"), percentKind, `resolution_kept`, `resolution_decided`),
			ratio("response_time", web.Mark("Time to first response"), secondsKind, `response_seconds`, `response_done`),
			ratio("resolution_time", web.Mark("Time to close"), secondsKind, `resolution_seconds`, `resolution_done`),
		},
	}
}

func satisfactionReport() definition {
	return definition{name: "satisfaction", title: web.Mark("Customer satisfaction"),
		text: web.Mark("Survey answers for the tickets closed in the period. " +
			"A score of 4 or 5 is satisfied, and 1 or 2 is dissatisfied. CSAT is the satisfied share of the answers."),
		central: true, dimensions: ticketDimensions, by: "employee",
		// A rated ticket that was reopened keeps counting, or the worst scores would drop out.
		facts: []fact{ticketFacts(`coalesce(x.closed_at, x.rated_at)`, columns{"closed": `1`, "answers": oneIf(`x.rating > 0`),
			"satisfied": oneIf(`x.rating >= 4`), "dissatisfied": oneIf(`x.rating IN (1, 2)`)})},
		measures: []measure{
			total("answers", web.Mark("Answers"), countKind), ratio("answer_rate", web.Mark("Share who answered"), percentKind, `answers`, `closed`),
			total("satisfied", web.Mark("Satisfied"), countKind), total("dissatisfied", web.Mark("Dissatisfied"), countKind),
			ratio("csat", web.Mark("CSAT"), percentKind, `satisfied`, `answers`),
		},
	}
}

func terminationsReport() definition {
	ended := fact{where: inMicros(`x.ended`), columns: columns{"day": dayOfMicros(`least(x.ended, @end_us)`), "region": `x.home`, "services": `1`}}
	own := ended.join(leavings() + ` AS x`).with(ofService()).with(columns{"reason": `x.reason`})
	former := ended.join(`published.former_services AS x`).with(ofService()).
		with(columns{"source": importedSource, "branch": `x.branch`})
	return definition{name: "terminations", title: web.Mark("Termination reasons"),
		text: web.Mark("Services that ended in the period, by the reason recorded. " +
			"A prepaid service that stays unpaid counts once, on the day from which it counts as left."),
		dimensions: "reason region branch offering day month", by: "reason", per: "customer",
		facts:    []fact{own, former},
		measures: []measure{total("services", web.Mark("Services"), countKind), customers("customers", web.Mark("Customers"), `TRUE`)},
	}
}

func isTicketChoice(key string) bool { return key == tickets.Queue || key == tickets.Category }

// addChoiceNames names the rows' queues and categories.
func (p *plan) addChoiceNames(ctx context.Context, tx store.Tx, rows []row) error {
	for _, key := range p.keys {
		if !isTicketChoice(key) {
			continue
		}
		choices, err := tickets.Choices(ctx, tx, key)
		if err != nil {
			return err
		}
		names := map[string]string{}
		for _, c := range choices {
			names[c.ID] = c.Name
		}
		for _, r := range rows {
			r[key+nameSuffix] = names[r[key]]
		}
	}
	return nil
}

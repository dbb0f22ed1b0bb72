package mutation

// Table lists the mutations. Seeds are rewritten by
//
//	go test ./internal/testkit/sim/mutation -search 500 -update
func Table() []Mutation {
	return []Mutation{
		{
			Name: "counter-down", Breaks: "a session's counters never go down", Seed: 1, Caught: "V",
			Edits: []Edit{
				{"edge/session/session.go", "	if !newer {\n		return old, true\n	}", "	if !newer {\n		return reported, true\n	}"},
				{"edge/session/counter/counter.go", "<= 0:\n		return d.total, false", "<= 0:\n		return value, false"},
				{"edge/session/counter/guard.go", "	case added == 0:\n", "	case read < c.total:\n		return read, 0\n	case added == 0:\n"},
			},
		},
		{
			Name: "skip-dedup", Breaks: "a report that comes again after its session was closed is found to be its", Seed: 1, Caught: "V2",
			Edits: []Edit{{"edge/fsm/accounting.go", "if session.SameStart(start, r.Start()) && (", "if sess.Open && session.SameStart(start, r.Start()) && ("}},
		},
		{
			Name: "tombstone-evicted-early", Breaks: "closed sessions are remembered for the tombstones' life", Seed: 6, Caught: "V2",
			Edits: []Edit{{"edge/fsm/timers.go", "sess.Seen+86400) + s.Policy.TombstoneLife", "sess.Seen+86400) + 2*86400"}},
		},
		{
			Name: "ack-before-commit", Breaks: "a report is acknowledged after a majority has it", Seed: 17, Caught: "V3",
			Edits: []Edit{{"internal/testkit/sim/region.go", "return command.Result{}, errCrashed // before a majority had it", "return command.Result{}, nil"}},
		},
		{
			Name: "lease-by-time-at-edge", Breaks: "no timeout takes a lease back: the edge returns nothing that it was not asked for", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/apply.go", "	s.Mode, s.ModeSince = c.Mode, s.Now\n", `	s.Mode, s.ModeSince = c.Mode, s.Now
	for _, b := range s.buckets.sorted() {
		if c.Mode == command.Isolated {
			b.ReclaimTo = b.X + b.Available()
			s.settle(b)
		}
	}
`}},
		},
		{
			Name: "lease-by-time-at-centre", Breaks: "what a region has and has not returned is not the centre's to grant", Seed: 1, Caught: "panic",
			Edits: []Edit{{"central/core/buckets/buckets.go", "	grant := min(amount, free, MaxTotal-l.Totals.G)", "	grant := min(amount, free+l.Totals.Out(), MaxTotal-l.Totals.G)"}},
		},
		{
			Name: "grant-twice", Breaks: "a payment is granted once", Seed: 1, Caught: "panic",
			Edits: []Edit{{"central/core/buckets/claims.go", "		if granted > 0 {\n", "		home.Totals.G += granted\n		if granted > 0 {\n"}},
		},
		{
			Name: "claim-passed-over", Breaks: "claims are served before anything is granted", Seed: 1, Caught: "auditor",
			Edits: []Edit{
				{"central/core/buckets/claims.go", "		n := min(free, c.Open())\n", "		n := min(free, c.Open()/2)\n"},
				{"central/core/buckets/buckets.go", "	free -= s.OpenClaims()\n", ""},
			},
		},
		{
			Name: "claim-not-reclaimed", Breaks: "what a claim lacks is asked back from the regions", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"central/core/buckets/claims.go", "	lack := s.OpenClaims() - s.OpenExcess()\n", "	lack := 0 * s.OpenClaims()\n"}},
		},
		{
			Name: "claim-served-twice", Breaks: "what serves a claim is debited once", Seed: 1, Caught: "V1",
			Edits: []Edit{{"central/core/buckets/claims.go", "	s.Debited += amount\n", "	s.Debited += amount\n	s.Credited += amount\n"}},
		},
		{
			Name: "reclaim-ignores-holds", Breaks: "the edge returns what is neither held nor used", Seed: 3, Caught: "panic",
			Edits: []Edit{{"edge/balance/balance.go", "max(min(b.ReclaimTo-b.X, b.Available()), 0)", "max(min(b.ReclaimTo-b.X, b.Available()+b.H), 0)"}},
		},
		{
			Name: "reclaim-unrecorded", Breaks: "what is returned is an entry", Seed: 1, Caught: "V1",
			Edits: []Edit{{"edge/fsm/reserve.go", "Kind: journal.KindReturned, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n}", "Kind: journal.KindReturned, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n / 2}"}},
		},
		{
			Name: "taken-in-regranted", Breaks: "what a region took in, as a bonus is, is never granted", World: Trade, Seed: 1, Caught: "V1",
			Edits: []Edit{{"central/core/buckets/buckets.go", "money.Amount(s.Leases[i].Totals.X))\n		}", "money.Amount(s.Leases[i].Totals.X+s.Leases[i].Totals.T))\n		}"}},
		},
		{
			Name: "borrowed-regranted", Breaks: "what a region lent is never granted", Seed: 1, Caught: "V1",
			Edits: []Edit{{"central/core/buckets/buckets.go", "money.Amount(s.Leases[i].Totals.X))\n		}", "money.Amount(s.Leases[i].Totals.X+s.Leases[i].Totals.B))\n		}"}},
		},
		{
			Name: "spent-regranted", Breaks: "what a region spent or took in is never granted again", Seed: 1, Caught: "V1",
			Edits: []Edit{{"central/core/buckets/buckets.go", "money.Amount(s.Leases[i].Totals.X))\n		}", "money.Amount(s.Leases[i].Totals.X+s.Leases[i].Totals.S))\n		}"}},
		},
		{
			Name: "hold-forgotten-at-close", Breaks: "a session's hold is released when it ends", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/accounting.go", "	s.releaseHold(&sess.Hold, sess.Account)\n", ""}},
		},
		{
			Name: "hold-captured-twice", Breaks: "what was held for a session is captured once", Seed: 1, Caught: "panic",
			Edits: []Edit{{"edge/fsm/charge.go", "		h.Amount -= n\n", ""}},
		},
		{
			Name: "hold-forgotten-at-expiry", Breaks: "a reservation that no Start adopts gives back what it held", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/reserve.go", "		s.releaseHold(&r.Hold, sub.Account)\n	}\n}", "	}\n}"}},
		},
		{
			Name: "cursor-lost", Breaks: "the cursor moves in the transaction that takes the entries", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"central/core/regions/ingest.go", "r.Seq, a.last(), a.hashAt(a.last())); err != nil {", "r.Seq, r.Seq, r.Hash); err != nil {"}},
		},
		{
			Name: "batch-taken-twice", Breaks: "entries below the cursor are compared and not taken again", Seed: 3, Caught: "auditor",
			Edits: []Edit{{"central/core/regions/ingest.go", "	skip := r.Seq + 1 - a.first\n", "	skip := uint64(0)\n"}},
		},
		{
			Name: "cut-lost-at-failover", Breaks: "what is not cut is in the snapshot", Seed: 1, Caught: "V",
			Edits: []Edit{{"edge/fsm/dump_sessions.go", "int64{sess.Seen, sess.Uncut, ", "int64{sess.Seen, 0, "}},
		},
		{
			Name: "pending-lost-at-failover", Breaks: "what is charged and not cut is in the snapshot", Seed: 1, Caught: "V",
			Edits: []Edit{{"edge/fsm/dump_sessions.go", "appendParts(w, sess.Pending)", "appendParts(w, nil)"}},
		},
		{
			Name: "effect-lost-at-failover", Breaks: "a queued Disconnect outlives the leader", Seed: 4, Caught: "V6",
			Edits: []Edit{{"edge/fsm/dump_sessions.go", "		s.lineUp(e)\n", "		_ = e\n"}},
		},
		{
			Name: "period-lost-at-failover", Breaks: "a period is paid once", Seed: 1, Caught: "V6",
			Edits: []Edit{{"edge/fsm/dump_subscribers.go", "	sub.Contract.Append(w)\n", "	(&contract.State{Activated: sub.Contract.Activated, Bought: sub.Contract.Bought}).Append(w)\n"}},
		},
		{
			Name: "time-by-one-clock", Breaks: "one wrong clock moves no region's time", Seed: 4, Caught: "early",
			Edits: []Edit{{"edge/fsm/apply.go", "clocks[(len(clocks)-1)/2])", "clocks[len(clocks)-1])"}},
		},
		{
			Name: "time-stands-after-failover", Breaks: "region time goes on when a clock that was behind is right again", Seed: 4, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/clock.go", "max(median, now), passed", "median, passed"}},
		},
		{
			Name: "feed-number-skipped", Breaks: "the next number of the feed is applied and no other", Seed: 1, Caught: "auditor",
			Edits: []Edit{
				{"edge/fsm/feed.go", "row.Number <= row.Skipped || row.Number-row.Skipped != s.FeedVersion+1 || s.Epoch == 0", "s.Epoch == 0"},
			},
		},
		{
			Name: "order-run-twice", Breaks: "an order that waited is carried out once", Seed: 2, Caught: "V9",
			Edits: []Edit{{"edge/fsm/await.go", "	s.unawait(id)\n	s.executeOrder(o.Order)\n", "	s.executeOrder(o.Order)\n"}},
		},
		{
			Name: "slot-lost", Breaks: "a session takes the slot that its login reserved, and gives it back", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/reserve.go", "	delete(s.reservations, r.Key)\n	sub := s.subscriptions.get(r.Subscription)\n	sub.unreserve(r)\n", "	delete(s.reservations, r.Key)\n	sub := s.subscriptions.get(r.Subscription)\n"}},
		},
		{
			Name: "overrun-unrecorded", Breaks: "usage that nothing can pay is priced in full and recorded", Seed: 1, Caught: "V2",
			Edits: []Edit{{"edge/fsm/till.go", "		s.overrun(sess, o, o.meters[i], r.Unpaid, r.Overrun)\n", ""}},
		},
		{
			Name: "rounding-lost-at-cut", Breaks: "a session's price is rounded once, not at each cut", Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/rated.go", "		p.before, p.drawn, p.uses", "		p.tally.Rem = 0\n		p.before, p.drawn, p.uses"}},
		},
		{
			Name: "borrowed-without-limit", Breaks: "B − P never exceeds the allowance", Seed: 4, Caught: "V4",
			Edits: []Edit{
				{"edge/balance/balance.go", "max(min(want, b.Allowance-b.Debt()), 0)", "want"},
				{"edge/fsm/till.go", "loan := b.Allowance - b.Debt(); loan > 0", "loan := b.Allowance; loan > 0"},
			},
		},
		{
			Name: "borrowed-unrecorded", Breaks: "what is borrowed is an entry", Seed: 1, Caught: "V1",
			Edits: []Edit{{"edge/fsm/charge.go", "Kind: journal.KindBorrowed, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n", "Kind: journal.KindBorrowed, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n / 2"}},
		},
		{
			Name: "repayment-forgotten", Breaks: "new credit repays what was borrowed first", Seed: 2, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/reserve.go", "	if n := b.RepayBut(s.deferred(b)); n > 0 {", "	if n := 0 * b.Debt(); n > 0 {"}},
		},
		{
			Name: "period-closed-early", Breaks: "a period is closed once every session that was online at its end is cut past it", Seed: 19, Caught: "V2",
			Edits: []Edit{{"edge/fsm/watermark.go", "\tif len(s.behind) > 0 {\n", "\tif len(s.behind) < 0 {\n"}},
		},
		{
			Name: "no-logins-without-centre", Breaks: "who is known goes online whether the centre is there or not", Seed: 1, Caught: "V8",
			Edits: []Edit{{"edge/fsm/reserve.go", "	case s.BacklogUse() >= backlogFull:\n", "	case s.BacklogUse() >= backlogFull || s.Mode == command.Isolated:\n"}},
		},
		{
			Name: "no-cut-off-while-isolated", Breaks: "overrun is within its bound while the centre is away", World: Alone, Seed: 9, Caught: "V4",
			Edits: []Edit{{"edge/fsm/reserve.go", "	if !sess.Disconnect {\n		s.beforeSession(sess)\n", "	if !sess.Disconnect && s.Mode != command.Isolated {\n		s.beforeSession(sess)\n"}},
		},
		{
			Name: "no-accounting-without-centre", Breaks: "reports are taken up to the backlog's bound", Seed: 2, Caught: "V8",
			Edits: []Edit{{"edge/fsm/accounting.go", "	if s.backlogAt(backlogReserve) {\n", "	if s.backlogAt(backlogReserve) || s.BacklogAge() > 60 {\n"}},
		},
		{
			Name: "order-of-ended-epoch", Breaks: "an order is carried out in the epoch that it was placed in", World: Disks, Seed: 1, Caught: "V9",
			Edits: []Edit{{"edge/fsm/feed.go", "|| max(o.Epoch, 1) != s.Epoch {", "|| false {"}},
		},
		{
			Name: "new-epoch-without-suspense", Breaks: "what an ended epoch had is in suspense until two persons release it", World: Disks, Seed: 282, Caught: "V",
			Edits: []Edit{{"central/core/buckets/buckets.go", "\t\t\tsum, err = money.Add(sum, money.Amount(s.Leases[i].Released))\n", "\t\t\tsum, err = money.Add(sum, money.Amount(s.Leases[i].Released+s.Leases[i].Suspense()))\n"}},
		},
		{
			Name: "charged-periods-forgotten", Breaks: "a new epoch charges no period that the one before charged", World: Disks, Seed: 1, Caught: "paid for a day",
			Edits: []Edit{{"central/core/regions/opening.go", "Charged: ContractFees(sub, fees[sub.ID]), Given", "Charged: feedrow.FeesOf(fees[\"\"]), Given"}},
		},
		{
			Name: "debt-of-ended-epoch-forgotten", Breaks: "what an ended epoch had lent is owed", World: Disks, Seed: 20, Caught: "auditor",
			Edits: []Edit{{"central/core/regions/closing.go", "\tif !ok {\n\t\treturn nil, nil", "\tif ok || !ok {\n\t\treturn nil, nil"}},
		},
		{
			Name: "session-of-ended-epoch-charged", Breaks: "a session that began before the epoch serves is not charged from its first octet again", World: Disks, Seed: 1, Caught: "V",
			Edits: []Edit{{"edge/fsm/epoch.go", "\treturn r.Start() < s.Since || s.seconds() >= s.Since && s.seconds()-r.Seconds < s.Since", "\treturn false"},
				{"edge/fsm/epoch_sessions.go", "sess.Subscription != \"\" && sess.CutMeter.Event < s.Since", "false"}},
		},
		{
			Name: "lease-rows-begin-anew", Breaks: "a lease's rows go on in version over epochs", World: Disks, Seed: 1, Caught: "auditor",
			Edits: []Edit{{"central/core/buckets/buckets.go", "\t\t\tl.FeedVersion = max(l.FeedVersion, s.Leases[i].FeedVersion)", "\t\t\tl.FeedVersion = 0"}},
		},
		{
			Name: "parted-ledger-not-fenced", Breaks: "a ledger that parted from the accepted one spends nothing", World: Disks, Seed: 1, Caught: "auditor",
			Edits: []Edit{{"edge/uplink/uplink.go", "		u.behind = u.parted(u.hello.Epoch, r.Seq, acked)", "		u.behind, _ = nil, acked"}, {"edge/uplink/uplink.go", "		u.behind = u.parted(epoch, w.CursorSeq, acked)", "		u.behind = nil"}},
		},
		{
			Name: "serves-before-it-has-all", Breaks: "a new epoch serves nobody before it has each subscription's service", World: Disks, Seed: 1, Caught: "paid for a day",
			Edits: []Edit{{"edge/fsm/epoch.go", "\tif s.expected == s.services+1 {", "\tif s.expected != 0 || s.services > 0 {"}},
		},
		{
			Name: "late-entries-settled-twice", Breaks: "a late entry is settled once", World: Disks, Seed: 2, Caught: "settle",
			Edits: []Edit{{"central/core/regions/late_run.go", "SettleLate(ctx, w.entries)", "SettleLate(ctx, w.entries[:0])"}},
		},
		{
			Name: "late-loan-asked-twice", Breaks: "what late entries tell was lent is asked back once", World: Disks, Seed: 4, Caught: "auditor",
			Edits: []Edit{{"central/core/regions/late_settle.go", "b.lent = b.pool+due, b.in+due, b.lent+due", "b.lent = b.pool+due, b.in+due, b.lent+2*due"}},
		},
		{
			Name: "late-copy-that-parts-taken", Breaks: "late entries follow the last accepted one by their chain", World: Disks, Seed: 2, Caught: "forged copy",
			Edits: []Edit{{"central/core/regions/late_take.go", "	if before != b.Previous {\n", "	if before != b.Previous && b.First == 0 {\n"}},
		},
		{
			Name: "late-answer-to-the-next-epochs-order", Breaks: "an order that was carried over is carried out by the next epoch alone", World: Disks, Seed: 9, Caught: "auditor",
			Edits: []Edit{
				{"central/core/orders/service.go", " && max(o.Epoch, 1) == epoch {", " && epoch > 0 {"},
				{"central/core/orders/executed.go", " && max(found[i].Epoch, 1) == epoch {", " && epoch > 0 {"},
			},
		},
		{
			Name: "released-before-late-entries", Breaks: "nothing is given back before the late entries that were approved are settled", World: Disks, Seed: 2, Caught: "are lost",
			Edits: []Edit{{"central/core/regions/closing.go", "	if err := s.lateFirst(ctx, tx, c); err != nil {\n", "	if err := s.lateFirst(ctx, tx, c); err != nil && c.Seq == 0 {\n"}},
		},
		{
			Name: "renewal-at-both-homes", Breaks: "a period that one home charged the next one does not charge", World: Homes, Seed: 38, Caught: "paid for a day",
			Edits: []Edit{{"edge/fsm/home.go", "\tsub.Contract.Moving().Append(w)\n", "\t(&contract.State{}).Append(w)\n"}},
		},
		{
			Name: "released-and-served", Breaks: "a home that released a subscription does not serve it", World: Homes, Seed: 1, Caught: "is served by region",
			Edits: []Edit{{"edge/fsm/home.go", "subs {\n\t\ts.forgetSubscription(x)\n", "subs {\n\t\tx.keeps().move = nil\n"}},
		},
		{
			Name: "family-left-behind", Breaks: "an account moves with all that it has", World: Homes, Seed: 1, Caught: "is served by region",
			Edits: []Edit{{"edge/fsm/home.go", "subs {\n\t\ts.forgetSubscription(x)\n", "subs {\n\t\tif x == subs[0] {\n\t\t\ts.forgetSubscription(x)\n\t\t}\n"}},
		},
		{
			Name: "lease-not-returned", Breaks: "a home that gives a subscription up returns its leases", World: Homes, Seed: 1, Caught: "auditor",
			Edits: []Edit{
				{"edge/fsm/home.go", "\t\tb.ReclaimTo = returnAll\n\t\ts.settle(b)\n", ""},
				{"central/core/regions/moved.go", "\t\t\tl.GiveUp()\n", "\t\t\tl.TakeUp()\n"},
			},
		},
		{
			Name: "budget-leased-whole", Breaks: "regions share a promotion's budget: none is leased the whole", World: Gifts, Seed: 1, Caught: "V1",
			Edits: []Edit{{"central/core/buckets/slices.go", "\t\tif _, err := s.Grant(l, first); err != nil {\n", "\t\tl.Totals.G = s.Credited\n\t\tif _, err := s.Grant(l, 0*first); err != nil {\n"}},
		},
		{
			Name: "promotion-not-drawn", Breaks: "what a promotion takes off is taken from its budget", World: Gifts, Seed: 1, Caught: "whose budget lost",
			Edits: []Edit{{"edge/fsm/fee_entries.go", "\ts.draw(sub, p.Offering, chargeRef(sub.ID, c), c.Off)\n", ""}},
		},
		{
			Name: "expiry-on-both-sides", Breaks: "what an ended epoch had of an allowance expires once, at the centre", World: Disks, Seed: 1, Caught: "panic",
			Edits: []Edit{{"central/core/buckets/lapse.go", "\tl.Released += n\n\tif !s.Given || n <= 0 {", "\tif !s.Given {\n\t\tl.Released += n\n\t}\n\tif !s.Given || n <= 0 {"}},
		},
		{
			Name: "expired-and-kept", Breaks: "what an edge writes off of an allowance is not there any more", World: Gifts, Seed: 1, Caught: "V1",
			Edits: []Edit{{"edge/fsm/allowance.go", "\tb.Expire(n)\n\ts.emit(journal.Entry{Kind: journal.KindExpired", "\ts.emit(journal.Entry{Kind: journal.KindExpired"}},
		},
		{
			Name: "transfer-credited-twice", Breaks: "what one account sends another has once", World: Trade, Seed: 1, Caught: "on their way",
			Edits: []Edit{{"central/core/payments/transfer.go", "Amount: o.Amount, Currency", "Amount: 2 * o.Amount, Currency"}},
		},
		{
			Name: "transfer-refused-and-credited", Breaks: "what was not taken from who sends it nobody is credited", World: Trade, Seed: 1, Caught: "on their way",
			Edits: []Edit{
				{"central/core/orders/transfer.go", "\t\tif a.Status == Executed {\n", "\t\tif a.Status != Open {\n"},
				{"central/core/orders/transfer.go", "\t\tcase o.Status != Executed:\n", "\t\tcase o.Status == Open:\n"},
			},
		},
		{
			Name: "transfer-takes-nothing", Breaks: "what one account sends is taken from it", World: Trade, Seed: 1, Caught: "V1",
			Edits: []Edit{{"edge/fsm/feed.go", "\t\tb.Cut(b.Charge(int64(o.Amount)))\n", "\t\tif o.To == \"\" {\n\t\t\tb.Cut(b.Charge(int64(o.Amount)))\n\t\t}\n"}},
		},
		{
			Name: "transfer-limit-ignored", Breaks: "an account sends no more in a day than it may", World: Trade, Seed: 1, Caught: "may be sent",
			Edits: []Edit{{"central/core/orders/transfer.go", "in.Amount <= s.Transfers.Day-sent", "in.Amount <= s.Transfers.Day-0*sent"}},
		},
		{
			Name: "bonus-for-a-transfer", Breaks: "promotions give nothing for money that another account sent", World: Trade, Seed: 1, Caught: "nobody paid in",
			Edits: []Edit{{"central/core/payments/transfer.go", "Opening: true", "Opening: false"}},
		},
		{
			Name: "newcomer-brings-at-once", Breaks: "a newcomer's payment brings something once it has stood", World: Trade, Seed: 1, Caught: "has to stand",
			Edits: []Edit{{"edge/fsm/topup.go", "o.NotBefore+int64(p.Days)*86400", "o.NotBefore+0*int64(p.Days)"}},
		},
		{
			Name: "bonus-kept", Breaks: "with a payment goes back what it brought", World: Trade, Seed: 1, Caught: "came back",
			Edits: []Edit{{"edge/fsm/topup.go", "\t\tg.asked += ask\n", "\t\tg.asked += ask\n\t\task /= 2\n"}},
		},
		{
			Name: "bonus-taken-back-twice", Breaks: "of a bonus goes back what went back of the payment, and no more", World: Trade, Seed: 4, Caught: "auditor",
			Edits: []Edit{{"edge/fsm/topup.go", "ask := g.amount - keep - g.asked\n", "ask := g.amount - keep\n"}},
		},
		{
			Name: "bonus-forgotten-on-the-way", Breaks: "an account's next home knows what its payments brought", World: Trade, Seed: 1, Caught: "came back",
			Edits: []Edit{{"edge/fsm/home.go", "\tappendGifts(w, x.gifts)\n", "\tappendGifts(w, nil)\n"}},
		},
		{
			Name: "pack-sold-twice", Breaks: "a shop that asks again buys nothing more", World: Trade, Seed: 1, Caught: "V2",
			Edits: []Edit{{"edge/fsm/event.go", "first(eventsNAS, c.ID); have != nil", "first(eventsNAS, c.ID); false"}},
		},
		{
			Name: "pack-sold-at-both-homes", Breaks: "what may have been sold at the home before is not sold again", World: Trade, Seed: 1, Caught: "costs",
			Edits: []Edit{{"edge/fsm/event.go", "c.Event <= sub.seldom().arrived+clockAhead", "c.Event < 0"}},
		},
		{
			Name: "pack-not-given", Breaks: "a pack that is paid for is given", World: Trade, Seed: 1, Caught: "were sold",
			Edits: []Edit{{"edge/fsm/event.go", "\ts.bring(sub, o, i)\n", ""}},
		},
		{
			Name: "pack-given-twice", Breaks: "a pack brings its octets once", World: Trade, Seed: 1, Caught: "were sold",
			Edits: []Edit{{"edge/fsm/event.go", "\ts.bring(sub, o, i)\n", "\ts.bring(sub, o, i)\n\ts.bring(sub, o, i)\n"}},
		},
		{
			Name: "bonus-back-read-first", Breaks: "one home takes back of a bonus that another one gave, whose ledger is read later", World: Trade, Seed: 1, Caught: "V2",
			Edits: []Edit{{"internal/pure/verify/bonus.go", "	b.taken, b.back = w.here(), b.back.plus(e.Amount)\n", "	if b.at == \"\" {\n\t\tw.a.v2.fail(\"%s takes back what nobody gave\", w.here())\n\t}\n	b.taken, b.back = w.here(), b.back.plus(e.Amount)\n"}},
		},
		{
			Name: "order-that-came-back-is-twice", Breaks: "an order that was refused in its account's absence may be carried out there after its return", World: Trade, Seed: 330, Caught: "V9",
			Edits: []Edit{{"internal/pure/verify/totals.go", "before.region == now.region && !(before.refused && before.away)", "before.region == now.region"}},
		},
	}
}

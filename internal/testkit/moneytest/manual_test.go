package moneytest

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const manualDir = "../../../docs"

// workedExamples lists the examples of each page.
func workedExamples() map[string][]func(*example) {
	return map[string][]func(*example){
		"admin/backup.md":            {restoreLosesTheMorning},
		"admin/migration.md":         {waveOpensAPaidAccount},
		"admin/migration-dry-run.md": {takeoverInSeptember}, // it goes on to three later pages
		"admin/staff.md":             {paymentLimitOfAnAgent},
		"analysis/list-price.md":     {listPriceInMay},
		"analysis/reports.md":        {revenueOfMarch, recurringRevenueMoves, dailyFeeAsRecurringRevenue, earnedRevenue},
		"network/nas.md":             {volumeLimitAtLogin},
		"network/outages.md":         {creditForTwoHours},
		"network/troubleshooting.md": {unpaidLogin},
		"office/add-ons.md":          {addOnEndsWithPlan},
		"office/bank.md":             {transfersOfAStatement, transferForAnOldInvoice},
		"office/billing.md":          {runInvoicesAndHolds},
		"office/books.md":            {yearlyFeeInTheBooks, missingStatement, moveBetweenEntities},
		"office/bundles.md":          {partsOfABundle},
		"office/burstable.md":        {burstInApril},
		"office/cards.md":            {linkAfterCash},
		"office/cash-desk.md":        {shiftWithAShortage},
		"office/change-a-plan.md":    {changeInApril, whenAChangeStarts},
		"office/collections.md":      {lateFeeAfterAWeek},
		"office/connect.md":          {connectionInApril},
		"office/corrections.md":      {wrongYearIsCorrected},
		"office/customer-care.md":    {unpaidServiceResumes, nextBillsOfAChange},
		"office/customers.md":        {annLeeJoins},
		"office/discounts.md":        {tenPercentUntilJune},
		"office/invoices.md":         {creditNoteWithTax, refundOfACreditedFee, roundingLine, taxOfLines},
		"office/leads.md":            {adviceForAYear},
		"office/mass-changes.md":     {creditForMany, riseFromAnOldVersion, riseByUsage},
		"office/minimum-terms.md":    {decliningExitFee},
		"office/order-dates.md":      {earlierDates},
		"office/pauses.md":           {pauseInJuly},
		"office/plan-changes.md":     {yearIsCarriedOver, creditedFeeIsCarriedOver},
		"office/postpaid.md":         {limitOnUsage},
		"office/promotions.md":       {threeMonthsOff},
		"office/retiring-plans.md":   {taperedRise, rulesToRelax},
		"office/tariffs.md":          {usageBeyondTheAllowance},
		"office/tickets.md":          {disputeIsCredited},
	}
}

// pagesWithoutExamples lists the pages with a picture that have no amounts, or whose amounts another test checks.
func pagesWithoutExamples() []string {
	return []string{
		"network/moving-a-router.md", // it has only bytes, which TestARouterMovesWithItsSubscribers counts
		"office/orders.md",           // it has no amounts
		"start/branch-guide.md",      // internal/testkit/acceptance runs its commands
	}
}

//meridian:everyday
func TestEachTaskPageHasAWorkedExample(t *testing.T) {
	t.Parallel()
	picture, examples := regexp.MustCompile(`images/\S+\.png`), workedExamples()
	pages := 0
	err := fs.WalkDir(os.DirFS(manualDir), ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if !strings.HasSuffix(page, ".md") || !picture.MatchString(readPage(t, page)) {
			return nil
		}
		pages++
		if len(examples[page]) == 0 && !slices.Contains(pagesWithoutExamples(), page) {
			t.Errorf("docs/%s has a picture: add it to workedExamples, or to pagesWithoutExamples", page)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if pages == 0 {
		t.Error("no page of the manual has a picture")
	}
}

// TestWorkedExamples plays the manual's examples in one sandbox, whose clock goes from one day that an example waits for
// to the next. Only one example runs at a time. To play one page: -run WorkedExamples/office/cards.
func TestWorkedExamples(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2026, time.December, 27, 9, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/taxes", object{"code": "ZERO", "percent": "0%"})
	s.post("/v1/billing/settings", object{"scheduled": true})
	s.post("/v1/nas", object{
		"id": exampleNAS, "region": mainRegion, "address": s.host, "vendor": "mikrotik", "secret": forecastSecret,
	})

	var waiting []*example
	pages := workedExamples()
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		for _, play := range pages[page] {
			if e := startExample(t, s, page, play); e.waits() {
				waiting = append(waiting, e)
			}
		}
	}
	var now time.Time
	for len(waiting) > 0 {
		slices.SortStableFunc(waiting, func(a, b *example) int { return a.due.Compare(b.due) })
		e := waiting[0]
		if e.due.After(now) {
			s.t, now = t, e.due
			s.advance(object{"to": now.Format(time.RFC3339)})
		}
		e.resume <- struct{}{}
		if !e.waits() {
			waiting = waiting[1:]
		}
	}
	s.t = t
}

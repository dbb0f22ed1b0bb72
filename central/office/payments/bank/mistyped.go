package bank

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/bankfile"
	"meridian/internal/format/tabular"
)

// An invoice number that lacks a zero or its prefix may be any other number. So it is suggested, and never credited.

var (
	// A counter, perhaps after a year.
	typedNumber = regexp.MustCompile(`(?:(20\d\d)[\s\-/._–]{0,3})?(\d+)`)
	// Days, times, and amounts with cents.
	notNumber = regexp.MustCompile(`\b(20\d\d[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{2,4}|\d+[.,:]\d\d)\b`)
)

// guess is an invoice number that a text may mean.
type guess struct {
	number string
	marked bool // the text presents it as an invoice's, by a label, a prefix, a year or leading zeros
	prefix bool // the text has its series' letters
}

// guessInvoices completes each number in a text for each series. years are those to try if the text gives none.
func guessInvoices(text string, series []entities.NumberSeries, years []string) (out []guess) {
	const labelBytes = 60
	text = notNumber.ReplaceAllString(tabular.Clean(text), ";")
	for _, at := range typedNumber.FindAllStringSubmatchIndex(text, maxMentions) {
		before, digits, tried := text[max(at[0]-labelBytes, 0):at[0]], text[at[4]:at[5]], years
		if accountLabel.MatchString(before) {
			continue
		}
		if at[2] >= 0 {
			tried = []string{text[at[2]:at[3]]}
		}
		marked := at[2] >= 0 && at[3] < at[4] || digits[0] == '0' || invoiceLabel.MatchString(before)
		for _, s := range series {
			letters := bankfile.Compact(strings.ReplaceAll(s.Prefix, "{year}", ""))
			g := guess{prefix: letters != "" && strings.HasSuffix(bankfile.Compact(before), letters)}
			g.marked = marked || g.prefix
			numbers := numbersLike(&s, digits, tried)
			if at[3] == at[4] { // what looks like a year may begin the counter
				numbers = append(numbers, numbersLike(&s, text[at[0]:at[1]], years)...)
			}
			for _, g.number = range numbers {
				out = append(out, g)
			}
		}
	}
	return out
}

// numbersLike lists the issued numbers whose counter is digits, with any leading zeros or with one more zero inside.
func numbersLike(s *entities.NumberSeries, digits string, years []string) (out []string) {
	counters := []string{digits}
	for i := 1; i <= len(digits) && len(digits) == s.Digits-1; i++ {
		counters = append(counters, digits[:i]+"0"+digits[i:])
	}
	for _, counter := range slices.Compact(counters) {
		n, err := strconv.ParseInt(counter, 10, 64)
		for i := 0; i < len(years) && err == nil && n > 0 && n <= s.Last; i++ {
			out = append(out, fmt.Sprintf("%s%0*d", strings.ReplaceAll(s.Prefix, "{year}", years[i]), s.Digits, n))
		}
	}
	return slices.Compact(out)
}

// suggestMistyped lists the invoices that a text may mean. Those whose amount is the line's come first.
func (p *planner) suggestMistyped(ctx context.Context, l *line, text string) (out []Suggestion, _ error) {
	const most = 5
	year := midnight(l.Day).Year()
	guesses := guessInvoices(text, p.series, distinct([]string{strconv.Itoa(year), strconv.Itoa(year - 1), strconv.Itoa(p.Now().Year())}))
	if len(guesses) == 0 || l.Amount < 0 {
		return nil, nil
	}
	var numbers []string
	ranks := map[string]int{}
	for _, g := range guesses {
		if numbers = append(numbers, g.number); g.prefix {
			ranks[g.number] = 3
		} else if g.marked {
			ranks[g.number] = max(ranks[g.number], 1)
		}
	}
	found, err := invoices.ByNumbers(ctx, p.tx, distinct(numbers))
	rank := func(v *invoices.Invoice) int {
		switch n := ranks[v.Number]; {
		case v.Kind == invoices.KindCreditNote || v.Currency != l.Currency:
			return 0
		case v.Open == l.Amount:
			return n + 5
		case n > 0 && v.Open > 0:
			return n + 1
		default:
			return n
		}
	}
	slices.SortStableFunc(found, func(a, b invoices.Invoice) int { return cmp.Compare(rank(&b), rank(&a)) })
	for i := 0; i < min(len(found), most) && rank(&found[i]) > 0; i++ {
		out = append(out, Suggestion{Holder: Holder{Account: found[i].Account}, Why: "invoice", Invoice: found[i].Number,
			asked: found[i].Open, guessed: ranks[found[i].Number] == 0})
	}
	return out, err
}

package bank

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"meridian/central/office/billing/entities"
	"meridian/internal/format/tabular"
)

// mentions is what a payment's text may name.
type mentions struct {
	invoices []string // numbers with letters, which nothing else looks like
	numbered []string // numbers after a word for "invoice"
	accounts []string // words after a word for "account"
	bare     []string // other words with digits
	other    []string // numbers after a word such as "order"

	yielded []string // account numbers that the branch's contract numbers take precedence over

	branch string // to which our bank account belongs, if to any
	text   string
	quotes []quote // the old numbers in it; lookUp sets them
	logins []quote // and these
}

// maxMentions bounds the look-ups for one text.
const maxMentions = 40

const (
	wordPattern = `[\pL\d]+(?:[-/._,][\pL\d]+)*`
	// What may stand between a label and its number.
	labelEnd = `[\s.:#№=-]*(?:(?:number|nummer|no|nr|n|id|номер|رقم)[\s.:#№]+)?$`
)

var (
	word         = regexp.MustCompile(wordPattern)
	accountLabel = regexp.MustCompile(`(?i)(?:^|\PL)(?:account|acct|acc|a/c|customer|client|subscriber|kunden?(?:nr|nummer|konto)?|konto|klant(?:nr|nummer)?|` +
		`л/с(?:ч[её]?т?\pL*)?|л\.с|лс|лиц\pL*\.? ?сч\pL*|абонент\pL*|(?:ال|ل|لل)?(?:حساب|مشترك))` + labelEnd)
	invoiceLabel = regexp.MustCompile(`(?i)(?:^|\PL)(?:invoices?|inv|bill|rechnung\pL*|re|factu\pL+|faktur\pL+|сч[её]т\pL*|сч|(?:ال|لل)?فاتورة)` + labelEnd)
	otherLabel   = regexp.MustCompile(
		`(?i)(?:^|\PL)(?:order\pL*|ref\pL*|cheque|check|tel|phone|auftrag|заказ\pL*|п/п|тел|инн|акт\pL*|реестр\pL*|сумма)` + labelEnd)
	contractLabel = regexp.MustCompile(`(?i)(?:^|\PL)(?:contract|agreement|vertrag\pL*|umow\pL+|дог|договор\pL*|(?:ال|ل|لل)?عقد)` + labelEnd)
	// A label that touches its number, a number that touches the next word, and the start of an ISO 11649 reference.
	glued       = regexp.MustCompile(`(?i)(л/с|лс|account|حساب|\bRF\d\d)(\d{4})`)
	punctuation = regexp.MustCompile(`(\d[.,])(\pL)|(\pL[.,])(\d)`)
	amountOrDay = regexp.MustCompile(`^\d+[.,]\d|^\d+-\d\d$|^\d{1,4}[-/]\d\d?[-/]\d{1,4}$`)
	prefixParts = regexp.MustCompile(`\{year\}|[\pL\d]+`)
)

// seriesPattern finds the numbers of one series, however their separators are typed.
type seriesPattern struct {
	*regexp.Regexp
	prefix string
}

// patternsOf puts longer prefixes first, so that ACME-INV-1 is not taken for INV-1.
func patternsOf(series []entities.NumberSeries) (out []seriesPattern) {
	const separator = `[\s\-/._–]{0,3}`
	for _, s := range series {
		if !strings.ContainsFunc(strings.ReplaceAll(s.Prefix, "{year}", ""), unicode.IsLetter) {
			continue
		}
		parts := strings.Join(prefixParts.FindAllString(s.Prefix, -1), separator)
		pattern := fmt.Sprintf(`(?i)(?:^|\PL)%s%s(?P<counter>\d(?: ?\d){%d}\d*)`,
			strings.ReplaceAll(parts, "{year}", `(?P<year>\d{4})`), separator, max(s.Digits-1, 0))
		if re, err := regexp.Compile(pattern); err == nil {
			out = append(out, seriesPattern{re, s.Prefix})
		}
	}
	slices.SortStableFunc(out, func(a, b seriesPattern) int { return cmp.Compare(len(b.prefix), len(a.prefix)) })
	return out
}

// cutInvoices returns the invoice numbers in a text, and the text without them.
func cutInvoices(text string, patterns []seriesPattern) (numbers []string, rest string) {
	for _, p := range patterns {
		for _, m := range p.FindAllStringSubmatch(text, maxMentions) {
			prefix := p.prefix
			if year := p.SubexpIndex("year"); year > 0 {
				prefix = strings.ReplaceAll(prefix, "{year}", m[year])
			}
			numbers = append(numbers, prefix+strings.ReplaceAll(m[p.SubexpIndex("counter")], " ", ""))
		}
		text = p.ReplaceAllString(text, " ; ")
	}
	return numbers, text
}

func hasDigit(s string) bool  { return strings.ContainsFunc(s, unicode.IsDigit) }
func hasLetter(s string) bool { return strings.ContainsFunc(s, unicode.IsLetter) }

func mentionsIn(d *details, patterns []seriesPattern) (m mentions) {
	const shortest, labelBytes = 5, 60
	var text string
	m.text = tabular.Clean(d.Text)
	m.invoices, text = cutInvoices(tabular.Clean(d.Text), patterns)
	inReference, _ := cutInvoices(d.Reference, patterns)
	m.invoices = append(m.invoices, inReference...)
	text = punctuation.ReplaceAllString(glued.ReplaceAllString(text, "$1 $2"), "$1$3 $2$4")
	for _, at := range word.FindAllStringIndex(text, -1) {
		w, before := text[at[0]:at[1]], text[max(at[0]-labelBytes, 0):at[0]]
		if !hasDigit(w) || amountOrDay.MatchString(w) || len(m.invoices)+len(m.accounts)+len(m.numbered)+len(m.bare)+len(m.other) >= maxMentions {
			continue
		}
		if hasLetter(w) && len(w) >= shortest {
			m.invoices = append(m.invoices, strings.ToUpper(w))
		}
		switch {
		case accountLabel.MatchString(before):
			m.accounts = append(m.accounts, w)
		case invoiceLabel.MatchString(before):
			m.numbered = append(m.numbered, w)
		case len(w) < shortest:
		case otherLabel.MatchString(before):
			m.other = append(m.other, w)
		default:
			m.bare = append(m.bare, w)
		}
	}
	return m
}

// returnWords mark a debit that the bank has not flagged as a reversal, but that its text calls one.
var returnWords = regexp.MustCompile(`(?i)\b(return|refund|revers|chargeback|storn|r(ü|ue)ck(last|buch|überw|ueberw|` +
	`zahl|gabe)|retour|terugboek|erstattung)|возврат|استرداد|إرجاع|مرتجع`)

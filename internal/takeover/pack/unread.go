package pack

import (
	"regexp"
	"slices"

	"meridian/internal/format/tabular"
)

// Unread is a column that is not read, although it may hold money, a speed, a date or a status.
type Unread struct {
	Origin
	Header string
}

var (
	weightyHeader = regexp.MustCompile(`(?i)balanc|debt|credit|price|cost|fee|amount|sum|total|discount|tax|vat\b|` +
		`speed|rate|bps|bit|limit|date|until|expir|stat|active|block|abled|` +
		`баланс|долг|кредит|цена|сумм|скидк|скорост|дата|статус|رصيد|سعر|مبلغ|سرعة|تاريخ|حالة`)
	harmlessHeader = regexp.MustCompile(`(?i)^(id|comments?|notes?|remarks?|description|city|country|zip( code)?|router)$|login$|\bip$`)
	figure         = regexp.MustCompile(`^\PL*(\pL{1,3} )?\d[\d\s.,:/+TZkKmM-]*[\pL\p{Sc}/.%)]{0,7}$`)
)

// MayMatter reports whether a column may hold money, a speed, a date or a status, by its header and its first cells.
func MayMatter(header string, cells []string) bool {
	if harmlessHeader.MatchString(header) {
		return false
	}
	figures, values := 0, map[string]bool{}
	for _, cell := range cells {
		values[cell] = true
		if figure.MatchString(cell) {
			figures++
		}
	}
	const mostStatuses = 8
	likeStatus := len(values) > 1 && len(values) <= mostStatuses && len(cells) >= 2*len(values)
	return weightyHeader.MatchString(header) || 2*figures > len(cells) || likeStatus
}

func (p *Package) noteUnread(file string, r *tabular.Reader) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, header := range r.Ignored() {
		u := Unread{Origin{File: file, Line: r.HeaderLine()}, header}
		if !slices.Contains(p.unread, u) && MayMatter(header, r.Sample(header)) {
			p.unread = append(p.unread, u)
		}
	}
}

// Unread lists the columns of the files read so far that need a person's decision.
func (p *Package) Unread() []Unread {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.unread)
}

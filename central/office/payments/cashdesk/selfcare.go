package cashdesk

import (
	"context"
	"io"

	"meridian/central/base/store"
	"meridian/internal/web"
)

// Issuer returns who received a payment of any channel. For cash that a desk took, it is the payee and number of the
// paper receipt. For any other, it is the account's present legal entity and no number.
func Issuer(ctx context.Context, tx store.Tx, account, payment string) (_ Payee, number string, _ error) {
	found, err := readEntries(ctx, tx, `e.payment = $1 AND NOT e.reversal`, payment)
	if err != nil {
		return Payee{}, "", err
	}
	if len(found) > 0 {
		return found[0].Seller, found[0].Number, nil
	}
	payee, err := payeeOf(ctx, tx, account)
	return payee, "", err
}

// WriteSlip writes facts as a PDF in the layout of a cash receipt, in the direction of the context's language.
func WriteSlip(ctx context.Context, out io.Writer, title, notice string, facts []web.Fact) error {
	l := web.LocaleOf(ctx)
	s := &slip{language: l.Language, title: title, notice: notice}
	if l.RTL() {
		s.direction = "rtl"
	}
	if web.InSandbox(ctx) {
		s.sample = web.T(ctx, "Sample, not valid")
	}
	for i, f := range facts {
		if !f.Hide {
			s.lines = append(s.lines, slipLine{label: f.Label, value: f.Value.Text, strong: i == 0})
		}
	}
	return writePDF(ctx, out, s)
}

package layout

import (
	"slices"
	"strconv"

	"meridian/internal/format/pdf"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
)

const actMargin, actWidth = 20 * pdf.MM, 178 * pdf.MM

func actName(number string) string { return "Акт " + number }

// drawAct draws an act with the details of Article 9 of Federal Law 402-FZ. The law prescribes no layout.
func drawAct(w *pdf.Writer, d *Document) {
	s := begin(w, d, "ru", pdf.Layout{Top: 15 * pdf.MM, Bottom: 18 * pdf.MM})
	name, subject := actName(numbered(d.Number, d.Date)), "об оказании услуг"
	if d.Note {
		name, subject = "Корректировочный акт "+numbered(d.Number, d.Date), "об изменении стоимости услуг по акту "+numbered(d.Invoice.Number, d.Invoice.Date)
	}
	s.Paragraph(actMargin, actWidth, strong(14), name)
	s.Paragraph(actMargin, actWidth, plain(10), subject)
	s.Fill(actMargin, s.Y+3, actWidth, 1.2, ink)
	s.Y += 10

	parties := pdf.Table{X: actMargin - 2, Padding: 2, Widths: []float64{76, actWidth - 72}}
	add := func(label, value string) {
		if value != "" {
			parties.Rows = append(parties.Rows, pdf.Row{Cells: append(cells(plain(8.5), label), cells(strong(8.5), value)...)})
		}
	}
	add("Исполнитель:", joined(", ", identified(&d.Seller), d.Seller.Address))
	add("Заказчик:", joined(", ", identified(&d.Buyer), d.Buyer.Address))
	add("Основание:", d.contract())
	if !d.From.IsZero() {
		add("Период:", russianDay(d.From)+" – "+russianDay(d.To))
	}
	if d.Note {
		add("Причина:", d.Reason)
	}
	add("Валюта:", russianCurrency(d.Currency))
	s.Table(parties)
	s.Y += 8

	const half = actWidth/2 - 6
	summary := s.actSummary()
	seller := newFields(actMargin, half, 2.4, 7.5).text("ИСПОЛНИТЕЛЬ", strong(9)).text(d.Seller.Name, plain(8)).signWithPost("", "").text("М.П.", plain(7.5))
	buyer := newFields(actMargin+actWidth-half, half, 2.4, 7.5).text("ЗАКАЗЧИК", strong(9)).
		text(d.Buyer.Name, plain(8)).signWithPost("", "").text("М.П.", plain(7.5))
	s.tableAbove(s.actLines(), s.TextHeight(actWidth, plain(8.5), summary)+s.height(seller.Table, buyer.Table)+24)
	s.Y += 8
	s.Paragraph(actMargin, actWidth, plain(8.5), summary)
	s.Fill(actMargin, s.Y+6, actWidth, 1.2, ink)
	s.Y += 14
	s.beside(seller.Table, buyer.Table)
	s.numberPages(actMargin, pdf.Height-13*pdf.MM, actWidth, name)
}

func (s sheet) actLines() pdf.Table {
	titles := []string{"№", "Наименование услуг", "Кол-во", "Ед.", "Стоимость без НДС", "Ставка НДС", "Сумма НДС", "Стоимость с НДС"}
	if s.d.Note {
		titles[4], titles[6], titles[7] = "Изменение без НДС", "Изменение НДС", "Изменение с НДС"
	}
	t := pdf.Table{X: actMargin, Padding: 2.5, Grid: ink, Widths: []float64{22, actWidth - 310, 32, 34, 64, 38, 56, 64},
		Head: pdf.Row{Fill: tint, Cells: cells(aligned(strong(7), pdf.Center), titles...)}}
	body := plain(7.5)
	for i := range s.d.Lines {
		l := &s.d.Lines[i]
		t.Rows = append(t.Rows, pdf.Row{Cells: slices.Concat(cells(figure(body), strconv.Itoa(i+1)), cells(body, joined(", ", l.Text, l.Extent)),
			cells(figure(body), "1", unitName, s.amount(l.Net), s.russianRate(l.Rate), s.russianTax(l.Tax, l.Rate != ""), s.amount(l.Gross())))})
	}
	total := s.d.Total
	t.Rows = append(t.Rows, pdf.Row{Cells: append([]pdf.Cell{{Text: "Итого", Style: strong(7.5), Span: 4}},
		cells(figure(strong(7.5)), s.amount(total.Net), "", s.russianTax(total.Tax, s.d.hasRate()), s.amount(total.Gross()))...)})
	return t
}

func (s sheet) actSummary() string {
	d, sign := s.d, money.Amount(1)
	opening, closing := "Всего оказано услуг на сумму ",
		"Услуги оказаны полностью и в срок. Заказчик претензий по объёму, качеству и срокам оказания услуг не имеет."
	if d.Note {
		opening, closing = "Стоимость услуг увеличена на ", "Стороны согласны с изменением стоимости услуг."
	}
	if d.Credit {
		opening, sign = "Стоимость услуг уменьшена на ", -1
	}
	total, tax, words := d.Total.times(sign), noVAT, ""
	if d.hasRate() {
		tax = "в том числе НДС " + s.amount(total.Tax) + "\u00a0" + string(d.Currency)
	}
	if d.Currency == "RUB" {
		words = " (" + taxdoc.Roubles(total.Gross()) + ")"
	}
	return joined("\n", opening+s.amount(total.Gross())+"\u00a0"+string(d.Currency)+words+", "+tax+".", d.exemptions(), closing)
}

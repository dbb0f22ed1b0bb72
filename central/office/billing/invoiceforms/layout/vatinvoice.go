package layout

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/internal/format/pdf"
	"meridian/internal/pure/money"
)

// The page of a счёт-фактура lies on its side.
const (
	wideMargin = 10 * pdf.MM
	wideWidth  = pdf.Height - 2*wideMargin
	wideHalf   = wideWidth/2 - 8
	wideSecond = wideMargin + wideWidth - wideHalf
	formSize   = 7
)

// A line is one conventional unit of the classifier ОКЕИ.
const unitCode, unitName = "876", "усл. ед"

const decree = "Приложение № %d к постановлению Правительства Российской Федерации от 26 декабря 2011 г. № 1137\n" +
	"(в редакции постановления Правительства Российской Федерации от 23 января 2026 г. № 26)"

// drawVATInvoice draws a счёт-фактура or its correction. The universal forms УПД and УКД add a transfer document to them.
func drawVATInvoice(w *pdf.Writer, d *Document, universal bool) {
	s := begin(w, d, "ru", pdf.Layout{Landscape: true, Top: 10 * pdf.MM, Bottom: 12 * pdf.MM})
	name, title, correction, annex := "Счет-фактура", "Счет-фактура", "Исправление", 1
	status := "1 – счет-фактура и передаточный документ (акт); 2 – передаточный документ (акт)"
	if d.Note {
		name, title, correction, annex = "Корректировочный счет-фактура", "Корректировочный счет-фактура", "Исправление корректировочного счета-фактуры", 2
		status = "1 – корректировочный счет-фактура и соглашение (уведомление); 2 – соглашение (уведомление)"
	}
	s.Text(wideSecond, s.Y, wideHalf, aligned(plain(5.5), pdf.End), fmt.Sprintf(decree, annex))
	if universal {
		name = "Универсальный передаточный документ"
		if d.Note {
			name = "Универсальный корректировочный документ"
		}
		code := "2"
		if d.Taxed {
			code = "1"
		}
		s.Paragraph(wideMargin, wideWidth, strong(10), name+". Статус: "+code)
		s.Paragraph(wideMargin, wideWidth, plain(5.5), status)
		s.Y += 2
	}
	s.Paragraph(wideMargin, wideWidth*0.66, strong(10), title+" "+numbered(d.Number, d.Date)+" (1)")
	s.Paragraph(wideMargin, wideWidth, plain(formSize), correction+" № "+dash+" от "+dash+" (1а)")
	if d.Note {
		s.correctionParties()
	} else {
		s.invoiceParties(universal)
	}
	s.Y += 5

	columns := vatColumns(d.Note, universal)
	s.columnTitles(columns)
	signatures, transfer := s.signatures(), []pdf.Table(nil)
	if universal {
		transfer = s.transfer()
	}
	s.tableAbove(s.vatLines(columns), s.height(signatures...)+4)
	s.Y += 4
	s.beside(signatures...)
	if universal {
		s.Need(s.height(transfer...) + 6)
		s.Fill(wideMargin, s.Y+2, wideWidth, 1.2, ink)
		s.Y += 6
		s.beside(transfer...)
	}
	s.numberPages(wideMargin, pdf.Width-10*pdf.MM, wideWidth, name+" "+numbered(d.Number, d.Date))
}

const stateContract = "Идентификатор государственного контракта, договора (соглашения) (при наличии)"

func (s sheet) invoiceParties(universal bool) {
	d := s.d
	shipment, advance := actName(numbered(d.Number, d.Date)), "№ "+dash+" от "+dash
	if universal {
		shipment = "Универсальный передаточный документ " + numbered(d.Number, d.Date)
	}
	if d.Prepaid { // the accountant knows which payments and advance invoices it has
		advance = "№ __________ от __________"
	}
	seller := newFields(wideMargin, wideHalf, 132, formSize).add("Продавец", d.Seller.Name, "(2)").add("Адрес", d.Seller.Address, "(2а)").
		add("ИНН/КПП продавца", innKPP(&d.Seller), "(2б)").add("Грузоотправитель и его адрес", dash, "(3)").add("Грузополучатель и его адрес", dash, "(4)").
		add("К платежно-расчетному документу", advance, "(5)").add("Документ об отгрузке", shipment, "(5а)")
	buyer := newFields(wideSecond, wideHalf, 132, formSize).add("Покупатель", d.Buyer.Name, "(6)").add("Адрес", cmp.Or(d.Buyer.Address, dash), "(6а)").
		add("ИНН/КПП покупателя", cmp.Or(innKPP(&d.Buyer), dash), "(6б)").
		add("Валюта: наименование, код", russianCurrency(d.Currency), "(7)").add(stateContract, dash, "(8)")
	s.beside(seller.Table, buyer.Table)
	s.Y += 1
	s.Paragraph(wideMargin+1.2, wideWidth, plain(formSize),
		"К счету-фактуре (счетам-фактурам), выставленному (выставленным) при получении оплаты, частичной оплаты "+
			"или иных платежей в счет предстоящих поставок товаров (выполнения работ, оказания услуг), передачи имущественных прав "+
			advance+", исправление № "+dash+" от "+dash+" (5б)")
}

func (s sheet) correctionParties() {
	d := s.d
	s.Paragraph(wideMargin, wideWidth, plain(formSize), "к счету-фактуре (счетам-фактурам) "+
		numbered(d.Invoice.Number, d.Invoice.Date)+", с учетом исправления № "+dash+" от "+dash+" (1б)")
	seller := newFields(wideMargin, wideHalf, 132, formSize).add("Продавец", d.Seller.Name, "(2)").add("Адрес", d.Seller.Address, "(2а)").
		add("ИНН/КПП продавца", innKPP(&d.Seller), "(2б)").add("Валюта: наименование, код", russianCurrency(d.Currency), "(4)")
	buyer := newFields(wideSecond, wideHalf, 172, formSize).add("Покупатель", d.Buyer.Name, "(3)").add("Адрес", cmp.Or(d.Buyer.Address, dash), "(3а)").
		add("ИНН/КПП покупателя", cmp.Or(innKPP(&d.Buyer), dash), "(3б)").add(stateContract, dash, "(5)")
	s.beside(seller.Table, buyer.Table)
}

// column is a column of the form. Two neighbours may share a group's title.
type column struct {
	number, title, group string
	width                float64
}

// vatColumns leaves out columns 12 to 14, which are for traceable goods.
func vatColumns(note, universal bool) []column {
	const unit, origin = "Единица измерения", "Страна происхождения товара"
	var columns []column
	if universal {
		columns = append(columns, column{"А", "Код товара/ работ, услуг", "", 27})
	}
	name, kind := len(columns)+1, "1б"
	columns = append(columns, column{"1", "№ п/п", "", 18}, column{
		"1а", "Наименование товара (описание выполненных работ, оказанных услуг), имущественного права", "", 0,
	})
	if note {
		columns, kind = append(columns, column{
			"1б", "Показатели в связи с изменением стоимости отгруженных товаров (выполненных работ, оказанных услуг), переданных имущественных прав", "", 76,
		}), "1в"
	}
	columns = append(columns, []column{
		{kind, "Код вида товара", "", 25}, {"2", "код", unit, 20},
		{"2а", "условное обозна- чение (нацио- нальное)", unit, 33}, {"3", "Коли- чество (объем)", "", 28},
		{"4", "Цена (тариф) за единицу измерения", "", 54}, {"5", "Стоимость товаров (работ, услуг), имущественных прав без налога – всего", "", 58},
		{"6", "В том числе сумма акциза", "", 40}, {"7", "Нало- говая ставка", "", 33}, {"8", "Сумма налога, предъявляемая покупателю", "", 52},
		{"9", "Стоимость товаров (работ, услуг), имущественных прав с налогом – всего", "", 58},
		{"10", "цифро- вой код", origin, 25}, {"10а", "краткое наиме- нование", origin, 29},
		{"11", "Регистрационный номер декларации на товары или регистрационный номер партии товара, подлежащего прослеживаемости", "", 60},
	}...)
	rest := float64(wideWidth)
	for _, c := range columns {
		rest -= c.width
	}
	columns[name].width = rest
	return columns
}

// columnTitles draws the titles once. The following pages repeat only the columns' numbers.
func (s sheet) columnTitles(columns []column) {
	const pad, groupHeight, line = 1.5, 26, 0.5
	style, height := aligned(plain(5.5), pdf.Center), 0.0
	top := func(c column) float64 {
		if c.group == "" {
			return 0
		}
		return groupHeight
	}
	for _, c := range columns {
		height = max(height, top(c)+s.TextHeight(c.width-2*pad, style, c.title)+2*pad)
	}
	x := float64(wideMargin)
	s.Fill(x, s.Y-line, wideWidth, line, ink)
	s.Fill(x-line/2, s.Y, line, height, ink)
	for i, c := range columns {
		edge := 0.0
		if c.group != "" && columns[i+1].group == c.group {
			s.Text(x+pad, s.Y+pad, c.width+columns[i+1].width-2*pad, style, c.group)
			s.Fill(x, s.Y+groupHeight-line, c.width+columns[i+1].width, line, ink)
			edge = groupHeight
		}
		s.Text(x+pad, s.Y+top(c)+pad, c.width-2*pad, style, c.title)
		x += c.width
		s.Fill(x-line/2, s.Y+edge, line, height-edge, ink)
	}
	s.Y += height
}

// vatRow puts values into the columns with their numbers. The others get a dash.
func vatRow(columns []column, values map[string]string) (row pdf.Row) {
	for _, c := range columns {
		cell := pdf.Cell{Text: cmp.Or(values[c.number], dash), Style: figure(plain(formSize))}
		switch {
		case c.number == "1а":
			cell.Style = plain(formSize)
		case c.number == "1б" && values["1б"] != "":
			cell.Style = plain(formSize)
		case !slices.Contains([]string{"4", "5", "8", "9"}, c.number):
			cell.Style.Align = pdf.Center
		}
		row.Cells = append(row.Cells, cell)
	}
	return row
}

func (s sheet) vatLines(columns []column) pdf.Table {
	t := pdf.Table{X: wideMargin, Padding: 1.8, Grid: ink}
	for _, c := range columns {
		t.Widths, t.Head.Cells = append(t.Widths, c.width), append(t.Head.Cells, cells(aligned(plain(6), pdf.Center), c.number)...)
	}
	total := func(label string, sums Sums) {
		t.Rows = append(t.Rows, pdf.Row{Cells: slices.Concat(
			[]pdf.Cell{{Text: label, Style: strong(formSize), Span: slices.IndexFunc(columns, func(c column) bool { return c.number == "5" })}},
			cells(figure(strong(formSize)), s.amount(sums.Net)), []pdf.Cell{{Text: "Х", Style: aligned(plain(formSize), pdf.Center), Span: 2}},
			cells(figure(strong(formSize)), s.russianTax(sums.Tax, s.d.hasRate()), s.amount(sums.Gross())), []pdf.Cell{{Span: 3}})})
	}
	var up, down Sums
	for i := range s.d.Lines {
		l := &s.d.Lines[i]
		values := map[string]string{"1": strconv.Itoa(i + 1), "2": unitCode, "2а": unitName, "3": "1", "4": s.amount(l.Net), "5": s.amount(l.Net),
			"6": "без акциза", "7": s.russianRate(l.Rate), "8": s.russianTax(l.Tax, l.Rate != ""), "9": s.amount(l.Gross())}
		if s.d.Note {
			values = s.correctionValues(l, values)
			if l.Gross() > 0 {
				up = up.Plus(l.Sums)
			} else {
				down = down.Plus(l.times(-1))
			}
		}
		values["1а"] = joined(", ", l.Text, l.Extent)
		t.Rows = append(t.Rows, vatRow(columns, values))
	}
	if s.d.Note {
		total("Всего увеличение (сумма строк В)", up)
		total("Всего уменьшение (сумма строк Г)", down)
	} else {
		total("Всего к оплате (9)", s.d.Total)
	}
	return t
}

// correctionValues gives each column four lines: before, after, the increase and the decrease. A line keeps its number
// on the invoice.
func (s sheet) correctionValues(l *Line, line map[string]string) map[string]string {
	four := func(texts ...string) string { return strings.Join(texts, "\n") }
	change := func(of func(Sums) money.Amount) string {
		up, down := s.amount(of(l.Sums)), dash
		if l.Gross() <= 0 {
			up, down = dash, s.amount(-of(l.Sums))
		}
		return four(s.amount(of(l.Before)), s.amount(of(l.Before.Plus(l.Sums))), up, down)
	}
	values := map[string]string{
		"1б": four("А (до изменения)", "Б (после изменения)", "В (увеличение)", "Г (уменьшение)"),
		"4":  four(s.amount(l.Before.Net), s.amount(l.Before.Net+l.Net), "Х", "Х"),
		"5":  change(func(x Sums) money.Amount { return x.Net }),
		"6":  four(line["6"], line["6"], dash, dash),
		"8":  change(func(x Sums) money.Amount { return x.Tax }),
		"9":  change(Sums.Gross),
	}
	for _, number := range []string{"2", "2а", "3", "7"} {
		values[number] = four(line[number], line[number], "Х", "Х")
	}
	if l.Rate == "" {
		values["8"] = four(noVAT, noVAT, dash, dash)
	}
	if l.Corrects > 0 {
		values["1"] = strconv.Itoa(l.Corrects)
	}
	return values
}

func (s sheet) signatures() []pdf.Table {
	const third = wideWidth / 3
	registration := "(ОГРНИП и дата его присвоения)"
	if s.d.Seller.BranchCode == "" && s.d.Registration != "" {
		registration = s.d.Registration + " от ________\n" + registration
	}
	head := newFields(wideMargin, third+30, 100, formSize).sign("Руководитель организации или иное уполномоченное лицо", "", "(подпись)", "(ф.и.о.)")
	accountant := newFields(wideMargin+third-30, third+20, 90, formSize).sign("Главный бухгалтер или иное уполномоченное лицо", "", "(подпись)", "(ф.и.о.)")
	trader := newFields(wideMargin+2*third-70, third+92, 112, formSize).
		sign("Индивидуальный предприниматель или иное уполномоченное лицо", "", "(подпись)", "(ф.и.о.)", registration)
	return []pdf.Table{head.Table, accountant.Table, trader.Table}
}

// transfer is the part of УПД or УКД that makes it a primary accounting document.
func (s sheet) transfer() []pdf.Table {
	const (
		responsible = "Ответственный за правильность оформления факта хозяйственной жизни"
		author      = "Наименование экономического субъекта – составителя документа"
		someDay     = "«___» ______________ 20___ г."
	)
	d := s.d
	seller, buyer := newFields(wideMargin, wideHalf, 160, formSize), newFields(wideSecond, wideHalf, 160, formSize)
	if d.Note {
		seller.add("К передаточным (отгрузочным) документам", numbered(d.Invoice.Number, d.Invoice.Date), "[5]").
			add("Основание изменения стоимости", joined(". ", d.contract(), d.Reason), "[6]").add("Иные сведения", cmp.Or(d.exemptions(), dash), "[7]").
			signWithPost("Предлагаю изменить стоимость", "[8]").signWithPost("Уведомляю об изменении стоимости", "[9]").
			signWithPost(responsible, "[10]").add(author, identified(&d.Seller), "[11]")
		buyer.signWithPost("С изменением стоимости согласен", "[12]").add("Дата", someDay, "[13]").
			signWithPost(responsible, "[14]").add(author, identified(&d.Buyer), "[15]")
	} else {
		seller.add("Основание передачи (сдачи) / получения (приемки)", d.contract(), "[8]").add("Данные о транспортировке и грузе", dash, "[9]").
			signWithPost("Товар (груз) передал / услуги, результаты работ, права сдал", "[10]").
			add("Дата отгрузки, передачи (сдачи)", russianDay(d.Date), "[11]").
			add("Иные сведения об отгрузке, передаче", cmp.Or(d.exemptions(), dash), "[12]").
			signWithPost(responsible, "[13]").add(author, identified(&d.Seller), "[14]")
		buyer.signWithPost("Товар (груз) получил / услуги, результаты работ, права принял", "[15]").add("Дата получения (приемки)", someDay, "[16]").
			add("Иные сведения о получении, приемке", "", "[17]").signWithPost(responsible, "[18]").add(author, identified(&d.Buyer), "[19]")
	}
	return []pdf.Table{seller.text("М.П.", plain(formSize)).Table, buyer.text("М.П.", plain(formSize)).Table}
}

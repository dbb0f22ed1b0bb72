package pdf

// Table is rows that flow from page to page.
type Table struct {
	X       float64
	Widths  []float64 // of the columns
	Padding float64   // inside each cell, on all sides
	Head    Row       // repeated on each page; it may have no cells
	Rows    []Row
	Grid    Color // the lines around each cell; 0 is none
}

// Row is one row of a table. It is split between pages only if it is higher than a page.
type Row struct {
	Cells []Cell
	Fill  Color // the background; 0 is none
	Rule  Color // the line below; 0 is none
	// KeepWithNext moves a heading, or the row before a total, to the page of the next row.
	KeepWithNext bool
}

// Cell is wrapped text, and optionally a note below it in another style.
type Cell struct {
	Text      string
	Style     Style
	Note      string
	NoteStyle Style
	Span      int // the number of columns; 0 is 1
}

type styledLine struct {
	line
	style Style
}

// setRow is a row with its text broken into lines.
type setRow struct {
	Row
	cells  []setCell
	height float64
}

type setCell struct {
	x, width float64
	lines    []styledLine
}

func (d *Document) setRow(t *Table, r Row) setRow {
	out := setRow{Row: r, cells: make([]setCell, 0, len(r.Cells))}
	x, widths := t.X, t.Widths
	for _, c := range r.Cells {
		span := min(max(c.Span, 1), len(widths))
		cell := setCell{x: x + t.Padding, width: sum(widths[:span]) - 2*t.Padding}
		x, widths = x+sum(widths[:span]), widths[span:]
		height := 2 * t.Padding
		for _, l := range d.lines(cell.width, c.Style, c.Text) {
			cell.lines, height = append(cell.lines, styledLine{l, c.Style}), height+c.Style.LineHeight()
		}
		if c.Note != "" {
			for _, l := range d.lines(cell.width, c.NoteStyle, c.Note) {
				cell.lines, height = append(cell.lines, styledLine{l, c.NoteStyle}), height+c.NoteStyle.LineHeight()
			}
		}
		out.cells, out.height = append(out.cells, cell), max(out.height, height)
	}
	return out
}

func sum(lengths []float64) (total float64) {
	for _, l := range lengths {
		total += l
	}
	return total
}

// TableHeight is the height that a table would take on one page.
func (d *Document) TableHeight(t Table) float64 {
	height := d.setRow(&t, t.Head).height
	for _, r := range t.Rows {
		height += d.setRow(&t, r).height
	}
	return height
}

// Table draws a table at Y and moves Y below it.
func (d *Document) Table(t Table) {
	headHeight := d.setRow(&t, t.Head).height
	pageRoom := d.height - d.layout.Top - d.layout.Bottom - headHeight
	drawHead := func() { d.drawRow(&t, d.setRow(&t, t.Head), func() {}) }
	headed := false
	for rows := t.Rows; len(rows) > 0; {
		var group []setRow
		var height float64
		for more := true; more && len(rows) > 0 && height < pageRoom/2; rows = rows[1:] {
			r := d.setRow(&t, rows[0])
			group, height, more = append(group, r), height+r.height, r.KeepWithNext
		}
		if height = min(height, pageRoom); !headed {
			height += headHeight
		}
		if d.Need(height) || !headed {
			headed = true
			drawHead()
		}
		for _, r := range group {
			d.drawRow(&t, r, drawHead)
		}
	}
}

// drawRow draws the lines that fit, and the rest after a page break. It uses r up.
func (d *Document) drawRow(t *Table, r setRow, afterBreak func()) {
	const slack, ruleWidth = 0.01, 0.5
	for len(r.cells) > 0 {
		height, rest := min(r.height, d.Room()), 0.0
		if r.Fill != 0 {
			d.Fill(t.X, d.Y, sum(t.Widths), height, r.Fill)
		}
		if t.Grid != 0 {
			d.drawGrid(t, r.cells, height)
		}
		for i := range r.cells {
			c, y := &r.cells[i], t.Padding
			// At least one line is drawn, so that a text of any size comes to an end.
			for len(c.lines) > 0 && (y == t.Padding || y+c.lines[0].style.LineHeight()+t.Padding <= height+slack) {
				d.drawLine(c.x, d.Y+y, c.width, c.lines[0].style, c.lines[0].line)
				y, c.lines = y+c.lines[0].style.LineHeight(), c.lines[1:]
			}
			left := 0.0
			for _, l := range c.lines {
				left += l.style.LineHeight()
			}
			rest = max(rest, left)
		}
		if d.Y += height; rest == 0 {
			break
		}
		r.height = rest + 2*t.Padding
		d.NewPage()
		afterBreak()
	}
	if r.Rule != 0 {
		d.Fill(t.X, d.Y-ruleWidth, sum(t.Widths), ruleWidth, r.Rule)
	}
}

// drawGrid frames the cells of a row that begins at Y.
func (d *Document) drawGrid(t *Table, cells []setCell, height float64) {
	const line = 0.5
	d.Fill(t.X, d.Y-line, sum(t.Widths), line, t.Grid)
	d.Fill(t.X, d.Y+height-line, sum(t.Widths), line, t.Grid)
	d.Fill(t.X-line/2, d.Y, line, height, t.Grid)
	for _, c := range cells {
		d.Fill(c.x+c.width+t.Padding-line/2, d.Y, line, height, t.Grid)
	}
}

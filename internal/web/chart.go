package web

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Chart is data for BarChart and LineChart. Only lines can have negative values. Values only place marks: an
// exact amount belongs in Series.Texts.
type Chart struct {
	Title  string   // for screen readers; put the chart in a Card for a visible title
	Axis   string   // what the labels are, such as "Day"
	Labels []string // along the horizontal axis
	Series []Series
	Events map[int]string // by the position of a label; AreaChart marks them
}

// Series is one set of bars or one line. Bars of several series are stacked.
type Series struct {
	Name   string
	Values []float64 // one for each label
	Texts  []string  // the values as the table shows them; optional
	Tone   Tone      // the colour; chosen by position if empty
}

// The plot is a square of 100 units that is stretched to the space available.
const plotSize = 100.0

type bar struct {
	x, y, width, height string
	tone                Tone
	title               string
}

type tick struct{ x, anchor, text string }

func (s Series) at(i int) float64 { return max(s.signed(i), 0) }

func (s Series) signed(i int) float64 {
	if i >= len(s.Values) || math.IsNaN(s.Values[i]) || math.IsInf(s.Values[i], 0) {
		return 0
	}
	return s.Values[i]
}

func (s Series) text(ctx context.Context, i int) string {
	if i < len(s.Texts) {
		return s.Texts[i]
	}
	return Decimal(ctx, coordinate(s.signed(i)))
}

func coordinate(v float64) string { return strconv.FormatFloat(math.Round(v*100)/100, 'f', -1, 64) }

func (c Chart) tone(series int) Tone {
	if tone := c.Series[series].Tone; tone != "" {
		return tone
	}
	return []Tone{Info, "teal", "violet", "magenta", Neutral}[series%5] // none is a warning's colour
}

// top returns a round number that no mark exceeds.
func (c Chart) top(stacked bool) float64 {
	highest := 0.0
	for i := range c.Labels {
		sum := 0.0
		for _, s := range c.Series {
			if !stacked {
				sum = max(-s.signed(i), 0)
			}
			sum += s.at(i)
			highest = max(highest, sum)
		}
	}
	if highest == 0 {
		return 2
	}
	power := math.Pow(10, math.Floor(math.Log10(highest)))
	for _, step := range []float64{1, 1.2, 1.6, 2, 3, 4, 6, 8} {
		if step*power >= highest {
			return step * power
		}
	}
	return 10 * power
}

// bottom returns the value at the foot of the plot. With negative values, zero is in the middle.
func (c Chart) bottom(stacked bool) float64 {
	negative := func(s Series) bool { return slices.ContainsFunc(s.Values, func(v float64) bool { return v < 0 }) }
	if stacked || !slices.ContainsFunc(c.Series, negative) {
		return 0
	}
	return -c.top(false)
}

func (c Chart) scale(ctx context.Context, stacked bool) []string {
	top, bottom := c.top(stacked), c.bottom(stacked)
	label := func(v float64) string { return Decimal(ctx, strconv.FormatFloat(v, 'f', -1, 32)) }
	if bottom < 0 {
		return []string{label(top), "0", label(bottom)}
	}
	return []string{label(top), label(top / 2), "0"}
}

func (c Chart) centre(i int) float64 { return (float64(i) + 0.5) * plotSize / float64(len(c.Labels)) }

func (c Chart) bars(ctx context.Context) []bar {
	var bars []bar
	top, width := c.top(true), min(0.62*plotSize/float64(len(c.Labels)), 8)
	for i, label := range c.Labels {
		y := plotSize
		for n, s := range c.Series {
			if height := s.at(i) / top * plotSize; height > 0 {
				y -= height
				bars = append(bars, bar{coordinate(c.centre(i) - width/2), coordinate(y), coordinate(width), coordinate(height),
					c.tone(n), Join(ctx, label, s.Name, s.text(ctx, i))})
			}
		}
	}
	return bars
}

func (c Chart) points(s Series) string {
	var b strings.Builder
	top, bottom := c.top(false), c.bottom(false)
	for i := range c.Labels {
		if i < len(s.Values) && math.IsNaN(s.Values[i]) { // it has no figure
			continue
		}
		fmt.Fprintf(&b, "%s,%s ", coordinate(c.centre(i)), coordinate((top-s.signed(i))/(top-bottom)*plotSize))
	}
	return b.String()
}

// area is a series on top of those before it.
type area struct{ edge, outline string }

func (c Chart) areas() (areas []area) {
	top, sums := c.top(true), make([]float64, len(c.Labels))
	points := func() (out []string) {
		for i, sum := range sums {
			out = append(out, coordinate(c.centre(i))+","+coordinate(plotSize-sum/top*plotSize))
		}
		return out
	}
	for _, s := range c.Series {
		below := points()
		slices.Reverse(below)
		for i := range sums {
			sums[i] += s.at(i)
		}
		edge := strings.Join(points(), " ")
		areas = append(areas, area{edge, edge + " " + strings.Join(below, " ")})
	}
	return areas
}

// Trend is the points of a tile's small line.
type Trend string

// TrendOf spreads values over the whole plot. Equal values run through its middle.
func TrendOf(values []float64) Trend {
	if len(values) < 2 {
		return ""
	}
	var b strings.Builder
	low, high := slices.Min(values), slices.Max(values)
	if low == high {
		low, high = low-1, high+1
	}
	for i, v := range values {
		x, y := float64(i)/float64(len(values)-1), (high-v)/(high-low)
		fmt.Fprintf(&b, "%s,%s ", coordinate(x*plotSize), coordinate(y*plotSize))
	}
	return Trend(b.String())
}

// ticks returns the labels that fit on a phone: all if they are short, or else at most five.
func (c Chart) ticks() []tick {
	var ticks []tick
	step := (len(c.Labels) + 4) / 5
	switch letters := len([]rune(Plain(strings.Join(c.Labels, " ")))); {
	case letters <= 48:
		step = 1
	case step > 1 && letters > 10*len(c.Labels): // such as months with their years
		step = (len(c.Labels) + 2) / 3
	}
	for i := 0; i < len(c.Labels); i += step {
		t := tick{coordinate(c.centre(i)) + "%", "middle", c.Labels[i]}
		if c.centre(i) < 5 {
			t.x, t.anchor = "0", "start"
		}
		ticks = append(ticks, t)
	}
	return ticks
}

// table returns the chart as columns over row numbers.
func (c Chart) table(ctx context.Context) (columns []Column[int], rows []int) {
	axis := c.Axis
	if axis == "" {
		axis = T(ctx, "Time")
	}
	columns = []Column[int]{{Title: axis, Cell: func(i int) Cell { return Text(c.Labels[i]) }}}
	for _, s := range c.Series {
		name := s.Name
		if name == "" {
			name = c.Title
		}
		columns = append(columns, Column[int]{Title: name, Numeric: true, Cell: func(i int) Cell { return Text(s.text(ctx, i)) }})
	}
	for i := range c.Labels {
		rows = append(rows, i)
	}
	return columns, rows
}

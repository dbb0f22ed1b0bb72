package nocwords

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/internal/format/cdr"
	"meridian/internal/setting/alerting"
	"meridian/internal/web"
)

// RegionAlarms is a table of a region's active alarms. An alarm that several nodes raise alike has one row.
func RegionAlarms(ctx context.Context, report alerting.RegionReport) templ.Component {
	type row struct {
		alerting.RaisedAlarm
		nodes []string
	}
	var rows []row
	for _, node := range report.Nodes {
		for _, a := range node.Alarms {
			if i := slices.IndexFunc(rows, func(r row) bool { return r.Name == a.Name && r.Detail == a.Detail }); i >= 0 {
				rows[i].nodes = append(rows[i].nodes, node.Node)
			} else {
				rows = append(rows, row{a, []string{node.Node}})
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.Severity, b.Severity) }) // critical before warning
	words := translating(ctx)
	table := web.Table([]web.Column[row]{
		{Title: web.T(words, "Alarm"), Cell: func(r row) web.Cell {
			if r.Severity == "critical" {
				return web.Tag(web.Bad, Alarm(ctx, r.Name)).WithNote(r.Detail)
			}
			return web.Tag(web.Warn, Alarm(ctx, r.Name)).WithNote(r.Detail)
		}},
		{Title: web.T(words, "Nodes"), Cell: func(r row) web.Cell { return web.Text(strings.Join(r.nodes, ", ")) }},
		{Title: web.T(words, "Raised"), Cell: func(r row) web.Cell { return web.Text(web.Ago(web.RealTime(ctx), r.Since)) }},
	}, rows, web.T(words, "No alarms."))
	if len(report.MissingNodes) == 0 {
		return table
	}
	return web.Group(web.Notice(web.Warn, "", web.T(words, "These nodes did not report: {nodes}", strings.Join(report.MissingNodes, ", "))), table)
}

// Deliveries is a table of how each node's alarms reach each receiver.
func Deliveries(ctx context.Context, report alerting.RegionReport) templ.Component {
	type row struct {
		alerting.AlarmDelivery
		node string
	}
	var rows []row
	for _, node := range report.Nodes {
		for _, d := range node.Deliveries {
			rows = append(rows, row{d, node.Node})
		}
	}
	words := translating(ctx)
	return web.Table([]web.Column[row]{
		{Title: web.T(words, "Receiver"), Cell: func(r row) web.Cell { return web.ID(r.Receiver) }},
		{Title: web.T(words, "Node"), Cell: func(r row) web.Cell { return web.ID(r.node) }},
		{Title: web.T(words, "Last message"), Cell: func(r row) web.Cell {
			switch {
			case r.Error != "":
				return web.Tag(web.Bad, web.T(words, "Not delivered")).WithNote(r.Error)
			case r.LastSent.IsZero():
				return web.Tag(web.Neutral, web.T(words, "None since the node started"))
			}
			return web.Tag(web.OK, web.T(words, "Delivered")).WithNote(web.Ago(web.RealTime(ctx), r.LastSent))
		}},
		{Title: web.T(words, "Waiting"), Numeric: true, Cell: func(r row) web.Cell { return web.Text(web.Number(ctx, r.Waiting)) }},
	}, rows, web.T(words, "The region has no receiver, so its alarms are sent to nobody. Receivers are added at the centre."))
}

// CDRField is the label of a field of a record.
func CDRField(ctx context.Context, field string) string {
	return web.T(translating(ctx), map[string]string{
		cdr.ID: web.Mark("Record id"), cdr.Subscriber: web.Mark("Subscriber"), cdr.Called: web.Mark("Called number"),
		cdr.Start: web.Mark("Answer or start time"), cdr.Seconds: web.Mark("Billable seconds"), cdr.BytesUp: web.Mark("Bytes uploaded"),
		cdr.BytesDown: web.Mark("Bytes downloaded"), cdr.Filter: web.Mark("Filter column"),
		cdr.Channel: web.Mark("Asterisk channel"), cdr.DstChannel: web.Mark("Asterisk destination channel"),
	}[field])
}

package alerts

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/alerting"
	"meridian/internal/web"
)

const textContext = web.Context("alerts")

const home = "/console/region-alarms"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.NetworkRead, listPage)
	pages.Get(home+"/{region}", access.NetworkRead, ofRegion(regionPage))
	pages.Form(home+"/{region}/thresholds", access.RadiusConfigure, ofRegion(thresholdsPage))
	pages.Form(home+"/{region}/receiver", access.RadiusConfigure, ofRegion(receiverPage))
	pages.Form(home+"/{region}/remove", access.RadiusConfigure, ofRegion(removePage))
}

func (a RegionAlarms) page() string { return home + "/" + a.Region }

func listPage(r *console.Request) error {
	var list api.List[RegionAlarms]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	var own alerting.RegionReport
	if !r.User.Limited() {
		own.Nodes = make([]alerting.NodeReport, 1)
		if err := r.Get(centrePath, &own.Nodes[0]); err != nil {
			return err
		}
	}
	return r.Render(web.T(r, "Alarms"), listView(own, []web.Column[RegionAlarms]{
		{Title: web.T(r, "Region"), Cell: func(a RegionAlarms) web.Cell { return web.Cell{Text: a.Region, Href: a.page()} }},
		{Title: web.T(r, "Active alarms"), Cell: func(a RegionAlarms) web.Cell {
			names := map[string]bool{}
			for _, node := range a.Report.Nodes {
				for _, alarm := range node.Alarms {
					names[alarm.Name] = true
				}
			}
			switch {
			case len(a.Report.Nodes) == 0:
				return web.Tag(web.Neutral, web.T(r, "No figures from the region"))
			case len(names) == 0:
				return web.Text(web.Number(r, 0))
			}
			return web.Tag(web.Warn, web.Number(r, len(names)))
		}},
		{Title: web.T(r, "Receivers"), Numeric: true, Cell: func(a RegionAlarms) web.Cell { return web.Text(web.Number(r, len(a.Receivers))) }},
	}, list.Items))
}

func ofRegion(page func(*console.Request, RegionAlarms) error) func(*console.Request) error {
	return func(r *console.Request) error {
		var list api.List[RegionAlarms]
		if err := r.Get(web.URL(Path, "region", r.Param("region")), &list); err != nil {
			return err
		}
		if len(list.Items) == 0 {
			return fault.Missing("region", r.Param("region"), "the region", "choose one from the list")
		}
		return page(r, list.Items[0])
	}
}

func channelName(ctx context.Context, channel string) string {
	return map[string]string{alerting.Email: web.T(ctx, "E-mail"), alerting.Telegram: "Telegram", alerting.Webhook: web.T(ctx, "Webhook")}[channel]
}

func regionPage(r *console.Request, a RegionAlarms) error {
	var facts []web.Fact
	for _, t := range thresholdFields(r, cmp.Or(a.Thresholds, &alerting.AlarmThresholds{})) {
		value := web.Text(web.Number(r, *t.value))
		if *t.value == 0 {
			value = web.Tag(web.Neutral, web.T(r, "Off"))
		}
		facts = append(facts, web.Fact{Label: t.label, Value: value})
	}
	title := web.T(r, "Alarms of {region}", a.Region)
	return r.Render(title, regionView(title, a, !r.Can(access.RadiusConfigure), facts, []web.Column[AlarmReceiver]{
		{Title: web.T(r, "Name"), Cell: func(to AlarmReceiver) web.Cell {
			c := web.ID(to.Name).WithNote(channelName(r, to.Channel))
			if r.Can(access.RadiusConfigure) {
				c.Href = web.URL(a.page()+"/receiver", "name", to.Name)
			}
			return c
		}},
		{Title: web.T(r, "Recipients"), Cell: func(to AlarmReceiver) web.Cell { return web.Text(cmp.Or(strings.Join(to.To, ", "), to.Server)) }},
		{Title: web.T(r, "Alarms"), Cell: func(to AlarmReceiver) web.Cell {
			c := web.Text(web.T(r, "All alarms"))
			if to.CriticalOnly {
				c = web.Text(web.T(r, "Only critical alarms"))
			}
			if to.RegionOnly {
				return c.WithNote(web.T(r, "Without the centre's alarms"))
			}
			return c
		}},
	}))
}

type thresholdField struct {
	name, label string
	value       *int
}

func thresholdFields(ctx context.Context, t *alerting.AlarmThresholds) []thresholdField {
	return []thresholdField{
		{"silent_minutes", web.T(ctx, "A NAS is silent, minutes"), &t.SilentMinutes},
		{"node_down_minutes", web.T(ctx, "A node is down, minutes"), &t.NodeDownMinutes},
		{"refusals", web.T(ctx, "Rejected logins in five minutes"), &t.Refusals},
		{"horizon_hours", web.T(ctx, "Disk or memory left, hours"), &t.HorizonHours},
		{"latency_ms", web.T(ctx, "Mean time to a reply, ms"), &t.LatencyMS},
	}
}

func thresholdsPage(r *console.Request, a RegionAlarms) error {
	t := cmp.Or(a.Thresholds, new(alerting.DefaultThresholds()))
	fields := thresholdFields(r, t)
	for _, field := range fields {
		var err error
		if !r.Submitted() {
			r.Form.Set(field.name, strconv.Itoa(*field.value))
		} else if *field.value, err = strconv.Atoi(r.Form.Decimal(field.name)); err != nil {
			r.Form.Fail(field.name, web.T(r, "Enter a whole number."))
		}
	}
	if r.Submitted() && r.Submit(Path+"/thresholds", AlarmThresholdsChange{a.Region, *t}, nil) {
		return r.Redirect(a.page(), web.T(r, "The thresholds were saved."))
	}
	return r.Render(web.T(r, "Early alarms"), thresholdsView(a, r.Form, fields))
}

func receiverPage(r *console.Request, a RegionAlarms) error {
	find := func(name string) int {
		return slices.IndexFunc(a.Receivers, func(to AlarmReceiver) bool { return to.Name == name })
	}
	to, title := AlarmReceiver{Target: alerting.Target{Channel: alerting.Email}}, web.T(r, "Add a receiver")
	if i := find(r.Query("name")); i >= 0 {
		to, title = a.Receivers[i], web.T(r, "Receiver {name}", a.Receivers[i].Name)
	} else if channelName(r, r.Query("channel")) != "" {
		to.Channel = r.Query("channel")
	}
	if f := r.Form; r.Submitted() {
		if to.Name == "" && find(f.Get("name")) >= 0 {
			f.Fail("name", web.T(r, "The region already has a receiver of this name."))
		}
		in := AlarmReceiverChange{Secret: f.Values.Get("secret"), URL: f.Get("url")}
		in.Region, in.Name = a.Region, cmp.Or(to.Name, f.Get("name"))
		in.Target = web.Bind(r, f, alerting.Target{Channel: to.Channel})
		if r.Submit(Path+"/receivers", in, nil) {
			return r.Redirect(a.page(), web.T(r, "Receiver {name} was saved. Each node will send it a test message.", in.Name))
		}
	} else {
		f.Fill(to.Target)
	}
	var tabs []web.NavLink
	for _, channel := range []string{alerting.Email, alerting.Telegram, alerting.Webhook} {
		tabs = append(tabs, web.NavLink{
			Label: channelName(r, channel), Href: web.URL(a.page()+"/receiver", "channel", channel),
			Current: channel == to.Channel,
		})
	}
	return r.Render(title, receiverView(title, a, r.Form, to, tabs))
}

func removePage(r *console.Request, a RegionAlarms) error {
	name := AlarmReceiverName{a.Region, r.Query("name")}
	if r.Form.Confirmed() && r.Submit(Path+"/receivers/remove", name, nil) {
		return r.Redirect(a.page(), web.T(r, "Receiver {name} was removed.", name.Name))
	}
	title := web.T(r, "Receiver {name}", name.Name)
	return r.Render(title, removeView(title, a, r.Form))
}

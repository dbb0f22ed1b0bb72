package exporters

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/network/live"
	"meridian/internal/setting/flowrule"
	"meridian/internal/web"
)

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get("/console/nas/{id}/flows", access.NetworkRead, exporterPage)
	pages.Form("/console/nas/{id}/flows/edit", access.NASWrite, editExporterPage)
	pages.Get(tablesHome, access.NetworkRead, tablesPage)
	pages.Get(tablesHome+"/download", access.NetworkRead, downloadPage)
	pages.Form(tablesHome+"/edit", access.RadiusConfigure, editTablePage)
	pages.Form(tablesHome+"/remove", access.RadiusConfigure, removeTablePage)
}

// The choices of the form's field "use".
const (
	useNone   = "none"
	useCount  = "count"
	useCharge = "charge"
)

func useOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: useNone, Label: web.T(ctx, "Take no flows")},
		{Value: useCount, Label: web.T(ctx, "Count flows, and charge by RADIUS"),
			Hint: web.T(ctx, "For comparing the two, for burstable lines and for NAT events.")},
		{Value: useCharge, Label: web.T(ctx, "Charge by flows"), Hint: web.T(ctx, "Bytes that RADIUS reports are then not charged.")},
	}
}

func directionOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: flowrule.Auto, Label: web.T(ctx, "All, but each packet once")},
		{Value: flowrule.Ingress, Label: web.T(ctx, "Only ingress")},
		{Value: flowrule.Egress, Label: web.T(ctx, "Only egress")},
	}
}

func useOf(e *flowrule.Exporter) string {
	switch {
	case e == nil:
		return useNone
	case e.Charge:
		return useCharge
	}
	return useCount
}

func exporterPath(id string) string { return web.Path("/console/nas", id, "flows") }

func exporterPage(r *console.Request) error {
	var n NASFlows
	if err := r.Get(web.Path("/v1/nas", r.Param("id"), "flows"), &n); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Flows of NAS {name}", n.NAS), Back: web.Action{Label: n.Region, Href: web.Path("/console/regions", n.Region)},
		Actions: []web.Action{
			{Label: web.T(r, "Edit"), Href: exporterPath(n.NAS) + "/edit", Hide: !r.Can(access.NASWrite)},
			{Label: web.T(r, "Traffic classes"), Href: tablesHome},
		}}
	if n.Exporter == nil {
		return r.Render(head.Title, web.Header(head), web.Empty(web.T(r, "No flows are taken from this NAS. "+
			"NetFlow or IPFIX lets plans price local, peering and world traffic apart, and charges lines without RADIUS."),
			web.Action{Label: web.T(r, "Take its flows"), Href: exporterPath(n.NAS) + "/edit", Hide: !r.Can(access.NASWrite)}))
	}
	contact, err := live.ReadContact(r, n.NAS)
	if err != nil {
		return err
	}
	server, port := cmp.Or(contact.Server, "SERVER-ADDRESS"), flowrule.DefaultPort
	if at, err := netip.ParseAddrPort(n.SendTo); err == nil {
		if port = int(at.Port()); !at.Addr().IsUnspecified() && !at.Addr().IsLoopback() {
			server = at.Addr().String()
		}
	}
	source, settings := cmp.Or(n.Exporter.Source, contact.Address), ""
	if contact.Vendor == "mikrotik" {
		settings = fmt.Sprintf("/ip traffic-flow set enabled=yes interfaces=all active-flow-timeout=1m inactive-flow-timeout=15s cache-entries=256k\n"+
			"/ip traffic-flow target add dst-address=%s port=%d version=ipfix v9-template-timeout=1m", server, port)
	}
	charged := "RADIUS"
	if n.Exporter.Charge {
		charged = web.T(r, "Flows")
	}
	return r.Render(head.Title, web.Header(head), exporterView(n, stateNotice(r, n, source), settings, []web.Fact{
		{Label: web.T(r, "Source of charged bytes"), Value: web.Text(charged)},
		{Label: web.T(r, "Flows come from"), Value: web.ID(source)},
		{Label: web.T(r, "Collector"), Value: web.ID(server)},
		{Label: web.T(r, "UDP port"), Value: web.ID(strconv.Itoa(port))},
	}))
}

func stateNotice(ctx context.Context, n NASFlows, source string) templ.Component {
	switch s := n.State; {
	case s == nil:
		return web.Notice(web.Info, "", web.T(ctx, "The region does not respond, or does not have this setting yet."))
	case s.Sampled > 0 && !n.Exporter.Sampled:
		return web.Notice(web.Bad, web.T(ctx, "The exporter has sent samples, which are never charged."),
			web.T(ctx, "Turn sampling off, and save these settings again."))
	case s.Unread > 0:
		id := strconv.Itoa(int(s.UnreadTemplate))
		return web.Notice(web.Warn, web.T(ctx, "Template {id} has no byte counter that Meridian reads.", id),
			web.T(ctx, "Its traffic is not charged. Export element 1, or elements 231 and 232."))
	case s.Overlapping > 0:
		return web.Notice(web.Warn, web.T(ctx, "Another exporter charges some of the same fixed addresses."),
			web.T(ctx, "If both see the same packets, this is right. If they share the load, say so in the settings of both."))
	case !s.LastHeard.IsZero():
		return web.Notice(web.OK, web.T(ctx, "Flows arrive."), web.T(ctx, "Last packet: {ago}", web.Ago(web.RealTime(ctx), s.LastHeard)))
	case n.Stranger != "":
		return web.Notice(web.Warn, web.T(ctx, "Waiting for the first packet."),
			web.T(ctx, "Flows from {other} are dropped, because they must come from {address}.",
				web.LTR(ctx, n.Stranger), web.LTR(ctx, source)))
	}
	return web.Notice(web.Info, "", web.T(ctx, "Waiting for the first packet."))
}

func stateFacts(ctx context.Context, s *flowrule.ExporterState) []web.Fact {
	count := func(label string, n uint64) web.Fact {
		return web.Fact{Label: label, Value: web.Text(web.Number(ctx, n)), Hide: n == 0}
	}
	volume := func(label string, n uint64) web.Fact {
		return web.Fact{Label: label, Value: web.Text(web.Bytes(ctx, n)), Hide: n == 0}
	}
	return []web.Fact{
		{Label: web.T(ctx, "Records"), Value: web.Text(web.Number(ctx, s.Records))},
		{Label: web.T(ctx, "Lost records and packets"), Value: web.Text(web.Number(ctx, s.Lost))},
		count(web.T(ctx, "Damaged packets"), s.Damaged),
		count(web.T(ctx, "Repeated packets"), s.Repeated),
		count(web.T(ctx, "Packets with a wrong time"), s.Misdated),
		count(web.T(ctx, "Packets that wait for a template"), uint64(s.Waiting)),
		count(web.T(ctx, "Sampled records"), s.Sampled),
		count(web.T(ctx, "Records without a byte counter"), s.Unread),
		count(web.T(ctx, "Records dated by their arrival"), s.Redated),
		count(web.T(ctx, "NAT events that were not read"), s.UnreadNAT),
		volume(web.T(ctx, "Traffic that the router dropped"), s.Discarded),
		volume(web.T(ctx, "Traffic reported twice, or in the excluded direction"), s.Duplicate),
		volume(web.T(ctx, "Traffic of addresses that another exporter charges"), s.Overlapping),
		volume(web.T(ctx, "Traffic in element 23, not charged"), s.Ignored),
		{Label: web.T(ctx, "Traffic of no subscriber"), Value: web.Text(web.Bytes(ctx, s.Unattributed))},
	}
}

func editExporterPage(r *console.Request) error {
	f, id := r.Form, r.Param("id")
	route := web.Path("/v1/nas", id, "flows")
	if r.Submitted() {
		in := web.Bind(r, f, flowrule.Exporter{})
		in.Charge = f.Get("use") == useCharge
		if f.Get("use") == useNone && r.Submit(route+"/remove", struct{}{}, nil) || f.Get("use") != useNone && f.Require(r, "use") && r.Submit(route, in, nil) {
			return r.Redirect(exporterPath(id), web.T(r, "Saved. It applies as soon as the change reaches the region."))
		}
	} else {
		var n NASFlows
		if err := r.Get(route, &n); err != nil {
			return err
		}
		f.Fill(*cmp.Or(n.Exporter, &flowrule.Exporter{Direction: flowrule.Auto}))
		f.Set("use", useOf(cmp.Or(n.Exporter, &flowrule.Exporter{})))
	}
	title := web.T(r, "Flows of NAS {name}", id)
	return r.Render(title, exporterForm(title, f, id))
}

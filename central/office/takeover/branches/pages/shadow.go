package pages

import (
	"github.com/a-h/templ"

	"meridian/internal/takeover/shadow"
	"meridian/internal/web"
)

const shadowPage = "/shadow"

// shadow sets up shadow mode, and tests the old server each time that it is opened.
func (v *view) shadow() error {
	f := v.Form
	if v.Submitted() {
		in := web.Bind(v, f, shadow.OldServer{})
		if in.Secret = f.Values.Get("secret"); v.Submit(v.route+"/shadow", in, nil) {
			return v.Redirect(v.page+shadowPage, web.T(v, "The settings were saved."))
		}
	}
	var mode shadow.ShadowMode
	if !v.Submitted() {
		if err := v.Get(v.route+"/shadow", &mode); err != nil {
			return err
		}
		f.Fill(shadow.OldServer{Server: mode.Server, AllowUnsigned: mode.AllowUnsigned})
	}
	return v.form(web.T(v, "Shadow mode"), "", shadowForm(v, v.probeTable(mode.Nodes)))
}

func (v *view) probeTable(nodes []shadow.ProbeResult) templ.Component {
	type row = shadow.ProbeResult
	if len(nodes) == 0 {
		return nil
	}
	return web.Table([]web.Column[row]{
		{Title: web.T(v, "Node"), Cell: func(n row) web.Cell { return web.ID(n.Node).WithNote(n.Address) }},
		{Title: web.T(v, "Result"), Cell: func(n row) web.Cell {
			advice := web.T(v, shadow.Advice(n.Outcome))
			if n.Outcome == shadow.Answered {
				return web.Tag(web.OK, advice)
			}
			return web.Tag(web.Bad, web.T(v, "Failed")).WithNote(web.Join(v, advice, n.Detail))
		}},
	}, nodes, "")
}

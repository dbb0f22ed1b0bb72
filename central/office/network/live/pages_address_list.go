package live

import (
	"cmp"
	"crypto/rand"
	"net/url"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func addressListPage(r *console.Request) error {
	id, f := r.Param("id"), r.Form
	route, here := web.Path("/v1/nas", id, "address-list"), nasPath(id)+"/address-list"
	var list addressList
	if err := r.Get(route, &list); err != nil {
		return err
	}
	if !r.Submitted() {
		f.Fill(list)
		f.Set("generated", rand.Text()) // it stays in the form, so that a second submission is the same request
		f.Set("new_token", strconv.FormatBool(!list.Enabled))
	} else {
		in := web.Bind(r, f, addressListChange{})
		if f.Checked("new_token") {
			in.Token = f.Get("generated")
		}
		if r.Submit(route, in, nil) {
			passSecret(r, here, in.Token)
			return r.Redirect(here, web.T(r, "Saved. It applies as soon as the change reaches the region."))
		}
	}
	head := web.Head{Title: web.T(r, "Address list"), Back: web.Action{Label: nameOf(r, id), Href: nasPath(id)},
		Details: []string{web.T(r, "For lines with fixed addresses and no RADIUS")},
		Actions: []web.Action{{Label: web.T(r, "Turn off"), Href: here + "/remove", Post: true, Hide: !list.Enabled}}}
	urls, err := addressListURLs(r, id)
	if err != nil {
		return err
	}
	ended := web.Group()
	if list.Enabled && r.Can(access.PersonalRead) {
		var blocked api.List[endedAddress]
		if err := r.Get(web.URL(route+"/ended", "after", r.Query("after")), &blocked); err != nil {
			return err
		}
		ended = endedView(endedColumns(r, here), blocked)
	}
	return r.Render(head.Title, web.Header(head), addressListView(f, list, takeSecret(r, here), urls, ended))
}

func endedColumns(r *console.Request, here string) []web.Column[endedAddress] {
	return []web.Column[endedAddress]{
		{Title: web.T(r, "Address"), Cell: func(x endedAddress) web.Cell { return web.ID(x.Address) }},
		{Title: web.T(r, "Login"), Cell: func(x endedAddress) web.Cell { return web.ID(x.Login) }},
		{Cell: func(x endedAddress) web.Cell {
			return web.Custom(web.Button(web.Action{Label: web.T(r, "Release the address"), Post: true,
				Href: web.URL(here+"/release", "address", x.Address)}))
		}},
	}
}

func releaseAddressButton(r *console.Request) error {
	id := r.Param("id")
	in := releaseRequest{Address: r.Query("address")}
	if err := r.Post(web.Path("/v1/nas", id, "address-list", "release"), in, nil); err != nil {
		return err
	}
	return r.Redirect(nasPath(id)+"/address-list", web.T(r, "Saved. It applies as soon as the change reaches the region."))
}

// addressListURLs returns a line for each node that serves a router's list.
func addressListURLs(r *console.Request, id string) (string, error) {
	var nas NAS
	if err := r.Get(web.Path("/v1/nas", id), &nas); err != nil {
		return "", err
	}
	var region RegionDetails
	if err := r.Get(web.Path("/v1/network/regions", nas.Region), &region); err != nil {
		return "", err
	}
	var lines []string
	for _, n := range cmp.Or(region.Live, &LeaderStatus{Nodes: []RegionNode{{HTTPS: true}}}).Nodes {
		address := url.URL{Scheme: "http", Host: cmp.Or(n.HTTP, "NODE:8090"), Path: "/v1/address-lists/" + id}
		if n.HTTPS {
			address.Scheme = "https"
		}
		lines = append(lines, address.String())
	}
	return strings.Join(lines, "\n"), nil
}

func removeAddressListButton(r *console.Request) error {
	if err := r.Post(web.Path("/v1/nas", r.Param("id"), "address-list", "remove"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(nasPath(r.Param("id")), web.T(r, "The token no longer works. The router keeps its last list."))
}

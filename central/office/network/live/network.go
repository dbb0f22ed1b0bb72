// Package live shows the regions from the centre: their state, nodes, alarms and NAS, the times they were offline,
// their open sessions and their login logs. Sessions and logins are asked of the region over the link, and only their
// numbers are stored.
package live

import (
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/internal/web"
)

const textContext = web.Context("network")

type service struct{ *feature.Env }

// Register adds the routes and pages, and the loop that shares heartbeats among the centre's servers.
func Register(env *feature.Env) {
	s := service{env}
	loop.Start(env, loop.Loop{Name: "store the regions' heartbeats", RealTime: true, Every: time.Second, Step: s.shareContacts()})
	s.routes()
	s.diameterRoutes()
	s.nameRoutes()
	s.packetRoutes()
	s.healthRoutes()
	s.addressListRoutes()
	s.endedAddressRoutes()
	s.dailyLoginRoutes()
	s.fleetRoutes()
	s.offlineRoutes()
	s.watchAway()

	pages := env.Console.Pages(textContext)
	pages.Get("/console/regions", access.NetworkRead, regionsPage)
	pages.Get("/console/nodes", access.NetworkRead, fleetPage)
	pages.Get("/console/regions/{name}", access.NetworkRead, regionPage)
	pages.Form("/console/regions/{name}/add-nas", access.NASWrite, addNASPage)
	pages.Form("/console/regions/{name}/revoke-certificate", access.RegionsManage, revokeCertificatePage)
	pages.Get("/console/nas/{id}", access.NetworkRead, nasPage)
	pages.Form("/console/nas/{id}/address-list", access.NASWrite, addressListPage)
	pages.Post("/console/nas/{id}/address-list/remove", access.NASWrite, removeAddressListButton)
	pages.Post("/console/nas/{id}/address-list/release", access.NASWrite, releaseAddressButton)
	pages.Get("/console/nas/{id}/connect", access.NetworkRead, connectPage)
	pages.Form("/console/nas/{id}/edit", access.NASWrite, editNASPage)
	pages.Form("/console/nas/{id}/remove", access.NASWrite, removeNASPage)
	pages.Get("/console/sessions", access.SessionsRead, sessionsPage)
	pages.Form("/console/sessions/{subscription}/disconnect", access.SessionsDisconnect, disconnectPage)
	pages.Get("/console/logins", access.SessionsRead, loginsPage)
	pages.Status(access.SignedIn, statusTags)
}

func (s service) routes() {
	const tag = "Network"
	api.Get(s.API, api.Op{Path: "/v1/network/regions", ID: "list-region-states", Summary: "List the regions' states", Tag: tag,
		Description: "Every server of the centre gives the same result, whichever holds a region's link.",
		Permission:  access.SignedIn, Scope: api.Filtered}, s.listRegions)
	api.Get(s.API, api.Op{Path: "/v1/network/regions/{name}", ID: "get-region-status", Summary: "Get a region's nodes and alarms", Tag: tag,
		Permission: access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"name": api.RegionRef}}, s.getRegion)
	api.Post(s.API, api.Op{Path: RevokePath, ID: "revoke-certificate", Summary: "Revoke the certificate of a node or a region", Tag: tag,
		Description: "It revokes every certificate issued so far, and ends the link that uses one. " +
			"The region's other nodes refuse the node once the change reaches them.",
		Permission: access.RegionsManage, Scope: api.National}, s.revokeCertificate)
	api.Get(s.API, api.Op{Path: "/v1/network/sessions", ID: "list-open-sessions", Summary: "List open sessions", Tag: tag,
		Description: "The regions are asked now. Those that cannot respond are named in gaps.",
		Permission:  access.SessionsRead, Scope: api.Filtered, Refs: api.Refs{"region": api.RegionRef}}, s.listSessions)
	api.Get(s.API, api.Op{Path: "/v1/network/logins", ID: "list-logins", Summary: "Search the login log", Tag: tag,
		Description: "The regions are asked now. Their nodes keep only recent logins.",
		Permission:  access.SessionsRead, Scope: api.Filtered, Refs: api.Refs{"region": api.RegionRef}}, s.listLogins)
	api.Get(s.API, api.Op{Path: "/v1/network/nas/{id}", ID: "get-nas-contact", Summary: "Get the RADIUS address for a NAS, and its last packet", Tag: tag,
		Description: "Its region is asked now.",
		Permission:  access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef}}, s.getContact)
	readtx.Get(s.Env, api.Op{Path: "/v1/nas/{id}", ID: "get-nas", Summary: "Get a NAS", Tag: tag,
		Permission: access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef}}, s.getNAS)
}

package loginrules

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// Path is where the API has the rules.
const Path = "/v1/login-rules"

type service struct{ *feature.Env }

// InPath is the id of the NAS or subscription in a request's path.
type InPath struct {
	ID string `json:"-" path:"id"`
}

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := service{env}
	regionsettings.OfNAS(env, loginrule.KindRules, loginrule.RulesKey)
	regionsettings.OfNAS(env, loginrule.KindSecurity, nil)
	regionsettings.HasSecrets(env, loginrule.KindSecurity, func(nas string, v *loginrule.Security) []regionsettings.Secret {
		return []regionsettings.Secret{{Sealed: &v.OldSecret, AAD: loginrule.SecretAAD(nas)}}
	})
	env.Core.Accounts.WatchNAS(s.secretReplaced)
	env.Core.Accounts.WatchNASMoves(s.nasMoved)
	env.Core.Accounts.Aliases = aliasesInUse
	env.Core.Orders.CheckAliases = env.Core.Accounts.CheckAliasesTx
	if env.Core.Imports != nil {
		env.Core.Imports.SIMs = s.newSIMBatch
	}

	region := api.Refs{"region": api.RegionRef}
	readtx.Get(s.Env, api.Op{Path: Path, ID: "list-login-rules", Summary: "List login rules", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.Filtered, Refs: region}, s.listRules)
	api.Post(s.API, api.Op{Path: Path, ID: "set-login-rules", Summary: "Set the login rules of a region or NAS", Tag: "Network",
		Description: "A rule that is left out is switched off.", Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}, s.setRules)
	api.Post(s.API, api.Op{Path: Path + "/remove", ID: "remove-login-rules", Summary: "Remove the login rules of a region or NAS", Tag: "Network",
		Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}, s.removeRules)

	nas := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{
			Path: "/v1/nas/{id}/" + path, ID: id, Summary: summary, Tag: "Network", Permission: need, Scope: api.ByRef,
			Refs: api.Refs{"id": api.NASRef},
		}
	}
	readtx.Get(s.Env, nas("security", "get-nas-security", "Get a NAS's Message-Authenticator policy and overlap", access.NetworkRead), s.getSecurity)
	api.Post(s.API, nas("security", "set-nas-security", "Set a NAS's Message-Authenticator policy", access.NASWrite), s.setPolicy)
	api.Post(s.API, nas("rotate-secret", "rotate-nas-secret", "Change a NAS's secret with an overlap", access.NASWrite), s.rotate)
	api.Post(s.API, nas("end-overlap", "end-nas-overlap", "Stop accepting a NAS's old secret", access.NASWrite), s.endOverlap)

	sub := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: "/v1/subscriptions/{id}/" + path, ID: id, Summary: summary, Tag: "Network", Permission: need,
			Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	}
	readtx.Get(s.Env, sub("identifiers", "list-identifiers", "List a subscription's identifiers and aliases", access.PersonalRead), s.listIdentifiers)
	api.Post(s.API, sub("identifiers", "add-identifier", "Give a subscription an identifier or alias", access.ServicesWrite), s.addIdentifier)
	api.Post(s.API, sub("identifiers/remove", "remove-identifier", "Remove an identifier or alias", access.ServicesWrite), s.removeIdentifier)
	api.Get(s.API, sub("binding", "get-binding", "Get a subscription's binding to a device or line", access.PersonalRead), s.getBinding)
	api.Post(s.API, sub("binding", "reset-binding", "Reset or set a subscription's binding", access.ServicesWrite), s.resetBinding)
	registerPages(env.Console)
}

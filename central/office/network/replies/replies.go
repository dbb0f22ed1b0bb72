// Package replies has the routes and pages for what an accepted login gets: vendor profiles, dictionaries, extra
// attributes and the walled garden. It also asks a region what a login would get. See internal/setting/reply.
package replies

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
)

// Paths of the API.
const (
	ProfilesPath     = "/v1/radius/profiles"
	DictionariesPath = "/v1/radius/dictionaries"
	NamesPath        = "/v1/radius/attribute-names"
	AttributesPath   = "/v1/radius/attributes"
	GardensPath      = "/v1/radius/gardens"
)

type service struct{ *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s, region := service{env}, api.Refs{"region": api.RegionRef}
	owners := api.Refs{"region": api.RegionRef, "nas": api.NASRef, "subscription": api.SubscriptionRef}
	op := func(path, id, summary string, need access.Permission, scope api.Scope, refs api.Refs) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Network", Permission: need, Scope: scope, Refs: refs}
	}
	const read, write = access.NetworkRead, access.RadiusConfigure
	readtx.Get(env, op(ProfilesPath, "list-vendor-profiles", "List the vendor profiles", read, api.Filtered, nil), listProfiles)
	api.Post(env.API, op(ProfilesPath, "set-vendor-profile", "Create or replace a vendor profile", write, api.Filtered, region), s.setProfile)
	api.Post(env.API, op(ProfilesPath+"/remove", "remove-vendor-profile",
		"Remove a vendor profile, or restore a built-in one", write, api.Filtered, region), s.removeProfile)

	upload := op(DictionariesPath, "upload-dictionary", "Add or replace a RADIUS dictionary", write, api.National, nil)
	upload.MaxBody = 4 * dictionary.MaxText
	readtx.Get(env, op(DictionariesPath, "list-dictionaries", "List the uploaded RADIUS dictionaries", read, api.Shared, nil), listDictionaries)
	api.Post(env.API, upload, s.uploadDictionary)
	api.Post(env.API, op(DictionariesPath+"/remove", "remove-dictionary", "Remove a RADIUS dictionary", write, api.National, nil), s.removeDictionary)
	readtx.Get(env, op(NamesPath, "list-attribute-names", "Search the attributes that a reply can have", read, api.Shared, nil), listNames)

	readtx.Get(env, op(AttributesPath, "list-reply-attributes", "List extra reply attributes", read, api.Filtered, owners), listAttributes)
	api.Post(env.API,
		op(AttributesPath, "set-reply-attributes",
			"Replace or clear the extra attributes of a NAS, offering or subscription", write, api.Filtered, owners),
		s.setAttributes)

	readtx.Get(env, op(GardensPath, "list-walled-gardens", "List the regions' walled gardens", read, api.Filtered, nil), listGardens)
	api.Post(env.API, op(GardensPath, "set-walled-garden", "Set up a region's walled garden", write, api.ByRef, region), s.setGarden)
	api.Post(env.API, op(GardensPath+"/remove", "remove-walled-garden", "Turn a region's walled garden off", write, api.ByRef, region), s.removeGarden)

	test := op(reply.TestPath, "test-login", "Show what a login would get at a NAS", access.SessionsRead, api.ByRef, api.Refs{"nas": api.NASRef})
	test.And, test.Description = []access.Permission{access.PersonalRead}, "The NAS's region answers, and changes nothing. The password is taken to be right."
	api.Get(env.API, test, s.testLogin)

	regionsettings.OfNAS(env, reply.KindNAS, nil)
	env.Core.Catalog.FindStaffPlans(staffPlans)
	registerPages(env.Console)
}

// mayChange keeps a user who is limited to regions from the settings of all regions.
func mayChange(c *api.Call, region string) error {
	if region == "" && c.User.Limited() {
		return fault.New(fault.Forbidden, "region", "", "you cannot change all regions", "name one of your regions")
	}
	return nil
}

// lineFault turns an error of package nasprofile into a fault of its field.
func lineFault(err error) error {
	e, ok := errors.AsType[*nasprofile.Error](err)
	switch {
	case !ok:
		return err
	case e.Line > 0:
		return fault.Bad(e.Field, "", fmt.Sprintf("line %d cannot be used", e.Line), e.Problem)
	}
	return fault.Bad(e.Field, "", "this cannot be used", e.Problem)
}

func regionOfNAS(ctx context.Context, tx store.Tx, id string) (string, error) {
	region, err := db.Value[string](ctx, tx, "region of a NAS", `SELECT region FROM nas WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return "", fault.Missing("nas", id, "the NAS", "register it first, or check its name")
	}
	return region, err
}

// remove deletes a setting that must exist. field and value name it in the request.
func (s service) remove(ctx context.Context, tx store.Tx, ref regionsettings.Ref, field, value, what string) error {
	old, err := regionsettings.Get[any](ctx, tx, ref)
	if err != nil {
		return err
	}
	if old == nil {
		return fault.Missing(field, value, what, "choose one from the list")
	}
	return regionsettings.Delete(ctx, s.Env, tx, ref)
}

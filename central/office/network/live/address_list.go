package live

import (
	"context"
	"net/netip"
	"regexp"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/setting/flowrule"
)

// addressListChange replaces the settings of a router's list.
type addressListChange struct {
	ID    string `json:"-" path:"id"`
	Token string `doc:"20 to 200 random letters and digits. Only its hash is kept. If empty, it stays." json:"token,omitempty"`

	Networks     []string `doc:"The prefixes behind the router. Empty for the whole region." json:"networks,omitempty" maxItems:"200"`
	Redirect     bool     `doc:"List unpaid lines as redirected, not as blocked." json:"redirect,omitempty"`
	BlockUnknown bool     `doc:"Block the addresses in networks that no service has." json:"block_unknown,omitempty"`
}

type addressList struct {
	Enabled      bool     `json:"enabled"`
	Networks     []string `json:"networks,omitempty"`
	Redirect     bool     `json:"redirect"`
	BlockUnknown bool     `json:"block_unknown"`
}

func viewAddressList(s *addrlist.Settings) addressList {
	if s == nil {
		return addressList{}
	}
	return addressList{true, db.Column(s.Networks, netip.Prefix.String), s.Redirect, s.BlockUnknown}
}

func (s service) addressListRoutes() {
	regionsettings.OfNAS(s.Env, addrlist.Kind, nil)
	readtx.Get(s.Env, nasOp("address-list", "get-address-list", "Get the settings of a router's address list",
		access.NetworkRead), s.getAddressList)
	set := nasOp("address-list", "set-address-list", "Let a router fetch an address list", access.NASWrite)
	set.And = []access.Permission{access.PersonalRead} // the token reads logins
	api.Post(s.API, set, s.setAddressList)
	api.Post(s.API, nasOp("address-list/remove", "remove-address-list", "Revoke a router's address list",
		access.NASWrite), s.removeAddressList)
}

// loadAddressList returns nil for a NAS without a list.
func (s service) loadAddressList(
	ctx context.Context, tx store.Tx, c *api.Call, id string,
) (feed.SettingRef, *addrlist.Settings, error) {
	nas, err := s.getNAS(ctx, tx, c, nasRequest{id})
	if err != nil {
		return feed.SettingRef{}, nil, err
	}
	ref := feed.SettingRef{Kind: addrlist.Kind, Region: nas.Region, Key: id}
	stored, err := regionsettings.Get[addrlist.Settings](ctx, tx, ref)
	return ref, stored, err
}

func (s service) getAddressList(ctx context.Context, tx store.Tx, c *api.Call, in nasRequest) (addressList, error) {
	_, stored, err := s.loadAddressList(ctx, tx, c, in.ID)
	return viewAddressList(stored), err
}

var validToken = regexp.MustCompile(`^[A-Za-z0-9_-]{20,200}$`)

func (s service) setAddressList(ctx context.Context, tx store.Tx, c *api.Call, in addressListChange) (addressList, error) {
	ref, stored, err := s.loadAddressList(ctx, tx, c, in.ID)
	if err != nil {
		return addressList{}, err
	}
	c.Object, c.Before = "nas/"+in.ID, viewAddressList(stored)
	list := addrlist.Settings{TokenHash: addrlist.Hash(in.Token), Redirect: in.Redirect, BlockUnknown: in.BlockUnknown}
	var faults fault.Collector
	if stored != nil && in.Token == "" {
		list.TokenHash = stored.TokenHash
	} else {
		faults.Need(validToken.MatchString(in.Token), "token", "", "the token is not valid",
			"use 20 to 200 random letters and digits")
	}
	for _, text := range in.Networks {
		p, err := flowrule.ParsePrefix(text)
		if err != nil {
			faults.Add(fault.Bad("networks", text, "it "+err.Error(), flowrule.PrefixRemedy))
		}
		list.Networks = append(list.Networks, p)
	}
	wide := func(p netip.Prefix) bool { return p.IsValid() && p.Bits() < 8 }
	faults.Need(!in.BlockUnknown || len(in.Networks) > 0 && !slices.ContainsFunc(list.Networks, wide), "networks", "",
		"this would block the internet", "give only your subscribers' networks")
	if err := faults.Err(); err != nil {
		return addressList{}, err
	}
	return viewAddressList(&list), regionsettings.Put(ctx, s.Env, tx, ref, list)
}

func (s service) removeAddressList(ctx context.Context, tx store.Tx, c *api.Call, in nasRequest) (addressList, error) {
	ref, stored, err := s.loadAddressList(ctx, tx, c, in.ID)
	if err != nil {
		return addressList{}, err
	}
	c.Object, c.Before = "nas/"+in.ID, viewAddressList(stored)
	return addressList{}, regionsettings.Delete(ctx, s.Env, tx, ref)
}

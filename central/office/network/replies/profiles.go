package replies

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
	"meridian/radius/nasprofile"
)

// maxProfiles bounds the profiles of one region, and those of all regions.
const maxProfiles = 100

// VendorProfileName names a profile.
type VendorProfileName struct {
	Name   string `doc:"A vendor's name replaces that vendor's built-in profile." json:"name" pattern:"^[a-z0-9][a-z0-9._-]{0,63}$" patternDescription:"up to 64 lower-case letters, digits, dots, hyphens and underscores"`
	Region string `doc:"By default all regions. A region's own profile wins." json:"region,omitempty"`
}

func (n VendorProfileName) ref() regionsettings.Ref {
	return regionsettings.Ref{Kind: reply.KindProfile, Region: n.Region, Key: n.Name}
}

// VendorProfile says which attributes one make of NAS is sent.
type VendorProfile struct {
	VendorProfileName
	nasprofile.Spec
	BuiltIn bool `doc:"It has not been edited. Ignored in a request." json:"built_in,omitempty"`
}

func listProfiles(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (out api.List[VendorProfile], err error) {
	stored, err := regionsettings.List[nasprofile.Spec](ctx, tx, reply.KindProfile)
	for _, p := range stored {
		if p.Region == "" || c.User.InRegion(p.Region) {
			out.Items = append(out.Items, VendorProfile{VendorProfileName{p.Key, p.Region}, p.Value, false})
		}
	}
	for _, name := range nasprofile.Vendors() {
		if !hasProfile(stored, name, "") {
			out.Items = append(out.Items, VendorProfile{VendorProfileName{Name: name}, nasprofile.Builtin(name).Spec(), true})
		}
	}
	slices.SortFunc(out.Items, func(a, b VendorProfile) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Region, b.Region))
	})
	return out, err
}

// hasProfile reports whether a stored profile of a name reaches a region.
func hasProfile(stored []regionsettings.Item[nasprofile.Spec], name, region string) bool {
	return slices.ContainsFunc(stored, func(p regionsettings.Item[nasprofile.Spec]) bool {
		return p.Key == name && (p.Region == "" || p.Region == region)
	})
}

func (s service) setProfile(ctx context.Context, tx store.Tx, c *api.Call, in VendorProfile) (VendorProfile, error) {
	c.Object, in.BuiltIn = "vendor-profile/"+in.Name, false
	if err := mayChange(c, in.Region); err != nil {
		return in, err
	}
	d, err := loadDictionary(ctx, tx)
	if err != nil {
		return in, err
	}
	if _, err := nasprofile.Compile(d, in.Name, in.Spec); err != nil {
		return in, lineFault(err)
	}
	others, err := regionsettings.List[struct{}](ctx, tx, reply.KindProfile)
	if err != nil {
		return in, err
	}
	if len(slices.DeleteFunc(others, func(p regionsettings.Item[struct{}]) bool { return p.Region != in.Region || p.Key == in.Name })) >= maxProfiles {
		return in, fault.Bad("name", in.Name, fmt.Sprintf("there are %d profiles already", maxProfiles), "remove one first")
	}
	return in, regionsettings.Put(ctx, s.Env, tx, in.ref(), in.Spec)
}

func (s service) removeProfile(ctx context.Context, tx store.Tx, c *api.Call, in VendorProfileName) (VendorProfileName, error) {
	c.Object = "vendor-profile/" + in.Name
	if err := mayChange(c, in.Region); err != nil {
		return in, err
	}
	if err := s.remove(ctx, tx, in.ref(), "name", in.Name, "the edited profile"); err != nil || nasprofile.Builtin(in.Name) != nil {
		return in, err
	}
	left, err := regionsettings.List[nasprofile.Spec](ctx, tx, reply.KindProfile)
	if err != nil {
		return in, err
	}
	users, err := regionsettings.List[reply.Extra](ctx, tx, reply.KindNAS)
	for _, nas := range users {
		if nas.Value.Profile == in.Name && !hasProfile(left, in.Name, nas.Region) {
			return in, fault.New(fault.Conflict, "name", in.Name, "NAS "+nas.Key+" uses this profile", "choose another profile for it first")
		}
	}
	return in, err
}

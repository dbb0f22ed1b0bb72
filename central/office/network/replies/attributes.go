package replies

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/reply"
	"meridian/radius/nasprofile"
)

// ReplyAttributes are the extra attributes of one NAS, offering or subscription.
type ReplyAttributes struct {
	NAS          string `json:"nas,omitempty" maxLength:"128"`
	Offering     string `json:"offering,omitempty" maxLength:"128"`
	Subscription string `json:"subscription,omitempty" maxLength:"128"`
	Region       string `doc:"For an offering: by default all regions. A region's own list replaces that one." json:"region,omitempty"`
	reply.Extra
}

// ListedAttributes also has a subscription's login.
type ListedAttributes struct {
	ReplyAttributes
	Login string `json:"login,omitempty" needs:"personal:read"`
}

// ownerOf returns the kind and key of the one owner that is named.
func ownerOf(nas, offering, subscription string) (regionsettings.Ref, error) {
	switch key := nas + offering + subscription; key {
	case "":
	case nas:
		return regionsettings.Ref{Kind: reply.KindNAS, Key: key}, nil
	case offering:
		return regionsettings.Ref{Kind: reply.KindOffering, Key: key}, nil
	case subscription:
		return regionsettings.Ref{Kind: reply.KindSubscription, Key: key}, nil
	}
	return regionsettings.Ref{}, fault.Bad("nas", "", "attributes belong to one NAS, offering or subscription", "name exactly one of them")
}

type attributesRequest struct {
	api.Page
	NAS          string `json:"-" maxLength:"128" query:"nas"`
	Offering     string `json:"-" maxLength:"128" query:"offering"`
	Subscription string `json:"-" maxLength:"128" query:"subscription"`
	Region       string `doc:"Only lists that apply in this region." json:"-" query:"region"`
}

func listAttributes(ctx context.Context, tx store.Tx, c *api.Call, in attributesRequest) (out api.List[ListedAttributes], err error) {
	regions := append([]string{}, c.User.Regions...)
	if in.Region != "" {
		regions = []string{in.Region}
	}
	after := append(strings.SplitN(in.After, "/", 3), "", "") // kind, region, key
	kinds := []string{string(reply.KindNAS), string(reply.KindOffering), string(reply.KindSubscription)}
	var where db.Where
	if in.NAS+in.Offering+in.Subscription != "" {
		ref, err := ownerOf(in.NAS, in.Offering, in.Subscription)
		if err != nil {
			return out, err
		}
		kinds = []string{string(ref.Kind)}
		where.And(`r.key = ?`, ref.Key)
	}
	where.And(`r.kind = ANY(?::TEXT[]) AND r.value <> ''`, kinds)
	where.And(`(r.kind, r.key, r.region) > (?, ?, ?)`, after[0], after[2], after[1])
	if len(regions) > 0 {
		where.And(`coalesce(s.home, r.region) = ANY(?::TEXT[])`, append(regions, ""))
	}
	subscription, limit := where.Arg(string(reply.KindSubscription)), where.Arg(in.Limit+1)
	type row struct{ Kind, Key, Region, Value, Home, Login string }
	rows, err := db.Rows[row](ctx, tx, "reply attributes",
		`SELECT r.kind, r.key, r.region, r.value, coalesce(s.home, r.region) AS home, coalesce(s.login, '') AS login
		FROM region_settings r LEFT JOIN published.subscriptions s ON r.kind = `+subscription+` AND s.id = r.key
		WHERE `+where.SQL()+` ORDER BY r.kind, r.key, r.region LIMIT `+limit, where.Args...)
	page := api.ListOf(rows, in.Limit, func(r row) string { return r.Kind + "/" + r.Region + "/" + r.Key })
	out.Items, out.Next = make([]ListedAttributes, len(page.Items)), page.Next
	for i, r := range page.Items {
		item := &out.Items[i]
		switch item.Region, item.Login = r.Home, r.Login; feed.SettingKind(r.Kind) {
		case reply.KindNAS:
			item.NAS = r.Key
		case reply.KindOffering:
			item.Offering = r.Key
		default:
			item.Subscription = r.Key
		}
		if err := json.Unmarshal([]byte(r.Value), &item.Extra); err != nil {
			return out, fmt.Errorf("decode the attributes of %s: %w", r.Key, err)
		}
	}
	return out, err
}

func (s service) setAttributes(ctx context.Context, tx store.Tx, c *api.Call, in ReplyAttributes) (ReplyAttributes, error) {
	ref, err := ownerOf(in.NAS, in.Offering, in.Subscription)
	if err != nil {
		return in, err
	}
	switch ref.Kind {
	case reply.KindNAS:
		c.Object = "nas/" + in.NAS
		ref.Region, err = regionOfNAS(ctx, tx, in.NAS)
	case reply.KindOffering:
		c.Object, ref.Region = "offering/"+in.Offering, in.Region
		if err = mayChange(c, in.Region); err == nil {
			err = mustExist(ctx, tx, "offering", `SELECT id FROM published.offerings WHERE id = $1 LIMIT 1`, in.Offering)
		}
	default:
		c.Object = "subscription/" + in.Subscription
		err = mustExist(ctx, tx, "subscription", `SELECT id FROM published.subscriptions WHERE id = $1`, in.Subscription)
	}
	switch {
	case err != nil:
		return in, err
	case in.Profile == "" && len(in.Attributes) == 0:
		return in, regionsettings.Delete(ctx, s.Env, tx, ref)
	}
	if err := checkChosenProfile(ctx, tx, ref, in.Profile); err != nil {
		return in, err
	}
	if err := checkLines(ctx, tx, in.Attributes); err != nil {
		return in, err
	}
	return in, regionsettings.Put(ctx, s.Env, tx, ref, in.Extra)
}

func mustExist(ctx context.Context, tx store.Tx, field, query, id string) error {
	_, err := db.Value[string](ctx, tx, field+" of attributes", query, id)
	if errors.Is(err, store.ErrNotFound) {
		return fault.Missing(field, id, "the "+field, "check its id")
	}
	return err
}

func checkChosenProfile(ctx context.Context, tx store.Tx, owner regionsettings.Ref, name string) error {
	if name == "" {
		return nil
	}
	if owner.Kind != reply.KindNAS {
		return fault.Bad("profile", name, "only a NAS has a profile", "leave it out")
	}
	stored, err := regionsettings.List[nasprofile.Spec](ctx, tx, reply.KindProfile)
	if err == nil && nasprofile.Builtin(name) == nil && !hasProfile(stored, name, owner.Region) {
		return fault.Bad("profile", name, "the region of the NAS has no such profile", "create it first, or check its name")
	}
	return err
}

func checkLines(ctx context.Context, tx store.Tx, lines []string) error {
	d, err := loadDictionary(ctx, tx)
	if err == nil {
		_, err = nasprofile.CompileExtras(d, lines)
	}
	return lineFault(err)
}

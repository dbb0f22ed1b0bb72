package loginrules

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

const maxIdentifiers = 32 // of one subscription

// IdentifierChange names an identifier of a subscription.
type IdentifierChange struct {
	InPath
	loginrule.Identifier
}

// IdentifierChanged omits the value, because it is kept in the audit log and may be a phone number.
type IdentifierChanged struct {
	Subscription string `json:"subscription"`
	Type         string `json:"type"`
}

func identifierRef(id loginrule.Identifier) regionsettings.Ref {
	if id.Type == loginrule.Alias {
		return aliasRef(id.Within, id.Value)
	}
	return regionsettings.Ref{Kind: loginrule.KindIdentifier, Key: id.Key()}
}

func identifiersOf(ctx context.Context, tx store.Tx, id string) (subscription, []loginrule.Identifier, error) {
	sub, err := namedSubscription(ctx, tx, id)
	if err != nil {
		return sub, nil, err
	}
	list, err := readIdentifiers(ctx, tx, id)
	return sub, list, err
}

// identifierSetting is an identifier or alias as it is stored. Value is its subscription's id in quotes.
type identifierSetting struct {
	regionsettings.Ref
	Value   string
	Version int64
}

func readSettings(ctx context.Context, tx store.Tx, subscriptions ...string) ([]identifierSetting, error) {
	// The kinds are constants so that the partial index applies.
	rows, err := db.Rows[identifierSetting](ctx, tx, "identifiers",
		`SELECT kind, key, region, value, version FROM region_settings
		WHERE value = ANY($1::TEXT[]) AND kind IN ('login-id', 'login-alias')`, db.Column(subscriptions, strconv.Quote))
	slices.SortFunc(rows, func(a, b identifierSetting) int { return cmp.Compare(a.ID(), b.ID()) })
	return rows, err
}

func readIdentifiers(ctx context.Context, tx store.Tx, subscription string) ([]loginrule.Identifier, error) {
	refs, err := readSettings(ctx, tx, subscription)
	list := make([]loginrule.Identifier, len(refs))
	for i, ref := range refs {
		if list[i], _ = loginrule.ParseKey(ref.Key); ref.Kind == loginrule.KindAlias {
			list[i] = loginrule.Identifier{Type: loginrule.Alias, Value: ref.Key, Within: ref.Region}
		}
	}
	return list, err
}

// normalise writes an identifier as a region looks it up.
func normalise(in loginrule.Identifier, home string) (loginrule.Identifier, error) {
	var c fault.Collector
	id := in
	if id.Type != loginrule.Alias {
		id.Value = strings.TrimSpace(id.Value)
	}
	if id.Value == "" || strings.ContainsFunc(id.Value+id.Within, unicode.IsControl) {
		return id, fault.Bad("value", "", "the identifier is empty or has control characters", "write a binary id as 0x and hexadecimal digits")
	}
	switch id.Type {
	case loginrule.Alias:
		id.Within = cmp.Or(id.Within, home)
	case loginrule.Circuit, loginrule.Remote:
		id.Value, id.Within = loginrule.AgentID(id.Value), loginrule.AgentID(strings.TrimSpace(id.Within))
	case loginrule.MAC:
		if id.Value = loginrule.ParseMAC(id.Value); id.Value == "" {
			c.Add(notMAC("value", in.Value))
		}
	case loginrule.IMSI, loginrule.MSISDN:
		id.Value = loginrule.ParseNumber(id.Value)
		c.Need(id.Value != "", "value", in.Value, "not an IMSI or phone number", "write 5 to 15 digits, beginning with the country's code")
	}
	c.Need(id.Within == "" || id.Type == loginrule.Alias || id.Type == loginrule.Circuit || id.Type == loginrule.Port,
		"within", in.Within, "this type of identifier has no NAS or remote id", "leave it empty")
	c.Need(max(len(id.Value), len(id.Within)) <= maxName, "value", "", "the identifier is too long", "use at most 253 bytes")
	return id, c.Err()
}

func (s service) listIdentifiers(ctx context.Context, tx store.Tx, _ *api.Call, in InPath) (out api.List[loginrule.Identifier], err error) {
	_, out.Items, err = identifiersOf(ctx, tx, in.ID)
	return out, err
}

func (s service) addIdentifier(ctx context.Context, tx store.Tx, c *api.Call, in IdentifierChange) (IdentifierChanged, error) {
	c.Object = "subscription/" + in.ID
	out := IdentifierChanged{in.ID, in.Type}
	sub, held, err := identifiersOf(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	id, err := normalise(in.Identifier, sub.Home)
	switch {
	case err != nil, slices.Contains(held, id):
		return out, err
	case sub.Terminated:
		return out, fault.New(fault.Conflict, "id", in.ID, "the subscription has ended", "create a new subscription")
	case len(held) >= maxIdentifiers:
		return out, fault.Bad("value", "", fmt.Sprintf("the subscription has %d identifiers already", maxIdentifiers), "remove one first")
	case id.Type == loginrule.Alias && id.Within != sub.Home:
		return out, fault.Bad("within", id.Within, "an alias works only in the subscription's region", "leave it empty")
	case id.Type == loginrule.Alias:
		return out, SetAlias(ctx, s.Env, tx, sub.Home, id.Value, sub.ID)
	case id.Type == loginrule.Port:
		nas, err := s.nasIn(ctx, tx, sub.Home, "within", id.Within)
		if err != nil {
			return out, err
		}
		if strings.Contains(nas.Address, "/") {
			return out, fault.Bad("within", id.Within, "the devices of a prefix have the same ports", "register this device as a NAS of its own")
		}
	}
	if err := give(ctx, s.Env, tx, identifierRef(id), id.Value, sub.ID); err != nil {
		return out, err
	}
	return out, s.ServicesChanged(ctx, tx, sub.ID)
}

func (s service) removeIdentifier(ctx context.Context, tx store.Tx, c *api.Call, in IdentifierChange) (IdentifierChanged, error) {
	c.Object = "subscription/" + in.ID
	out := IdentifierChanged{in.ID, in.Type}
	sub, held, err := identifiersOf(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	id, err := normalise(in.Identifier, sub.Home)
	if err != nil {
		return out, err
	}
	if !slices.Contains(held, id) {
		return out, fault.Missing("value", in.Value, "the identifier", "choose one of this subscription")
	}
	if err := regionsettings.Delete(ctx, s.Env, tx, identifierRef(id)); err != nil {
		return out, err
	}
	return out, s.ServicesChanged(ctx, tx, sub.ID)
}

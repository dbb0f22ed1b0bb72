package partners

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/entitlement"
)

// maxStreamsText bounds the lines of a platform's streams, which every region holds.
const maxStreamsText = 200_000

// serverKey is the text by which a media server proves itself to a node.
func serverKey(secret []byte) string { return base64.RawURLEncoding.EncodeToString(secret) }

// tokenKey signs the viewers' tokens of a platform. It outlasts a change of the media server's key.
func tokenKey(env *feature.Env, platform string) (ed25519.PrivateKey, error) {
	purpose := "viewer tokens"
	if env.Sandbox != nil { // a copy of production has its data key, and must not hand out its tokens
		purpose += " of a sandbox"
	}
	seed, err := env.DataKey.Sum(purpose, []byte(platform))
	if err != nil {
		return nil, err
	}
	return ed25519.NewKeyFromSeed(seed), nil
}

// parseStreams reads lines such as "sport: arena, match-*".
func parseStreams(lines []string) (map[string][]string, error) {
	if len(strings.Join(lines, "")) > maxStreamsText {
		return nil, fault.Bad("streams", "", "the list is too long", "give streams with a common beginning as one name that ends in *")
	}
	out := map[string][]string{}
	for _, line := range lines {
		code, rest, _ := strings.Cut(line, ":")
		code = strings.TrimSpace(code)
		names := strings.Fields(strings.ReplaceAll(rest, ",", " "))
		misplaced := slices.ContainsFunc(names, func(name string) bool { return strings.ContainsAny(strings.TrimSuffix(name, "*"), "*:\x00") })
		if !packageCode.MatchString(code) || len(names) == 0 || misplaced {
			return nil, fault.Bad("streams", storable(line, 100), "this is not a package with its streams", "write it like sport: arena, match-*")
		}
		out[code] = append(out[code], names...)
	}
	return out, nil
}

// tellRegions sends the nodes what they need to answer a media server. It does nothing for another platform.
func (s *service) tellRegions(ctx context.Context, tx store.Tx, p *platform) error {
	if p.Driver != Flussonic {
		return nil
	}
	secret, err := s.DataKey.Open(secretPurpose, p.ID, p.Sealed)
	if err != nil {
		return err
	}
	key, err := tokenKey(s.Env, p.ID)
	if err != nil {
		return err
	}
	grants, err := readGrants(ctx, tx)
	if err != nil {
		return err
	}
	hash := sha256.Sum256([]byte(serverKey(secret)))
	server := entitlement.MediaServer{KeyHash: hash[:], PublicKey: key[ed25519.SeedSize:], Grants: grants[p.ID]}
	if server.Streams, err = parseStreams(p.Streams); err != nil {
		return err
	}
	return regionsettings.Put(ctx, s.Env, tx, regionsettings.Ref{Kind: entitlement.KindServer, Key: p.ID}, server)
}

// ViewerToken lets a subscriber's players watch through a media server.
type ViewerToken struct {
	Platform     string `json:"platform"`
	PlatformName string `json:"platform_name"`
	Token        string `doc:"A player adds it to a stream's address as the parameter token." json:"token,omitempty"`
}

func tokenRef(platform, subscription string) regionsettings.Ref {
	return regionsettings.Ref{Kind: entitlement.KindToken, Key: entitlement.TokenKey(platform, subscription)}
}

// Tokens returns a subscription's token for each media server on which it has packages. The caller checks who asks.
func Tokens(ctx context.Context, env *feature.Env, tx store.Tx, subscription string) (api.List[ViewerToken], error) {
	out := api.List[ViewerToken]{Items: []ViewerToken{}}
	platforms, err := readPlatforms(ctx, tx)
	if err != nil {
		return out, err
	}
	for i := range platforms {
		p := &platforms[i]
		if p.Driver != Flussonic {
			continue
		}
		found, err := viewersByID(ctx, tx, p.ID, []string{subscription})
		if err != nil {
			return out, err
		}
		if v := found[subscription]; v == nil || len(v.Wanted.Packages) == 0 {
			continue
		}
		key, err := tokenKey(env, p.ID)
		if err != nil {
			return out, err
		}
		generation, err := regionsettings.Get[json.RawMessage](ctx, tx, tokenRef(p.ID, subscription))
		if err != nil {
			return out, err
		}
		if generation == nil {
			generation = new(json.RawMessage)
		}
		out.Items = append(out.Items, ViewerToken{p.ID, p.Name, entitlement.NewToken(key, subscription, string(*generation))})
	}
	return out, nil
}

func (s *service) listTokens(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (api.List[ViewerToken], error) {
	if _, err := s.Core.Accounts.Subscription(ctx, tx, "id", in.ID); err != nil {
		return api.List[ViewerToken]{}, err
	}
	return Tokens(ctx, s.Env, tx, in.ID)
}

func (s *service) replaceTokens(ctx context.Context, tx store.Tx, c *api.Call, in byID) (api.List[ViewerToken], error) {
	old, err := s.listTokens(ctx, tx, c, in)
	if err == nil && len(old.Items) == 0 {
		err = fault.New(fault.Conflict, "id", in.ID, "the service has no viewer token", "choose a service whose plan has packages on a media server")
	}
	for i := 0; i < len(old.Items) && err == nil; i++ {
		old.Items[i].Token = ""
		err = regionsettings.Put(ctx, s.Env, tx, tokenRef(old.Items[i].Platform, in.ID), s.NewID())
	}
	if err != nil {
		return api.List[ViewerToken]{}, err
	}
	c.Object, c.Stored = "subscription/"+in.ID, old
	return Tokens(ctx, s.Env, tx, in.ID)
}

package nocaccess

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/regions/enrolment"
	"meridian/internal/setting/grant"
)

// Path is where the API has the regional credentials.
const Path = "/v1/regional-credentials"

// askTimeout is how long a list waits for a region.
const askTimeout = 1500 * time.Millisecond

// The states of a user's regional credential.
const (
	None        = "none"        // there is none
	Active      = "active"      // the region has it
	Pending     = "pending"     // the region responds, and does not have it yet
	Unconfirmed = "unconfirmed" // the region is offline
	Expired     = "expired"
)

// RegionalAccess is a user's access to the consoles of one region.
type RegionalAccess struct {
	Region    string     `json:"region"`
	State     string     `doc:"active: the region has the credential. pending: not yet. unconfirmed: the region is offline." enum:"none,active,pending,unconfirmed,expired" json:"state"`
	IssuedAt  *time.Time `json:"issued_at,omitempty"`
	ExpiresAt *time.Time `json:"expires_at,omitempty"`
	Consoles  []string   `doc:"The addresses of the nodes' consoles, as far as they are known." json:"consoles" nullable:"false"`
}

// CredentialRequest asks for a regional credential.
type CredentialRequest struct {
	Region string `flag:",required" help:"the region's {name}" json:"region" minLength:"1"`
	Days   int    `default:"30" doc:"How long it is valid. The default is 30." help:"how many {days} it is valid, at most 90" json:"days,omitempty" maximum:"90" minimum:"1"`
}

// IssuedCredential is a new regional credential.
type IssuedCredential struct {
	Region     string    `json:"region"`
	Login      string    `json:"login"`
	Credential string    `doc:"Shown once. A repeated request does not return it." json:"credential,omitempty"`
	ExpiresAt  time.Time `json:"expires_at"`
}

// CredentialRevocation names a regional credential to revoke.
type CredentialRevocation struct {
	Region string `flag:",required" help:"the region's {name}" json:"region" minLength:"1"`
	Login  string `doc:"Another user's login. It needs the permission staff:manage." help:"another user's {name} (default: your own credential)" json:"login,omitempty"`
}

func (s *service) routes() {
	region := api.Refs{"region": api.RegionRef}
	api.Get(s.env.API, api.Op{Path: Path, ID: "list-regional-credentials", Summary: "List your regional credentials and the nodes' consoles",
		Tag: "Network", Permission: Permission, Scope: api.Filtered}, s.list)
	api.Get(s.env.API, api.Op{Path: Path + "/{region}", ID: "get-regional-credential", Summary: "Get the state of your credential for one region",
		Tag: "Network", Permission: Permission, Scope: api.ByRef, Refs: region}, s.get)
	api.Post(s.env.API, api.Op{Path: Path, ID: "create-regional-credential", Summary: "Get a credential for the consoles of a region's nodes",
		Description: "It replaces your previous credential for that region.", Tag: "Network", Permission: Permission, Scope: api.ByRef, Refs: region}, s.issue)
	api.Post(s.env.API, api.Op{Path: Path + "/revoke", ID: "revoke-regional-credential", Summary: "Revoke a regional credential",
		Description: "A region that is offline accepts it until its link is back.", Tag: "Network",
		Permission: Permission, Scope: api.ByRef, Refs: region}, s.revoke)
}

func (s *service) issue(ctx context.Context, tx store.Tx, c *api.Call, in CredentialRequest) (out IssuedCredential, err error) {
	if _, err := s.env.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return out, err
	}
	// Read in this transaction, so that the credential cannot outlive a revocation that runs beside it.
	user, err := s.env.Core.Access.PrincipalByIDTx(ctx, tx, c.User.ID)
	if err != nil {
		return out, err
	}
	if user.Revoked || !user.Can(Permission) || !user.InRegion(in.Region) {
		return out, fault.New(fault.Forbidden, "region", in.Region, "you may not use this region's consoles", "ask an admin for access to the region")
	}
	now := s.env.Wall().UTC().Truncate(time.Second)
	out = IssuedCredential{Region: in.Region, Login: user.Login, ExpiresAt: now.AddDate(0, 0, cmp.Or(in.Days, DefaultDays))}
	c.Object, c.Stored = "regional-credential/"+in.Region+"/"+user.Login, out
	out.Credential = grant.CredentialPrefix + rand.Text()
	hash := sha256.Sum256([]byte(out.Credential))
	return out, s.sync(ctx, tx, []access.Principal{user}, []string{in.Region}, func(row *sent) {
		row.SecretHash, row.IssuedAt, row.ExpiresAt = hash[:], &now, &out.ExpiresAt
	})
}

func (s *service) revoke(ctx context.Context, tx store.Tx, c *api.Call, in CredentialRevocation) (CredentialRevocation, error) {
	in.Login = cmp.Or(in.Login, c.User.Login)
	own := in.Login == c.User.Login
	if !own && !c.User.Can(access.StaffManage) {
		return in, fault.New(fault.Forbidden, "login", in.Login, "revoking another user's credential needs the permission staff:manage", "ask an admin")
	}
	user, err := s.env.Core.Access.PrincipalByLoginTx(ctx, tx, in.Login)
	if errors.Is(err, store.ErrNotFound) {
		return in, access.NoSuchUser(in.Login)
	}
	if err == nil && !own {
		err = c.User.MayManage(user)
	}
	if err != nil {
		return in, err
	}
	var had bool
	err = s.sync(ctx, tx, []access.Principal{user}, []string{in.Region}, func(row *sent) { had, row.SecretHash = row.SecretHash != nil, nil })
	if err == nil && !had {
		err = fault.Missing("region", in.Region, "a regional credential of "+in.Login+" for the region", "check the region's name")
	}
	c.Object = "regional-credential/" + in.Region + "/" + in.Login
	return in, err
}

func (s *service) list(ctx context.Context, c *api.Call, _ struct{}) (api.List[RegionalAccess], error) {
	items, err := s.accessOf(ctx, c.User.ID, c.User.InRegion)
	return api.List[RegionalAccess]{Items: items}, err
}

type regionPath struct {
	Region string `json:"-" path:"region"`
}

func (s *service) get(ctx context.Context, c *api.Call, in regionPath) (RegionalAccess, error) {
	items, err := s.accessOf(ctx, c.User.ID, func(region string) bool { return region == in.Region })
	if err != nil {
		return RegionalAccess{}, err
	}
	if len(items) == 0 {
		return RegionalAccess{}, fault.Missing("region", in.Region, "the region", "check the name in the list of regions")
	}
	return items[0], nil
}

// accessOf has a line for each wanted region. Only the regions where the user has a credential are asked.
func (s *service) accessOf(ctx context.Context, user string, wanted func(region string) bool) ([]RegionalAccess, error) {
	var rows []sent
	items, err := store.Read(ctx, s.env.DB, "nocaccess.list", func(ctx context.Context, tx store.Tx) ([]RegionalAccess, error) {
		all, err := s.env.Core.Registry.ListTx(ctx, tx)
		if err != nil {
			return nil, err
		}
		items := []RegionalAccess{}
		for _, r := range all {
			if !wanted(r.Name) {
				continue
			}
			nodes, err := s.env.DB.Enrolment(tx).Nodes(ctx, r.Name)
			if err != nil {
				return nil, err
			}
			items = append(items, RegionalAccess{Region: r.Name, State: None, Consoles: consolesOf(nodes)})
		}
		rows, err = loadSent(ctx, tx, []string{user})
		return items, err
	})
	var wg sync.WaitGroup
	for i := range items {
		for _, row := range rows {
			if row.Region == items[i].Region && row.SecretHash != nil {
				wg.Go(func() { s.describe(ctx, &items[i], row) })
				break
			}
		}
	}
	wg.Wait()
	return items, err
}

func consolesOf(nodes []enrolment.Node) []string {
	urls := []string{}
	for _, n := range nodes {
		if n.ReplacedAt == nil {
			urls = append(urls, n.URL()+grant.ConsolePath)
		}
	}
	return urls
}

// describe adds a credential's state. The region also knows the nodes that were set up without enrolment.
func (s *service) describe(ctx context.Context, a *RegionalAccess, row sent) {
	a.State, a.IssuedAt, a.ExpiresAt = Expired, new(row.IssuedAt.UTC()), new(row.ExpiresAt.UTC())
	if !s.env.Wall().Before(*row.ExpiresAt) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var known grant.Consoles
	body, err := s.env.Core.Regions.Ask(ctx, a.Region, grant.QueryConsoles, hex.EncodeToString(row.SecretHash))
	switch {
	case err != nil || json.Unmarshal(body, &known) != nil:
		a.State = Unconfirmed
	case known.Received:
		a.State = Active
	default:
		a.State = Pending
	}
	a.Consoles = append(a.Consoles, known.URLs...)
	slices.Sort(a.Consoles)
	a.Consoles = slices.Compact(a.Consoles)
}

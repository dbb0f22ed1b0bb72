package live

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/readtx"
	"meridian/internal/web"
)

const maxName = 100

// nasName is what staff call a NAS. Regions, logs and commands know it by its id.
type nasName struct {
	ID   string `json:"-" path:"id"`
	Name string `doc:"Empty if the id is the name." json:"name" maxLength:"100"`
}

func (s service) nameRoutes() {
	op := api.Op{Path: "/v1/nas/{id}/name", ID: "get-nas-name", Summary: "Get a NAS's name", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef}}
	readtx.Get(s.Env, op, s.getName)
	op.ID, op.Summary, op.Permission = "set-nas-name", "Name a NAS", access.NASWrite
	api.Post(s.API, op, s.setName)
}

func (s service) getName(ctx context.Context, tx store.Tx, c *api.Call, in nasRequest) (nasName, error) {
	if _, err := s.getNAS(ctx, tx, c, in); err != nil {
		return nasName{}, err
	}
	name, err := db.Value[string](ctx, tx, "read a NAS's name",
		`SELECT coalesce(max(name), '') FROM nas_names WHERE nas = $1`, in.ID)
	return nasName{Name: name}, err
}

func (s service) setName(ctx context.Context, tx store.Tx, c *api.Call, in nasName) (nasName, error) {
	before, err := s.getName(ctx, tx, c, nasRequest{in.ID})
	if err != nil {
		return in, err
	}
	c.Object, c.Before = "nas/"+in.ID, before
	_, err = db.Exec(ctx, tx, "name a NAS",
		`INSERT INTO nas_names (nas, name) VALUES ($1, $2) ON CONFLICT (nas) DO UPDATE SET name = excluded.name`,
		in.ID, in.Name)
	return in, err
}

// names returns the names of a region's NAS by id.
func (s service) names(ctx context.Context, region string) (map[string]string, error) {
	return store.Read(ctx, s.DB, "network.names", func(ctx context.Context, tx store.Tx) (map[string]string, error) {
		all, err := db.Rows[nasName](ctx, tx, "read the names of NAS", `SELECT nas AS id, name FROM nas_names WHERE nas > ''`)
		if err != nil {
			return nil, err
		}
		own, err := corerows.NASOf(ctx, tx, region)
		names := map[string]string{}
		for _, n := range all {
			if _, found := slices.BinarySearch(own, n.ID); found {
				names[n.ID] = n.Name
			}
		}
		return names, err
	})
}

var (
	validID = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
	idWord  = regexp.MustCompile(`[a-z0-9]+`)
)

// idFor makes an id of a name. A name that an id cannot spell gets a hash, which keeps two such names apart.
func idFor(name string) string {
	if validID.MatchString(name) {
		return name
	}
	lower := strings.ToLower(name)
	if id := strings.Join(strings.Fields(lower), "-"); validID.MatchString(id) {
		return id
	}
	words := strings.Join(append([]string{"nas"}, idWord.FindAllString(lower, -1)...), "-")
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%.50s-%x", words, sum[:3])
}

// nameOf returns a NAS's name, or else its id.
func nameOf(r *console.Request, id string) string {
	var n nasName
	if r.Get(web.Path("/v1/nas", id, "name"), &n) != nil {
		return id
	}
	return cmp.Or(n.Name, id)
}

// saveName stores a name that has changed, and reports success.
func saveName(r *console.Request, id, name string) bool {
	return cmp.Or(name, id) == nameOf(r, id) || r.Submit(web.Path("/v1/nas", id, "name"), nasName{Name: name}, nil)
}

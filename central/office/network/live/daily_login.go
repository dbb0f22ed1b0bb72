package live

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
)

// dailyLogin says whether the sessions of a NAS without CoA get limits that end them.
type dailyLogin struct {
	ID      string `json:"-" path:"id"`
	Enabled bool   `doc:"Without a CoA address, sessions end after about a day. It is true for a new NAS." json:"enabled"`
}

func dailyLoginRef(region, nas string) feed.SettingRef {
	return feed.SettingRef{Kind: reply.KindDailyLogin, Region: region, Key: nas}
}

func (s service) dailyLoginRoutes() {
	regionsettings.OfNAS(s.Env, reply.KindDailyLogin, nil)
	s.Core.Accounts.WatchNewNAS(func(ctx context.Context, tx store.Tx, n accounts.NAS) error {
		if n.CoA != "" { // it cannot be removed
			return nil
		}
		return regionsettings.Put(ctx, s.Env, tx, dailyLoginRef(n.Region, n.ID), true)
	})
	readtx.Get(s.Env, nasOp("daily-login", "get-daily-login", "Get whether sessions without CoA end daily",
		access.NetworkRead), s.getDailyLogin)
	api.Post(s.API, nasOp("daily-login", "set-daily-login", "Set whether sessions without CoA end daily",
		access.NASWrite), s.setDailyLogin)
}

func (s service) getDailyLogin(ctx context.Context, tx store.Tx, c *api.Call, in nasRequest) (dailyLogin, error) {
	nas, err := s.getNAS(ctx, tx, c, in)
	if err != nil {
		return dailyLogin{}, err
	}
	on, err := regionsettings.Get[bool](ctx, tx, dailyLoginRef(nas.Region, nas.ID))
	return dailyLogin{Enabled: on != nil}, err
}

func (s service) setDailyLogin(ctx context.Context, tx store.Tx, c *api.Call, in dailyLogin) (dailyLogin, error) {
	nas, err := s.getNAS(ctx, tx, c, nasRequest{in.ID})
	if err != nil {
		return in, err
	}
	if c.Object = "nas/" + nas.ID; in.Enabled {
		return in, regionsettings.Put(ctx, s.Env, tx, dailyLoginRef(nas.Region, nas.ID), true)
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, dailyLoginRef(nas.Region, nas.ID))
}

// saveDailyLogin stores the checkbox of the form that edits a NAS, if it has changed.
func saveDailyLogin(r *console.Request, n NAS, was dailyLogin) bool {
	now := dailyLogin{Enabled: r.Form.Checked("daily_login")}
	return n.CoA != "" || now == was || r.Submit(web.Path("/v1/nas", n.ID, "daily-login"), now, nil)
}

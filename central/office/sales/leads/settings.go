package leads

import (
	"cmp"
	"context"
	"net/url"
	"strconv"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/sales/dealers"
)

// Settings are those of the public form and of retention.
type Settings struct {
	FormEnabled bool   `json:"form_enabled"`
	KeepDays    int    `doc:"How long an idle or lost lead is kept: 7 to 1825 days." json:"keep_days"`
	PrivacyURL  string `doc:"The privacy notice that the form links to." json:"privacy_url,omitempty" maxLength:"500"`
	FormURL     string `doc:"The form's address. It is ignored in a request." json:"form_url,omitempty"`
}

func loadSettings(ctx context.Context, tx store.Tx) (Settings, error) {
	found, err := db.Rows[Settings](ctx, tx, "read the settings of leads", `SELECT form_enabled, keep_days, privacy_url FROM lead_settings WHERE id = 1`)
	return append(found, Settings{KeepDays: 180})[0], err
}

func (s *Service) formURL() string {
	return cmp.Or(s.env.PublicURL(dealers.FormPath), dealers.FormPath)
}

func (s *Service) getSettings(ctx context.Context, tx store.Tx) (Settings, error) {
	out, err := loadSettings(ctx, tx)
	out.FormURL = s.formURL()
	return out, err
}

func (s *Service) setSettings(ctx context.Context, tx store.Tx, c *api.Call, in Settings) (Settings, error) {
	var problems fault.Collector
	link, err := url.Parse(in.PrivacyURL)
	problems.Need(in.PrivacyURL == "" || err == nil && link.Scheme == "https" && link.Host != "", "privacy_url",
		in.PrivacyURL, "this is not a web address", "begin it with https://")
	problems.Need(in.KeepDays >= 7 && in.KeepDays <= 1825, "keep_days", strconv.Itoa(in.KeepDays),
		"this is not a valid number of days", "write a number from 7 to 1825")
	if err = problems.Err(); err == nil && in.FormEnabled {
		err = s.env.DataKey.Err()
	}
	if err == nil {
		c.Before, err = loadSettings(ctx, tx)
	}
	if err != nil {
		return in, err
	}
	_, err = db.Exec(ctx, tx, "save the settings of leads", `INSERT INTO lead_settings (id, form_enabled, keep_days, privacy_url) VALUES (1, $1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET form_enabled = $1, keep_days = $2, privacy_url = $3`, in.FormEnabled, in.KeepDays, in.PrivacyURL)
	in.FormURL = s.formURL()
	return in, err
}

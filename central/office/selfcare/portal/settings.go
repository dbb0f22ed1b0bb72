package portal

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/settings"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// Branding is how self-care presents the operator.
type Branding struct {
	Name    string `json:"name"`
	Colour  string `json:"colour"`
	Support string `json:"support"`
	Logo    string `doc:"The path of the logo, if there is one." json:"logo"`
}

func (b *Branding) name(ctx context.Context) string { return cmp.Or(b.Name, web.T(ctx, "My account")) }

// Settings are the operator's choices.
type Settings struct {
	Branding
	Off            []Capability `json:"off" nullable:"false"`
	CodesPerNumber int64        `json:"codes_per_number"`
	CodesPerHour   int64        `json:"codes_per_hour"`
}

func defaultSettings() Settings {
	return Settings{Branding: Branding{Colour: "#1f56d6"}, Off: []Capability{}, CodesPerNumber: 5, CodesPerHour: 1000}
}

// SettingsChange changes the fields that it has.
type SettingsChange struct {
	Name           *string       `doc:"The operator's name, on pages and in codes' messages." json:"name,omitempty" maxLength:"60"`
	Colour         *string       `doc:"The brand's colour, such as #1f56d6." json:"colour,omitempty" maxLength:"7"`
	Support        *string       `doc:"How to reach support, shown at the foot of every page." json:"support,omitempty" maxLength:"200"`
	Image          *[]byte       `doc:"The logo: PNG or JPEG, at most 512 KiB. Empty removes it." json:"image,omitempty"`
	Off            *[]Capability `doc:"The capabilities that are switched off." json:"off,omitempty" maxItems:"100"`
	CodesPerNumber *int64        `doc:"The most codes an hour to one number or address, for each purpose." json:"codes_per_number,omitempty" maximum:"1000" minimum:"1"`
	CodesPerHour   *int64        `doc:"The most codes an hour in all." json:"codes_per_hour,omitempty" maximum:"1000000" minimum:"1"`
}

// Setup is the settings and the state of self-care.
type Setup struct {
	Settings
	URL            string `doc:"Where customers sign in. Only a path if no address is configured." json:"url"`
	CanSend        bool   `doc:"The SMS or e-mail channel is on." json:"can_send"`
	CodesSent      int64  `doc:"The codes that count against codes_per_hour now." json:"codes_sent"`
	AnonymousCodes int64  `doc:"From this codes_sent on, only signed-in customers and known devices get codes." json:"anonymous_codes"`
}

// stored is the row of the settings or of the logo.
func stored(name string) settings.Row {
	return settings.Row{Table: "portal_settings", Column: "content", Key: settings.Key{"name": name}}
}

func loadSettings(ctx context.Context, tx store.Tx) (Settings, error) {
	return settings.Load(ctx, tx, stored("settings"), defaultSettings())
}

func (p *Portal) canSend(ctx context.Context, tx store.Tx) (bool, error) {
	enabled, err := p.notify.Enabled(ctx, tx)
	return slices.Contains(enabled, notify.SMS) || slices.Contains(enabled, notify.Email), err
}

func (p *Portal) getSetup(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (out Setup, err error) {
	out.URL = cmp.Or(p.URL(HomePath), HomePath)
	if out.Settings, err = loadSettings(ctx, tx); err != nil {
		return out, err
	}
	if out.CanSend, err = p.canSend(ctx, tx); err != nil {
		return out, err
	}
	out.AnonymousCodes = out.anonymousCodes()
	out.CodesSent, err = p.guard.Used(ctx, tx, out.budget(false))
	return out, err
}

func changeSettings(ctx context.Context, tx store.Tx, c *api.Call, in SettingsChange) (Settings, error) {
	s, err := loadSettings(ctx, tx)
	if err != nil {
		return s, err
	}
	c.Before = s
	s.Name, s.Support = strings.TrimSpace(*cmp.Or(in.Name, &s.Name)), strings.TrimSpace(*cmp.Or(in.Support, &s.Support))
	s.Colour, s.Off = strings.ToLower(*cmp.Or(in.Colour, &s.Colour)), *cmp.Or(in.Off, &s.Off)
	s.CodesPerNumber, s.CodesPerHour = *cmp.Or(in.CodesPerNumber, &s.CodesPerNumber), *cmp.Or(in.CodesPerHour, &s.CodesPerHour)
	if err := s.check(); err != nil {
		return s, err
	}
	if in.Image != nil {
		if s.Logo, err = saveLogo(ctx, tx, *in.Image); err != nil {
			return s, err
		}
	}
	return s, settings.Save(ctx, tx, stored("settings"), s)
}

func (s *Settings) check() error {
	var faults fault.Collector
	_, valid := parseColour(s.Colour)
	faults.Need(valid, "colour", s.Colour, "this is not a colour", "write it like #1f56d6")
	faults.Need(!strings.ContainsFunc(s.Name, unicode.IsControl), "name", "", "the name has a control character", "write it on one line")
	for _, c := range s.Off {
		faults.Need(slices.Contains(Capabilities(), c), "off", string(c), "there is no such capability", fmt.Sprintf("use any of %s", Capabilities()))
	}
	return faults.Err()
}

// saveLogo returns the logo's path, which changes with the image.
func saveLogo(ctx context.Context, tx store.Tx, image []byte) (string, error) {
	if len(image) == 0 {
		return "", stored("logo").Write(ctx, tx, []byte{})
	}
	logo, err := entities.CleanLogo(image)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s?v=%.6x", logoPath, sha256.Sum256(logo.Data)), stored("logo").Write(ctx, tx, logo.Data)
}

func getBranding(_ context.Context, c *Call, _ struct{}) (Branding, error) {
	return c.visit.settings.Branding, nil
}

func (p *Portal) serveLogo(w http.ResponseWriter, r *http.Request) {
	image, err := store.Read(r.Context(), p.env.DB, "portal.logo", stored("logo").Read)
	if err != nil || len(image) == 0 {
		p.api.Refuse(w, r, cmp.Or(err, fault.Missing("", "", "the logo", "show the name alone")))
		return
	}
	serveCached(w, http.DetectContentType(image), image)
}

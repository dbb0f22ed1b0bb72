package signin

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base32"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"strings"
	"time"
	"unicode"

	"github.com/pquerna/otp/hotp"
	"github.com/pquerna/otp/totp"

	"meridian/central/base/datakey"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/throttle"
)

// Codes follow RFC 6238 with the values that every authenticator app supports: SHA-1, 6 digits, 30 s.
const (
	stepSeconds = 30
	seedSize    = 20
	qrPixels    = 200

	// Purposes of the data key.
	storedSeed  = "totp seed"
	offeredSeed = "totp enrolment"
)

func wrongCode() error {
	return fault.Bad("code", "", "the code is wrong or was used already", "wait for the next code, and check your phone's clock")
}

func encodeSeed(seed []byte) string { return base32.StdEncoding.EncodeToString(seed) }

// matchStep returns the time step whose code this is. It allows a clock that is one step off, and
// refuses steps up to used, so that an observed code cannot be replayed.
func matchStep(seed []byte, code string, now time.Time, used int64) (step int64, ok bool) {
	code = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return -1
		case r >= '٠' && r <= '٩':
			return '0' + r - '٠'
		case r >= '۰' && r <= '۹':
			return '0' + r - '۰'
		}
		return r
	}, code)
	current := now.Unix() / stepSeconds
	for step := max(current-1, used+1); step <= current+1; step++ {
		want, err := hotp.GenerateCode(encodeSeed(seed), uint64(step))
		if err == nil && subtle.ConstantTimeCompare([]byte(code), []byte(want)) == 1 {
			return step, true
		}
	}
	return 0, false
}

// enterCode finishes a sign-in whose password was right.
func (s *Service) enterCode(ctx context.Context, token, code string, b browser) (grant, error) {
	a, err := store.Read(ctx, s.env.DB, "signin.account", func(ctx context.Context, tx store.Tx) (account, error) {
		_, a, err := s.redeemAccount(ctx, tx, kindCode, token, b)
		return a, err
	})
	if err != nil {
		return grant{}, err
	}
	seed, err := s.env.DataKey.Open(storedSeed, a.ID, a.TOTPSeed)
	if errors.Is(err, datakey.ErrDamaged) {
		return grant{}, fault.New(fault.Conflict, "", "", "your two-step sign-in cannot be read", "ask an admin to reset it")
	} else if err != nil {
		return grant{}, err
	}
	attempt, err := s.guard.Begin(ctx, throttle.Attempt{Login: a.Login, From: b.from, Device: a.device, Code: true})
	if err != nil {
		return grant{}, err
	}
	g, err := store.Run(ctx, s.env.DB, "signin.code", func(ctx context.Context, tx store.Tx) (grant, error) {
		t, a, err := s.redeemAccount(ctx, tx, kindCode, token, b)
		if err != nil {
			return grant{}, err
		}
		var right bool
		if a.TOTPStep, right = matchStep(seed, code, s.env.Wall(), a.TOTPStep); !right {
			return grant{}, wrongCode()
		}
		if err := saveCredentials(ctx, tx, a.ID, a.credentials); err != nil {
			return grant{}, err
		}
		if err := corerows.DeleteTicket(ctx, tx, t); err != nil {
			return grant{}, err
		}
		if err := s.guard.Succeeded(ctx, tx, attempt); err != nil {
			return grant{}, err
		}
		return s.admit(ctx, tx, a.Principal, b, "password and code")
	})
	if fault.Is(err, fault.Invalid) {
		err = cmp.Or(s.guard.Failed(ctx, attempt, a.Login, "wrong code"), err)
	}
	return g, err
}

// offer is a seed that a user is about to add to their authenticator app.
type offer struct {
	sealed string // travels with the form, so that nothing is stored until a code proves the app
	secret string // to type in
	qr     string // a data: URL of the picture to scan
}

// offerSeed describes the seed of an earlier offer, or a new one if sealed is empty.
func (s *Service) offerSeed(user access.Principal, sealed, site string) (offer, error) {
	if sealed == "" {
		seed := make([]byte, seedSize)
		rand.Read(seed)
		raw, err := s.env.DataKey.Seal(offeredSeed, user.ID, seed)
		if err != nil {
			return offer{}, err
		}
		sealed = base64.RawURLEncoding.EncodeToString(raw)
	}
	seed, err := s.openOffer(user, sealed)
	if err != nil {
		return offer{}, err
	}
	key, err := totp.Generate(totp.GenerateOpts{Issuer: "Meridian", AccountName: strings.ReplaceAll(user.Login+"@"+site, ":", "."), Secret: seed})
	if err != nil {
		return offer{}, fmt.Errorf("describe a TOTP seed: %w", err)
	}
	picture, err := key.Image(qrPixels, qrPixels)
	var file bytes.Buffer
	if err == nil {
		err = png.Encode(&file, withMargin(picture))
	}
	if err != nil {
		return offer{}, fmt.Errorf("draw a QR code: %w", err)
	}
	return offer{sealed: sealed, secret: key.Secret(), qr: "data:image/png;base64," + base64.StdEncoding.EncodeToString(file.Bytes())}, nil
}

func (s *Service) openOffer(user access.Principal, sealed string) ([]byte, error) {
	raw, _ := base64.RawURLEncoding.DecodeString(sealed) // what is malformed does not open
	seed, err := s.env.DataKey.Open(offeredSeed, user.ID, raw)
	if errors.Is(err, datakey.ErrDamaged) {
		return nil, fault.Bad("", "", "this form is not valid any more", "open the page again")
	}
	return seed, err
}

// enableCodes turns two-step sign-in on, or moves it to another app. Other sessions end.
func (s *Service) enableCodes(ctx context.Context, user access.Principal, password, sealed, code string, b browser) (g grant, err error) {
	seed, err := s.openOffer(user, sealed)
	if err != nil {
		return g, err
	}
	step, right := matchStep(seed, code, s.env.Wall(), 0)
	if !right {
		return g, wrongCode()
	}
	stored, err := s.env.DataKey.Seal(storedSeed, user.ID, seed)
	if err != nil {
		return g, err
	}
	return s.setSeed(ctx, user, password, stored, step, "two-step sign-in enabled", b)
}

func (s *Service) disableCodes(ctx context.Context, user access.Principal, password string, b browser) (grant, error) {
	return s.setSeed(ctx, user, password, nil, 0, "two-step sign-in disabled", b)
}

func (s *Service) setSeed(ctx context.Context, user access.Principal, password string, seed []byte, step int64, action string, b browser) (g grant, err error) {
	err = s.withPassword(ctx, user.Login, password, b, wrongCurrentPassword(), func(ctx context.Context, tx store.Tx, a account) (err error) {
		a.TOTPSeed, a.TOTPStep = seed, step
		if err := s.changeCredentials(ctx, tx, a.ID, a.credentials); err != nil {
			return err
		}
		if err := corerows.DeleteTickets(ctx, tx, a.ID, kindSession, kindCode); err != nil {
			return err
		}
		if err := s.audit(ctx, tx, a.Principal, b, action, nil); err != nil {
			return err
		}
		g, err = s.startSession(ctx, tx, a.Principal, b)
		return err
	})
	return g, err
}

// withMargin adds the white border that scanners need, also on a dark page.
func withMargin(code image.Image) image.Image {
	const margin = 20
	out := image.NewGray(code.Bounds().Inset(-margin))
	draw.Draw(out, out.Bounds(), image.White, image.Point{}, draw.Src)
	draw.Draw(out, code.Bounds(), code, code.Bounds().Min, draw.Src)
	return out
}

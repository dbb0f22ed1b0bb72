package entities

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"image"
	"image/draw"
	"image/jpeg"
	"image/png"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/bounded"
)

// Limits of a logo. Every PDF holds a copy.
const (
	maxLogoBytes = 512 << 10
	maxLogoSide  = 2000 // pixels
)

// cleanLogo decodes an image and encodes its pixels again, so that nothing else in the file is kept.
func cleanLogo(data []byte) (Logo, error) {
	notImage := fault.Bad("image", "", "the file is not a PNG or JPEG image, or it is damaged", "save the logo as PNG or JPEG")
	tooLarge := fault.New(fault.TooLarge, "image", "", "the logo is too large", "use at most 512 KiB and 2000 pixels on each side")
	if len(data) > maxLogoBytes {
		return Logo{}, tooLarge
	}
	decoded, format, err := bounded.Image(data, func(width, height int) error {
		if max(width, height) > maxLogoSide {
			return tooLarge
		}
		return nil
	})
	if fault.Is(err, fault.TooLarge) {
		return Logo{}, err
	} else if err != nil {
		return Logo{}, notImage
	}
	pixels := image.NewNRGBA(decoded.Bounds())
	draw.Draw(pixels, pixels.Rect, decoded, pixels.Rect.Min, draw.Src)
	var out bytes.Buffer
	if format == "png" {
		err = png.Encode(&out, pixels)
	} else {
		err = jpeg.Encode(&out, pixels, &jpeg.Options{Quality: 90})
	}
	if out.Len() > 2*maxLogoBytes { // a palette was expanded
		return Logo{}, tooLarge
	}
	return Logo{ContentType: "image/" + format, Data: out.Bytes()}, err
}

type logoRequest struct {
	ID    string `json:"-" path:"id"`
	Image []byte `doc:"A PNG or JPEG file in base64. Without it, the logo is removed." json:"image,omitempty"`
}

// EntityLogo is an entity's logo.
type EntityLogo struct {
	ContentType string `enum:"image/png,image/jpeg" json:"content_type"`
	Image       []byte `doc:"In base64." json:"image"`
}

func (s service) setLogo(ctx context.Context, tx store.Tx, c *api.Call, in logoRequest) (Entity, error) {
	e, err := Get(ctx, tx, in.ID)
	if err != nil {
		return e, err
	}
	c.Object, c.Before = "entity/"+e.ID, e
	if e.Logo = ""; len(in.Image) > 0 {
		logo, err := cleanLogo(in.Image)
		if err != nil {
			return e, err
		}
		hash := sha256.Sum256(logo.Data)
		e.Logo = hex.EncodeToString(hash[:])
		if _, err := db.Exec(ctx, tx, "store a logo", `INSERT INTO entity_logos (id, content_type, data) VALUES ($1, $2, $3) ON CONFLICT (id) DO NOTHING`,
			e.Logo, logo.ContentType, logo.Data); err != nil {
			return e, err
		}
	}
	return e, save(ctx, tx, e)
}

func (s service) logo(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (EntityLogo, error) {
	e, err := Get(ctx, tx, in.ID)
	if err != nil {
		return EntityLogo{}, err
	}
	if e.Logo == "" {
		return EntityLogo{}, fault.Missing("id", in.ID, "this legal entity's logo", "upload one first")
	}
	logo, err := LoadLogo(ctx, tx, e.Logo)
	return EntityLogo{logo.ContentType, logo.Data}, err
}

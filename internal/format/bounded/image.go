package bounded

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	_ "image/jpeg" // for image.Decode
	_ "image/png"  // for image.Decode
)

// Image decodes a PNG or JPEG file if fits accepts its size, which is read first. format is png or jpeg.
func Image(file []byte, fits func(width, height int) error) (_ image.Image, format string, _ error) {
	config, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || format != "png" && format != "jpeg" || config.Width < 1 || config.Height < 1 {
		return nil, "", errors.New("the image is not a PNG or JPEG file")
	}
	if err := fits(config.Width, config.Height); err != nil {
		return nil, "", err
	}
	picture, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, "", fmt.Errorf("the image is damaged: %w", err)
	}
	return picture, format, nil
}

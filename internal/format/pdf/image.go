package pdf

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"image"
	"image/color"
	"image/draw"

	"meridian/internal/format/bounded"
)

// MaxPixels is the size of the largest image.
const MaxPixels = 16 << 20

// Image is a picture that is ready for any number of files. It is safe for concurrent use.
type Image struct {
	width, height int
	entries       string // of its stream
	data          []byte
	digest        [32]byte
}

// NewImage reads a PNG or JPEG file. Transparent parts become white.
func NewImage(file []byte) (*Image, error) {
	picture, format, err := bounded.Image(file, func(width, height int) error {
		if width > MaxPixels/height {
			return bounded.Exceeded("the image has %d × %d pixels: use at most %d million", width, height, MaxPixels>>20)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	img := &Image{width: picture.Bounds().Dx(), height: picture.Bounds().Dy(), data: file, digest: sha256.Sum256(file)}
	switch {
	case format == "jpeg" && picture.ColorModel() == color.YCbCrModel:
		img.entries = "/ColorSpace/DeviceRGB/Filter/DCTDecode"
	case format == "jpeg" && picture.ColorModel() == color.GrayModel:
		img.entries = "/ColorSpace/DeviceGray/Filter/DCTDecode"
	default:
		var packed bytes.Buffer
		deflate(&packed, onWhite(picture))
		img.entries, img.data = "/ColorSpace/DeviceRGB/Filter/FlateDecode", packed.Bytes()
	}
	return img, nil
}

// onWhite returns the red, green and blue bytes of a picture that is laid on white paper.
func onWhite(picture image.Image) []byte {
	paper := image.NewRGBA(picture.Bounds())
	draw.Draw(paper, paper.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(paper, paper.Rect, picture, paper.Rect.Min, draw.Over)
	rgb := paper.Pix[:0]
	for i := 0; i < len(paper.Pix); i += 4 {
		rgb = append(rgb, paper.Pix[i:i+3]...)
	}
	return rgb
}

// Image draws a picture as large as fits a box, in its top starting corner. A file holds each picture once.
func (d *Document) Image(x, y, width, height float64, img *Image) {
	w := d.w
	index, known := w.images[img.digest]
	if !known {
		index, w.images[img.digest] = len(w.objects), len(w.objects)
		entries := fmt.Sprintf("/Type/XObject/Subtype/Image/Width %d/Height %d/BitsPerComponent 8%s", img.width, img.height, img.entries)
		w.objects = append(w.objects, w.stream(entries, img.data))
	}
	scale := min(width/float64(img.width), height/float64(img.height))
	width, height = scale*float64(img.width), scale*float64(img.height)
	b := appendOp(append(d.pages[d.page], "q "...), "cm", width, 0, 0, height, d.left(x, width), d.height-y-height)
	d.pages[d.page] = fmt.Appendf(b, "/I%d Do Q\n", index)
}

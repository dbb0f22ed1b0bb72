package console

import (
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

// EncodingFault returns the fault of the field encoding if err says that a file is in another encoding, or else nil.
// A form then offers the choice: see web.Form.FileInput.
func EncodingFault(err error) error {
	e, ok := errors.AsType[*tabular.Error](err)
	if !ok || e.Remedy != charset.Remedy {
		return nil
	}
	what := e.What
	if e.Line > 0 {
		what = fmt.Sprintf("line %d: %s", e.Line, what)
	}
	return fault.Bad(web.EncodingField, "", what, "name the file's encoding, or save the file as UTF-8")
}

package webtest

import (
	"encoding/base64"
	"fmt"
)

// Attach adds a file to the page's first field for files.
func (b *Browser) Attach(name string, data []byte) {
	b.Eval(fmt.Sprintf(`(() => {
		const field = document.querySelector("input[type=file]"), chosen = new DataTransfer();
		for (const file of [...field.files, new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], %q)]) {
			chosen.items.add(file);
		}
		field.files = chosen.files;
		return "";
	})()`, base64.StdEncoding.EncodeToString(data), name))
}

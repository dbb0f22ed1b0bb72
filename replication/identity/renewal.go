package identity

import (
	"fmt"
	"os"
	"strings"
)

// RenewalErrorSuffix follows the name of a certificate's file. Whatever renews the certificate writes into that file why
// it keeps failing, and removes the file when it succeeds.
const RenewalErrorSuffix = ".error"

// RenewalError returns why the certificate that the bundle follows is not being renewed, or nil.
func (b *Bundle) RenewalError() error {
	if b == nil || b.followed == nil {
		return nil
	}
	why, _ := os.ReadFile(b.followed.file + RenewalErrorSuffix) // there is usually none
	if len(why) == 0 {
		return nil
	}
	return fmt.Errorf("the certificate is not being renewed: %.300s", strings.TrimSpace(string(why)))
}

package campaigns

import (
	"context"
	"crypto/hmac"
	"encoding/base64"
	"log/slog"
	"net/http"
	"net/url"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

const (
	unsubscribePath = feature.PublicPath + "u/" // short, because it goes into SMS
	signatureBytes  = 12
	maxFormBytes    = 4096
)

func (s *service) signature(customer string) (string, error) {
	sum, err := s.DataKey.Sum("unsubscribe link", []byte(customer))
	if err != nil {
		return "", err
	}
	return base64.RawURLEncoding.EncodeToString(sum[:signatureBytes]), nil
}

// unsubscribeURL is a customer's link. It never expires.
func (s *service) unsubscribeURL(customer string) (string, error) {
	signature, err := s.signature(customer)
	if err != nil {
		return "", err
	}
	link := s.PublicURL(unsubscribePath + signature + "/" + url.PathEscape(customer))
	if link == "" {
		return "", fault.New(fault.Conflict, "", "", "the centre has no public address for unsubscribe links",
			"ask an admin to enter the public address under Settings (public_url)")
	}
	return link, nil
}

func (s *service) unsubscribeRoutes() {
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		s.Public(method+" "+unsubscribePath+"{signature}/{customer}", maxFormBytes, http.HandlerFunc(s.unsubscribe))
	}
}

// unsubscribe shows a button on GET, because mail scanners follow links. A POST withdraws the consent, whether it comes
// from that button or from a mail program (RFC 8058).
func (s *service) unsubscribe(w http.ResponseWriter, r *http.Request) {
	ctx, customer, done := r.Context(), r.PathValue("customer"), r.Method == http.MethodPost
	want, err := s.signature(customer)
	if err == nil && !hmac.Equal([]byte(want), []byte(r.PathValue("signature"))) {
		http.Error(w, "this link is not valid: open the whole link from the message", http.StatusNotFound)
		return
	}
	if err == nil && done {
		err = s.DB.Do(ctx, "campaigns.unsubscribe", func(ctx context.Context, tx store.Tx) error {
			return s.notify.WithdrawConsent(ctx, tx, customer)
		})
	}
	var language string
	if err == nil {
		language, err = store.Read(ctx, s.DB, "campaigns.language", func(ctx context.Context, tx store.Tx) (string, error) {
			record, err := s.customers.Masked(ctx, tx, customer)
			return record.Language, err
		})
	}
	if err == nil {
		w.Header().Set("Content-Security-Policy", "default-src 'none'; form-action 'self'; frame-ancestors 'none'")
		w.Header().Set("Referrer-Policy", "no-referrer")
		err = web.Render(w, r.WithContext(s.inLanguage(ctx, language)), http.StatusOK, unsubscribePage(done))
	}
	if err != nil {
		s.Log.WarnContext(r.Context(), "an unsubscribe link failed", slog.Any("error", err))
		http.Error(w, "this did not work: try again later", http.StatusServiceUnavailable)
	}
}

package mailbox

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"net"
	"net/mail"
	"strconv"
	"strings"
	"time"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/support/notify"
	"meridian/internal/send/webhook"
)

const (
	secretPurpose = "support mailbox"
	healthName    = "mailbox" // among the channels of notify
)

// Settings say where incoming e-mail is.
type Settings struct {
	Address  string `doc:"The address that customers write to. It is the Reply-To of messages about tickets." json:"address,omitempty" maxLength:"254"`
	Enabled  bool   `doc:"Poll the IMAP server." json:"enabled"`
	Server   string `doc:"host:port." json:"server,omitempty" maxLength:"300"`
	Security string `doc:"The default is tls." enum:"tls,starttls" json:"security,omitempty"`
	Username string `json:"username,omitempty" maxLength:"254"`
	Folder   string `doc:"The default is INBOX." json:"folder,omitempty" maxLength:"200"`
	CA       string `doc:"The server's certificate authority as PEM, if it is not a public one." json:"ca,omitempty" maxLength:"20000"`
	Charset  string `doc:"Of text that names none and is not UTF-8. The default is windows-1252." enum:"windows-1252,windows-1251,koi8-r,windows-1256" json:"charset,omitempty"`
	notify.OAuth
}

// connection returns the settings on which the mailbox's health depends.
func (c Settings) connection() Settings {
	c.Address, c.Enabled, c.Charset = "", false, ""
	return c
}

// Change replaces the settings.
type Change struct {
	Settings
	Password string `doc:"With OAuth 2, the client secret. If it is left out, the stored one stays." json:"password,omitempty" maxLength:"1000"`
}

// Status is the mailbox's settings and state.
type Status struct {
	Settings    Settings   `json:"settings" needs:"tickets:configure"`
	Enabled     bool       `json:"enabled"`
	HasPassword bool       `json:"has_password"`
	PolledAt    *time.Time `doc:"The last poll that succeeded." json:"polled_at,omitempty"`
	Error       string     `doc:"Why the last poll failed." json:"error,omitempty"`
	Failed      int64      `doc:"Messages of the last seven days that reached no ticket." json:"failed"`
	notify.ChannelHealth
}

// box is the stored mailbox. It is zero until one is set up.
type box struct {
	Version              int64
	Settings             Settings
	Secret               []byte
	UIDValidity, UIDNext int64
	DueAt                time.Time
	PolledAt             *time.Time
	Error                string
}

func load(ctx context.Context, tx store.Tx) (box, error) {
	b, err := db.Row[box](ctx, tx, "read the mailbox", `SELECT version, settings, secret, uid_validity, uid_next,
		due_at, polled_at, error FROM mailbox WHERE id = 'support'`)
	if errors.Is(err, store.ErrNotFound) {
		return box{}, nil
	}
	return b, err
}

func (s *service) status(ctx context.Context, tx store.Tx) (Status, error) {
	b, err := load(ctx, tx)
	if err != nil {
		return Status{}, err
	}
	failed, err := db.Value[int64](ctx, tx, "count failed e-mail", `SELECT count(*) FROM mailbox_messages
		WHERE outcome = $1 AND received_at > $2`, Failed, s.Now().AddDate(0, 0, -7))
	if err != nil {
		return Status{}, err
	}
	health, err := notify.HealthOf(ctx, tx, healthName)
	return Status{b.Settings, b.Settings.Enabled, len(b.Secret) > 0, b.PolledAt, b.Error, failed, health}, err
}

func (s *service) check(in *Change, old *box) error {
	var faults fault.Collector
	if in.Address != "" || in.Enabled {
		parsed, err := mail.ParseAddress(in.Address)
		faults.Need(err == nil && parsed.Address == in.Address, "address", in.Address, "this is not an e-mail address", "write it like support@example.net")
	}
	for _, f := range [][2]string{{"username", in.Username}, {"folder", in.Folder}, {"password", in.Password}} {
		faults.Need(!strings.ContainsFunc(f[1], unicode.IsControl), f[0], "", "the value has a control character", "type it again")
	}
	certificates := x509.NewCertPool().AppendCertsFromPEM([]byte(in.CA)) && !strings.Contains(in.CA, "PRIVATE KEY") && !strings.Contains(in.CA, "\x00")
	faults.Need(in.CA == "" || certificates, "ca", "", "this is not a certificate", "paste it as PEM, without its key")
	if in.Server == "" && !in.Enabled {
		return faults.Err()
	}
	_, port, _ := net.SplitHostPort(in.Server)
	number, badPort := strconv.ParseUint(port, 10, 16)
	if err := s.guard.CheckURL("https://" + in.Server); errors.Is(err, webhook.ErrPrivate) {
		faults.Add(fault.Bad("server", in.Server, "the server is on a private network", "add its address to private_targets in the centre's configuration"))
	} else {
		faults.Need(err == nil && badPort == nil && number > 0 && !strings.ContainsAny(in.Server, "/?#"), "server",
			in.Server, "this is not a host and a port", "write it like imap.example.net:993")
	}
	in.Check(&faults, s.guard)
	faults.Need(in.Username != "", "username", "", "this field is required", "fill it in")
	if in.Password == "" && len(old.Secret) == 0 {
		faults.Add(fault.Bad("password", "", "this field is required", "fill it in"))
	} else if in.Password == "" {
		faults.Need(in.Server == old.Settings.Server && in.CA == old.Settings.CA && in.OAuth == old.Settings.OAuth,
			"password", "", "the stored password is not sent to another server", "type it again")
	}
	return faults.Err()
}

func (s *service) set(ctx context.Context, tx store.Tx, c *api.Call, in Change) (out Status, err error) {
	b, err := load(ctx, tx)
	if err != nil {
		return out, err
	}
	in.Security, in.Folder, in.CA = cmp.Or(in.Security, "tls"), cmp.Or(in.Folder, "INBOX"), strings.TrimSpace(strings.ReplaceAll(in.CA, "\r", ""))
	if err := s.check(&in, &b); err != nil {
		return out, err
	}
	if in.Server == "" {
		b.Secret = nil
	} else if in.Password != "" {
		if b.Secret, err = s.DataKey.Seal(secretPurpose, "", []byte(in.Password)); err != nil {
			return out, err
		}
	}
	// Mail that people have read while polling was off is left alone, like old mail.
	if old := b.Settings; !in.Enabled || old.Server != in.Server || old.Username != in.Username || old.Folder != in.Folder {
		b.UIDValidity, b.UIDNext = 0, 0
	}
	if in.Password != "" || in.connection() != b.Settings.connection() {
		if err := notify.ResetHealth(ctx, tx, healthName); err != nil {
			return out, err
		}
	}
	c.Object, c.Before, c.After = "mailbox", b.Settings, in.Settings
	if _, err := db.Exec(ctx, tx, "store the mailbox", `INSERT INTO mailbox (id, version, settings, secret,
		uid_validity, uid_next, due_at) VALUES ('support', $1, $2, $3, $4, $5, $6)
		ON CONFLICT (id) DO UPDATE SET version = excluded.version, settings = excluded.settings, secret = excluded.secret,
			uid_validity = excluded.uid_validity, uid_next = excluded.uid_next, due_at = excluded.due_at, polled_at = NULL, error = ''`,
		b.Version+1, in.Settings, b.Secret, b.UIDValidity, b.UIDNext, s.Now()); err != nil {
		return out, err
	}
	return s.status(ctx, tx)
}

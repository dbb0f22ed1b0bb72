package backup

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/office/platform/restored"
	"meridian/central/office/staff/roles"
	"meridian/central/office/staff/signin"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/install/backup/detach"
)

// renewAdmin gives the first admin a new token and ends their password, if the revocations since the backup are
// unknown. That admin alone does not wait, so the backup's secrets must not open their login. It returns the login, or
// "" if nothing was changed.
func renewAdmin(ctx context.Context, d *install.Dir) (string, error) {
	cfg, err := readRecordSettings(d.Resolve(install.CentreConfig))
	if err != nil || cfg.BootstrapTokenFile != d.Resolve(install.TokenFile) { // another file is the operator's own
		return "", err
	}
	db, err := cockroach.Open(ctx, cfg.StoreURL, cockroach.DefaultConfig())
	if err != nil {
		return "", err
	}
	defer db.Close()
	covered, err := store.Read(ctx, db, "restore.covered", func(ctx context.Context, tx store.Tx) (bool, error) {
		return restored.RevocationsCover(ctx, tx, cfg.ErasureFile)
	})
	if err != nil || covered {
		return "", err
	}
	token := rand.Text() + rand.Text()
	login, err := detach.New(db, time.Now).ReplaceToken(ctx, cfg.BootstrapLogin, "restore",
		sha256.Sum256([]byte(token)))
	if err != nil {
		return "", err
	}
	if err := replaceFile(cfg.BootstrapTokenFile, strings.NewReader(token+"\n")); err != nil {
		return "", err
	}
	if login != cfg.BootstrapLogin {
		return login, setBootstrapLogin(d, login)
	}
	return login, db.Do(ctx, "restore.admin", func(ctx context.Context, tx store.Tx) error {
		return endSignIn(ctx, db, tx, login)
	})
}

func endSignIn(ctx context.Context, db *cockroach.DB, tx store.Tx, login string) error {
	users, err := db.Access(tx).Operators(ctx)
	for i := 0; i < len(users) && err == nil; i++ {
		if users[i].Login != login {
			continue
		}
		if err := roles.KeepUser(ctx, tx, users[i].ID); err != nil {
			return err
		}
		err = signin.EndPassword(ctx, tx, users[i].ID)
	}
	return err
}

func setBootstrapLogin(d *install.Dir, login string) error {
	configFile := d.Resolve(install.CentreConfig)
	cfg, err := config.PeekCentral(configFile, nil)
	if err != nil {
		return err
	}
	cfg.BootstrapLogin = login
	return replaceFile(configFile, strings.NewReader(string(cfg.Describe())))
}

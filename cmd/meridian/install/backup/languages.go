package backup

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

// languagesName is the folder of added languages in a backup, and by default in an installation.
const languagesName = "languages"

func languagesDir(d *install.Dir, cfg config.Central) string {
	return d.Resolve(cmp.Or(cfg.LanguagesDir, languagesName))
}

// restoreLanguages copies the staged languages to where a configuration expects them. An existing folder stays as it
// is, because its translations are newer.
func restoreLanguages(d *install.Dir, configFile, staging string) error {
	staged := filepath.Join(staging, languagesName)
	if !exists(staged) {
		return nil
	}
	cfg, err := config.PeekCentral(configFile, os.Environ())
	if err != nil || exists(languagesDir(d, cfg)) {
		return err
	}
	to := languagesDir(d, cfg)
	if err := errors.Join(newMirror().update(staged, to+partial), syncTree(to+partial)); err != nil {
		return err
	}
	return publish(to+partial, to)
}

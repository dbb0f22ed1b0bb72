package admin

import (
	"cmp"
	"fmt"
	"os"

	"meridian/central/base/datakey"

	"meridian/cmd/meridian/install/backup"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"

	"meridian/cmd/meridian/install"

	"meridian/cmd/meridian/config"
)

// archiveDirOf returns the archive directory that an installation configures, or "".
func archiveDirOf(d *install.Dir) string {
	cfg, err := config.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
	if err != nil || cfg.Archive.Dir == "" {
		return ""
	}
	return d.Resolve(cfg.Archive.Dir)
}

// archiveNote says what a backup holds of the archive.
func archiveNote(m backup.Manifest) string {
	switch {
	case m.ArchiveFiles == 0:
		return ""
	case !m.ArchiveIncluded:
		return fmt.Sprintf("The backup does not include the archive, %d files in %s. They are the only record of old usage, and verify\n"+
			"needs them: keep a copy of that directory too.\n", m.ArchiveFiles, m.ArchiveDir)
	case m.ArchiveMissing > 0:
		return fmt.Sprintf("The backup lacks %d of the archive's %d files, which were not found. meridian verify names them: copy them\n"+
			"back from an older backup.\n", m.ArchiveMissing, m.ArchiveFiles)
	}
	return fmt.Sprintf("The backup includes the archive, %d files.\n", m.ArchiveFiles)
}

// dataKeyOf returns the file of the data key of an installation or a demo, or "".
func dataKeyOf(dir string) string {
	if dir == "" {
		return ""
	}
	if d, err := install.Load(dir); err == nil && d.Kind != "" {
		cfg, err := config.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
		if err != nil || cfg.DataKeyFile == "" {
			return ""
		}
		return d.Resolve(cfg.DataKeyFile)
	}
	s, err := plant.StateOf(dir)
	if err != nil {
		return "" // verify reports a directory that it cannot read
	}
	return s.DataKeyFile()
}

// loadDataKey reads the key that opens the archive. Only a file that the user names must be readable, because
// nothing else needs the key, and the archive says when it does.
func (v *verifyFlags) loadDataKey(dir string) (err error) {
	if v.dataKey, err = datakey.Load(cmp.Or(v.dataKeyFile, dataKeyOf(dir))); err != nil && v.dataKeyFile != "" {
		return exitcode.Misuse("--data-key: %w", err)
	}
	return nil
}

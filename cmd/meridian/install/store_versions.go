package install

import (
	"path/filepath"

	"meridian/central/database/embedded"
)

// StoreVersions examines the embedded database of the installation in dir.
func StoreVersions(dir string) embedded.Versions {
	return embedded.VersionsOf(filepath.Join(dir, storeDir))
}

package install

import (
	"bytes"
	"os"

	"meridian/central/base/datakey"
)

// addDataKey gives a data key to a centre that was set up before there were any. A configuration
// that mentions data_key_file, even as empty, is the user's choice and stays as it is.
func (d *Dir) addDataKey() error {
	if d.Kind == Node {
		return nil
	}
	config, err := os.ReadFile(d.path(centreConfig))
	if err != nil || bytes.Contains(config, []byte("data_key_file")) {
		return err
	}
	if !exists(d.path(dataKeyFile)) { // it may have been copied from another server
		if err := d.write(dataKeyFile, datakey.NewFile()); err != nil {
			return err
		}
	}
	const setting = "\n# file with the centre's data key, the same on every server; back it up\ndata_key_file: " + dataKeyFile + "\n"
	return d.write(centreConfig, append(config, setting...))
}

package install

import (
	"bytes"
	"os"
)

// addErasureFile gives an erasure file to a centre that was set up before there were any. A
// configuration that mentions erasure_file, even as empty, is the user's choice and stays as it is.
func (d *Dir) addErasureFile() error {
	if d.Kind == Node {
		return nil
	}
	config, err := os.ReadFile(d.path(centreConfig))
	if err != nil || bytes.Contains(config, []byte("erasure_file")) {
		return err
	}
	const setting = "\n# file that lists erased customers, so that they stay erased after a restore\nerasure_file: " + erasureFile + "\n"
	return d.write(centreConfig, append(config, setting...))
}

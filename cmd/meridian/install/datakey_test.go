package install

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"meridian/cmd/meridian/config"
)

func TestOlderDirectoryGetsADataKeyOnce(t *testing.T) {
	d := openDir(t)
	if err := d.Configure(t.Context(), privateOptions(t)); err != nil {
		t.Fatal(err)
	}
	configFile, _ := d.readLine(centreConfig)
	older := regexp.MustCompile(`(?m)^.*data_key_file.*\n`).ReplaceAllString(configFile, "") + "\n# my note"
	if err := d.write(centreConfig, []byte(older)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(d.path(dataKeyFile)); err != nil {
		t.Fatal(err)
	}
	var keys [2]string
	for i := range keys {
		if err := d.Configure(t.Context(), Options{}); err != nil {
			t.Fatal(err)
		}
		keys[i], _ = d.readLine(dataKeyFile)
	}
	s, err := config.ReadCentral(d.path(centreConfig), nil)
	if err != nil || s.DataKeyFile != dataKeyFile || len(keys[0]) != 64 || keys[0] != keys[1] {
		t.Errorf("data_key_file is %q, the keys are %q: %v", s.DataKeyFile, keys, err)
	}
	if configFile, _ = d.readLine(centreConfig); !strings.HasPrefix(configFile, older) {
		t.Errorf("the user's configuration was rewritten:\n%s", configFile)
	}
}

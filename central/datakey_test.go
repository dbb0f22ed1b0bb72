package central

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"meridian/central/base/datakey"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

func TestAnotherDataKeyIsReportedAndNotUsed(t *testing.T) {
	db, err := cockroach.Open(t.Context(), testdb.Used(t), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	open := func(key []byte) *Server {
		s := &Server{db: db, log: slog.New(slog.DiscardHandler)}
		if key != nil {
			s.cfg.DataKeyFile = filepath.Join(t.TempDir(), "data.key")
			if err := os.WriteFile(s.cfg.DataKeyFile, key, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.openDataKey(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s
	}
	key := datakey.NewFile()
	for i, s := range []*Server{open(nil), open(key), open(key)} {
		if err := s.dataKeyWrong(t.Context()); err != nil {
			t.Errorf("server %d: %v", i, err)
		}
	}
	other := open(datakey.NewFile())
	_, sealErr := other.dataKey.Seal("test", "owner", nil)
	for _, err := range []error{other.dataKeyWrong(t.Context()), sealErr} {
		if err == nil || !strings.Contains(err.Error(), "copy data_key_file") {
			t.Errorf("with another key: %v", err)
		}
	}
}

package install

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
)

// The files of a directory.
const (
	stateFile      = "installation.json"
	lockFile       = "installation.lock"
	clientFile     = "client.json"
	serversFile    = "centres.json"
	checkpointFile = "audit.checkpoint"
	erasureFile    = "erasures.jsonl"
	clockFile      = "sandbox.clock"
	centreConfig   = "centre.yaml"
	nodeConfig     = "node.yaml"
	storeDir       = "store"
	dataDir        = "data"
	logsDir        = "logs"
	regionsDir     = "regions"
	keysDir        = "keys"
	caDir          = "keys/ca"
	regionKeysDir  = "keys/regions"
	caFile         = "keys/ca.crt"
	earlierCAFile  = "keys/checkpoint-cas.crt"
	tokenFile      = "keys/admin.token" //nolint:gosec // a file's name, not a credential
	auditKeyFile   = "keys/audit.key"
	dataKeyFile    = "keys/data.key"
	storeURLFile   = "keys/store.url"
	centreCertFile = "keys/centre.crt"
	centreKeyFile  = "keys/centre.key"
	nodeCertFile   = "keys/node.crt"
	nodeKeyFile    = "keys/node.key"
	nodeRingFile   = "keys/node.ring"
	nodeDataRing   = "keys/node.data.ring"
	nodeGossipFile = "keys/node.gossip"
)

// stateFormat is the version of installation.json.
const stateFormat = 1

// Kind says which command created a directory, and so which parts it runs.
type Kind string

// The kinds of directory.
const (
	Single Kind = "single" // up: embedded database, centre and one node
	Centre Kind = "centre" // init: a centre on an external database
	Node   Kind = "node"   // join: one node
)

// state is what installation.json holds.
type state struct {
	Format  int     `json:"format"`
	Kind    Kind    `json:"kind"`
	Options Options `json:"options"`
	// Prepared is set once the first keys and files exist. From then on a missing
	// key is an error, never a reason to generate another.
	Prepared bool       `json:"prepared"`
	Node     *nodeState `json:"node,omitempty"`
	Sandbox  bool       `json:"sandbox,omitempty"`
	// Restoring is set while a backup is being turned into this sandbox.
	Restoring bool `json:"restoring,omitempty"`
	// Policy is what a restored sandbox founds its regions with.
	Policy *config.Policy `json:"policy,omitempty"`
}

// nodeState is what the supervisor knows of an enrolled node.
type nodeState struct {
	Region    string `json:"region"`
	Name      string `json:"name"`
	Enrolment string `json:"enrolment"` // the centre's enrolment listener
	Founder   bool   `json:"founder"`
	// Member is set once the node votes. From then on it must not start without its data.
	Member bool `json:"member"`
}

// Dir is an installation's directory.
type Dir struct {
	root string
	state
	lock *os.File

	start time.Time // of a sandbox that is about to be prepared
	clock string    // the path of the sandbox's clock, for a node below regionsDir that is about to be enrolled
}

// ErrRunning means that another process runs the directory.
var ErrRunning = errors.New("Meridian is already running in this directory") //nolint:staticcheck // begins with a name

// Load reads a directory without locking it. Kind is empty if it holds no installation.
func Load(path string) (*Dir, error) {
	root, err := filepath.Abs(path)
	if err != nil || path == "" {
		return nil, exitcode.Misuse("name the installation's directory with --dir")
	}
	d := &Dir{root: root}
	data, err := os.ReadFile(d.path(stateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return d, nil
	}
	if err != nil {
		return nil, exitcode.Misuse("%w: run the command as the directory's owner", err)
	}
	if err := json.Unmarshal(data, &d.state); err != nil {
		return nil, exitcode.Misuse("%s is damaged: %w: restore it from a backup", d.path(stateFile), err)
	}
	if d.Format != stateFormat {
		return nil, exitcode.Misuse("%s has format %d and this version reads %d: upgrade Meridian", d.path(stateFile), d.Format, stateFormat)
	}
	return d, nil
}

// Open creates the directory if needed, and locks it until Close.
func Open(path string) (*Dir, error) {
	d, err := Load(path)
	if err != nil {
		return nil, err
	}
	if err := d.checkUsable(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(d.root, 0o700); err != nil {
		return nil, exitcode.Missing("%w: choose a --dir that this user can write to", err)
	}
	lock, err := os.OpenFile(d.path(lockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, exitcode.Missing("%w: choose a --dir that this user can write to", err)
	}
	if err = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		err = exitcode.Missing("%s: %w: stop it first, or choose another --dir", d.root, ErrRunning)
	}
	if err == nil {
		d, err = Load(path) // the previous holder may have changed it
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	d.lock = lock
	return d, nil
}

// checkUsable refuses a directory whose files would be overwritten, or would become
// unreadable for their owner.
func (d *Dir) checkUsable() error {
	info, err := os.Stat(d.path(stateFile))
	if err == nil {
		if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) != os.Geteuid() {
			owner := strconv.Itoa(int(stat.Uid))
			if u, err := user.LookupId(owner); err == nil {
				owner = u.Username
			}
			return exitcode.Misuse("%s belongs to user %s: run the command as that user (sudo -u %s)", d.root, owner, owner)
		}
		return nil
	}
	for _, name := range [...]string{"demo.json", clientFile, centreConfig, nodeConfig, keysDir, dataDir, storeDir} {
		if exists(d.path(name)) {
			return exitcode.Misuse("%s already contains %s but is not an installation: choose an empty --dir", d.root, name)
		}
	}
	return nil
}

// Close releases the directory.
func (d *Dir) Close() { _ = d.lock.Close() } // nothing was written to it

func (d *Dir) path(name string) string { return filepath.Join(d.root, name) }

// CAFile is the certificate of the installation's authority.
func (d *Dir) CAFile() string { return d.path(caFile) }

// Resolve returns the absolute form of a path in one of the configuration files.
func (d *Dir) Resolve(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return d.path(path)
}

// StoreURL returns the database's URL. It may hold a password: do not log it.
func (d *Dir) StoreURL() (string, error) { return d.readLine(storeURLFile) }

func (d *Dir) readLine(name string) (string, error) {
	data, err := os.ReadFile(d.path(name))
	return strings.TrimSpace(string(data)), err
}

func (d *Dir) save() error {
	d.Format = stateFormat
	return d.writeJSON(stateFile, d.state)
}

func (d *Dir) writeJSON(name string, v any) error {
	data, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return d.write(name, append(data, '\n'))
}

// write replaces a file durably: after a crash it has the old content or the new.
func (d *Dir) write(name string, data []byte) error {
	path := d.path(name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		return err
	}
	parent, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(parent.Sync(), parent.Close())
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

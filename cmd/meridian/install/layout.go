package install

// The names in a directory that a backup reads and a restore replaces.
const (
	StateFile    = stateFile
	ClientFile   = clientFile
	CentreConfig = centreConfig
	NodeConfig   = nodeConfig
	KeysDir      = keysDir
	StoreDir     = storeDir
	DataDir      = dataDir
	RegionsDir   = regionsDir
	ClockFile    = clockFile
	StoreURLFile = storeURLFile
	TokenFile    = tokenFile
)

// ArchiveDir holds the usage archive in a backup, and in a sandbox that is made from one.
const ArchiveDir = "archive"

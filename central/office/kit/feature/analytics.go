package feature

// Analytics holds the settings of the replica and of the export to a data warehouse.
type Analytics struct {
	ReplicaURL string // empty reads from the centre's own database
	ExportDir  string // shared by all servers; empty turns the export off
	ExportDays int    // how many past days each daily export writes again
}

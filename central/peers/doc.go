// Package peers lets the servers of one centre work together. They share the regions' keys through the database,
// publish their addresses for the nodes, and hand their configuration to a server that joins.
package peers

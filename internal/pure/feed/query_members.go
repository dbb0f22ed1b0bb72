package feed

// QueryMembers asks a region for the names of its members. The response is a JSON
// array of strings.
const QueryMembers = "members"

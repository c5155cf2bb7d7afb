package manifest

// Setup is a mirror or a login that the input sets up for a registry. Files seldom show that every node and pod uses it.
type Setup struct {
	Kind SetupKind
	// Registry is the host whose pulls it is for, such as docker.io.
	Registry string
	// Source is the file or the object that has it. It has no credentials.
	Source string
}

// SetupKind says what a Setup is.
type SetupKind int

// The kinds of setups.
const (
	Mirror SetupKind = iota
	Login
)

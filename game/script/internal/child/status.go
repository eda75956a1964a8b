package child

// Status is what the supervisor of some processes tells its node. It converts to cluster.RuntimeStatus, which
// describes the fields.
type Status struct {
	Unready  string
	Problems []string
	Events   map[string]uint64
	Now      map[string]float64
}

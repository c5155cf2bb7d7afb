package scenario

// The limits of a file follow from the number of workloads that a scenario may have. An imported workload with three containers, a
// spread constraint and a PodDisruptionBudget takes about 70 values and 900 bytes, together with its image and its entry in the
// timeline. Each further container adds 5 to 7 values.
const (
	maxWorkloads      = 20_000 // also in the tag of spec.workloads
	valuesPerWorkload = 200
	maxValues         = maxWorkloads * valuesPerWorkload

	// MaxFileBytes limits the size of a scenario file. It allows over 3 KiB for each of the 20,000 workloads.
	MaxFileBytes = 64 << 20
)

// These keep a short file from needing as much time and memory as the largest one, or more.
const (
	// maxCopiedValues limits the values that counts write out, and those that edits add to lists.
	maxCopiedValues = 1 << 19
	// maxText limits the bytes of a value, except in prose: a count of 10,000 would make gigabytes of one long name.
	maxText = 1024
	// maxFields limits the fields of a mapping, which are searched one by one. The longest has a budget for each registry.
	maxFields = 1000
	// maxValuesOfOptions limits the values that all options read together, because each reads the whole file again.
	maxValuesOfOptions = 3 * maxValues
)

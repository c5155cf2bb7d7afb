package v1alpha1

// DefaultMaxGated was the default of maxGatedPerNamespace.
//
// Deprecated: the default is [DefaultMaxGatedPerNamespace].
const DefaultMaxGated int32 = 500

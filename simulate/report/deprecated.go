package report

// Columns says what some columns of the policies mean.
//
// Deprecated: each column of [Result.Table] has its meaning.
const Columns = "Throttled: pulls that failed with 429. Ready: since the start. Pod p95: since a pod was wanted. Bound: the earliest time at which the last pull can start."

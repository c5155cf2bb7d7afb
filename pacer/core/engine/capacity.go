package engine

// Takes returns how many pods of a size fit.
func (s Spare) Takes(size Size) int {
	pods := s.Pods
	if size.MilliCPU > 0 {
		pods = min(pods, int(s.MilliCPU/size.MilliCPU))
	}
	if size.Memory > 0 {
		pods = min(pods, int(s.Memory/size.Memory))
	}
	return max(0, pods)
}

// Plus returns s with another amount added so many times. A Spare without a node is an amount: what a node has, or what
// pods request.
func (s Spare) Plus(other Spare, times int) Spare {
	s.Pods += times * other.Pods
	s.MilliCPU += int64(times) * other.MilliCPU
	s.Memory += int64(times) * other.Memory
	return s
}

// placesTakenBy returns how many places for pods of this size one pod of another size takes at most.
func (s Size) placesTakenBy(other Size) int {
	places := int64(1)
	if s.MilliCPU > 0 {
		places = max(places, (other.MilliCPU+s.MilliCPU-1)/s.MilliCPU)
	}
	if s.Memory > 0 {
		places = max(places, (other.Memory+s.Memory-1)/s.Memory)
	}
	return int(min(places, 1<<20))
}

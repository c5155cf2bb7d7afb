package kernel

import "math/bits"

// A tick is 65 µs. The number of a tick is read as digits of 6 bits, and each digit has a level of slots.
const (
	tickBits  = 16
	digitBits = 6
	slots     = 1 << digitBits
	levels    = (63 - tickBits + digitBits - 1) / digitBits
)

func tickOf(t Time) uint64 { return uint64(t) >> tickBits }

// wheel keeps the events of later ticks, unsorted: a hierarchical timing wheel (Varghese and Lauck, 1987). An event is in
// the level of the highest digit in which its tick differs from the current one, and moves down when that digit is reached.
//
// Example in decimal digits: at tick 120, an event for 127 is in slot 7 of level 0, and events for 153 and 158 are in slot
// 5 of level 1. At 153 the event for 158 moves to slot 8 of level 0.
//
// Events are only appended and read in sequence. A heap of a million events instead misses the processor's cache at each of
// its lower levels.
type wheel struct {
	tick   uint64 // the current one
	count  int
	used   [levels]uint64 // a bit for each slot with events
	chunks [levels][slots]*chunk
	// filled counts the events in the first chunk of each slot; the other chunks are full. A count in the chunk would cost a
	// cache miss for each event.
	filled [levels][slots]uint8
	free   *chunk
}

const chunkSize = 31

// chunk is a part of a slot's events. It takes 512 bytes.
type chunk struct {
	next   *chunk
	_      [8]byte // no event spans two cache lines
	events [chunkSize]Event
}

// add takes an event of a later tick.
func (w *wheel) add(e Event) {
	tick := tickOf(e.At)
	level := uint(bits.Len64(tick^w.tick)-1) / digitBits
	slot := tick >> (level * digitBits) % slots
	c := w.chunks[level][slot]
	filled := &w.filled[level][slot]
	if c == nil || *filled == chunkSize {
		c = w.newChunk(c)
		*filled = 0
		w.chunks[level][slot] = c
		w.used[level] |= 1 << slot
	}
	c.events[*filled] = e
	*filled++
	w.count++
}

func (w *wheel) newChunk(next *chunk) *chunk {
	c := w.free
	if c == nil {
		return &chunk{next: next}
	}
	w.free = c.next
	c.next = next
	return c
}

// turn goes on to the next tick with events, and moves them into a heap. The wheel must not be empty.
func (w *wheel) turn(due *heap) {
	level := 0
	for w.used[level] == 0 {
		level++
	}
	slot := bits.TrailingZeros64(w.used[level])
	c := w.chunks[level][slot]
	filled := int(w.filled[level][slot])
	w.chunks[level][slot] = nil
	w.used[level] &^= 1 << slot
	w.tick = tickOf(c.events[0].At)
	if level > 0 { // the slot spans many ticks
		w.tick = c.firstTick(filled)
	}
	for c != nil {
		w.count -= filled
		for _, e := range c.events[:filled] {
			if tickOf(e.At) == w.tick {
				due.push(e)
			} else {
				w.add(e)
			}
		}
		next := c.next
		c.next, w.free = w.free, c
		c = next
		filled = chunkSize
	}
}

// firstTick returns the earliest tick in a chunk with that many events, and in the full ones that follow it.
func (c *chunk) firstTick(filled int) uint64 {
	first := Never
	for ; c != nil; c = c.next {
		for _, e := range c.events[:filled] {
			first = min(first, e.At)
		}
		filled = chunkSize
	}
	return tickOf(first)
}

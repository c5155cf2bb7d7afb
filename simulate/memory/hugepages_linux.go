package memory

import (
	"runtime/debug"
	"syscall"
)

// preferHugePages asks Linux for transparent huge pages in the part of the heap that is allocated next. A large run reads
// its pods and nodes in random order, so with pages of 4 KiB almost every read misses the TLB. Many distributions use huge pages
// only on request, and Go makes no such request.
//
// The slice is never touched and uses no memory. Once it is collected, the heap reuses its addresses, which keep the advice.
func preferHugePages(bytes int64) {
	if syscall.Madvise(make([]byte, bytes), syscall.MADV_HUGEPAGE) == nil {
		debug.FreeOSMemory()
	}
}

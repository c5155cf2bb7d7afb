package simulation

import (
	"runtime"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/scenario"
)

// muchMemory is the need from which on a command says it before it starts.
const muchMemory = 1 << 30

func MemoryFor(sc *scenario.Scenario) int64 { return memory.Needed(&sc.Spec, runtime.GOMAXPROCS(0)) }

// NoteMemory warns of a large need. A process that runs out of memory cannot say why.
func NoteMemory(s *cli.Session, what string, need int64) {
	if need >= muchMemory {
		s.Notef("%s needs up to about %.1f GiB of memory", what, float64(need)/(1<<30))
	}
}

package scene

import (
	"context"
	_ "embed" // for the scenario
	"fmt"
	"io"
	"time"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

//go:embed database.yaml
var databaseFile []byte

// Database is the last part of the demo: a StatefulSet of one pod gets a new image while its registry is down.
type Database struct {
	// Outage is how long the registry is down, from the start of the rollout.
	Outage time.Duration

	scenario *scenario.Scenario
}

// ReadDatabase returns that part.
func ReadDatabase() (*Database, error) {
	sc, err := scenario.With(databaseFile)
	if err != nil {
		return nil, fmt.Errorf("reading the scenario of the demo's database: %w", err)
	}
	return &Database{Outage: sc.Spec.Faults[0].For, scenario: sc}, nil
}

// Story says in one sentence what happens.
func (d *Database) Story() string {
	return fmt.Sprintf("A database (a StatefulSet) gets a new image while its registry is down for %s.", d.Outage)
}

// Upgrade is the result of the database's rollout.
type Upgrade struct {
	// Down is the time without a Ready pod, and Took is the time until the new pod was Ready.
	Down, Took time.Duration
}

// Upgrades holds the results without Pace and with it.
type Upgrades struct{ Alone, Paced Upgrade }

// Simulate plays the rollout without a cluster.
func (d *Database) Simulate(ctx context.Context) (played Upgrades, err error) {
	result, err := simulate.Run(ctx, d.scenario, simulate.Options{})
	if err != nil {
		return played, err
	}
	for i, upgrade := range []*Upgrade{&played.Alone, &played.Paced} {
		p := result.Policies[i]
		if p.MakespanSeconds == nil {
			return played, fmt.Errorf("policy %s: the database was not ready at the end of the simulation", p.Name)
		}
		*upgrade = Upgrade{Down: seconds(p.Workloads[0].DownSeconds), Took: seconds(*p.MakespanSeconds)}
	}
	return played, nil
}

// restartsWithin is how long the database may be down with Pace. Its new pod must still start, but has nothing to pull.
const restartsWithin = 15 * time.Second

// Verdict returns an error unless Pace kept the database up during the outage.
func (u Upgrades) Verdict() error {
	if u.Paced.Down > restartsWithin {
		return fmt.Errorf("with Pace the database was down for %s, want %s at most", u.Paced.Down.Round(time.Second), restartsWithin)
	}
	return nil
}

// UpgradeColumn is a result and the name of where it was played.
type UpgradeColumn struct {
	Name string
	Upgrades
}

// UpgradeTable prints the results side by side.
func UpgradeTable(w io.Writer, columns ...UpgradeColumn) error {
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	t := newTable(w, names)
	row := func(name string, cell func(Upgrade) time.Duration) {
		fmt.Fprint(t, name)
		for _, c := range columns {
			fmt.Fprintf(t, "\t%s\t%s", span(cell(c.Alone)), span(cell(c.Paced)))
		}
		fmt.Fprintln(t)
	}
	row("the database is down for", func(u Upgrade) time.Duration { return u.Down })
	row("its new pod is ready after", func(u Upgrade) time.Duration { return u.Took })
	return t.Flush()
}

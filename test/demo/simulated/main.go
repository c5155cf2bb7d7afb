// Command simulated plays the demo's case without a cluster. Command demo builds and runs it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"

	"github.com/pullpace/pace/test/demo/scene"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	set := flag.NewFlagSet("demo", flag.ContinueOnError)
	only := set.Bool("simulated", false, "stop after the simulation")
	set.String("logs", "", "folder that keeps the logs of all processes of the real cluster")
	s, err := scene.Parse(set, args)
	if err != nil {
		return err
	}
	fmt.Printf("%d services of %d pods each get a new image within %s. The registry allows %d pulls in %s.\n"+
		"Later, when no pull is left, a node is lost.\n\n",
		len(s.Workloads), s.Workloads[0].Replicas, s.ReleasedWithin(), s.Limit, s.Window)
	played, err := s.Simulate(ctx)
	if err != nil {
		return err
	}
	if err := scene.Table(os.Stdout, scene.Column{Name: "SIMULATED", Played: played}); err != nil {
		return err
	}
	fmt.Printf("\nWith Pace all pods are ready %.1f times as fast.\n", played.Faster())
	fmt.Printf("Change the case and play it again: kubectl pace simulate %s\n", scene.File)
	upgrades, err := simulateDatabase(ctx)
	if err != nil {
		return err
	}
	if *only {
		return errors.Join(played.Verdict(), upgrades.Verdict())
	}
	return nil // the real cluster is judged
}

// simulateDatabase plays and prints the last part.
func simulateDatabase(ctx context.Context) (scene.Upgrades, error) {
	db, err := scene.ReadDatabase()
	if err != nil {
		return scene.Upgrades{}, err
	}
	upgrades, err := db.Simulate(ctx)
	if err != nil {
		return upgrades, err
	}
	fmt.Printf("\n%s\nPace keeps the old pod running until the node has the new image.\n\n", db.Story())
	return upgrades, scene.UpgradeTable(os.Stdout, scene.UpgradeColumn{Name: "SIMULATED", Upgrades: upgrades})
}

// Package commands compares the plugin's command line with that of the released commit, so that scripts keep working. It checks
// commands and flags, the JSON fields that each answer can have, and the exit codes and printed fields of ordinary runs.
//
// testdata/cases.txt and testdata/manifests.txtar list the runs, and a JSON file beside them has what the released commit did.
// After you add a case, record that commit again:
//
//	go test ./test/earlier/commands -run TestRecord -timeout 30m -record
//
// A recording copies test/earlier into that commit and runs it there, so it needs Go names that both commits have.
package commands

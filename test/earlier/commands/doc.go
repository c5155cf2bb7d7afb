// Package commands compares the plugin's command line with that of earlier commits, so that scripts keep working. It checks
// commands and flags, the JSON fields that each answer can have, and the exit codes and printed fields of ordinary runs.
//
// testdata/cases.txt and testdata/manifests.txtar list the runs. testdata/recorded has what each earlier commit did, so the
// tests build no earlier commit. After you add a case, record each commit again. To add a commit, record it once:
//
//	go test ./test/earlier/commands -run TestRecord -timeout 30m -record 0996a1be,715aefe1,4e9af97f,b3f96ffe,b80d9640,387acc70,89eb67c1,cdd9045a
//
// A recording copies this folder into that commit and runs it there, so this package may use only names that the commit exports.
//
// If you correct a result and its exit code changes, add a row to "Changed exit codes" in test/earlier/README.md. The
// tests read that table.
package commands

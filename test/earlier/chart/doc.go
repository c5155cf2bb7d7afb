// Package chart compares what the values of the Helm chart give with what they gave at earlier commits: objects,
// permissions and settings. Its testdata has a file for each commit.
//
// To add a commit, create an empty file with its name. This command records all files again, from the history of the
// repository:
//
//	go test ./test/earlier/chart -update
package chart

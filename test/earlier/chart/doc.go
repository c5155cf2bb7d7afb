// Package chart compares what the values of the Helm chart give with what they gave at the released commit: objects,
// permissions and settings. After you add an input, record that commit again from the history of the repository:
//
//	go test ./test/earlier/chart -update
package chart

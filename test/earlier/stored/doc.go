// Package stored checks that today's code reads what earlier commits stored in a cluster. Its testdata has a file for each commit, with
// the objects of a real cluster in the middle of a hold.
//
// To add a commit, list it in RecordingPlans of test/e2e/nodes, and run as root:
//
//	go run ./test/e2e/cmd/e2e -suite record-stored -run COMMIT
package stored

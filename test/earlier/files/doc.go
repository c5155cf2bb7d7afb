// Package files checks that today's code opens the scenarios and traces of earlier commits. Its testdata has a folder for each
// commit. test/earlier/README.md says where each file comes from.
package files

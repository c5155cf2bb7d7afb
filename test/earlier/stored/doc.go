// Package stored checks that today's code reads what earlier commits stored in a cluster. test/earlier/README.md says where
// each recording comes from.
package stored

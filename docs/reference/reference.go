// Package reference has the reference pages. test/pages writes them from the code and the CRDs, and a test fails if a
// page is out of date. This command updates them:
//
//	go test ./docs/reference -update
package reference

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/pullpace/pace/test/pages"
)

// Reasons returns the page that lists every Reason.
func Reasons() string { return pages.Reasons() }

// Metrics returns the page that lists every metric.
func Metrics() string { return pages.Metrics() }

// The other pages are written by test/pages. These are other names for its types and functions.
type (
	Source = pages.Source
	Alert  = pages.Alert
)

func API(crds []*apiextensionsv1.CustomResourceDefinition) string { return pages.API(crds) }
func Result(source []byte) (string, error)                        { return pages.Result(source) }
func Diagnosis(source []byte) (string, error)                     { return pages.Diagnosis(source) }
func AlertIndex(rules []byte) (string, error)                     { return pages.AlertIndex(rules) }
func Alerts(rules []byte) ([]Alert, error)                        { return pages.Alerts(rules) }
func Scenario(schema apiextensionsv1.JSONSchemaProps) string      { return pages.Scenario(schema) }

func ScenarioSchema(source Source, crds []*apiextensionsv1.CustomResourceDefinition) (apiextensionsv1.JSONSchemaProps, error) {
	return pages.ScenarioSchema(source, crds)
}

func ReadSource(folder string) (Source, error) { return pages.ReadSource(folder) }

// ReasonIndex returns the page of the Reasons, FailureIndex that of the classes of failures. Both are earlier names.
func ReasonIndex() string  { return pages.Reasons() }
func FailureIndex() string { return pages.Failures() }

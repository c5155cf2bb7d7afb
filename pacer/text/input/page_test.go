package input

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestTheReferenceHasTheLimits(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.ReplaceAll(string(page), ",", "")
	for what, limit := range map[string]any{
		"unless a lower limit applies":                                 MaxFile,
		"nested lists and mappings":                                    MaxDepth,
		"one YAML or JSON document except a scenario":                  MaxValues,
		"Values that YAML aliases expand to in all documents together": MaxAliasValues,
		"Text that YAML aliases expand to in all documents together":   MaxAliasText,
	} {
		if row := fmt.Sprintf("%s | %v |", what, limit); !strings.Contains(rows, row) {
			t.Errorf("the page has no row that ends with %q", row)
		}
	}
}

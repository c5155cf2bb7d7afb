package main

import (
	"testing"
)

func TestFiguresReplaceOnlyTheRowsOfMarkedTables(t *testing.T) {
	t.Parallel()
	const (
		head = "Text.\n\n<!-- `make figures` writes the rows: waits -->\n| a | b |\n| --- | --- |\n"
		tail = "\n| by | hand |\n| --- | --- |\n| 1 | 2 |\n"
		page = head + "| old | 1 |\n| old | 2 |\n" + tail
	)
	f := figures{}
	if _, err := f.fill(page); err == nil {
		t.Error("a table without figures is no error")
	}
	f.addRow("waits", ratioCell(0.004), countCell(1234))
	if got, err := f.fill(page); err != nil || got != head+"| under 0.01 | 1,234 |\n"+tail {
		t.Errorf("the page is now (%v):\n%s", err, got)
	}
}

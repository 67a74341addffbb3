package repository

import (
	"bytes"
	"testing"
)

func TestManualShowsTheJavaExample(t *testing.T) {
	t.Parallel()
	files := repository(t)
	example := files["deploy/examples/HousingCase.java"]
	if lines := bytes.Count(example, []byte("\n")); lines == 0 || lines >= 30 {
		t.Errorf("the example has %d lines, want a whole case in under 30", lines)
	}
	for _, page := range []string{"java.md", "java.zh-CN.md"} {
		if !bytes.Contains(files["deploy/docs/integrate/"+page], example) {
			t.Errorf("%s differs from the example", page)
		}
	}
}

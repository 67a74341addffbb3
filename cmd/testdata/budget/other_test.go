package budget

import "testing"

func TestOtherFile(t *testing.T) { t.Error("this file was not selected") }

package level

import (
	"strings"
	"testing"
)

func TestALevelInUTF16NamesItsEncoding(t *testing.T) {
	_, err := parse("\xff\xfev\x00 \x000\x00\n\x00", 0)
	if err == nil || !strings.Contains(err.Error(), "save it as UTF-8") {
		t.Errorf("got %v", err)
	}
}

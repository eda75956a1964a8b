package child

import (
	"bytes"
	"os"
	"os/exec"
	"testing"
)

func TestAChildThatOutlivesItsParentPrintsNothing(t *testing.T) {
	if os.Getenv("TEST_PARENT") != "" {
		cmd := Command("node", nil, bytes.Repeat([]byte("void 0;"), 1<<20)) // no pipe holds that much
		cmd.Stderr = os.Stderr
		if _, err := Start(cmd); err != nil {
			t.Fatal(err)
		}
		return
	}
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip(err)
	}
	var printed bytes.Buffer
	parent := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	parent.Env, parent.Stderr = append(os.Environ(), "TEST_PARENT=1"), &printed
	if err := parent.Run(); err != nil || printed.Len() > 0 { // Run waits for all that have the pipe
		t.Errorf("%v\n%.500s", err, &printed)
	}
}

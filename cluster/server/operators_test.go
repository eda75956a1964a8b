package server

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAddOperatorPrintsOnlyTheKey(t *testing.T) {
	file := filepath.Join(t.TempDir(), "operators.json")
	add := func(args string) (code int, stdout, stderr string) {
		var out, log bytes.Buffer
		process := Process{Env: []string{"OVERTIME_OPERATORS=" + file}, Stdout: &out, Stderr: &log}
		code = new(Program).Run(process, strings.Fields("add-operator "+args))
		return code, out.String(), log.String()
	}
	code, key, _ := add("one --role moderator")
	key = strings.TrimSuffix(key, "\n")
	content, _ := os.ReadFile(file)
	want := "{\n  \"people\": {\n    \"one\": {\"role\":\"moderator\",\"key_sha256\":\"%x\"}\n  }\n}\n"
	if code != exitOK || len(key) < 32 || string(content) != fmt.Sprintf(want, sha256.Sum256([]byte(key))) {
		t.Fatalf("code %d, key %q, file %s", code, key, content)
	}
	for args, want := range map[string]string{
		"one --role admin": "in the file already", "two": "--role", "a@b.c --role read --no-key": "proxy",
	} {
		if code, key, log := add(args); code != exitUsage || key != "" || !strings.Contains(log, want) {
			t.Errorf("%s: code %d, key %q, %s", args, code, key, log)
		}
	}
}

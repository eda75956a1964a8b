package enums

import (
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

func TestChecksumFollowsOnlyTheCode(t *testing.T) {
	const code = "package p; var d = game.Def{Version: 1, Hz: 30, Kinds: []K{{}}}; func f() { x += 7 * y[n:] }"
	sum := func(text string) string {
		file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		return checksum(file)
	}
	for edit, differs := range map[[2]string]bool{
		{"Version: 1", "Version: 2, MinClient: 2"}: false, {"{ x", "{\r\n// why\n\tx"}: false,
		{"7", "7.7"}: true, {"+=", "-="}: true, {"*", "/"}: true, {"n:]", ":n]"}: true, {"y", "z"}: true,
		{"30", "60"}: true,
	} {
		if (sum(strings.Replace(code, edit[0], edit[1], 1)) != sum(code)) != differs {
			t.Errorf("%q: want a different checksum: %t", edit, differs)
		}
	}
}

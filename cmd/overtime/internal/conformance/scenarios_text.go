package conformance

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
)

// textScenarios check what becomes of the text that players type or paste.
var textScenarios = []Scenario{
	{Name: "rename", About: "changes the name of a seated player by entering again", run: rename},
	{Name: "unicode", About: "sends any Unicode text in a command, unchanged (optional)", run: sendsAnyText},
}

const featureUnicode = "unicode"

// awkwardTexts have what JSON encoders, UTF-16 and engines get wrong, except U+0000, which Godot's strings cannot hold.
func awkwardTexts() [][]rune {
	var controls []rune
	for c := rune(1); c < 0xa0; c++ {
		if c < ' ' || c > '~' {
			controls = append(controls, c)
		}
	}
	return [][]rune{
		controls,
		{},
		[]rune(` "quoted" 'and' \ \v \\v \u000b \n / </script> &amp; %s {0} #1 12345678901234567890 \`),
		[]rune("\\\v \\\\\v\r\n"),
		[]rune("\ufeffa\ufeff\u2028\u2029\u200b\u00a0\u202eb\u00ad "),
		[]rune("Gr\u00f6\u00dfe Gro\u0308\u00dfe \ufb01 \ud55c \u1112\u1161\u11ab \u0645\u0631\u062d\u0628\u0627"),
		[]rune("\U0001f469\u200d\U0001f680\U0001f1fa\U0001f1e6\u2764\ufe0f"),
		{0x7ff, 0x800, 0xd7ff, 0xe000, 0xfffd, 0xfffe, 0xffff, 0x10000, 0x10ffff},
	}
}

func sendsAnyText(t *trial) {
	r := t.single(nodeConfig{Tavern: true}, 0)
	texts := awkwardTexts()
	d := t.start(task{
		Feature: featureUnicode, URL: r.owner.playURL(), Token: r.token("ada"), ClientVersion: tavern.Version,
		Texts: texts,
	})
	for i, text := range texts {
		reply := d.await("reply", i, fmt.Sprintf("the command with the text %+q got no reply", string(text)))
		if got, err := hex.DecodeString(reply.Text); err != nil {
			t.fail("the command with the text %+q has failed: %s", string(text), reply.Text)
		} else if string(got) != string(text) {
			t.fail("the game has received the text %+q, want %+q", got, string(text))
		}
	}
}

const featureRename = "rename"

func rename(t *trial) {
	n := t.startNode(nodeConfig{Renames: true})
	d := t.start(task{Feature: featureRename, Server: n.Players})
	d.awaitPlaying("the client did not enter a match")
	first := d.await("welcome", 0, "")
	r := &rig{t: t, nodes: []*node{n}, owner: n, match: first.Match}
	r.order("rename")
	t.await("the roster does not have the new name after the client has entered again", func() bool {
		return slices.ContainsFunc(d.last("roster").Members, func(m member) bool { return m.Name == drillName })
	})
	d.awaitPlaying("the client did not play on under its new name")
	t.locked(func() {
		if all := d.last("roster").Members; len(all) != 1 || all[0].Number != first.Player {
			t.fail("the client took another seat: it was player %d, and the roster is %v", first.Player, all)
		}
	})
}

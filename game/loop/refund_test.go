package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestNamedPayerIsRefundedOnce(t *testing.T) {
	rules := vaultRules()
	pay := func(m *vault, t *structs.Tick, _ uint32, from string) error {
		m.Chests[1].Gold -= 5
		gold.SendFrom(t, from, "nobody", 5)
		return nil
	}
	rules.Commands = append(rules.Commands, structs.Command("pay", pay))
	rules.Step = func(m *vault, t *structs.Tick) {
		for _, a := range t.Answers {
			if a.Err != nil {
				m.Chests[1].Gold += 5
			}
		}
	}
	for _, c := range []struct {
		name, from string
		gold       int32
		grants     []string
	}{{"payer", "a", 95, []string{">a"}}, {"reward", "", 100, nil}} {
		inVaultAt(t, c.name, journal.Latest(), rules, func(t *testing.T, v *vaultRig) {
			tell(t, v.Match, v.links[0], `pay "`+c.from+`"`)
			v.pass(3)
			v.resolve(nil, storeRefusal(calls.NoPlayer))
			v.want(0, c.gold, c.grants...)
		})
	}
}

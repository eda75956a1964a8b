package enums

import (
	"strings"
	"testing"
)

func TestDeclareLooksIntoUnions(t *testing.T) {
	const module = `
export interface Game {
  state: State;
}

export interface State {
  readonly bag: readonly Item[];
}

export interface ItemFireBall {
  readonly kind: 'fire-ball';
  readonly rarity: COMMON;
  readonly size: BALL;
}

export interface ItemRing {
  readonly kind: 'ring';
  readonly rarity: COMMON;
  readonly size: RING;
}

export type Item = ItemFireBall | ItemRing;
`
	got := Declare([]byte(strings.NewReplacer("COMMON", "string", "BALL", "string", "RING", "string").Replace(module)),
		map[string][]string{
			"state.bag[].kind": {"fire-ball", "ring"}, "state.bag[].rarity": {"rare"},
			"state.bag[].asFireBall.size": {"big"}, "state.bag[].asRing.size": {"s", "m"},
		})
	want := strings.NewReplacer("COMMON", "'rare'", "BALL", "'big'", "RING", "'s' | 'm'").Replace(module)
	if string(got) != want {
		t.Errorf("got:%s", got)
	}
}

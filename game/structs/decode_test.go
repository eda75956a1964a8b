package structs

import "testing"

// The texts become part of a match's state, so no release of Go may change them.
func TestDecodingErrorsNameTheField(t *testing.T) {
	type item struct {
		Name  string
		Sizes []int8
	}
	type Base struct{ Base, Gold int32 }
	type tree []tree
	type order struct {
		Base
		ItemID int32
		Note   string `json:"gift_note"`
		Items  []*item
		ByName map[string]item
		Counts map[string]int32
		Tree   tree
	}
	for data, want := range map[string]string{
		`["x"]`:                                    "the value must be of type struct",
		`[{"gold":"x"}]`:                           "gold must be of type int32",
		`[{"ITEMID":"x"}]`:                         "itemID must be of type int32",
		`[{"gift_note":1}]`:                        "gift_note must be of type string",
		`[{"items":[{},1]}]`:                       "items must be of type struct",
		`[{"items":[{"sizes":[1,300]}]}]`:          "sizes must be of type int8",
		`[{"byName":{"a.b":{"sizes":["large"]}}}]`: "sizes must be of type int8",
		`[{"byName":{"name":{"sizes":["big"]}}}]`:  "sizes must be of type int8",
		`[{"counts":{"gold":"x"}}]`:                "counts must be of type int32",
		`[{"tree":[[1]]}]`:                         "tree must be of type slice",
	} {
		if err := decodeJSON([]byte(data), new([]order)); err == nil || err.Error() != want {
			t.Errorf("%s: %v, want %s", data, err, want)
		}
	}
}

package develop

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/tools/contract"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/cluster/internal/tools/rowtypes"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/literals"
)

// literals asks the overtime command for what the source of a game in Go says.
func (o *Order) literals(ctx context.Context, def game.Def) (set literals.Set, err error) {
	if o.Literals == "" {
		return set, nil
	}
	paths, _ := json.Marshal(contract.Of(def).Packages()) // strings
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, o.Literals, bytes.NewReader(paths))
	if err != nil {
		return set, err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return set, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		reason, _ := io.ReadAll(response.Body)
		return set, errors.New(string(bytes.TrimSpace(reason)))
	}
	err = gob.NewDecoder(response.Body).Decode(&set)
	return set, err
}

type typesIn struct {
	Game string `path:"game" min:"1" max:"64"`
	Lang string `path:"lang" enum:"typescript,csharp,gdscript,json"`
}

type generated struct {
	Text string `json:"text"`
}

// types answers with what "overtime types" prints.
func (p playground) types(c *admin.Call, in typesIn) (generated, error) {
	i := slices.IndexFunc(p, func(def game.Def) bool { return def.Name == in.Game })
	if i < 0 {
		return generated{}, vocab.ErrGame
	}
	set, err := inside.LiteralsOf(c, p[i])
	if err != nil {
		return generated{}, vocab.Invalid(err.Error())
	}
	return generated{string(rowtypes.Generators[in.Lang](p[i], set))}, nil
}

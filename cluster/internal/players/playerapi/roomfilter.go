package playerapi

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"sort"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
)

// A node cuts filtered pages from its copy of the whole list, so the calls between nodes do not grow with the filters.

// members are those of a JSON object, each with its value in canonical form.
type members map[string]string

func membersOf(object []byte) (members, error) {
	var values map[string]jsontext.Value
	if len(object) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(object, &values); err != nil {
		return nil, err
	}
	all := members{}
	for name, value := range values {
		if err := value.Canonicalize(); err != nil {
			return nil, err
		}
		all[name] = string(value)
	}
	return all, nil
}

func (m members) include(wanted members) bool {
	for name, value := range wanted {
		if m[name] != value {
			return false
		}
	}
	return true
}

// roomValues are those that a room has, or that a filter asks for.
type roomValues struct{ listing, settings members }

func parseFilter(in listQuery) (filter roomValues, err error) {
	if filter.listing, err = membersOf([]byte(in.Listing)); err != nil {
		return filter, httpapi.Invalid(`listing must be a JSON object, such as {"phase":"lobby"}`)
	}
	if filter.settings, err = membersOf([]byte(in.Settings)); err != nil {
		return filter, httpapi.Invalid(`settings must be a JSON object, such as {"map":"dust"}`)
	}
	return filter, nil
}

type filterableRoom struct {
	room
	roomValues
}

// filterRooms is roomQuery.cut for the rooms that a filter keeps.
func (a *API) filterRooms(q roomQuery, filter roomValues) []room {
	all, _ := a.roomList.filterable.Get(roomQuery{}, roomPageLife, 1, func(q roomQuery) (all []filterableRoom) {
		for _, x := range a.askLister(q) {
			listing, _ := membersOf(x.Listing)
			settings, _ := membersOf(x.Settings) // those of a game on rows need not be an object
			all = append(all, filterableRoom{x, roomValues{listing, settings}})
		}
		return all
	})
	page := []room{}
	for i := sort.Search(len(all), func(i int) bool { return all[i].Code > q.After }); i < len(all); i++ {
		x := &all[i]
		ofGame := q.Game == "" || x.Game == q.Game
		if ofGame && x.listing.include(filter.listing) && x.settings.include(filter.settings) {
			page = append(page, x.room)
		}
		if len(page) > q.Limit {
			break
		}
	}
	return page
}

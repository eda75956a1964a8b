package signin

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// Steam describes an app whose players sign in with a ticket from GetAuthTicketForWebApi, in hexadecimal.
type Steam struct {
	App      uint32
	Identity string // that the game passes to GetAuthTicketForWebApi
	Key      string // the publisher's Web API key
	URL      string // of the Web API; default: Valve's
}

// Verifier returns the check of the app's tickets, which makes one request to Steam for each.
func (s Steam) Verifier() (Verifier, error) {
	s.URL = strings.TrimSuffix(cmp.Or(s.URL, "https://partner.steam-api.com"), "/")
	if s.App == 0 || s.Identity == "" || s.Key == "" {
		return nil, errors.New("app, identity and key_file are required for Steam")
	}
	return s.verify, cmp.Or(checkExact("identity", s.Identity), checkURL("url", s.URL))
}

func (s Steam) verify(ctx context.Context, ticket, _ string) (Account, error) {
	if _, err := hex.DecodeString(ticket); err != nil {
		return Account{}, errors.New("the ticket is not hexadecimal")
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	query := url.Values{
		"key": {s.Key}, "appid": {strconv.FormatUint(uint64(s.App), 10)}, "identity": {s.Identity}, "ticket": {ticket},
	}
	address := s.URL + "/ISteamUserAuth/AuthenticateUserTicket/v1/?" + query.Encode()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return Account{}, withoutURL(err)
	}
	resp, err := newClient(nil).Do(r)
	if err != nil {
		return Account{}, withoutURL(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return Account{}, fmt.Errorf("%w: status %d; 403 means a wrong publisher key", ErrUnavailable, resp.StatusCode)
	}
	return readSteamAnswer(resp.Body)
}

func readSteamAnswer(body io.Reader) (Account, error) {
	var answer struct {
		Response struct {
			Params struct {
				Result          string
				SteamID         string // of the player, who may have borrowed the game from its owner
				PublisherBanned bool
			}
			Error struct{ ErrorCode int }
		}
	}
	if err := json.NewDecoder(io.LimitReader(body, maxDocument)).Decode(&answer); err != nil {
		return Account{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	switch p := answer.Response.Params; {
	case p.Result != "OK" || p.SteamID == "":
		return Account{}, fmt.Errorf("ticket rejected by Steam with code %d", answer.Response.Error.ErrorCode)
	case p.PublisherBanned:
		return Account{}, errors.New("the publisher has banned the player on Steam")
	default:
		return Account{Issuer: "steam", Subject: p.SteamID}, nil
	}
}

// withoutURL drops the URL from an error of package http, because it contains the publisher's key.
func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}

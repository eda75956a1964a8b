package signin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// discordAgent has the form that Discord's API requires.
const discordAgent = "DiscordBot (https://github.com/overtime-server/overtime, 1)"

var (
	discordID       = regexp.MustCompile(`^[0-9]{1,20}$`)
	discordInstance = regexp.MustCompile(`^[A-Za-z0-9_-]{1,128}$`)

	// errDiscordRefused means that the player's code or instance is unknown to Discord.
	errDiscordRefused = errors.New("refused by Discord")
)

// Discord describes the application of a Discord Activity. Players sign in with the code from the authorize command of
// the Embedded App SDK. Set the fields and call Verifier first. Its methods are then safe for concurrent use.
type Discord struct {
	ClientID string
	Secret   string // the OAuth2 client secret
	BotToken string
	URL      string // of the API; default: Discord's

	// Until when Discord wants no requests, in Unix nanoseconds. It blocks addresses that ignore its rate limits.
	signInsWait, instancesWait atomic.Int64
}

// Verifier returns the check of authorization codes, which makes two requests to Discord for each.
func (d *Discord) Verifier() (Verifier, error) {
	d.URL = strings.TrimSuffix(cmp.Or(d.URL, "https://discord.com/api/v10"), "/")
	if !discordID.MatchString(d.ClientID) {
		return nil, fmt.Errorf("client_id %.64q: want the digits of a Discord application's id", d.ClientID)
	}
	if d.Secret == "" || d.BotToken == "" {
		return nil, errors.New("key_file and bot_key_file are required for Discord")
	}
	return d.verify, checkURL("url", d.URL)
}

func (d *Discord) verify(ctx context.Context, code, _ string) (Account, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// Only this application can redeem the code, so a code or token of another application signs nobody in.
	form := url.Values{
		"client_id": {d.ClientID}, "client_secret": {d.Secret}, "grant_type": {"authorization_code"}, "code": {code},
	}
	var grant struct {
		AccessToken string `json:"access_token"`
	}
	if err := d.request(ctx, &d.signInsWait, "/oauth2/token", "", form, &grant); err != nil {
		return Account{}, fmt.Errorf("redeeming the code with the secret of key_file: %w", err)
	}
	var current struct {
		User struct {
			ID, Username string
			GlobalName   string `json:"global_name"`
		}
	}
	if err := d.request(ctx, &d.signInsWait, "/oauth2/@me", "Bearer "+grant.AccessToken, nil, &current); err != nil {
		return Account{}, fmt.Errorf("reading the user: %w", err)
	}
	if current.User.ID == "" {
		return Account{}, errors.New("the code was not requested with the scope identify")
	}
	account := discordAccount(current.User.ID)
	account.Name, account.AccessToken = cmp.Or(current.User.GlobalName, current.User.Username), grant.AccessToken
	return account, nil
}

func discordAccount(user string) Account { return Account{Issuer: "discord", Subject: user} }

// InInstance reports whether the account with a player id is connected to an instance of the Activity. It makes one
// request to Discord. Its errors wrap ErrUnavailable.
func (d *Discord) InInstance(ctx context.Context, instance, player string) (bool, error) {
	if !discordInstance.MatchString(instance) {
		return false, nil
	}
	var found struct{ Users []string }
	path := "/applications/" + d.ClientID + "/activity-instances/" + instance
	err := d.request(ctx, &d.instancesWait, path, "Bot "+d.BotToken, nil, &found)
	if err != nil && !errors.Is(err, errDiscordRefused) {
		return false, fmt.Errorf("reading the instance with the token of bot_key_file: %w", err)
	}
	return slices.ContainsFunc(found.Users, func(user string) bool { return discordAccount(user).ID() == player }), nil
}

// request posts a form, or gets a path if form is nil, and decodes the response into out. After status 429, it fails
// without a request for as long as Discord has asked.
func (d *Discord) request(ctx context.Context, wait *atomic.Int64, path, auth string, form url.Values, out any) error {
	if time.Now().UnixNano() < wait.Load() {
		return fmt.Errorf("%w: waiting for Discord's rate limit", ErrUnavailable)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, d.URL+path, strings.NewReader(form.Encode()))
	if err != nil {
		return withoutURL(err)
	}
	r.Header.Set("User-Agent", discordAgent)
	if form != nil {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	} else {
		r.Header.Set("Authorization", auth)
	}
	resp, err := newClient(nil).Do(r)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		if err := json.NewDecoder(io.LimitReader(resp.Body, maxDocument)).Decode(out); err != nil {
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		return nil
	case http.StatusBadRequest, http.StatusNotFound:
		return fmt.Errorf("%w with status %d", errDiscordRefused, resp.StatusCode)
	case http.StatusTooManyRequests:
		seconds, _ := strconv.ParseFloat(resp.Header.Get("Retry-After"), 64) // without it, wait a second
		wait.Store(time.Now().Add(time.Duration(min(max(seconds, 1), 3600) * float64(time.Second))).UnixNano())
	case http.StatusUnauthorized:
		return fmt.Errorf("%w: status 401, so the key is wrong", ErrUnavailable)
	}
	return fmt.Errorf("%w: status %d", ErrUnavailable, resp.StatusCode)
}

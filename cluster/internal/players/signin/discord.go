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
	"sync"
	"time"
)

const (
	discordAgent = "DiscordBot (https://github.com/overtime-server/overtime, 1)" // the API requires this form

	wrongKeyPause = 30 * time.Second // Discord blocks an address that keeps sending a wrong key
	confirmedFor  = 10 * time.Second // a player who is in an instance is not looked up again for so long
	maxConfirmed  = 4096             // players; when there are more, all are forgotten
)

var (
	discordID       = regexp.MustCompile(`^[0-9]{1,20}$`)
	discordInstance = regexp.MustCompile(`^[A-Za-z0-9_-]{1,128}$`)
)

// unavailable is ErrUnavailable for a provider that does respond.
type unavailable string

func (u unavailable) Error() string { return string(u) }
func (unavailable) Unwrap() error   { return ErrUnavailable }

// Discord describes the application of a Discord Activity. Players sign in with the code from the authorize command of
// the Embedded App SDK. Set the fields and call Verifier first. Its methods are then safe for concurrent use.
type Discord struct {
	ClientID string
	Secret   string // the OAuth2 client secret
	BotToken string
	URL      string // of the API; default: Discord's

	signIns, instances throttle

	mu        sync.Mutex
	confirmed map[[2]string]time.Time // by instance and player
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
	if err := d.request(ctx, &d.signIns, "/oauth2/token", "", form, &grant); err != nil {
		return Account{}, fmt.Errorf("redeeming the code with the secret of key_file: %w", err)
	}
	var current struct {
		User struct {
			ID, Username string
			GlobalName   string `json:"global_name"`
		}
	}
	// The limits of this request are those of one user's token, so they must not hold up others.
	if err := d.request(ctx, &throttle{}, "/oauth2/@me", "Bearer "+grant.AccessToken, nil, &current); err != nil {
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

// CheckInstance returns nil if the account with a player id is connected to an instance of the Activity. It makes at
// most one request to Discord. An error that does not wrap ErrUnavailable refuses the player.
func (d *Discord) CheckInstance(ctx context.Context, instance, player string) error {
	if !discordInstance.MatchString(instance) {
		return errors.New("malformed instance id")
	}
	key := [2]string{instance, player}
	d.mu.Lock()
	known := time.Since(d.confirmed[key]) < confirmedFor
	d.mu.Unlock()
	if known {
		return nil
	}
	var found struct{ Users []string }
	path := "/applications/" + d.ClientID + "/activity-instances/" + instance
	if err := d.request(ctx, &d.instances, path, "Bot "+d.BotToken, nil, &found); err != nil {
		return fmt.Errorf("reading the instance with the token of bot_key_file: %w", err)
	}
	if !slices.ContainsFunc(found.Users, func(user string) bool { return discordAccount(user).ID() == player }) {
		return errors.New("the player is not among the instance's users")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.confirmed == nil || len(d.confirmed) >= maxConfirmed {
		d.confirmed = map[[2]string]time.Time{}
	}
	d.confirmed[key] = time.Now()
	return nil
}

// request posts a form, or gets a path if form is nil, and decodes the response into out. A rate limit or a wrong key
// pauses the throttle.
func (d *Discord) request(ctx context.Context, t *throttle, path, auth string, form url.Values, out any) error {
	if !t.allow(time.Now()) {
		return unavailable("requests are held back by a rate limit, or after a wrong key")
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
	body := json.NewDecoder(io.LimitReader(resp.Body, maxDocument))
	switch resp.StatusCode {
	case http.StatusOK:
		if err := body.Decode(out); err != nil {
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		return nil
	case http.StatusBadRequest, http.StatusNotFound:
		var reason struct{ Error, Message string }
		_ = body.Decode(&reason) // the status alone will do
		return fmt.Errorf("status %d %.64q", resp.StatusCode, cmp.Or(reason.Error, reason.Message))
	case http.StatusTooManyRequests:
		seconds, _ := strconv.ParseFloat(resp.Header.Get("Retry-After"), 64) // without it, wait a second
		t.pause(time.Now().Add(time.Duration(min(max(seconds, 1), 3600) * float64(time.Second))))
		return unavailable("Discord is limiting the rate of requests")
	case http.StatusUnauthorized, http.StatusForbidden:
		t.pause(time.Now().Add(wrongKeyPause))
		return unavailable(resp.Status + ", so the key is probably wrong")
	}
	return fmt.Errorf("%w: status %d", ErrUnavailable, resp.StatusCode)
}

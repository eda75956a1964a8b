package store

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const encodeAdvice = "; percent-encode special characters in the password, such as / as %2F and % as %25"

var (
	// textParameter begins the part of a URL in which an @ does not end the password.
	textParameter = regexp.MustCompile(
		`[?&](user|password|dbname|host|options|application_name|passfile|ssl(password|cert|key|rootcert))=`)
	hostAndPort = regexp.MustCompile(`^([\w.-]*|%2[Ff][\w.%-]*|\[[0-9A-Fa-f:.]+(%25[\w.-]+)?\])(:\d{0,5})?$`)
	// usualName tells a parameter from the rest of a password with an & in it.
	usualName = regexp.MustCompile(`^([a-z]+(_[a-z]+)+|ssl[a-z]*|user|host|port|dbname|database|options|role|` +
		`(?i:timezone|datestyle)|schema|currentSchema|ApplicationName)$`)
)

// ignored are parameters that hosted services add for other clients. The server would reject them.
var ignored = []string{
	"pgbouncer", "pool", "pool_mode", "pool_timeout", "socket_timeout", "statement_cache_size",
	"max_connection_lifetime", "max_idle_connection_lifetime", "supa", "workaround", "uselibpqcompat",
	"prepareThreshold", "keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count",
	"tcp_user_timeout", "sslcompression",
}

// parseURL reads what follows the scheme, and writes a URL that the driver cannot misread. Package url would refuse
// lists of hosts, and passwords as people paste them.
func parseURL(rest string) (target, error) {
	end := len(rest)
	if at := textParameter.FindStringIndex(rest); at != nil {
		end = at[0]
	}
	userinfo := ""
	if at := strings.LastIndexByte(rest[:end], '@'); at >= 0 {
		userinfo, rest = rest[:at], rest[at+1:]
	}
	rest, query, _ := strings.Cut(rest, "?")
	hosts, database, _ := strings.Cut(rest, "/")
	if _, after, _ := strings.Cut(userinfo, "?"); strings.Contains(userinfo, "/") ||
		strings.Contains(after, "=") && strings.Contains(userinfo, "@") {
		return target{}, errors.New("the URL has an @ after what looks like its host" + encodeAdvice)
	}
	if variable.MatchString(rest) {
		return target{}, errors.New("the URL has a variable that was not expanded")
	}
	for host := range strings.SplitSeq(hosts, ",") {
		if !hostAndPort.MatchString(host) {
			return target{}, errors.New("the URL has an invalid host or port" + encodeAdvice)
		}
	}
	user, password, _ := strings.Cut(userinfo, ":")
	if !unescape(&user, &password, &database) {
		return target{}, errMalformed
	}
	p, err := parseParameters(query)
	if err != nil {
		return target{}, err
	}
	// The driver's errors name the user.
	if password+p["password"]+os.Getenv("PGPASSWORD") == "" && strings.ContainsAny(user+p["user"], ":;, ") {
		return target{}, errors.New("the URL's user has a colon or another separator: write " +
			"user:password, and encode only the password")
	}
	if strings.HasPrefix(hosts, ":") && p["host"]+os.Getenv("PGHOST") == "" {
		return target{}, errors.New("the URL has a port but no host, as after a variable that is empty")
	}
	if passwordSetting.MatchString(user) || passwordSetting.MatchString(database) {
		return target{}, errSeparator
	}
	t := target{driver: postgres}
	if err := errors.Join(p.translateTLS(), p.translate(&t)); err != nil {
		return target{}, err
	}
	if userinfo = escape(user); password != "" {
		userinfo += ":" + escape(password)
	}
	if userinfo != "" {
		userinfo += "@"
	}
	t.source = "postgres://" + userinfo + hosts + "/" + escape(database) + "?" + p.encode()
	return t, nil
}

var (
	errMalformed = errors.New("the URL has an invalid % escape" + encodeAdvice)
	errSeparator = errors.New("the URL's parameters must have the form ?name=value&name=value" + encodeAdvice)
)

// unescape decodes parts of a URL in place. As in libpq, a + is not a space.
func unescape(parts ...*string) bool {
	for _, part := range parts {
		text, err := url.PathUnescape(*part)
		if *part = text; err != nil || strings.ContainsRune(text, 0) {
			return false
		}
	}
	return true
}

func escape(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// urlParameters are the decoded parameters of a URL.
type urlParameters map[string]string

func parseParameters(query string) (urlParameters, error) {
	p, afterPassword := urlParameters{}, false
	for pair := range strings.SplitSeq(query, "&") {
		if pair == "" {
			continue
		}
		name, value, ok := strings.Cut(pair, "=")
		if !unescape(&name, &value) {
			return nil, errMalformed
		}
		secret := name == "password" || name == "sslpassword"
		if !ok || !secret && (passwordSetting.MatchString(value) ||
			afterPassword && !usualName.MatchString(name) && !slices.Contains(ignored, name)) {
			return nil, errSeparator
		}
		p[name], afterPassword = value, secret
	}
	return p, nil
}

func (p urlParameters) take(name string) string {
	defer delete(p, name)
	return p[name]
}

// byDefault sets a parameter, unless the URL or the driver's environment variable has it.
func (p urlParameters) byDefault(name, variable, value string) {
	if p[name] == "" && os.Getenv(variable) == "" {
		p[name] = value
	}
}

// translate replaces the parameters of Prisma, JDBC and others by those of the driver, and adds the defaults.
func (p urlParameters) translate(t *target) (err error) {
	for _, name := range ignored {
		delete(p, name)
	}
	if name := p.take("ApplicationName"); name != "" {
		p["application_name"] = name
	}
	if p["gssencmode"] != "require" {
		delete(p, "gssencmode")
	}
	// A pooler rejects search_path, so it is not sent for the schema that is the default anyway.
	if schema := cmp.Or(p.take("schema"), p.take("currentSchema")); schema != "" && schema != "public" {
		t.schema, p["search_path"] = schema, quote(schema)
	}
	limit := cmp.Or(p.take("connection_limit"), p.take("pool_max_conns"), strconv.Itoa(maxConnections))
	if t.connections, err = strconv.Atoi(limit); err != nil || t.connections < 1 {
		return errors.New("the URL's connection_limit must be a positive number")
	}
	if t.prepare = p["default_query_exec_mode"] == ""; t.prepare {
		p["default_query_exec_mode"] = "exec" // one round trip for a statement, and no state in the session
	}
	p.byDefault("target_session_attrs", "PGTARGETSESSIONATTRS", "read-write")
	p.byDefault("connect_timeout", "PGCONNECT_TIMEOUT", "4") // seconds for each host
	return nil
}

// translateTLS maps the TLS settings of node-postgres and Prisma to sslmode, and never to a weaker one.
func (p urlParameters) translateTLS() error {
	mode := p.take("sslmode")
	switch p.take("ssl") {
	case "":
	case "true", "1", "require", "no-verify":
		if !strings.HasPrefix(mode, "verify-") && mode != "disable" {
			mode = "require"
		}
	case "false", "0", "disable":
		mode = cmp.Or(mode, "disable")
	default:
		return errors.New("the URL's ssl must be true or false")
	}
	if mode == "no-verify" {
		mode = "require"
	}
	switch p.take("sslaccept") {
	case "", "accept_invalid_certs":
	case "strict":
		if mode != "disable" {
			mode = "verify-full"
		}
	default:
		return errors.New("the URL's sslaccept must be strict or accept_invalid_certs")
	}
	if p["sslidentity"] != "" {
		return errors.New("the URL's sslidentity is not supported: give PEM files as sslcert and sslkey")
	}
	if p["sslcert"] != "" && p["sslkey"]+p["sslrootcert"]+os.Getenv("PGSSLKEY") == "" { // Prisma's name for the CA
		p["sslrootcert"] = p.take("sslcert")
	}
	if mode != "" {
		p["sslmode"] = mode
	}
	return nil
}

func (p urlParameters) encode() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		pairs = append(pairs, escape(name)+"="+escape(p[name]))
	}
	return strings.Join(pairs, "&")
}

package store

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"unicode"
)

// An address may have a password anywhere, so no error in this file or in url.go quotes any part of it.

var postgresScheme = regexp.MustCompile(`^(?i)(jdbc:)?postgres(ql)?(\+\w+)?://`)

// IsPostgres reports whether an address names a PostgreSQL database rather than a file.
func IsPostgres(address string) bool { return postgresScheme.MatchString(address) }

// target is a parsed address.
type target struct {
	driver, source string // as for sql.Open
	path           string // of an SQLite file
	schema         string // that the URL names; "" for the role's default
	connections    int    // the maximum
	prepare        bool   // the URL leaves the use of prepared statements to the store
}

// CheckAddress returns why an address is neither a usable URL nor a path.
func CheckAddress(address string) error {
	_, err := parseAddress(address)
	return err
}

func parseAddress(address string) (target, error) {
	if IsPostgres(address) {
		return parseURL(address[len(postgresScheme.FindString(address)):])
	}
	if err := checkPath(address); err != nil {
		return target{}, fmt.Errorf("%w; want a postgres:// URL, or a file's path such as ./players.db", err)
	}
	path := strings.NewReplacer("%", "%25", "?", "%3f", "#", "%23").Replace(address)
	if strings.HasPrefix(path, "/") {
		path = "//" + path // or a second slash would begin a host
	}
	source := "file:" + path + "?_pragma=busy_timeout(5000)&_pragma=journal_mode(WAL)" +
		"&_pragma=synchronous(FULL)&_pragma=secure_delete(ON)"
	return target{driver: sqlite, source: source, path: address, connections: maxConnections}, nil
}

var (
	passwordSetting = regexp.MustCompile(`(?i)(password|passwd|pwd)"?\s*[=:]`)
	credentials     = regexp.MustCompile(`^[^/\\]+:.*@`)
	// A URL that is encoded as a whole, a line of .pgpass, and a URL whose beginning is mistyped.
	disguised    = regexp.MustCompile(`(?i)%3A%2F%2F|%3A.*%40|^[^/\\]*:(\d+|\*):[^:]*:[^:]*:|//[^/]*@`)
	explicitPath = regexp.MustCompile(`^(\.{0,2}|[A-Za-z]:)[/\\]`)
	sqliteName   = regexp.MustCompile(`(?i)\.(db3?|sqlite3?)$`)
	variable     = regexp.MustCompile(`\$[{(]|(^|/)\$[A-Za-z_]|%[A-Z_]{3,}%|\{\{`)
)

// HasPassword reports whether a text looks like a database address that may contain a password.
func HasPassword(s string) bool {
	return strings.Contains(s, "://") || passwordSetting.MatchString(s) || disguised.MatchString(s) ||
		credentials.MatchString(s) && !explicitPath.MatchString(s)
}

var urlInText = regexp.MustCompile(`(?i)(postgres(?:ql)?(?:\+\w+)?:/)\S*(?:@|password=)\S*`)

// HidePasswords shortens the PostgreSQL URLs in a text that may have a password. It is for errors that quote an
// argument which was not meant to be an address.
func HidePasswords(text string) string { return urlInText.ReplaceAllString(text, "$1/...") }

// mistakes are what people give as an address, and is also a valid relative path.
var mistakes = []struct {
	pattern *regexp.Regexp
	unless  *regexp.Regexp // optional
	is      string
}{
	{regexp.MustCompile(`(?i)^(sqlite3?|file|jdbc|postgres(ql)?|pgsql):|^:memory:`), nil, "has a driver's prefix"},
	{regexp.MustCompile(`^env:`), nil, "names a variable, but must be the value itself"},
	{regexp.MustCompile(`^~\w*([/\\]|$)`), nil, "begins with a ~ that cannot be expanded"},
	{regexp.MustCompile(`(?i)^(data ?source|filename|\w+_url|\w+_store)\s*=`), nil, "is a list of settings"},
	{regexp.MustCompile(`^[\w ]+=[^/]*$|^[\w ]+=.*[; ]\w+=`), sqliteName, "is a list of settings"},
	{regexp.MustCompile(`^[A-Z_]+_(URL|URI|DSN|STRING)$|^[<{\[].*[>}\]]$`), nil, "is a placeholder"},
	{regexp.MustCompile(`(?i)^(true|false|yes|no|on|0|1|none|null|nil|undefined|disabled?|enabled?|auto|default|` +
		`memory|sqlite3?|postgres(ql)?|pg|mysql|-.*)$`), nil, "is a keyword"},
	{regexp.MustCompile(`(?i)^[^/]*:\d+([/,?]|$)|@|^[\w-]+:[\w-]+:[\w-]+$|^(localhost|[\d.]{7,}|[\w.-]+\.` +
		`(com|net|org|io|co|tech|cloud|app|dev|internal|local|localhost|svc|flycast))(/|$)`), sqliteName, "is a server's address"},
}

// checkPath says why an address is not the path of a file. A doubtful name passes if the file exists.
func checkPath(path string) error {
	explicit := explicitPath.MatchString(path)
	switch lower := strings.ToLower(path); {
	case path == "" || strings.ContainsFunc(path, unicode.IsControl):
		return errors.New("the address is empty or has a control character")
	case strings.HasPrefix(lower, "prisma://") || strings.HasPrefix(lower, "prisma+postgres://"):
		return errors.New("the address is for Prisma's HTTP API, not for a direct TCP connection")
	case strings.Contains(path, "://"):
		return errors.New("the address is a URL of another kind, or has text before the URL")
	case HasPassword(path) || !explicit && strings.Contains(lower, "host="):
		return errors.New("the address is a connection string, not a URL")
	case variable.MatchString(path) && !(isFile(path) && (explicit || sqliteName.MatchString(path))):
		return errors.New("the address has a variable that was not expanded")
	case explicit || isFile(path):
		return nil
	}
	for _, m := range mistakes {
		if m.pattern.MatchString(path) && (m.unless == nil || !m.unless.MatchString(path)) {
			return errors.New("the address " + m.is)
		}
	}
	return nil
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

package server

import (
	"errors"
	"flag"
	"strconv"
	"strings"
	"time"
)

// bytesValue is a flag's number of bytes, such as 500MB or 20GiB.
type bytesValue int64

var _ flag.Value = (*bytesValue)(nil)

func (v *bytesValue) String() string { return strconv.FormatInt(int64(*v), 10) }

func (v *bytesValue) Set(s string) error {
	number, unit := cutUnit(s)
	n, err := strconv.ParseFloat(number, 64)
	factor, known := map[string]float64{
		"": 1, "B": 1, "KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "T": 1 << 40,
		"KIB": 1 << 10, "MIB": 1 << 20, "GIB": 1 << 30, "TIB": 1 << 40,
	}[strings.ToUpper(unit)]
	if err != nil || !known || n < 0 || n*factor >= 1<<62 {
		return errors.New("want a size such as 500MB or 20GB")
	}
	*v = bytesValue(n * factor)
	return nil
}

// daysValue is a flag's duration that may be in days too, such as 7d.
type daysValue time.Duration

var _ flag.Value = (*daysValue)(nil)

func (v *daysValue) String() string { return time.Duration(*v).String() }

func (v *daysValue) Set(s string) error {
	d, err := time.ParseDuration(strings.TrimSpace(s))
	if number, unit := cutUnit(s); unit == "d" {
		var n float64
		n, err = strconv.ParseFloat(number, 64)
		d = time.Duration(n * 24 * float64(time.Hour))
	}
	if err != nil || d < 0 {
		return errors.New("want a duration such as 36h or 7d")
	}
	*v = daysValue(d)
	return nil
}

// cutUnit parts a number from the letters behind it.
func cutUnit(s string) (number, unit string) {
	s = strings.TrimSpace(s)
	number = strings.TrimRight(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
	return strings.TrimSpace(number), s[len(number):]
}

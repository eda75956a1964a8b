package structs

import "reflect"

// Small versions of library functions. Every predicting player downloads this package, and the originals would add
// about 30 kB to that; see BenchmarkModule.

// lookup is reflect.StructTag.Lookup, for values without escapes.
func lookup(tags reflect.StructTag, key string) (value string, ok bool) {
	for rest := string(tags); rest != ""; {
		var name string
		name, rest, _ = cut(rest, '"')
		value, rest, _ = cut(rest, '"')
		if trimSpaces(name) == key+":" {
			return value, true
		}
	}
	return "", false
}

func tagValue(tags reflect.StructTag, key string) string {
	value, _ := lookup(tags, key)
	return value
}

func cut(s string, separator byte) (before, after string, found bool) {
	for i := range len(s) {
		if s[i] == separator {
			return s[:i], s[i+1:], true
		}
	}
	return s, "", false
}

// atoi returns 0 for anything but a number of up to nine digits.
func atoi(s string) (n int) {
	for _, c := range []byte(s) {
		if c < '0' || c > '9' || len(s) > 9 {
			return 0
		}
		n = 10*n + int(c-'0')
	}
	return n
}

// atof returns 0 for anything but up to nine digits, which may have a decimal point among them.
func atof(s string) float64 {
	whole, fraction, _ := cut(s, '.')
	scale := 1.0
	for range len(fraction) {
		scale *= 10
	}
	return float64(atoi(whole+fraction)) / scale
}

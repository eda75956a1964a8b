package dynamic

import (
	"reflect"
	"strings"
)

// A union is a struct that is made at run time. After its common fields, it has KindField, then a pointer to a struct
// for each variant that has fields, and last UnknownField. Only the pointer of the present kind is set.
//
// A value whose kind another version has declared has UnknownKind. UnknownField then holds its true kind and its
// variant, in a form that only package structs reads. So they go wherever the value is moved. If the union has a class
// that the true one extends, the value has that kind instead, and keeps UnknownField: it is a stand-in.
const (
	KindField    = "Kind"
	UnknownField = "UnknownVariant"
	UnknownKind  = "unknown"

	// The names of those fields in JSON.
	KindMember    = "kind"
	UnknownMember = "$variant"
)

// A Hierarchy describes a union of classes, whose common fields are those of their base. Each of its variants has a
// pointer, even without fields.
type Hierarchy struct {
	// Public has the kinds that a Sees handler of the union is not about.
	Public []string
	// Lineages has one for each kind whose values can have a stand-in in a version that lacks it.
	Lineages []string
}

// LineageSeparator joins the parts of a lineage: a kind, and those that may stand in for it, the nearest first.
const LineageSeparator = "<"

// UnknownTag returns the tag of UnknownField in a union with some kinds, which must not have commas or quotes. classes
// may be nil.
func UnknownTag(kinds []string, classes *Hierarchy) reflect.StructTag {
	tag := `json:"` + UnknownMember + `,omitempty" kinds:"` + strings.Join(kinds, ",") + `"`
	if classes != nil {
		tag += ` classes:"true" public:"` + strings.Join(classes.Public, ",") + `"`
		tag += ` lineages:"` + strings.Join(classes.Lineages, ",") + `"`
	}
	return reflect.StructTag(tag)
}

// IsUnion reports whether a type is a union.
func IsUnion(t reflect.Type) bool { return unionTag(t, "kinds") != "" }

// HasClasses reports whether a type is a union with a Hierarchy.
func HasClasses(t reflect.Type) bool { return unionTag(t, "classes") != "" }

// KindsOf returns the kinds of a union, and nil for any other type.
func KindsOf(t reflect.Type) []string { return unionList(t, "kinds") }

// PublicKindsOf returns Hierarchy.Public of a union, and nil for any other type.
func PublicKindsOf(t reflect.Type) []string { return unionList(t, "public") }

// LineageOf returns the one of Hierarchy.Lineages that belongs to a field of a type, or "".
func LineageOf(t reflect.Type, field string) string {
	for _, lineage := range unionList(t, "lineages") {
		if kind, _, _ := strings.Cut(lineage, LineageSeparator); VariantField(kind) == field {
			return lineage
		}
	}
	return ""
}

func unionList(t reflect.Type, key string) []string {
	if tag := unionTag(t, key); tag != "" {
		return strings.Split(tag, ",")
	}
	return nil
}

func unionTag(t reflect.Type, key string) string {
	if NameOf(t) == t.Name() {
		return ""
	}
	return t.Field(t.NumField() - 1).Tag.Get(key)
}

// VariantField returns the name of the pointer to a variant: AsFireBall for the kind fire-ball.
func VariantField(kind string) string {
	name := "As"
	for _, word := range strings.FieldsFunc(kind, func(c rune) bool { return strings.ContainsRune("_:./-", c) }) {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name
}

// IsVariantField reports whether a field of a union, in any version, is such a pointer.
func IsVariantField(name string) bool {
	return len(name) > 2 && name[:2] == "As" && name[2] >= 'A' && name[2] <= 'Z'
}

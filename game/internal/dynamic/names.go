package dynamic

// LowerCamel returns the name by which clients know a field or a message. It turns Score into score, VX into vx, HPMax
// into hpMax and IDs into ids.
func LowerCamel(name string) string {
	b := []byte(name)
	for i := 0; i < len(b) && b[i] >= 'A' && b[i] <= 'Z'; i++ {
		if startsWord := i > 0 && i+1 < len(b) && b[i+1] >= 'a' && b[i+1] <= 'z'; startsWord && name[i+1:] != "s" {
			break
		}
		b[i] += 'a' - 'A'
	}
	return string(b)
}

// FromTag is the key of a tag on an inherited field. Its value is the name of the struct that has declared the field.
const FromTag = "from"

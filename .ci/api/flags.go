package main

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  overtime ([\w-]+)`)
	flagLine    = regexp.MustCompile(`(?m)^  --([\w-]+)(?: (\S+))? +(.*?)(?: \(default (\S+)\))?$`)
)

// flags adds the commands of a binary and their flags, from its help, each tried with what it takes by default. A flag whose value is
// checked when it is read shows that it is a variable, too: a wrong value is refused under the variable's name.
func (p promises) flags(binary string) error {
	out, err := exec.Command(binary, "help").Output()
	if err != nil {
		return err
	}
	for _, c := range commandLine.FindAllStringSubmatch(string(out), -1) {
		p.add("overtime " + c[1])
		if c[1] == "help" || c[1] == "version" {
			continue
		}
		usage, err := exec.Command(binary, "help", c[1]).Output()
		if err != nil {
			return fmt.Errorf("help %s: %w", c[1], err)
		}
		for _, f := range flagLine.FindAllStringSubmatch(string(usage), -1) {
			p.flag(binary, c[1], f[1], f[2], f[4])
		}
	}
	return nil
}

func (p promises) flag(binary, command, name, value, def string) {
	said := []string{"is", "value"}
	if value == "" {
		said[1] = "switch"
	}
	if def != "" {
		said = append(said, "default", def)
	}
	p.add("overtime "+command+" --"+name, said...)
	variable := "OVERTIME_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	cmd := exec.Command(binary, command, "too", "many", "arguments") // which are complained of after a variable
	cmd.Env = []string{variable + "=nonsense"}
	if out, _ := cmd.CombinedOutput(); strings.Contains(string(out), variable) {
		p.add("overtime " + command + " reads " + variable)
	}
}
